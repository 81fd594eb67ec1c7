// SPDX-License-Identifier: Apache-2.0

package operation

// Kind is an operation, or a stage of one that other operations must treat differently.
type Kind string

// The kinds that both ask before they start and are found running.
const (
	// Backup is a MySQLBackup, from its creation until it has finished.
	Backup Kind = "Backup"
	// Restore builds and verifies the data of a restore in a Job, while the cluster serves.
	Restore Kind = "Restore"
	// Cutover is the rest of a restore: it stops the instances and replaces their data.
	Cutover Kind = "Cutover"
	// Update is the step of one HA instance in a rolling update. A stalled step does not count, because another
	// operation may be its remedy.
	Update Kind = "Update"
	// Upgrade is a change of the version or the image, from its first instance to its point of no return.
	Upgrade Kind = "Upgrade"
	// ReadReplicaUpdate is the step of one read replica in a rolling update.
	ReadReplicaUpdate Kind = "ReadReplicaUpdate"
	// ScaleIn removes one instance.
	ScaleIn Kind = "ScaleIn"
	// VolumeReplacement replaces the volume of one instance.
	VolumeReplacement Kind = "VolumeReplacement"
	// Hibernation stops the instances and keeps them stopped.
	Hibernation Kind = "Hibernation"
	// TableRestore is a MySQLTableRestore, from its first attempt until its staging databases are dropped.
	TableRestore Kind = "TableRestore"
	// IndexBuild is the Job in which the autopilot creates and verifies an index.
	IndexBuild Kind = "IndexBuild"
	// ImportCutover moves the writes from the source of an import to the cluster.
	ImportCutover Kind = "ImportCutover"
	// SiteSwitchover moves the writes to another site. Both sites ask. A forced promotion does not count as one.
	SiteSwitchover Kind = "SiteSwitchover"
)

// The kinds that are only found running. They follow from the spec or from an earlier stage.
const (
	// Soak observes an updated canary.
	Soak Kind = "Soak"
	// PendingUpgrade is a change of the version or the image that has not begun, and has not failed its preflight.
	PendingUpgrade Kind = "PendingUpgrade"
	// Rollback lasts while an instance has data that the version of the primary cannot use, and no upgrade is wanted.
	Rollback Kind = "Rollback"
	// PendingHibernation is a hibernation that has not begun.
	PendingHibernation Kind = "PendingHibernation"
	// Waking starts the instances of a hibernated cluster.
	Waking Kind = "Waking"
	// Following lasts while the primary applies the transactions of another server instead of accepting writes.
	Following Kind = "Following"
	// Deletion lasts while the MySQLCluster is terminating.
	Deletion Kind = "Deletion"
	// OldManager lasts while an instance runs the instance manager of a release before the previous one.
	OldManager Kind = "OldManager"
)

// The kinds that only ask. They take a moment, or continue as one of the other kinds.
const (
	// ScheduledBackup is the creation of a MySQLBackup or a drill by the operator.
	ScheduledBackup Kind = "ScheduledBackup"
	// Reclone is a VolumeReplacement that the user has requested for a replica.
	Reclone Kind = "Reclone"
	// Restart is the user's request to restart one instance or all.
	Restart Kind = "Restart"
	// SupervisedRestart is a Restart of the primary alone, during a Rollback or if only a promotion may approve
	// its update.
	SupervisedRestart Kind = "SupervisedRestart"
	// Tuning is a new action of the autopilot.
	Tuning Kind = "Tuning"
	// Resize applies a decision of the autopilot to a running pod.
	Resize Kind = "Resize"
	// AccountChange is a statement for a MySQLUser or a MySQLDatabase.
	AccountChange Kind = "AccountChange"
	// InitialSQL is the start of a run of spec.initialSQL.
	InitialSQL Kind = "InitialSQL"
	// Repair is the Update of an instance that is failing.
	Repair Kind = "Repair"
	// ReadReplicaClone gives a read replica its data.
	ReadReplicaClone Kind = "ReadReplicaClone"
	// PodCheck fails a new Restore if a pod could not be restarted. If it must wait, it is left to the Cutover.
	PodCheck Kind = "PodCheck"
	// OperatorUpgrade is the replacement of the operator by OLM.
	OperatorUpgrade Kind = "OperatorUpgrade"
)

// StopsInstances reports whether no instance can be expected to run during the operation.
func (k Kind) StopsInstances() bool {
	return k == Deletion || k == Cutover || k == Hibernation || k == Waking
}
