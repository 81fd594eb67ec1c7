// SPDX-License-Identifier: Apache-2.0

// Package initialsql sends the files of spec.initialSQL to the primary, and reports what became of them (ADR 0071). It
// has the controller that does so for clusters; that of MySQLDatabases calls Apply.
package initialsql
