// SPDX-License-Identifier: Apache-2.0

// Package admin runs the replicated statements of MySQLDatabases and MySQLUsers on a primary. It reads the current
// state first, so that an unchanged object writes nothing to the binlog.
package admin
