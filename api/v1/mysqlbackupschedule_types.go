// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// MySQLBackupSchedule takes full backups of a MySQLCluster, or dumps of an external MySQL server, on a schedule.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName={mybs},categories={mysql}
// +kubebuilder:printcolumn:name="Cluster",type=string,JSONPath=`.spec.mysqlClusterRef.name`
// +kubebuilder:printcolumn:name="Host",type=string,JSONPath=`.spec.databaseHost`,priority=1
// +kubebuilder:printcolumn:name="Schedule",type=string,JSONPath=`.spec.schedule`
// +kubebuilder:printcolumn:name="Suspend",type=boolean,JSONPath=`.spec.suspend`
// +kubebuilder:printcolumn:name="Last Backup",type=date,JSONPath=`.status.lastBackupTime`
// +kubebuilder:printcolumn:name="Status",type=string,JSONPath=`.status.lastBackupStatus`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +operator-sdk:csv:customresourcedefinitions:displayName="MySQL Backup Schedule",resources={{MySQLBackup,v1,""},{Job,v1,""},{Event,v1,""}},order=4
type MySQLBackupSchedule struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object's metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitzero"`
	// spec describes the schedule.
	// +required
	Spec MySQLBackupScheduleSpec `json:"spec,omitzero"`
	// status is the observed state of the schedule.
	// +optional
	Status MySQLBackupScheduleStatus `json:"status,omitzero"`
}

