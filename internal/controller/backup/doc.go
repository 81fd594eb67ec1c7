// SPDX-License-Identifier: Apache-2.0

// Package backup reconciles MySQLBackups. Each attempt of a backup is one Job.
package backup
