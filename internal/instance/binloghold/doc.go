// SPDX-License-Identifier: Apache-2.0

// Package binloghold decides which binlogs an instance keeps. Every instance does so, because any of them can become
// the primary that the replicas and the archiver read.
//
// mysqld always runs with binlog_expire_logs_auto_purge off, because it knows neither the size of the volume nor who
// still needs a file. This component purges the oldest files when they expire or exceed their share of the volume,
// provided that the archive and all other instances have their transactions. When the volume is nearly full, it also
// purges files that are still needed, and counts them for an alert. Files that only a binlog consumer lacks are kept
// within a tighter bound.
//
// The archive's hold is the file layout.Paths.BinlogHold, which contains the archived GTID set.
package binloghold
