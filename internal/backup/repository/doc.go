// SPDX-License-Identifier: Apache-2.0

// Package repository reads and writes the backups and the binlog archive of one cluster in an object store.
// docs/reference/backup-format.md describes the layout.
package repository
