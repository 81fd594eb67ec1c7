// SPDX-License-Identifier: Apache-2.0

package v1

const (
	// ConditionBackedUp reports whether backups work. It is set on a MySQLCluster with spec.backup and on a
	// MySQLBackupSchedule.
	// True: the most recent backup succeeded and is still stored, and the next is not overdue. Reason BackupCompleted.
	// False: NoBackupYet, BackupFailed, BackupMissing, BackupOverdue, BackupVolumeDeleted, RestartRequired,
	// SecretMissing or InvalidSpec.
	ConditionBackedUp ConditionType = "BackedUp"
	// ConditionBinlogsArchived reports whether committed transactions reach the storage path.
	// True: they do. Reason Archiving.
	// False: ArchiveLagging, ArchiveGap, ArchiveFailed, RestartRequired or SecretMissing.
	// Unknown: the archiver is unreachable or has not connected yet. Reason ArchiverUnavailable.
	ConditionBinlogsArchived ConditionType = "BinlogsArchived"
	// ConditionBackupVerified reports the result of the most recent restore drill.
	// True: it succeeded. Reason DrillSucceeded.
	// False: it failed. Reason DrillFailed.
	// Unknown: no drill of the current backups has finished, or a requested one is running. Reason NoDrillYet.
	ConditionBackupVerified ConditionType = "BackupVerified"
	// ConditionStoragePathExclusive reports whether the cluster is the only writer of its directory in the storage path.
	// It is set once the directory has been read.
	// True: it is. Reason SoleWriter.
	// False: SecondWriter.
	ConditionStoragePathExclusive ConditionType = "StoragePathExclusive"
	// ConditionBackupSpaceAvailable reports whether the volume of the storage path has room for the next full backup and
	// the binlogs. It is set once the volume has been measured, and not for object storage.
	// True: it has. Reason BackupFits.
	// False: BackupSpaceLow, BackupInodesLow or RetentionShortened.
	ConditionBackupSpaceAvailable ConditionType = "BackupSpaceAvailable"
	// ConditionComplete reports whether a MySQLBackup, MySQLRestore or MySQLTableRestore has succeeded.
	// True: it has. Reason BackupCompleted or RestoreCompleted.
	// False: it is waiting (WaitingForCluster, WaitingForBackup, SecretMissing), is in progress
	// (BackupRunning, Restoring), or has failed (BackupFailed, RestoreFailed, InvalidSpec, SnapshotUnsupported).
	ConditionComplete ConditionType = "Complete"
	// ConditionExpired reports that the data of a MySQLBackup is no longer stored.
	// True: RetentionEnded, RetentionShortened, BackupMissing or SnapshotMissing.
	ConditionExpired ConditionType = "Expired"
	// ConditionSuspect reports that a MySQLBackup may have other rows than the primary had.
	// True: DonorDiffered.
	ConditionSuspect ConditionType = "Suspect"
	// ConditionScheduled reports whether a MySQLBackupSchedule will start backups.
	// True: it will. Reason ScheduleActive.
	// False: Suspended, SecretMissing or InvalidSpec.
	ConditionScheduled ConditionType = "Scheduled"
)

