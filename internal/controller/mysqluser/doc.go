// SPDX-License-Identifier: Apache-2.0

// Package mysqluser reconciles MySQLUsers and their Secrets. Package sqlobject has the parts that it shares with
// MySQLDatabases.
//
// A password moves in one direction: from its source Secret to MySQL, and from there to the connection Secret. Each
// step can be repeated, so the operator may stop between any two (ADR 0055).
package mysqluser
