// SPDX-License-Identifier: Apache-2.0

// Package consumers serves the primary's port for binlog consumers (ADR 0104). It relays logins and SQL to mysqld, and
// holds a binlog dump at each transaction until no failover can discard it. What the primary has purged
// comes from a replica or the archive (ADR 0105).
package consumers
