// SPDX-License-Identifier: Apache-2.0

package v1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Defaults of the backup settings.
const (
	// DefaultRetentionDays is the default of retentionDays.
	DefaultRetentionDays int32 = 7
	// DefaultBackupRetries is the default of spec.retries of a MySQLBackup.
	DefaultBackupRetries int32 = 3
	// DefaultS3Secret is the Secret that is used for an s3:// path when s3SecretRef is not set.
	DefaultS3Secret = "s3-credentials"
	// DefaultAzureSecret is the Secret that is used for an azure:// path when s3SecretRef is not set.
	DefaultAzureSecret = "azure-credentials" //nolint:gosec // the name of a Secret
	// DefaultGCSSecret is the Secret that is used for a gs:// path when s3SecretRef is not set.
	DefaultGCSSecret = "gcs-credentials"
)

// StoragePath is a backup location: s3://BUCKET/PREFIX, azure://CONTAINER/PREFIX, gs://BUCKET/PREFIX,
// local://PVC/PATH or nfs://SERVER/PATH.
//
// +kubebuilder:validation:MinLength=1
// +kubebuilder:validation:MaxLength=1024
type StoragePath string

// BackupMethod is how a full backup is taken.
//
// +kubebuilder:validation:Enum=Physical;Logical;VolumeSnapshot
type BackupMethod string

const (
	// BackupPhysical stores a copy of the data directory, taken with the clone plugin.
	BackupPhysical BackupMethod = "Physical"
	// BackupLogical stores SQL that the mysql client can load.
	BackupLogical BackupMethod = "Logical"
	// BackupVolumeSnapshot keeps a CSI snapshot of an instance's volume, and stores only its manifest and a few binlogs.
	BackupVolumeSnapshot BackupMethod = "VolumeSnapshot"
)

// BinlogArchiveMode controls continuous binlog archiving.
//
// +kubebuilder:validation:Enum=Enabled;Disabled
type BinlogArchiveMode string

const (
	// BinlogArchiveEnabled uploads every committed transaction to the storage path.
	BinlogArchiveEnabled BinlogArchiveMode = "Enabled"
	// BinlogArchiveDisabled limits recovery to the points at which backups were taken.
	BinlogArchiveDisabled BinlogArchiveMode = "Disabled"
)

// ObjectReference names an object in the same namespace.
type ObjectReference struct {
	// name of the object.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	// +required
	Name string `json:"name,omitempty"`
}

// ClusterReference names a MySQLCluster.
type ClusterReference struct {
	// name of the MySQLCluster.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:Pattern=`^[a-z]([-a-z0-9]*[a-z0-9])?$`
	// +required
	Name string `json:"name,omitempty"`

	// namespace of the MySQLCluster. The default is the namespace of the referring object. Only a MySQLUser and a
	// MySQLDatabase can name another one, if the cluster's spec.allowedNamespaces selects theirs.
	// +kubebuilder:validation:MaxLength=63
	// +optional
	Namespace string `json:"namespace,omitempty"`
}

// StorageAccess holds the credentials for a storage path.
type StorageAccess struct {
	// s3SecretRef names the Secret for s3://, azure:// and gs:// paths. The defaults are s3-credentials (with the keys
	// AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY), azure-credentials (AZURE_STORAGE_ACCOUNT and AZURE_STORAGE_KEY) and
	// gcs-credentials (credentials.json). Further keys set the endpoint, the encryption and the storage class.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Storage credentials",order=20
	S3SecretRef *ObjectReference `json:"s3SecretRef,omitzero"`

	// encryptionSecretRef names a Secret whose key "identity" holds one or more age identities. Data is encrypted
	// with the first and decrypted with any of them. Keep a copy outside Kubernetes: it is required for a restore.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Encryption key",order=21,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	EncryptionSecretRef *ObjectReference `json:"encryptionSecretRef,omitzero"`

	// serviceAccountName enables workload identity: backup pods run with this ServiceAccount and use its cloud
	// identity. The Secret then needs no key, and only an azure:// path needs the Secret, for the account's name.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Service account",order=22,xDescriptors={"urn:alm:descriptor:io.kubernetes:ServiceAccount","urn:alm:descriptor:com.tectonic.ui:advanced"}
	ServiceAccountName string `json:"serviceAccountName,omitempty"`
}

