// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// MySQLDatabase is a database in a MySQLCluster. A database that already exists is adopted with its data if the
// cluster is in the same namespace.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName={mydb},categories={mysql}
// +kubebuilder:printcolumn:name="Cluster",type=string,JSONPath=`.spec.mysqlClusterRef.name`
// +kubebuilder:printcolumn:name="Database",type=string,JSONPath=`.status.name`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Collation",type=string,JSONPath=`.status.collation`,priority=1
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="has(self.spec.name) || size(self.metadata.name) <= 64",message="a database name has at most 64 characters; set spec.name or shorten metadata.name"
// +kubebuilder:validation:XValidation:rule="has(self.spec.name) || !(self.metadata.name in ['mysql', 'sys'])",message="the database name defaults to metadata.name, which is a MySQL system schema; set spec.name or rename the object"
// +kubebuilder:validation:XValidation:rule="(has(self.spec.name) ? self.spec.name : self.metadata.name) == (has(oldSelf.spec.name) ? oldSelf.spec.name : oldSelf.metadata.name)",message="spec.name is immutable; create another MySQLDatabase"
// +operator-sdk:csv:customresourcedefinitions:displayName="MySQL Database",resources={{Event,v1,""}},order=5
type MySQLDatabase struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object's metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitzero"`
	// spec describes the database.
	// +required
	Spec MySQLDatabaseSpec `json:"spec,omitzero"`
	// status is the observed state of the database. observedGeneration is -1 until the operator has reconciled it.
	// +kubebuilder:default:={"observedGeneration":-1}
	// +optional
	Status MySQLDatabaseStatus `json:"status,omitzero"`
}

// MySQLDatabaseList is a list of MySQLDatabases.
//
// +kubebuilder:object:root=true
type MySQLDatabaseList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`
	Items           []MySQLDatabase `json:"items"`
}

// DatabaseName is the name of a database. It is literal text: _ and % are not wildcards. It cannot end with a space or
// contain control characters.
//
// +kubebuilder:validation:MinLength=1
// +kubebuilder:validation:MaxLength=64
// +kubebuilder:validation:Pattern=`^[^\x00-\x1f]*[^\x00-\x20]$`
// +kubebuilder:validation:XValidation:rule="self != '*'",message="* is not a wildcard here; name one database"
type DatabaseName string

// DropPolicy determines what happens in MySQL when a MySQLDatabase or a MySQLUser is deleted.
//
// +kubebuilder:validation:Enum=Retain;Delete
type DropPolicy string

const (
	// DropPolicyRetain leaves the database or account in MySQL.
	DropPolicyRetain DropPolicy = "Retain"
	// DropPolicyDelete drops it.
	DropPolicyDelete DropPolicy = "Delete"
)

// MySQLDatabaseSpec describes a database.
type MySQLDatabaseSpec struct {
	// mysqlClusterRef names the cluster. It is immutable.
	// +kubebuilder:validation:XValidation:rule="self.name == oldSelf.name",message="mysqlClusterRef is immutable; create another MySQLDatabase"
	// +required
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Cluster",order=1
	MySQLClusterRef ClusterReference `json:"mysqlClusterRef,omitzero"`

	// name of the database in MySQL. The default is the name of this object. It is immutable, and cannot be that of a
	// MySQL system schema.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Database name",order=2,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	Name DatabaseName `json:"name,omitempty"`

	// characterSet is the default character set of new tables, for example utf8mb4. A change does not convert existing
	// tables. If neither it nor collation is set, a new database gets the server's default.
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:Pattern=`^[a-z0-9]+$`
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Character set",order=3,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	CharacterSet string `json:"characterSet,omitempty"`

	// collation is the default collation of new tables, for example utf8mb4_bin. It must belong to characterSet.
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:Pattern=`^[a-z0-9_]+$`
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Collation",order=4,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	Collation string `json:"collation,omitempty"`

	// deletionPolicy determines whether deleting this object drops the database and its data. The default is Retain.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Deletion policy",order=5,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:select:Retain","urn:alm:descriptor:com.tectonic.ui:select:Delete"}
	DeletionPolicy DropPolicy `json:"deletionPolicy,omitempty"`

	// initialSQL names SQL files that run once in the database, if it is empty.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Initial SQL",order=6,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	InitialSQL *InitialSQL `json:"initialSQL,omitempty"`
}

// MySQLDatabaseStatus is the observed state of a database.
type MySQLDatabaseStatus struct {
	SQLObjectStatus `json:",inline"`

	// characterSet is the default character set of the database.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Character set",order=3,xDescriptors={"urn:alm:descriptor:text"}
	CharacterSet string `json:"characterSet,omitempty"`

	// collation is the default collation of the database.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Collation",order=4,xDescriptors={"urn:alm:descriptor:text"}
	Collation string `json:"collation,omitempty"`
}

// SQLObjectStatus is the part of the status that MySQLDatabase and MySQLUser have in common.
type SQLObjectStatus struct {
	// observedGeneration is the generation of the spec that this status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// appliedGeneration is the most recent generation of the spec that was applied to MySQL.
	// +optional
	AppliedGeneration int64 `json:"appliedGeneration,omitempty"`

	// name of the database or user in MySQL.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Name in MySQL",order=1,xDescriptors={"urn:alm:descriptor:text"}
	Name string `json:"name,omitempty"`

	// lastDriftTime is when the operator last reverted a difference between MySQL and an unchanged spec.
	// +optional
	LastDriftTime *metav1.Time `json:"lastDriftTime,omitempty"`

	// lastDrift describes what the operator changed at lastDriftTime.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	LastDrift string `json:"lastDrift,omitempty"`

	// conditions holds the condition Ready, and possibly DatabaseMissing, DatabaseShared or InitialSQLApplied.
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=8
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Conditions",order=2,xDescriptors={"urn:alm:descriptor:io.kubernetes.conditions"}
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}
