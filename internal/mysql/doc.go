// SPDX-License-Identifier: Apache-2.0

// Package mysql runs SQL against one mysqld: it reads the status, switches between read-only and writable, configures
// replication, manages the operator's accounts, and clones. Every call has a deadline, from its context or its own.
//
// Connections are opened in advance and kept. While an application's CREATE USER waits for its acknowledgement, mysqld
// accepts no logins (HA rule B1), and that is when its state matters most.
//
// Account-management statements run with sql_log_bin=0 on a dedicated connection. If they were binlogged, they could
// wait forever for the replica that is being locked out, and they would replicate to the next primary (HA rule A6).
package mysql
