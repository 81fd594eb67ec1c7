// SPDX-License-Identifier: Apache-2.0

// Package runrecord keeps a MySQLBackup, MySQLRestore or MySQLTableRestore from running again when it is recreated
// without its status, as a restore of its namespace does (ADR 0083).
package runrecord
