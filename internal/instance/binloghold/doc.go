// SPDX-License-Identifier: Apache-2.0

// Package binloghold keeps an instance's binlogs until they are archived. Every instance does so, because any of them
// can become the primary that the archiver reads.
//
// While the hold is enabled, binlog_expire_logs_auto_purge is off, and this component purges the files that are both
// expired and archived. If the volume is about to fill, every expired file is purged, and the archiver reports the gap.
//
// The hold is the file layout.Paths.BinlogHold, which contains the archived GTID set. While it exists, mysqld is
// started with automatic purging off, because it would otherwise expire files before this component can connect.
package binloghold