// Reasons of backups and restores.
const (
	// ReasonBackupCompleted means that a backup was stored and its manifest written.
	ReasonBackupCompleted Reason = "BackupCompleted"
	// ReasonBackupRunning means that a backup Job is running or waiting for a retry.
	ReasonBackupRunning Reason = "BackupRunning"
	// ReasonBackupFailed means that a backup failed and will not be retried. The message gives the cause.
	ReasonBackupFailed Reason = "BackupFailed"
	// ReasonBackupMissing means that a completed backup, a part of it or a backup that it builds on has disappeared from
	// the storage path. If it is the newest full backup, the operator takes another.
	ReasonBackupMissing Reason = "BackupMissing"
	// ReasonDonorDiffered means that a backup was taken from a replica after its last clean pass, and the replica was then
	// found to differ from the primary. A restore prefers other backups. If it is the newest full backup, the operator
	// takes another.
	ReasonDonorDiffered Reason = "DonorDiffered"
	// ReasonSnapshotMissing means that the VolumeSnapshot of a completed backup has been deleted or has failed. If it is
	// the newest full backup, the operator takes another.
	ReasonSnapshotMissing Reason = "SnapshotMissing"
	// ReasonSnapshotUnsupported means that a backup with the method VolumeSnapshot was not started, because the snapshot
	// API or a fitting VolumeSnapshotClass is missing. The message says which.
	ReasonSnapshotUnsupported Reason = "SnapshotUnsupported"
	// ReasonSoleWriter means that no other cluster writes to the cluster's directory in the storage path.
	ReasonSoleWriter Reason = "SoleWriter"
	// ReasonSecondWriter means that another cluster of the same namespace and name has written to the storage path within
	// the last 24 hours. Give each cluster its own storage path.
	ReasonSecondWriter Reason = "SecondWriter"
	// ReasonBackupFits means that the backup volume has room for the next full backup and the binlogs.
	ReasonBackupFits Reason = "BackupFits"
	// ReasonBackupSpaceLow means that the next full backup and the binlogs may not fit on the backup volume. Expand it, or
	// shorten the retention.
	ReasonBackupSpaceLow Reason = "BackupSpaceLow"
	// ReasonBackupInodesLow means that the backup volume is running out of inodes. Expand it, or shorten the retention.
	ReasonBackupInodesLow Reason = "BackupInodesLow"
	// ReasonRetentionShortened means that the default backup PVC was full and did not grow, so the oldest scheduled
	// backups were deleted before they expired. Increase spec.backup.volumeSize, lower retentionDays, or use object
	// storage.
	ReasonRetentionShortened Reason = "RetentionShortened"
	// ReasonBackupVolumeDeleted means that the default backup PVC was deleted. It still has the backups, but no new pod
	// can mount it. To keep them, set persistentVolumeReclaimPolicy: Retain on its PersistentVolume.
	ReasonBackupVolumeDeleted Reason = "BackupVolumeDeleted"
	// ReasonBackupOverdue means that a scheduled backup has not completed in time.
	ReasonBackupOverdue Reason = "BackupOverdue"
	// ReasonNoBackupYet means that the current data has no completed backup.
	ReasonNoBackupYet Reason = "NoBackupYet"
	// ReasonRestartRequired means that an instance runs an instance manager that is older than the previous release, or
	// that lacks a feature of the spec. Restart the cluster with kubectl mysql restart.
	ReasonRestartRequired Reason = "RestartRequired"
	// ReasonSecretMissing means that a Secret, or a key in it, does not exist. The message names it.
	ReasonSecretMissing Reason = "SecretMissing"
	// ReasonWaitingForCluster means that the MySQLCluster does not exist, has no open primary, or is being restored.
	ReasonWaitingForCluster Reason = "WaitingForCluster"
	// ReasonWaitingForBackup means that another backup must finish first.
	ReasonWaitingForBackup Reason = "WaitingForBackup"
	// ReasonRetentionEnded means that the retention period of a backup has ended and its data was deleted.
	ReasonRetentionEnded Reason = "RetentionEnded"
	// ReasonScheduleActive means that the schedule is valid and not suspended.
	ReasonScheduleActive Reason = "ScheduleActive"
	// ReasonSuspended means that spec.suspend is true.
	ReasonSuspended Reason = "Suspended"
	// ReasonArchiving means that the archiver is connected to the primary and up to date.
	ReasonArchiving Reason = "Archiving"
	// ReasonArchiveLagging means that committed transactions have been waiting for upload for more than a minute.
	ReasonArchiveLagging Reason = "ArchiveLagging"
	// ReasonArchiveGap means that binlogs were purged before they were archived, or stored objects are missing. The
	// operator takes a full backup, which starts a new recoverable range.
	ReasonArchiveGap Reason = "ArchiveGap"
	// ReasonArchiveFailed means that the archiver cannot read from the primary or write to the storage path.
	ReasonArchiveFailed Reason = "ArchiveFailed"
	// ReasonArchiverUnavailable means that the archiver is not running, does not answer, or has not connected yet.
	ReasonArchiverUnavailable Reason = "ArchiverUnavailable"
	// ReasonDrillSucceeded means that the latest point was restored from the storage path and every table checked.
	ReasonDrillSucceeded Reason = "DrillSucceeded"
	// ReasonDrillFailed means that a restore drill failed. The message gives the cause.
	ReasonDrillFailed Reason = "DrillFailed"
	// ReasonNoDrillYet means that no restore drill of the current backups has finished.
	ReasonNoDrillYet Reason = "NoDrillYet"
	// ReasonRestoring means that a restore is in progress.
	ReasonRestoring Reason = "Restoring"
	// ReasonRestoreCompleted means that the cluster accepts writes on the restored data, or has the restored tables.
	ReasonRestoreCompleted Reason = "RestoreCompleted"
	// ReasonRestoreFailed means that a restore failed before any data was replaced. The message gives the cause.
	ReasonRestoreFailed Reason = "RestoreFailed"
	// ReasonAcceptanceRequired means that an operation has found that its data may not be what you asked for, and waits
	// for your decision. The message names the finding, how to avoid it, and the command that accepts it.
	ReasonAcceptanceRequired Reason = "AcceptanceRequired"
)
