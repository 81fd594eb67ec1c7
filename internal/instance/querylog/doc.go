// SPDX-License-Identifier: Apache-2.0

// Package querylog copies mysqld's slow query log and general query log into the container log, one JSON line for each
// statement, and frees the disk space of what it has read. mysqld writes these logs only to regular files. Statements
// of the operator's accounts are omitted.
package querylog
