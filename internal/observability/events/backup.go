// SPDX-License-Identifier: Apache-2.0

package events

import mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"

// Reasons of backup events that are not reasons of conditions.
const (
	ReasonBackupCreated      mysqlv1.Reason = "BackupCreated"
	ReasonBackupStarted      mysqlv1.Reason = "BackupStarted"
	ReasonBackupRetrying     mysqlv1.Reason = "BackupRetrying"
	ReasonBackupIncomplete   mysqlv1.Reason = "BackupIncomplete"
	ReasonBackupDataDeleted  mysqlv1.Reason = "BackupDataDeleted"
	ReasonBackupDataRetained mysqlv1.Reason = "BackupDataRetained"
	ReasonBackupVolumeFailed mysqlv1.Reason = "BackupVolumeFailed"
	ReasonFinalBackupFailed  mysqlv1.Reason = "FinalBackupFailed"
	ReasonInspectionFailed   mysqlv1.Reason = "InspectionFailed"
	ReasonDrillStarted       mysqlv1.Reason = "DrillStarted"
)

// BackupCreated is recorded when the operator created a MySQLBackup.
func BackupCreated(backup, cause string) Event {
	return normal(ReasonBackupCreated, "Backup", "Created MySQLBackup %s: %s", backup, cause)
}

// BackupStarted is recorded when an attempt of a backup began.
func BackupStarted(job string) Event {
	return normal(ReasonBackupStarted, "Backup", "Started Job %s", job)
}

// BackupRetrying is recorded when an attempt of a backup failed and will be repeated.
func BackupRetrying(attempt int32, cause string) Event {
	return warning(ReasonBackupRetrying, "Backup", "Attempt %d failed and will be retried: %s", attempt, cause)
}

// BackupCompleted is recorded when a backup was stored.
func BackupCompleted(id string, path mysqlv1.StoragePath) Event {
	return normal(mysqlv1.ReasonBackupCompleted, "Backup", "Stored backup %s in %s", id, path)
}

// BackupIncomplete is recorded when a completed backup has warnings, for example about tables that it does not contain.
func BackupIncomplete(warnings string) Event {
	return warning(ReasonBackupIncomplete, "Backup", "The backup completed with warnings: %s", warnings)
}

// BackupFailed is recorded when a backup failed and will not be retried.
func BackupFailed(cause string) Event {
	return warning(mysqlv1.ReasonBackupFailed, "Backup", "The backup failed: %s", cause)
}

// BackupDataDeleted is recorded when the data of a MySQLBackup with deletionPolicy Delete was deleted.
func BackupDataDeleted(id string) Event {
	return normal(ReasonBackupDataDeleted, "Delete", "Deleted the data of backup %s", id)
}

// BackupDataRetained is recorded when the data of a MySQLBackup was kept in spite of deletionPolicy Delete.
func BackupDataRetained(id, cause string) Event {
	return warning(ReasonBackupDataRetained, "Delete", "The data of backup %s was not deleted: %s", id, cause)
}

// BackupVolumeFailed is recorded when the default backup PVC could not be created or expanded.
func BackupVolumeFailed(pvc, cause string) Event {
	return warning(ReasonBackupVolumeFailed, "Backup", "Cannot create or expand PVC %s: %s", pvc, cause)
}

// SnapshotMissing is recorded when the VolumeSnapshot of a completed MySQLBackup has been deleted or has failed.
func SnapshotMissing(cause string) Event {
	return warning(mysqlv1.ReasonSnapshotMissing, "Backup", "The backup cannot be restored: %s", cause)
}

// BackupMissing is recorded when the data of a completed MySQLBackup has disappeared from the storage path.
func BackupMissing(backup string, path mysqlv1.StoragePath) Event {
	return warning(mysqlv1.ReasonBackupMissing, "Backup", "The data of MySQLBackup %s is missing from %s, in whole or in part",
		backup, path)
}

// InspectionFailed is recorded when the storage path of a cluster without a binlog archive could not be checked.
func InspectionFailed(cause string) Event {
	return warning(ReasonInspectionFailed, "Backup", "Cannot check that the backups are still stored: %s", cause)
}

// FinalBackupFailed is recorded when deletionPolicy BackupThenDelete fell back to Retain.
func FinalBackupFailed(cause string) Event {
	return warning(ReasonFinalBackupFailed, "Delete", "The final backup is missing or insufficient, so the PVCs are retained: %s", cause)
}

// DrillStarted is recorded when a restore drill began.
func DrillStarted(job string) Event {
	return normal(ReasonDrillStarted, "Verify", "Started restore drill in Job %s", job)
}
