// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// MySQLUser is an account in a MySQLCluster. The operator writes its connection details to a Secret with the name of
// this object. An account that already exists is adopted if the cluster is in the same namespace: its password and
// privileges are replaced.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName={myuser},categories={mysql}
// +kubebuilder:printcolumn:name="Cluster",type=string,JSONPath=`.spec.mysqlClusterRef.name`
// +kubebuilder:printcolumn:name="User",type=string,JSONPath=`.status.name`
// +kubebuilder:printcolumn:name="Host",type=string,JSONPath=`.status.host`,priority=1
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 63",message="metadata.name has at most 63 characters, because it is used as a label value"
// +kubebuilder:validation:XValidation:rule="has(self.spec.name) || size(self.metadata.name) <= 32",message="a MySQL user name has at most 32 characters; set spec.name or shorten metadata.name"
// +kubebuilder:validation:XValidation:rule="has(self.spec.name) || !(self.metadata.name == 'root' || self.metadata.name.startsWith('keelson') || self.metadata.name.startsWith('mysql.'))",message="the user name defaults to metadata.name, and root and names that begin with 'keelson' or 'mysql.' are reserved; set spec.name or rename the object"
// +kubebuilder:validation:XValidation:rule="(has(self.spec.name) ? self.spec.name : self.metadata.name) == (has(oldSelf.spec.name) ? oldSelf.spec.name : oldSelf.metadata.name)",message="spec.name is immutable; create another MySQLUser"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.passwordSecretRef) || self.spec.passwordSecretRef.name != self.metadata.name",message="the operator writes the connection Secret under the name of this object; keep the password in a Secret with another name"
// +operator-sdk:csv:customresourcedefinitions:displayName="MySQL User",resources={{Secret,v1,""},{Event,v1,""}},order=6
type MySQLUser struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object's metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitzero"`
	// spec describes the account.
	// +required
	Spec MySQLUserSpec `json:"spec,omitzero"`
	// status is the observed state of the account. observedGeneration is -1 until the operator has reconciled it.
	// +kubebuilder:default:={"observedGeneration":-1}
	// +optional
	Status MySQLUserStatus `json:"status,omitzero"`
}

