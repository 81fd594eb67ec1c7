// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// MySQLBackup is one backup of a MySQLCluster. By default, deleting the object does not delete the stored data.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.status) || !has(oldSelf.status.phase) || oldSelf.status.phase != 'Completed' || ((has(self.spec.backupType) ? has(oldSelf.spec.backupType) && self.spec.backupType == oldSelf.spec.backupType : !has(oldSelf.spec.backupType)) && (has(self.spec.method) ? has(oldSelf.spec.method) && self.spec.method == oldSelf.spec.method : !has(oldSelf.spec.method)) && (has(self.spec.retentionDays) ? has(oldSelf.spec.retentionDays) && self.spec.retentionDays == oldSelf.spec.retentionDays : !has(oldSelf.spec.retentionDays)) && (has(self.spec.backupPath) ? has(oldSelf.spec.backupPath) && self.spec.backupPath == oldSelf.spec.backupPath : !has(oldSelf.spec.backupPath)) && (has(self.spec.replicas) ? has(oldSelf.spec.replicas) && self.spec.replicas == oldSelf.spec.replicas : !has(oldSelf.spec.replicas)) && (has(self.spec.additionalPaths) ? has(oldSelf.spec.additionalPaths) && self.spec.additionalPaths == oldSelf.spec.additionalPaths : !has(oldSelf.spec.additionalPaths)) && (has(self.spec.retries) ? has(oldSelf.spec.retries) && self.spec.retries == oldSelf.spec.retries : !has(oldSelf.spec.retries)) && (has(self.spec.s3SecretRef) ? has(oldSelf.spec.s3SecretRef) && self.spec.s3SecretRef == oldSelf.spec.s3SecretRef : !has(oldSelf.spec.s3SecretRef)) && (has(self.spec.encryptionSecretRef) ? has(oldSelf.spec.encryptionSecretRef) && self.spec.encryptionSecretRef == oldSelf.spec.encryptionSecretRef : !has(oldSelf.spec.encryptionSecretRef)) && (has(self.spec.serviceAccountName) ? has(oldSelf.spec.serviceAccountName) && self.spec.serviceAccountName == oldSelf.spec.serviceAccountName : !has(oldSelf.spec.serviceAccountName)))",message="only deletionPolicy can be changed after a backup has completed; create another MySQLBackup",fieldPath=".spec"
// +kubebuilder:subresource:scale:specpath=.spec.replicas,statuspath=.status.completedReplicas,selectorpath=.status.labelSelector
// +kubebuilder:resource:shortName={myb,mb},categories={mysql}
// +kubebuilder:printcolumn:name="Cluster",type=string,JSONPath=`.spec.mysqlClusterRef.name`
// +kubebuilder:printcolumn:name="Type",type=string,JSONPath=`.spec.backupType`
// +kubebuilder:printcolumn:name="Phase",type=string,JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="Size",type=string,JSONPath=`.status.size`
// +kubebuilder:printcolumn:name="Message",type=string,JSONPath=`.status.conditions[?(@.type=="Complete")].message`,priority=1
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +operator-sdk:csv:customresourcedefinitions:displayName="MySQL Backup",resources={{Job,v1,""},{Pod,v1,""},{Event,v1,""}},order=3
type MySQLBackup struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object's metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitzero"`
	// spec describes the backup. After completion, only deletionPolicy can be changed.
	// +required
	Spec MySQLBackupSpec `json:"spec,omitzero"`
	// status is the observed state of the backup.
	// +optional
	Status MySQLBackupStatus `json:"status,omitzero"`
}

