// SPDX-License-Identifier: Apache-2.0

// Package binlog reads binlog and relay-log files without a server, to find their GTIDs and whether those changed
// data. It reads event headers and seeks over bodies, so gigabytes take seconds.
//
// A transaction counts once its last event is in the file. A partial transaction at the end of the last file, left by
// an unclean stop, does not count: the server truncates it at its next start.
package binlog
