// SPDX-License-Identifier: Apache-2.0

// Package engine runs backups, deletions, the archiver, restores, drills, table restores, index Jobs and reports.
package engine