// MySQLBackupScheduleList is a list of MySQLBackupSchedules.
//
// +kubebuilder:object:root=true
type MySQLBackupScheduleList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`
	Items           []MySQLBackupSchedule `json:"items"`
}

// MySQLBackupScheduleSpec describes a schedule. Set either mysqlClusterRef or databaseHost.
//
// +kubebuilder:validation:XValidation:rule="has(self.mysqlClusterRef) != has(self.databaseHost)",message="set either mysqlClusterRef (a MySQLCluster) or databaseHost (an external server)"
// +kubebuilder:validation:XValidation:rule="has(self.mysqlClusterRef) == has(oldSelf.mysqlClusterRef) && (!has(self.mysqlClusterRef) || self.mysqlClusterRef == oldSelf.mysqlClusterRef)",message="mysqlClusterRef is immutable; create another MySQLBackupSchedule"
// +kubebuilder:validation:XValidation:rule="!(has(self.s3Bucket) && has(self.backupPath))",message="set either s3Bucket or backupPath, not both"
// +kubebuilder:validation:XValidation:rule="!has(self.s3Prefix) || has(self.s3Bucket)",message="s3Prefix requires s3Bucket"
// +kubebuilder:validation:XValidation:rule="!has(self.databaseHost) || has(self.s3Bucket) || has(self.backupPath)",message="an external server has no default storage; set s3Bucket or backupPath"
// +kubebuilder:validation:XValidation:rule="has(self.databaseHost) || !(has(self.databasePort) || has(self.databaseName) || has(self.databaseUser) || has(self.passwordSecretRef) || has(self.tls) || has(self.image))",message="databasePort, databaseName, databaseUser, passwordSecretRef, tls and image apply to an external server only; a cluster is always backed up as a whole"
// +kubebuilder:validation:XValidation:rule="!has(self.databaseHost) || !has(self.method) || self.method == 'Logical'",message="an external server can only be dumped; remove method or set it to Logical",fieldPath=".method"
type MySQLBackupScheduleSpec struct {
	// schedule in cron format, for example "0 2 * * *". Runs never overlap. After missed runs, one run is made up.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	// +required
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Schedule",order=1,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	Schedule string `json:"schedule,omitempty"`

	// timeZone of the schedule, for example Europe/Berlin. The default is UTC.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Time zone",order=2,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	TimeZone string `json:"timeZone,omitempty"`

	// suspend stops new runs. A run in progress continues.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Suspend",order=3,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:booleanSwitch"}
	Suspend bool `json:"suspend,omitempty"`

	// retention is the number of successful backups to keep. If it is not set, backups are kept for the cluster's
	// retentionDays, or for 7 days.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Backups to keep",order=4,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:number"}
	Retention int32 `json:"retention,omitempty"`

	// mysqlClusterRef names the cluster to back up. It is immutable.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Cluster",order=5
	MySQLClusterRef *ClusterReference `json:"mysqlClusterRef,omitzero"`

	// method for a cluster. The default is the cluster's. An external server always gets a logical backup.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Method",order=9,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:select:Physical","urn:alm:descriptor:com.tectonic.ui:select:Logical","urn:alm:descriptor:com.tectonic.ui:select:VolumeSnapshot"}
	Method BackupMethod `json:"method,omitempty"`

	// volumeSnapshotClassName is the class for the method VolumeSnapshot. The default is the cluster's.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Snapshot class",order=17,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text","urn:alm:descriptor:com.tectonic.ui:advanced"}
	VolumeSnapshotClassName string `json:"volumeSnapshotClassName,omitempty"`

	// databaseHost is the host name or IP address of an external server.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="External host",order=6,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	DatabaseHost string `json:"databaseHost,omitempty"`

	// databasePort is the port of the external server. The default is 3306.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="External port",order=10,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:number","urn:alm:descriptor:com.tectonic.ui:advanced"}
	DatabasePort int32 `json:"databasePort,omitempty"`

	// databaseName is the database to dump. The default is every database except MySQL's system schemas.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="External database",order=11,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text","urn:alm:descriptor:com.tectonic.ui:advanced"}
	DatabaseName string `json:"databaseName,omitempty"`

	// databaseUser is the account on the external server. The default is root.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="External user",order=12,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text","urn:alm:descriptor:com.tectonic.ui:advanced"}
	DatabaseUser string `json:"databaseUser,omitempty"`

	// passwordSecretRef selects the password of databaseUser. The default is the key password of the Secret db-secret.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="External password",order=13,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	PasswordSecretRef *SecretKeyReference `json:"passwordSecretRef,omitzero"`

	// tls configures the connection to the external server.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="External TLS",order=14,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	TLS *ExternalTLS `json:"tls,omitempty"`

	// image provides mysqldump for an external server. The default is the operator's default MySQL image.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Client image",order=15,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text","urn:alm:descriptor:com.tectonic.ui:advanced"}
	Image string `json:"image,omitempty"`

	// s3Bucket is the bucket for the backups. With s3Prefix it is another way to write an s3:// backupPath.
	// +kubebuilder:validation:MinLength=3
	// +kubebuilder:validation:MaxLength=63
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="S3 bucket",order=7,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	S3Bucket string `json:"s3Bucket,omitempty"`

	// s3Prefix is the key prefix in s3Bucket.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="S3 prefix",order=16,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text","urn:alm:descriptor:com.tectonic.ui:advanced"}
	S3Prefix string `json:"s3Prefix,omitempty"`

	// backupPath is where the backups are stored. For a cluster, the default is its storagePath.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Path",order=8,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	BackupPath StoragePath `json:"backupPath,omitempty"`

	StorageAccess `json:",inline"`
}

// SecretKeyReference selects a key of a Secret in the same namespace.
type SecretKeyReference struct {
	ObjectReference `json:",inline"`

	// key in the Secret. The default is password.
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:Pattern=`^[-._a-zA-Z0-9]+$`
	// +optional
	Key string `json:"key,omitempty"`
}

// TLSMode is the --ssl-mode of a connection to an external server.
//
// +kubebuilder:validation:Enum=Disabled;Preferred;Required;VerifyCA;VerifyIdentity
type TLSMode string

// The TLS modes, as defined by MySQL's --ssl-mode.
const (
	TLSDisabled       TLSMode = "Disabled"
	TLSPreferred      TLSMode = "Preferred"
	TLSRequired       TLSMode = "Required"
	TLSVerifyCA       TLSMode = "VerifyCA"
	TLSVerifyIdentity TLSMode = "VerifyIdentity"
)

// ExternalTLS configures TLS for an external server.
//
// +kubebuilder:validation:XValidation:rule="!has(self.mode) || !self.mode.startsWith('Verify') || has(self.caSecretRef)",message="VerifyCA and VerifyIdentity require caSecretRef"
type ExternalTLS struct {
	// mode defaults to VerifyIdentity if caSecretRef is set, and otherwise to Required; see defaultTLSMode in the status.
	// Set Disabled or Preferred for a server without TLS.
	// +optional
	Mode TLSMode `json:"mode,omitempty"`

	// caSecretRef names a Secret whose key ca.crt holds the CA certificate of the server.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="CA certificate"
	CASecretRef *ObjectReference `json:"caSecretRef,omitzero"`
}

// MySQLBackupScheduleStatus is the observed state of a schedule.
type MySQLBackupScheduleStatus struct {
	// observedGeneration is the generation of the spec that this status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// defaultTLSMode applies to an external server if spec.tls is empty. It is Required. If it is absent, the schedule
	// is from before release 0.6.0, and has the default Preferred.
	// +optional
	DefaultTLSMode TLSMode `json:"defaultTLSMode,omitempty"`

	// lastScheduleTime is the scheduled time of the most recent run.
	// +optional
	LastScheduleTime *metav1.Time `json:"lastScheduleTime,omitempty"`

	// lastBackupTime is when the most recent successful backup completed.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Last backup",order=1,xDescriptors={"urn:alm:descriptor:timestamp"}
	LastBackupTime *metav1.Time `json:"lastBackupTime,omitempty"`

	// lastBackupStatus is the phase of the most recent run.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Last status",order=2,xDescriptors={"urn:alm:descriptor:io.kubernetes.phase"}
	LastBackupStatus OperationPhase `json:"lastBackupStatus,omitempty"`

	// attempts is the number of attempts of the most recent dump of an external server.
	// +optional
	Attempts int32 `json:"attempts,omitempty"`

	// retryTime is when the next attempt to dump an external server starts. It is set only between attempts.
	// +optional
	RetryTime *metav1.Time `json:"retryTime,omitempty"`

	// nextBackupTime is when the next run starts. It is absent while the schedule is suspended.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Next backup",order=3,xDescriptors={"urn:alm:descriptor:timestamp"}
	NextBackupTime *metav1.Time `json:"nextBackupTime,omitempty"`

	// conditions are Scheduled and BackedUp.
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=8
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Conditions",order=4,xDescriptors={"urn:alm:descriptor:io.kubernetes.conditions"}
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}
