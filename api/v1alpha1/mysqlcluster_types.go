// SPDX-License-Identifier: Apache-2.0

package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// While OLM has the operator uninstalled there is no conversion webhook, and the API server serves v1 objects as
// v1alpha1, pruned to this version's fields. The schema has no required fields and no enums, so that such an object is
// valid: OLM validates all objects before it reinstalls the operator, and fails on an invalid one. CEL rules enforce
// the required fields instead, and reject writing a pruned object back (ADR 0019).

// MySQLCluster is a replicated MySQL cluster: one primary that accepts writes, and semi-synchronous replicas that
// receive each write before it is acknowledged to the client. Version v1 of the same object has all settings.
//
// A validation rule prevents clients from removing status.v1, on which failover depends.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName={myc,mc},categories={mysql,all}
// +kubebuilder:printcolumn:name="Phase",type=string,JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="Replicas",type=integer,JSONPath=`.spec.replicas`
// +kubebuilder:printcolumn:name="Ready",type=integer,JSONPath=`.status.readyReplicas`
// +kubebuilder:printcolumn:name="Master",type=string,JSONPath=`.status.masterNode`
// +kubebuilder:printcolumn:name="Version",type=string,JSONPath=`.spec.version`
// +kubebuilder:printcolumn:name="Message",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].message`,priority=1
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 40",message="the name of a MySQLCluster may have at most 40 characters, because pod, PVC and Service names are derived from it"
// +kubebuilder:validation:XValidation:rule="self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",message="the name of a MySQLCluster must be a DNS label that begins with a letter (a-z, 0-9 and '-'), because Service names are derived from it"
// +kubebuilder:validation:XValidation:rule="has(oldSelf.status) && has(oldSelf.status.v1)",message="v1alpha1 cannot be converted while the operator is not installed or is being upgraded: write the object in version v1"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.status) || !has(oldSelf.status.v1) || (has(self.status) && has(self.status.v1))",message="status.v1 may not be removed: failover depends on it; write the status in version v1"
// +operator-sdk:csv:customresourcedefinitions:displayName="MySQL Cluster (flat)",resources={{StatefulSet,v1,""},{Service,v1,""},{Secret,v1,""},{ConfigMap,v1,""},{PersistentVolumeClaim,v1,""},{Pod,v1,""},{ServiceAccount,v1,""},{PodDisruptionBudget,v1,""},{NetworkPolicy,v1,""},{Event,v1,""}},order=2
type MySQLCluster struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object's metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitzero"`
	// spec is the desired state of the cluster.
	// +required
	Spec MySQLClusterSpec `json:"spec,omitzero"`
	// status is the observed state of the cluster.
	// +optional
	Status MySQLClusterStatus `json:"status,omitzero"`
}

