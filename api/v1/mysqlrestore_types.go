// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// MySQLRestore replaces the data of an existing MySQLCluster with an earlier state. The cluster keeps running until
// the restored data has been verified in a temporary volume. Deleting the object before then cancels the restore.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName={myr},categories={mysql}
// +kubebuilder:printcolumn:name="Cluster",type=string,JSONPath=`.spec.mysqlClusterRef.name`
// +kubebuilder:printcolumn:name="Phase",type=string,JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="Stage",type=string,JSONPath=`.status.progress.stage`
// +kubebuilder:printcolumn:name="Message",type=string,JSONPath=`.status.conditions[?(@.type=="Complete")].message`,priority=1
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +operator-sdk:csv:customresourcedefinitions:displayName="MySQL Restore",resources={{Job,v1,""},{Pod,v1,""},{Event,v1,""}},order=7
type MySQLRestore struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object's metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitzero"`
	// spec describes the restore. It is immutable.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="the spec of a MySQLRestore is immutable; delete it and create another"
	// +required
	Spec MySQLRestoreSpec `json:"spec,omitzero"`
	// status is the observed state of the restore.
	// +optional
	Status MySQLRestoreStatus `json:"status,omitzero"`
}

// MySQLRestoreList is a list of MySQLRestores.
//
// +kubebuilder:object:root=true
type MySQLRestoreList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`
	Items           []MySQLRestore `json:"items"`
}

// MySQLRestoreSpec describes an in-place restore.
type MySQLRestoreSpec struct {
	// mysqlClusterRef names the cluster whose data is replaced.
	// +required
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Cluster",order=1
	MySQLClusterRef ClusterReference `json:"mysqlClusterRef,omitzero"`

	// backupRef names a completed MySQLBackup to start from. By default, the newest backup in the cluster's storage
	// path that fits the target is used.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Backup",order=2
	BackupRef *ObjectReference `json:"backupRef,omitzero"`

	// target is the point to restore. The default is the end of backupRef, or the latest point of the storage path.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Target",order=3
	Target *RecoveryTarget `json:"target,omitempty"`
}

// RecoveryTarget is a point in the history of a cluster. Set at most one field.
//
// +kubebuilder:validation:XValidation:rule="(has(self.time) ? 1 : 0) + (has(self.gtid) ? 1 : 0) + (has(self.beforeGTID) ? 1 : 0) <= 1",message="set only one of time, gtid and beforeGTID"
type RecoveryTarget struct {
	// time restores every transaction committed at or before this time, in RFC 3339 format with optional fractional
	// seconds, for example 2026-12-01T10:15:00Z.
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:Format=date-time
	// +optional
	Time string `json:"time,omitempty"`

	// gtid restores up to and including this transaction, written as UUID:NUMBER or UUID:TAG:NUMBER.
	// +kubebuilder:validation:MaxLength=96
	// +kubebuilder:validation:XValidation:rule="self.matches('^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}(:[a-zA-Z_][a-zA-Z0-9_]{0,31})?:[1-9][0-9]{0,17}$')",message="gtid must be one transaction, written as UUID:NUMBER, not a set or a range"
	// +optional
	GTID string `json:"gtid,omitempty"`

	// beforeGTID restores up to, but not including, this transaction.
	// +kubebuilder:validation:MaxLength=96
	// +kubebuilder:validation:XValidation:rule="self.matches('^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}(:[a-zA-Z_][a-zA-Z0-9_]{0,31})?:[1-9][0-9]{0,17}$')",message="beforeGTID must be one transaction, written as UUID:NUMBER, not a set or a range"
	// +optional
	BeforeGTID string `json:"beforeGTID,omitempty"`
}

// RecoverySpec creates the data of a new cluster from backups or a running server. Set one of backupRef, storagePath,
// import and standby.
//
// +kubebuilder:validation:XValidation:rule="has(self.__import__) && self.__import__ || has(self.standby) && self.standby || has(self.backupRef) != has(self.storagePath)",message="set either backupRef (a MySQLBackup) or storagePath"
// +kubebuilder:validation:XValidation:rule="!(has(self.__import__) && self.__import__) || !(has(self.backupRef) || has(self.storagePath) || has(self.target))",message="import cannot be combined with backupRef, storagePath or target"
// +kubebuilder:validation:XValidation:rule="!has(self.backupRef) || !(has(self.sourceCluster) || has(self.timeline) || has(self.snapshotID))",message="sourceCluster, timeline and snapshotID apply to storagePath only; backupRef determines them"
// +kubebuilder:validation:XValidation:rule="!(has(self.standby) && self.standby) || !(has(self.backupRef) || has(self.storagePath) || has(self.target) || has(self.__import__))",message="standby cannot be combined with backupRef, storagePath, target or import"
type RecoverySpec struct {
	// standby takes the data from the peer in spec.sites: through its stream if it has one, and otherwise from its
	// backups. It keeps an operator that does not know spec.sites from opening an empty cluster.
	// +optional
	Standby bool `json:"standby,omitempty"`

	// import takes the data from the server in spec.import. It keeps an operator that does not know spec.import from
	// opening an empty cluster.
	// +optional
	Import bool `json:"import,omitempty"`

	// backupRef names a completed MySQLBackup to start from.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Backup"
	BackupRef *ObjectReference `json:"backupRef,omitzero"`

	// storagePath is the location that the source cluster was backed up to.
	// +optional
	StoragePath StoragePath `json:"storagePath,omitempty"`

	// sourceCluster is the cluster to restore from storagePath, as NAME or NAMESPACE/NAME. The default is the name of
	// this cluster. For the dumps of a MySQLBackupSchedule of an external server it is SCHEDULE.external.
	// +kubebuilder:validation:MaxLength=330
	// +kubebuilder:validation:Pattern=`^([a-z0-9][-a-z0-9]*/)?[a-z0-9][-a-z0-9.]*$`
	// +optional
	SourceCluster string `json:"sourceCluster,omitempty"`

	// timeline selects one history of the source cluster. Each creation and each restore of a cluster starts a
	// timeline. The default is the one that was current at the target.
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:Pattern=`^[a-zA-Z0-9][-a-zA-Z0-9]*$`
	// +optional
	Timeline string `json:"timeline,omitempty"`

	// snapshotID selects a backup in storagePath to start from, as backupRef does.
	// +kubebuilder:validation:MaxLength=128
	// +kubebuilder:validation:Pattern=`^[a-zA-Z0-9][-a-zA-Z0-9]*$`
	// +optional
	SnapshotID string `json:"snapshotID,omitempty"`

	// target is the point to restore. The default is the end of backupRef, or the latest point of storagePath.
	// +optional
	Target *RecoveryTarget `json:"target,omitempty"`

	StorageAccess `json:",inline"`
}

// MySQLRestoreStatus is the observed state of a restore.
type MySQLRestoreStatus struct {
	// phase is Pending, Running, Completed or Failed.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Phase",order=1,xDescriptors={"urn:alm:descriptor:io.kubernetes.phase"}
	Phase OperationPhase `json:"phase,omitempty"`

	// startTime is when the restore started.
	// +optional
	StartTime *metav1.Time `json:"startTime,omitempty"`

	// completionTime is when the restore completed or failed.
	// +optional
	CompletionTime *metav1.Time `json:"completionTime,omitempty"`

	// progress of the running restore.
	// +optional
	Progress *Progress `json:"progress,omitempty"`

	// gtidSet is the set of transactions in the restored data.
	// +kubebuilder:validation:MaxLength=65536
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="GTID set",order=2,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	GTIDSet string `json:"gtidSet,omitempty"`

	// conditions has the condition Complete.
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=8
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Conditions",order=3,xDescriptors={"urn:alm:descriptor:io.kubernetes.conditions"}
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// RestoreStep is a step of a restore.
//
// +kubebuilder:validation:MaxLength=32
type RestoreStep string

const (
	// RestorePreparing means that a Job is building and verifying the restored data.
	RestorePreparing RestoreStep = "Preparing"
	// RestoreClosing means that the primary is being closed to writes and its last binlogs are being archived.
	RestoreClosing RestoreStep = "Closing"
	// RestoreStopping means that every instance is being fenced and its pod deleted.
	RestoreStopping RestoreStep = "Stopping"
	// RestoreLoading means that the instances return, and one takes the restored data. It cannot be canceled.
	RestoreLoading RestoreStep = "Loading"
	// RestoreDone means that the cluster holds the restored data.
	RestoreDone RestoreStep = "Done"
	// RestoreFailed means that the restore failed or was canceled before any data was replaced.
	RestoreFailed RestoreStep = "Failed"
)

// ClusterRestoreStatus is the stored progress of the most recent restore of a cluster.
type ClusterRestoreStatus struct {
	// name of the MySQLRestore. It is empty for bootstrap.recovery.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Name string `json:"name,omitempty"`

	// id distinguishes this restore from others.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	ID string `json:"id,omitempty"`

	// step is Preparing, Closing, Stopping, Loading, Done or Failed.
	// +optional
	Step RestoreStep `json:"step,omitempty"`

	// stepTime is when the step began.
	// +optional
	StepTime metav1.Time `json:"stepTime,omitzero"`

	// message describes the state of the step, or the cause of the failure.
	// +kubebuilder:validation:MaxLength=2048
	// +optional
	Message string `json:"message,omitempty"`

	// finding is set while the verified data may differ from the source's, and waits to be accepted. It is the value for
	// the annotation mysql.keelson.dev/accept. The message names the tables and the object to annotate.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Finding string `json:"finding,omitempty"`

	// accepted is the finding that was accepted. Once the instances have stopped, the annotation is no longer needed.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Accepted string `json:"accepted,omitempty"`

	// progress of the step.
	// +optional
	Progress *Progress `json:"progress,omitempty"`

	// attempts is the number of Jobs that have failed.
	// +optional
	Attempts int32 `json:"attempts,omitempty"`

	// nextAttemptTime is when the next Job starts, after one has failed.
	// +optional
	NextAttemptTime *metav1.Time `json:"nextAttemptTime,omitempty"`

	// from is the storage path and the target, with backupRef resolved.
	// +optional
	From *RecoverySpec `json:"from,omitempty"`

	// pvc is the PVC of a new cluster's first instance, if the Job restores directly into it. It is empty if the Job uses
	// a temporary volume.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	PVC string `json:"pvc,omitempty"`

	// source is the address of the Job that offers the verified data, while there is one.
	// +kubebuilder:validation:MaxLength=256
	// +optional
	Source string `json:"source,omitempty"`

	// closedGTIDSet is the final set of the primary, once it has been closed to writes.
	// +kubebuilder:validation:MaxLength=65536
	// +optional
	ClosedGTIDSet *string `json:"closedGTIDSet,omitempty"`

	// point is the verified result of the step Preparing.
	// +optional
	Point *RestorePoint `json:"point,omitempty"`
}

// RestorePoint describes restored data.
type RestorePoint struct {
	// timeline that the data was restored from.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Timeline string `json:"timeline,omitempty"`

	// gtidSet is the set of transactions in the restored data.
	// +kubebuilder:validation:MaxLength=65536
	// +optional
	GTIDSet string `json:"gtidSet,omitempty"`

	// database is the application's database in the restored data.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Database string `json:"database,omitempty"`

	// owner is the application's account in the restored data.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Owner string `json:"owner,omitempty"`

	// dataBytes is the size of the restored data directory.
	// +optional
	DataBytes int64 `json:"dataBytes,omitempty"`

	// warning names a backup that was unusable, and what may make the cluster answer queries differently than the source.
	// +kubebuilder:validation:MaxLength=2048
	// +optional
	Warning string `json:"warning,omitempty"`

	// timing is how long the Job took to build the data.
	// +optional
	Timing RestoreTiming `json:"timing,omitzero"`
}

// RestoreTiming is the measured work of a restore or a drill.
type RestoreTiming struct {
	// method of the full backup.
	// +optional
	Method BackupMethod `json:"method,omitempty"`

	// backupBytes is the stored size of that backup.
	// +optional
	BackupBytes int64 `json:"backupBytes,omitempty"`

	// backupMilliseconds is the time that it took to restore that backup and start a server on it.
	// +optional
	BackupMilliseconds int64 `json:"backupMilliseconds,omitempty"`

	// transactions is the number of transactions that were replayed.
	// +optional
	Transactions int64 `json:"transactions,omitempty"`

	// replayMilliseconds is the time that it took to download and replay them.
	// +optional
	ReplayMilliseconds int64 `json:"replayMilliseconds,omitempty"`
}

// OriginStatus describes the restore that the current data of a cluster came from.
type OriginStatus struct {
	RestorePoint `json:",inline"`

	// time is when the restored data replaced the previous data.
	// +optional
	Time metav1.Time `json:"time,omitzero"`

	// replacedClusterUID is ha.clusterUID of the data that an in-place restore replaced. An instance that starts with
	// such data sets it aside and is cloned.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	ReplacedClusterUID string `json:"replacedClusterUID,omitempty"`

	// earlierClusterUIDs are the values of replacedClusterUID of up to 16 earlier in-place restores, oldest first. An
	// instance that still has such data is re-cloned onto a new PVC.
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=64
	// +listType=atomic
	// +optional
	EarlierClusterUIDs []string `json:"earlierClusterUIDs,omitempty"`
}
