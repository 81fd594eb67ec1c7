// SPDX-License-Identifier: Apache-2.0

package monitoring

// storeFailure exists while a cluster's binlogs cannot be archived because of its store.
const storeFailure = "mysql_operator_backup_store_failing{SCOPE}"

// storeAlerts returns the alerts about the storage path of one cluster.
func (c Cluster) storeAlerts() []Alert {
	return []Alert{
		{
			Name: "MySQLBackupStoreFailing", For: "1m", Severity: severityWarning,
			Expr:        "max by (store, cause) (" + c.ofOperator(storeFailure) + ")",
			Summary:     "Binlogs of " + c.id() + " cannot be stored in {{ $labels.store }}: {{ $labels.cause }}.",
			Description: "Recent transactions could not be restored, and backups fail too. The condition BinlogsArchived has the whole error.",
		},
		{
			Name: "MySQLBackupVolumeFillsUp", For: "15m", Severity: severityWarning,
			Expr:        "max(" + c.ofOperator(`mysql_operator_backup_condition{SCOPE,condition="BackupSpaceAvailable",status="False"}`) + ")",
			Summary:     "The backup volume of " + c.id() + " is running out of space or inodes.",
			Description: "The next full backup may not fit, or older ones are deleted early. The condition BackupSpaceAvailable gives the remedy.",
		},
	}
}
