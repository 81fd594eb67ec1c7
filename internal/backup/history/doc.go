// SPDX-License-Identifier: Apache-2.0

// Package history finds the DDL statements and the largest row changes in a binlog archive, so that a user can name the
// transaction to undo. It reports names and counts, and never a row value or a literal of a statement.
package history
