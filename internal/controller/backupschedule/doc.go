// SPDX-License-Identifier: Apache-2.0

// Package backupschedule reconciles MySQLBackupSchedules. A run is a MySQLBackup for a cluster, and a Job for each
// attempt for an external server.
package backupschedule
