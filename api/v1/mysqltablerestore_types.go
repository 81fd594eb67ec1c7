// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// MySQLTableRestore copies tables or databases from an earlier state of a MySQLCluster into the running cluster.
// It never overwrites, and clients keep working. Deleting the object cancels the restore.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName={mytr},categories={mysql}
// +kubebuilder:printcolumn:name="Cluster",type=string,JSONPath=`.spec.mysqlClusterRef.name`
// +kubebuilder:printcolumn:name="Phase",type=string,JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="Stage",type=string,JSONPath=`.status.progress.stage`
// +kubebuilder:printcolumn:name="Message",type=string,JSONPath=`.status.conditions[?(@.type=="Complete")].message`,priority=1
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +operator-sdk:csv:customresourcedefinitions:displayName="MySQL Table Restore",resources={{Job,v1,""},{Pod,v1,""},{Event,v1,""}},order=8
type MySQLTableRestore struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object's metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitzero"`
	// spec describes the restore. It is immutable.
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="the spec of a MySQLTableRestore is immutable; delete it and create another"
	// +required
	Spec MySQLTableRestoreSpec `json:"spec,omitzero"`
	// status is the observed state of the restore.
	// +optional
	Status MySQLTableRestoreStatus `json:"status,omitzero"`
}

// MySQLTableRestoreList is a list of MySQLTableRestores.
//
// +kubebuilder:object:root=true
type MySQLTableRestoreList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`
	Items           []MySQLTableRestore `json:"items"`
}

// MySQLTableRestoreSpec selects what to restore, and from which point.
type MySQLTableRestoreSpec struct {
	// mysqlClusterRef names the cluster that receives the tables.
	// +required
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Cluster",order=1
	MySQLClusterRef ClusterReference `json:"mysqlClusterRef,omitzero"`

	// objects are the tables and databases to restore. All their tables appear at the same moment.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=100
	// +listType=atomic
	// +required
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Tables and databases",order=2
	Objects []RestoreObject `json:"objects,omitempty"`

	// backupRef names a completed MySQLBackup to start from. By default, the newest backup in the cluster's storage
	// path that fits the target is used.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Backup",order=3
	BackupRef *ObjectReference `json:"backupRef,omitzero"`

	// target is the point to restore. The default is the end of backupRef, or the latest point of the storage path.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Target",order=4
	Target *RecoveryTarget `json:"target,omitempty"`

	// shareWith names the tenants' namespaces that may gain access to the restored data. The restore fails if any other
	// tenant could read a copy but not its original.
	// +kubebuilder:validation:MaxItems=100
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=63
	// +listType=atomic
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Share with namespaces",order=5
	ShareWith []string `json:"shareWith,omitempty"`
}

// RestoreObject is a table or a whole database. Names are written without quotes.
type RestoreObject struct {
	// database is the name of the database at the target point.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	// +required
	Database string `json:"database,omitempty"`

	// table is the name of the table at the target point. Without it, the whole database is restored.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Table string `json:"table,omitempty"`

	// asDatabase is the database to restore into. The default is database. It is created if it does not exist.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	// +optional
	AsDatabase string `json:"asDatabase,omitempty"`

	// asTable is the name of the restored table. The default is table.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	// +optional
	AsTable string `json:"asTable,omitempty"`
}

// MySQLTableRestoreStatus is the observed state of a table restore.
type MySQLTableRestoreStatus struct {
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

	// attempts is the number of Jobs that have been started.
	// +optional
	Attempts int32 `json:"attempts,omitempty"`

	// retryTime is when the next Job starts, after one has failed.
	// +optional
	RetryTime *metav1.Time `json:"retryTime,omitempty"`

	// timeline is that of the cluster when the restore started. The restore fails if it is replaced.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Timeline string `json:"timeline,omitempty"`

	// gtidSet is the set of transactions at the restored point.
	// +kubebuilder:validation:MaxLength=65536
	// +optional
	GTIDSet string `json:"gtidSet,omitempty"`

	// pendingSQL creates what the restore has left out, such as the triggers and foreign keys of a table that has another
	// name. Review it before you run it.
	// +kubebuilder:validation:MaxLength=4096
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Pending SQL",order=2,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	PendingSQL string `json:"pendingSQL,omitempty"`

	// conditions has the condition Complete.
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=8
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Conditions",order=3,xDescriptors={"urn:alm:descriptor:io.kubernetes.conditions"}
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}
