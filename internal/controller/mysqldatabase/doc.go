// SPDX-License-Identifier: Apache-2.0

// Package mysqldatabase reconciles MySQLDatabases. Package sqlobject has the parts that it shares with MySQLUsers.
package mysqldatabase