// MySQLUserList is a list of MySQLUsers.
//
// +kubebuilder:object:root=true
type MySQLUserList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`
	Items           []MySQLUser `json:"items"`
}

// MySQLUserSpec describes an account.
//
// +kubebuilder:validation:XValidation:rule="(has(self.host) ? self.host : '%') == (has(oldSelf.host) ? oldSelf.host : '%')",message="host is immutable; create another MySQLUser"
type MySQLUserSpec struct {
	// mysqlClusterRef names the cluster. It is immutable.
	// +kubebuilder:validation:XValidation:rule="self.name == oldSelf.name",message="mysqlClusterRef is immutable; create another MySQLUser"
	// +required
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Cluster",order=1
	MySQLClusterRef ClusterReference `json:"mysqlClusterRef,omitzero"`

	// name of the user in MySQL. The default is the name of this object. It is immutable, and cannot contain a colon or
	// whitespace. The application's account of the cluster is not allowed.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:Pattern=`^[^\x00-\x20:]+$`
	// +kubebuilder:validation:XValidation:rule="!(self.lowerAscii() in ['root', 'event_scheduler'] || self.lowerAscii().startsWith('keelson') || self.lowerAscii().startsWith('mysql.'))",message="root, event_scheduler and names that begin with 'keelson' or 'mysql.' are reserved; choose another name"
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="User name",order=2,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	Name string `json:"name,omitempty"`

	// host is the host part of the account, for example 10.0.0.0/8 or 10.1.%. The default is %, any host. It is immutable.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=255
	// +kubebuilder:validation:Pattern=`^[-a-z0-9%_.:/]+$`
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Host",order=3,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	Host string `json:"host,omitempty"`

	// grants are all privileges of the account. Any other privilege or role is revoked, except those that MySQL gives to
	// the creator of a routine. The connection Secret has the first application database that they name.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=128
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Grants",order=4
	Grants []Grant `json:"grants,omitempty"`

	// maxConnections limits the simultaneous connections of the account on each instance. The default, 0, applies the
	// server's max_user_connections.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=100000
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Maximum connections",order=5,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:number"}
	MaxConnections int32 `json:"maxConnections,omitempty"`

	// passwordSecretRef selects the password. By default the operator generates one and stores it in the Secret
	// <name>-generated-password.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Password Secret",order=6
	PasswordSecretRef *SecretKeyReference `json:"passwordSecretRef,omitzero"`

	// passwordGracePeriod is how long the previous password stays valid after the connection Secret has received a new
	// one, from 0s to 720h. The default is 1h. A further password change waits until this period has ended.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s') && duration(self) <= duration('720h')",message="passwordGracePeriod must be between 0s and 720h, for example 1h"
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Password grace period",order=7,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	PasswordGracePeriod *metav1.Duration `json:"passwordGracePeriod,omitempty"`

	// deletionPolicy determines whether deleting this object drops the account and deletes the Secrets that the operator
	// wrote for it. The default is Delete.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Deletion policy",order=8,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:select:Delete","urn:alm:descriptor:com.tectonic.ui:select:Retain"}
	DeletionPolicy DropPolicy `json:"deletionPolicy,omitempty"`

	// secretTemplate adds keys, labels and annotations to the connection Secret.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Secret template",order=9,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	SecretTemplate *SecretTemplate `json:"secretTemplate,omitempty"`

	// expiryTime is when the account is locked and its sessions end, in RFC 3339 format, for example
	// 2027-03-01T18:00:00Z. A later time unlocks it again. By default the account does not expire.
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:Format=date-time
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Expiry time",order=10,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	ExpiryTime string `json:"expiryTime,omitempty"`
}

// Privilege is a MySQL privilege in any letter case, for example SELECT or CREATE VIEW. ALL and ALL PRIVILEGES stand
// for every privilege of a database or table, without GRANT OPTION. Privileges that can bypass fencing or break
// replication are not available; docs/users.md lists the others.
//
// +kubebuilder:validation:MaxLength=64
type Privilege string

// Grant gives privileges on a table, on a database, on the databases that match a pattern, or on the server.
//
// +kubebuilder:validation:XValidation:rule="has(self.database) || !has(self.table)",message="table requires database"
type Grant struct {
	// privileges to grant, for example SELECT.
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=22
	// +required
	Privileges []Privilege `json:"privileges,omitempty"`

	// database that the privileges apply to. It need not exist yet. Without it and without databasePattern, the
	// privileges apply to the whole server, and so to every database.
	// +optional
	Database DatabaseName `json:"database,omitempty"`

	// databasePattern selects existing and future databases by name, for example tenant_%. Only % is a wildcard. It cannot
	// be combined with database, and does not work with partial_revokes.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	// +optional
	DatabasePattern string `json:"databasePattern,omitempty"`

	// table limits the privileges to one table or view. MySQL grants them only when the table exists, unless they include
	// CREATE. Omit it for all tables.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:Pattern=`^[^\x00-\x1f]*[^\x00-\x20]$`
	// +kubebuilder:validation:XValidation:rule="self != '*'",message="* is not a wildcard here; omit table to grant on all tables"
	// +optional
	Table string `json:"table,omitempty"`
}

// MySQLUserStatus is the observed state of an account.
type MySQLUserStatus struct {
	SQLObjectStatus `json:",inline"`

	// host is the host part of the account.
	// +kubebuilder:validation:MaxLength=255
	// +optional
	Host string `json:"host,omitempty"`

	// secretName is the name of the connection Secret. It is set once the Secret has been written.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Connection Secret",order=3,xDescriptors={"urn:alm:descriptor:io.kubernetes:Secret"}
	SecretName string `json:"secretName,omitempty"`

	// oldPasswordExpiryTime is when the previous password stops working. It is absent if only one password is valid.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Old password expires",order=4,xDescriptors={"urn:alm:descriptor:timestamp"}
	OldPasswordExpiryTime *metav1.Time `json:"oldPasswordExpiryTime,omitempty"`
}
