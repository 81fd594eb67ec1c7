// SPDX-License-Identifier: Apache-2.0

// Package initialsql runs the initial SQL of clusters and MySQLDatabases on the primary (ADR 0071).
package initialsql
