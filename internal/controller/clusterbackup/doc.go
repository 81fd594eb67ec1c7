// SPDX-License-Identifier: Apache-2.0

// Package clusterbackup reconciles spec.backup of MySQLClusters: the objects that backup pods need, the binlog
// archiver, scheduled and automatic backups, restore drills, and the backup status.
//
// It is separate from the cluster controller so that a slow backup pod never delays a failover.
package clusterbackup