// MySQLBackupList is a list of MySQLBackups.
//
// +kubebuilder:object:root=true
type MySQLBackupList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`
	Items           []MySQLBackup `json:"items"`
}

// BackupType distinguishes full from incremental backups.
//
// +kubebuilder:validation:Enum=full;incremental
type BackupType string

const (
	// BackupFull stores all data.
	BackupFull BackupType = "full"
	// BackupIncremental stores the binlogs since the newest backup in the same path.
	BackupIncremental BackupType = "incremental"
)

// BackupDeletionPolicy is what happens to the stored data when a MySQLBackup is deleted.
//
// +kubebuilder:validation:Enum=Retain;Delete
type BackupDeletionPolicy string

const (
	// BackupRetain keeps the data until its retention period ends.
	BackupRetain BackupDeletionPolicy = "Retain"
	// BackupDelete deletes the data with the object.
	BackupDelete BackupDeletionPolicy = "Delete"
)

// MySQLBackupSpec describes a backup. Storage settings and method default to those in spec.backup of the cluster.
//
// +kubebuilder:validation:XValidation:rule="!has(self.replicas) || self.replicas <= 1 + (has(self.additionalPaths) ? size(self.additionalPaths) : 0)",message="replicas is the number of copies, and each copy after the first needs an entry in additionalPaths",fieldPath=".replicas"
// +kubebuilder:validation:XValidation:rule="!has(self.additionalPaths) || self.additionalPaths.all(p, (!has(self.backupPath) || p != self.backupPath) && self.additionalPaths.exists_one(q, p == q))",message="each copy needs a different path; remove the duplicate",fieldPath=".additionalPaths"
type MySQLBackupSpec struct {
	// mysqlClusterRef names the cluster to back up. It is immutable.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="mysqlClusterRef is immutable; create another MySQLBackup for the other cluster"
	// +required
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Cluster",order=1
	MySQLClusterRef ClusterReference `json:"mysqlClusterRef,omitzero"`

	// backupType is full, or incremental for the binlogs since the newest backup in the same path.
	// +kubebuilder:default=full
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Type",order=2,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:select:full","urn:alm:descriptor:com.tectonic.ui:select:incremental"}
	BackupType BackupType `json:"backupType,omitempty"`

	// method of a full backup.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Method",order=3,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:select:Physical","urn:alm:descriptor:com.tectonic.ui:select:Logical","urn:alm:descriptor:com.tectonic.ui:select:VolumeSnapshot"}
	Method BackupMethod `json:"method,omitempty"`

	// volumeSnapshotClassName is the class for the method VolumeSnapshot. The default is the cluster's.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Snapshot class",order=10,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text","urn:alm:descriptor:com.tectonic.ui:advanced"}
	VolumeSnapshotClassName string `json:"volumeSnapshotClassName,omitempty"`

	// retentionDays is how long the backup is kept. It is kept longer while it is the last full backup, or while
	// an incremental backup or the recoverable range depends on it.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=365
	// +kubebuilder:default=7
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Retention in days",order=4,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:number"}
	RetentionDays int32 `json:"retentionDays,omitempty"`

	// backupPath is where the backup is stored: s3://BUCKET/PREFIX, azure://CONTAINER/PREFIX, gs://BUCKET/PREFIX,
	// local://PVC/PATH or nfs://SERVER/PATH.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Path",order=5,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	BackupPath StoragePath `json:"backupPath,omitempty"`

	// replicas is the number of copies: the first in backupPath, the others in additionalPaths, in order. The default
	// is one copy for each path.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=5
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Copies",order=6,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:number"}
	Replicas *int32 `json:"replicas,omitempty"`

	// additionalPaths are the locations of further copies. All paths of one scheme use the same Secret.
	// +kubebuilder:validation:MaxItems=4
	// +listType=atomic
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Additional paths",order=7,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	AdditionalPaths []StoragePath `json:"additionalPaths,omitempty"`

	// retries is how often a failed attempt is repeated, after 5 s, 10 s, 20 s and so on.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=10
	// +kubebuilder:default=3
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Retries",order=8,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:number","urn:alm:descriptor:com.tectonic.ui:advanced"}
	Retries *int32 `json:"retries,omitempty"`

	// deletionPolicy Delete deletes the stored data with this object. It is ignored while the namespace or the CRD is
	// being deleted, for the last full backup, and for the parent of an incremental backup.
	// +kubebuilder:default=Retain
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Deletion policy",order=9,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:select:Retain","urn:alm:descriptor:com.tectonic.ui:select:Delete"}
	DeletionPolicy BackupDeletionPolicy `json:"deletionPolicy,omitempty"`

	StorageAccess `json:",inline"`
}

// MySQLBackupStatus is the observed state of a backup.
type MySQLBackupStatus struct {
	// observedGeneration is the generation of the spec that this status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// phase is Pending, Running, Completed or Failed.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Phase",order=1,xDescriptors={"urn:alm:descriptor:io.kubernetes.phase"}
	Phase OperationPhase `json:"phase,omitempty"`

	// startTime is when the first attempt started.
	// +optional
	StartTime *metav1.Time `json:"startTime,omitempty"`

	// completionTime is when the backup completed or failed.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Completed",order=2,xDescriptors={"urn:alm:descriptor:timestamp"}
	CompletionTime *metav1.Time `json:"completionTime,omitempty"`

	// attempts is the number of attempts that were started.
	// +optional
	Attempts int32 `json:"attempts,omitempty"`

	// retryTime is when the next attempt starts. It is set only between attempts.
	// +optional
	RetryTime *metav1.Time `json:"retryTime,omitempty"`

	// backupPath is the storage path of the first copy.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Path",order=3,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	BackupPath StoragePath `json:"backupPath,omitempty"`

	// access holds the credentials that the backup was written with. A restore uses them, also after the cluster has
	// been deleted.
	// +optional
	Access StorageAccess `json:"access,omitzero"`

	// snapshotID identifies the backup within its timeline.
	// +kubebuilder:validation:MaxLength=128
	// +optional
	SnapshotID string `json:"snapshotID,omitempty"`

	// volumeSnapshot is the name of the VolumeSnapshot that holds the data, for the method VolumeSnapshot.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	VolumeSnapshot string `json:"volumeSnapshot,omitempty"`

	// timeline identifies the history that the backup belongs to. It is status.ha.clusterUID of the cluster when
	// the backup was requested. The backup fails if that data is replaced first.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Timeline string `json:"timeline,omitempty"`

	// donor is the instance that a full backup was taken from.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Donor string `json:"donor,omitempty"`

	// mysqlVersion is the version of MySQL that the backup is of. Give it to a cluster that restores the backup.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	MySQLVersion string `json:"mysqlVersion,omitempty"`

	// completedReplicas is the number of complete copies.
	// +optional
	CompletedReplicas int32 `json:"completedReplicas"`

	// labelSelector selects the pods of the backup (for /scale).
	// +kubebuilder:validation:MaxLength=512
	// +optional
	LabelSelector string `json:"labelSelector,omitempty"`

	// gtidSet is the set of transactions in the backup. A very long set is truncated here; the manifest has all of it.
	// +kubebuilder:validation:MaxLength=4096
	// +optional
	GTIDSet string `json:"gtidSet,omitempty"`

	// size is the stored size of one copy, for example 312Mi. For a snapshot, it is the size of the volume.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Size",order=4,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	Size string `json:"size,omitempty"`

	// recoverableFrom is the start of the recoverable range of backupPath when the backup completed.
	// +optional
	RecoverableFrom *metav1.Time `json:"recoverableFrom,omitempty"`

	// recoverableTo is the end of the recoverable range of backupPath when the backup completed.
	// +optional
	RecoverableTo *metav1.Time `json:"recoverableTo,omitempty"`

	// progress of the running attempt.
	// +optional
	Progress *Progress `json:"progress,omitempty"`

	// conditions are Complete, Expired once the data is no longer stored, and Suspect if its donor has differed.
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=8
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Conditions",order=5,xDescriptors={"urn:alm:descriptor:io.kubernetes.conditions"}
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}
