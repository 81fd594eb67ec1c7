// SPDX-License-Identifier: Apache-2.0

// Package tablespace finds the tablespace files of a stopped mysqld, and repairs the pages that a crash has left half
// written (ADR 0112).
//
// InnoDB writes each page to its doublewrite files first, but its recovery does not make full use of them. It reads the
// transaction system page before it repairs anything, and cannot start if that page is torn. For other pages it takes
// the first copy that it finds, which can be older than the redo log.
package tablespace
