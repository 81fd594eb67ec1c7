// SPDX-License-Identifier: Apache-2.0

// Package archive reads the binlogs of a cluster's primary as a replication client that never acknowledges.
//
// The primary sends a transaction before any replica has acknowledged it, and a failover may then discard it. So the
// archiver spools what it receives and uploads only what the primary has since reported in gtid_executed.
package archive
