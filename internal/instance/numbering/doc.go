// SPDX-License-Identifier: Apache-2.0

// Package numbering finds replicas whose rows were numbered differently from the primary's (ADR 0040).
//
// Adding an AUTO_INCREMENT column is replicated as a statement, and numbers the rows in the order in which each server
// stores them. For a table without a primary key, that order can differ. Every instance watches its binlog for such
// statements. The primary then replicates a checksum of the table as a statement that fails on a replica with other
// rows. The operator treats that replica like any that cannot apply: it does not promote it, and re-clones it.
package numbering