// BackupSpec configures scheduled backups and the binlog archive of a cluster.
type BackupSpec struct {
	// schedule of full backups in cron format, for example "0 2 * * *". A first backup is taken immediately, with or
	// without a schedule.
	// +kubebuilder:validation:MaxLength=128
	// +optional
	Schedule string `json:"schedule,omitempty"`

	// timeZone of schedule and verifySchedule, for example Europe/Berlin. The default is UTC.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	TimeZone string `json:"timeZone,omitempty"`

	// retentionDays is how far back the cluster can be restored. The default is 7. The last full backup is never
	// deleted.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=365
	// +optional
	RetentionDays int32 `json:"retentionDays,omitempty"`

	// storagePath is where backups and binlogs are stored: s3://BUCKET/PREFIX, azure://CONTAINER/PREFIX,
	// gs://BUCKET/PREFIX, local://PVC/PATH or nfs://SERVER/PATH. The default is the PVC <name>-backups, which the
	// operator creates and never deletes. That PVC is lost with the namespace.
	// +optional
	StoragePath StoragePath `json:"storagePath,omitempty"`

	// volumeSize fixes the size of the default PVC. It can be increased. If it is unset, the PVC starts at twice
	// storage.size and grows as needed, up to ten times storage.maxSize or else storage.size. When the PVC is full and
	// does not grow, the oldest scheduled backups are deleted early.
	// +kubebuilder:validation:XValidation:rule="!string(self).matches('[eE][+-]?[0-9]{3}') && quantity(string(self)).compareTo(quantity('512Mi')) >= 0 && quantity(string(self)).compareTo(quantity('1Pi')) <= 0",message="volumeSize must be between 512Mi and 1Pi, for example 20Gi"
	// +kubebuilder:validation:XValidation:rule="string(self).matches('[eE][+-]?[0-9]{3}') || quantity(string(self)).compareTo(quantity(string(oldSelf))) >= 0",message="volumeSize cannot be decreased, because a PVC cannot shrink; set storagePath to a smaller PVC instead"
	// +optional
	VolumeSize *resource.Quantity `json:"volumeSize,omitempty"`

	// method of full backups. The default is Physical.
	// +optional
	Method BackupMethod `json:"method,omitempty"`

	// volumeSnapshotClassName is the class for the method VolumeSnapshot. The default is that of the CSI driver.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	VolumeSnapshotClassName string `json:"volumeSnapshotClassName,omitempty"`

	// binlogArchive controls continuous binlog archiving, which point-in-time recovery requires. The default is
	// Enabled.
	// +optional
	BinlogArchive BinlogArchiveMode `json:"binlogArchive,omitempty"`

	// archiveInterval is the time between uploads of binlogs, from 1s to 30s. If all instances are lost, so are the
	// writes of about this time. A longer interval makes fewer requests to the store. The default is 1s.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s') && duration(self) <= duration('30s')",message="archiveInterval must be between 1s and 30s, for example 10s"
	// +optional
	ArchiveInterval *metav1.Duration `json:"archiveInterval,omitempty"`

	// verifySchedule is the schedule of restore drills in cron format, for example "0 4 * * 0". A drill restores the
	// latest point from the storage path into a temporary volume and checks every table.
	// +kubebuilder:validation:MaxLength=128
	// +optional
	VerifySchedule string `json:"verifySchedule,omitempty"`

	// resources are the compute resources of backup, restore and drill Jobs, which run a temporary mysqld.
	// +optional
	Resources corev1.ResourceRequirements `json:"resources,omitzero"`

	// pods customizes the pods of the archiver and of backup, restore and drill Jobs.
	// +optional
	Pods *BackupPods `json:"pods,omitempty"`

	StorageAccess `json:",inline"`
}

// ClusterBackupStatus summarizes the backups of a cluster.
type ClusterBackupStatus struct {
	// lastSuccessfulTime is when the most recent backup completed.
	// +optional
	LastSuccessfulTime *metav1.Time `json:"lastSuccessfulTime,omitempty"`

	// lastVerifiedTime is when a restore drill last succeeded.
	// +optional
	LastVerifiedTime *metav1.Time `json:"lastVerifiedTime,omitempty"`

	// nextScheduleTime is when the next scheduled backup starts.
	// +optional
	NextScheduleTime *metav1.Time `json:"nextScheduleTime,omitempty"`

	// lastVerifyScheduleTime is the scheduled or requested time of the most recent restore drill.
	// +optional
	LastVerifyScheduleTime *metav1.Time `json:"lastVerifyScheduleTime,omitempty"`

	// recoverableFrom is the earliest time of the unbroken range that can be restored.
	// +optional
	RecoverableFrom *metav1.Time `json:"recoverableFrom,omitempty"`

	// recoverableTo is the latest time that can be restored. It is updated at most once a minute, and only after
	// writes, so the archive is usually ahead of it.
	// +optional
	RecoverableTo *metav1.Time `json:"recoverableTo,omitempty"`

	// transactionsSinceFullBackup is the number of transactions that a restore of the latest point would replay. It is
	// updated together with recoverableTo.
	// +optional
	TransactionsSinceFullBackup int64 `json:"transactionsSinceFullBackup,omitempty"`

	// suspect lists the snapshot IDs of the newest backups that have the condition Suspect. A restore prefers others.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=100
	// +kubebuilder:validation:items:MaxLength=128
	// +optional
	Suspect []string `json:"suspect,omitempty"`

	// drillTiming is how long the drill at lastVerifiedTime took to build the data.
	// +optional
	DrillTiming RestoreTiming `json:"drillTiming,omitzero"`
}

// Progress reports how far a backup or restore is.
type Progress struct {
	// stage is the current step, for example Cloning, Uploading, Downloading or Replaying.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Stage string `json:"stage,omitempty"`

	// bytes processed in this stage.
	// +optional
	Bytes int64 `json:"bytes,omitempty"`

	// totalBytes of this stage. It is absent if unknown, and an estimate for a logical backup.
	// +optional
	TotalBytes int64 `json:"totalBytes,omitempty"`

	// percent of this stage that is done.
	// +optional
	Percent int32 `json:"percent,omitempty"`

	// secondsLeft is the estimated time until this stage ends.
	// +optional
	SecondsLeft int64 `json:"secondsLeft,omitempty"`
}

// OperationPhase is the phase of a backup or restore.
//
// +kubebuilder:validation:Enum=Pending;Running;Completed;Failed
type OperationPhase string

const (
	// OperationPending means that the operation has not started. The condition Complete gives the reason.
	OperationPending OperationPhase = "Pending"
	// OperationRunning means that the operation is in progress, or is waiting for a retry.
	OperationRunning OperationPhase = "Running"
	// OperationCompleted means that the operation succeeded.
	OperationCompleted OperationPhase = "Completed"
	// OperationFailed means that the operation failed and will not be retried.
	OperationFailed OperationPhase = "Failed"
)

// Finished reports whether the phase is final.
func (p OperationPhase) Finished() bool { return p == OperationCompleted || p == OperationFailed }