// MySQLClusterList is a list of MySQLClusters.
//
// +kubebuilder:object:root=true
type MySQLClusterList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`
	Items           []MySQLCluster `json:"items"`
}

// MySQLClusterSpec is the desired state of a cluster. Each field repeats the rules of its v1 counterpart, because the
// API server applies only the rules of the version that a client uses.
//
// +kubebuilder:validation:XValidation:rule="has(self.storageSize)",message="set spec.storageSize (for example 10Gi)",reason="FieldValueRequired",fieldPath=".storageSize"
// +kubebuilder:validation:XValidation:rule="has(self.version) || (oldSelf.hasValue() && !has(oldSelf.value().version))",optionalOldSelf=true,message="set spec.version (for example 9.7.4, which means docker.io/library/mysql:9.7.4)",reason="FieldValueRequired",fieldPath=".version"
// +kubebuilder:validation:XValidation:rule="!has(self.version) || !has(oldSelf.version) || !(self.version.startsWith('9.7.') && oldSelf.version.startsWith('8.0.') || self.version.startsWith('8.0.') && oldSelf.version.startsWith('9.7.'))",message="the MySQL series can be changed only one step at a time: 8.0, 8.4, 9.7",fieldPath=".version"
type MySQLClusterSpec struct {
	// replicas is the number of instances, including the primary: 1 to 9, default 3. Lowering it deletes instances and
	// their PVCs. With three instances and the default settings, the cluster keeps accepting writes after losing one. If
	// it loses two, writes stop until a second instance is in sync again.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=9
	// +kubebuilder:default=3
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Instances",order=1,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:podCount"}
	Replicas *int32 `json:"replicas,omitempty"`

	// version is the MySQL version, of series 8.0 (from 8.0.32), 8.4 or 9.7, for example 9.7.4. It selects the image
	// docker.io/library/mysql:<version>, unless the operator is configured with another repository. An existing cluster
	// can be upgraded one series at a time. The field is unset only if the v1 object has an image instead; setting it
	// replaces that image.
	// +kubebuilder:validation:MaxLength=16
	// +kubebuilder:validation:XValidation:rule="!self.matches('^8[.]0[.]([12]?[0-9]|3[01])$')",message="MySQL 8.0 is supported from 8.0.32: use a later version"
	// +kubebuilder:validation:XValidation:rule="self.matches('^(8[.]0|8[.]4|9[.]7)[.][0-9]+$')",message="version must be a full version of a supported series, 8.0.x, 8.4.x or 9.7.x, for example 9.7.4"
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="MySQL version",order=2,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	Version string `json:"version,omitempty"`

	// The rules reject three-digit exponents before parsing, because Kubernetes takes hours to parse 1e-999999999.

	// storageSize is the size of each instance's volume, from 512Mi to 1Pi, for example 10Gi. It can be increased if the
	// StorageClass allows expansion. If it is decreased, the instances are re-cloned onto smaller volumes.
	// +kubebuilder:validation:XValidation:rule="!string(self).matches('[eE][+-]?[0-9]{3}') && quantity(string(self)).compareTo(quantity('512Mi')) >= 0 && quantity(string(self)).compareTo(quantity('1Pi')) <= 0",message="storage size must be between 512Mi and 1Pi, for example 10Gi"
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Size of each volume",order=3,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	StorageSize resource.Quantity `json:"storageSize,omitzero"`

	// backup enables backups and the binlog archive for point-in-time recovery. Version v1 has more settings, such as
	// the S3 Secret and encryption. They are kept when this field is changed, and removed with it.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Backup",order=4,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	Backup *BackupSpec `json:"backup,omitempty"`
}

// BackupSpec configures the backups of a cluster. Its fields are those of the same names in v1.
type BackupSpec struct {
	// schedule of full backups in cron format, for example "0 2 * * *". The time zone is UTC unless v1 sets another.
	// A first backup is taken immediately, with or without a schedule.
	// +kubebuilder:validation:MaxLength=128
	// +optional
	Schedule string `json:"schedule,omitempty"`

	// retentionDays is how far back the cluster can be restored. The default is 7.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=365
	// +optional
	RetentionDays int32 `json:"retentionDays,omitempty"`

	// storagePath is s3://BUCKET/PREFIX (with the Secret s3-credentials), local://PVC/PATH or nfs://SERVER/PATH. The
	// default is the PVC <name>-backups, which the operator creates. That PVC is lost with the namespace.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	StoragePath string `json:"storagePath,omitempty"`
}

// Phase is a summary of the conditions in one word.
//
// +kubebuilder:validation:MaxLength=32
type Phase string

const (
	// PhasePending means that the cluster does not accept writes and is waiting for a node, an image or a failover.
	PhasePending Phase = "Pending"
	// PhaseInitializing means that the cluster's data is being initialized.
	PhaseInitializing Phase = "Initializing"
	// PhaseRunning means that the cluster accepts writes, or that this is unknown. The conditions show whether all
	// instances are healthy.
	PhaseRunning Phase = "Running"
	// PhaseFailed means that the cluster does not accept writes and needs user action. The conditions say which.
	PhaseFailed Phase = "Failed"
)

// MySQLClusterStatus is the observed state of a cluster.
type MySQLClusterStatus struct {
	// phase is a summary of the conditions: Pending, Initializing, Running or Failed.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Phase",order=1,xDescriptors={"urn:alm:descriptor:io.kubernetes.phase"}
	Phase Phase `json:"phase,omitempty"`

	// readyReplicas is the number of instances that are Ready.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Ready instances",order=3,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	ReadyReplicas int32 `json:"readyReplicas"`

	// masterNode is the name of the primary's pod.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Primary",order=2,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	MasterNode string `json:"masterNode,omitempty"`

	// conditions are the cluster's conditions, as in v1.
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=32
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Conditions",order=4,xDescriptors={"urn:alm:descriptor:io.kubernetes.conditions"}
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// v1 holds the v1 spec and status, including the fields that this version lacks. Failover depends on it. It is in the
	// status rather than an annotation because a write to the spec cannot change the status.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +optional
	V1 *runtime.RawExtension `json:"v1,omitempty"`
}
