// SPDX-License-Identifier: Apache-2.0

package mysql

// The role that has REPLICATION SLAVE for the accounts of MySQLUsers (ADR 0104). Only the port for consumers activates
// it. Its name is not reserved, so that copies of the accounts include it, but no MySQLUser can have its host.
const (
	BinlogRoleUser = "committed_binlog"
	BinlogRoleHost = "(keelson)"
	BinlogRole     = `'` + BinlogRoleUser + `'@'` + BinlogRoleHost + `'`
	// HasBinlogRole is a condition on a row of mysql.user.
	HasBinlogRole = `EXISTS (SELECT 1 FROM mysql.role_edges WHERE FROM_HOST = '` + BinlogRoleHost + `' AND FROM_USER = '` + BinlogRoleUser +
		`' AND TO_HOST = Host AND TO_USER = User)`
)
