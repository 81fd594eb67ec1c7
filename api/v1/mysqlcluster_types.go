// SPDX-License-Identifier: Apache-2.0

package v1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// MySQLCluster is a replicated MySQL cluster: one primary that accepts writes, and semi-synchronous replicas that
// receive each write before it is acknowledged to the client.
//
// +kubebuilder:object:root=true
// +kubebuilder:storageversion
// +kubebuilder:subresource:status
// +kubebuilder:subresource:scale:specpath=.spec.replicas,statuspath=.status.replicas,selectorpath=.status.selector
// +kubebuilder:resource:shortName={myc,mc},categories={mysql,all}
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Instances",type=integer,JSONPath=`.spec.replicas`
// +kubebuilder:printcolumn:name="Up",type=integer,JSONPath=`.status.readyReplicas`
// +kubebuilder:printcolumn:name="Primary",type=string,JSONPath=`.status.primary`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Version",type=string,JSONPath=`.spec.version`,priority=1
// +kubebuilder:printcolumn:name="Message",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].message`,priority=1
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 40",message="the name of a MySQLCluster may have at most 40 characters, because pod, PVC and Service names are derived from it"
// +kubebuilder:validation:XValidation:rule="self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",message="the name of a MySQLCluster must be a DNS label that begins with a letter (a-z, 0-9 and '-'), because Service names are derived from it"
// +kubebuilder:validation:XValidation:rule="oldSelf.hasValue() || !self.metadata.name.endsWith('--read')",optionalOldSelf=true,message="the name of a MySQLCluster may not end in --read, because that suffix names the read replicas of another cluster"
// +kubebuilder:validation:XValidation:rule="(has(self.spec.image) && self.spec.image.matches('(^|/)mysql(-server)?:[0-9]+[.][0-9]+') ? self.spec.image.find('(^|/)mysql(-server)?:[0-9]+[.][0-9]+').find('[0-9]+[.][0-9]+$') : has(self.spec.version) ? self.spec.version.substring(0, 3) : '?') == (has(oldSelf.spec.image) && oldSelf.spec.image.matches('(^|/)mysql(-server)?:[0-9]+[.][0-9]+') ? oldSelf.spec.image.find('(^|/)mysql(-server)?:[0-9]+[.][0-9]+').find('[0-9]+[.][0-9]+$') : has(oldSelf.spec.version) ? oldSelf.spec.version.substring(0, 3) : '?') || (has(oldSelf.status) && has(oldSelf.status.mysql) && has(oldSelf.status.mysql.version) ? (has(self.spec.image) && self.spec.image.matches('(^|/)mysql(-server)?:[0-9]+[.][0-9]+') ? self.spec.image.find('(^|/)mysql(-server)?:[0-9]+[.][0-9]+').find('[0-9]+[.][0-9]+$') : has(self.spec.version) ? self.spec.version.substring(0, 3) : '?') in (oldSelf.status.mysql.version.startsWith('8.0.') ? ['?', '8.0', '8.4'] : oldSelf.status.mysql.version.startsWith('8.4.') ? ['?', '8.4', '9.7'] : ['?', '9.7']) + [oldSelf.status.?rollout.?wayBack.?series.orValue('?')] : (has(self.spec.image) && self.spec.image.matches('(^|/)mysql(-server)?:[0-9]+[.][0-9]+') ? self.spec.image.find('(^|/)mysql(-server)?:[0-9]+[.][0-9]+').find('[0-9]+[.][0-9]+$') : has(self.spec.version) ? self.spec.version.substring(0, 3) : '?') == '?' || (has(oldSelf.spec.image) && oldSelf.spec.image.matches('(^|/)mysql(-server)?:[0-9]+[.][0-9]+') ? oldSelf.spec.image.find('(^|/)mysql(-server)?:[0-9]+[.][0-9]+').find('[0-9]+[.][0-9]+$') : has(oldSelf.spec.version) ? oldSelf.spec.version.substring(0, 3) : '?') == '?')",message="the MySQL series of a running cluster can be raised one step at a time (8.0, 8.4, 9.7) from the version in status.mysql, and cannot be lowered below it unless the condition WayBack offers that",fieldPath=".spec.version"
// +kubebuilder:validation:XValidation:rule="has(self.spec.__import__) || !has(oldSelf.spec.__import__) || oldSelf.?status.?__import__.?step.orValue('Done') == 'Done'",message="import cannot be removed before the cutover has finished; to cancel the import, delete the MySQLCluster",fieldPath=".spec.import"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.__import__) || self.spec.__import__.?phase.orValue('Follow') == 'Cutover' || oldSelf.spec.?__import__.?phase.orValue('Follow') != 'Cutover' || !(oldSelf.?status.?__import__.?step.orValue('Checking') in ['Opening', 'Done'])",message="the cutover cannot be undone; keep the phase Cutover, or remove import",fieldPath=".spec.import.phase"
// +operator-sdk:csv:customresourcedefinitions:displayName="MySQL Cluster",resources={{StatefulSet,v1,""},{Service,v1,""},{EndpointSlice,v1,""},{Secret,v1,""},{ConfigMap,v1,""},{PersistentVolumeClaim,v1,""},{Pod,v1,""},{ServiceAccount,v1,""},{PodDisruptionBudget,v1,""},{NetworkPolicy,v1,""},{Deployment,v1,""},{HorizontalPodAutoscaler,v2,""},{Job,v1,""},{Event,v1,""}},order=1
// +kubebuilder:validation:XValidation:rule="has(self.spec.sites) || !has(oldSelf.spec.sites) || oldSelf.?status.?sites.?role.orValue('Primary') == 'Primary'",message="sites can be removed only from the primary site; delete a standby, or promote it first",fieldPath=".spec.sites"
// +kubebuilder:validation:XValidation:rule="!has(self.spec.sites) || self.spec.sites.primary.site == self.spec.sites.self || (oldSelf.hasValue() ? has(oldSelf.value().spec.sites) : has(self.spec.bootstrap) && has(self.spec.bootstrap.recovery))",optionalOldSelf=true,message="a standby must be a new cluster that has bootstrap: {recovery: {standby: true}}",fieldPath=".spec.sites"
type MySQLCluster struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object's metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitzero"`
	// spec is the desired state of the cluster.
	// +required
	Spec MySQLClusterSpec `json:"spec,omitzero"`
	// status is the observed state of the cluster. observedGeneration is -1 until the operator has reconciled it, because
	// tools that wait for readiness (Flux, helm --wait) treat an object without a status as ready.
	// +kubebuilder:default:={"observedGeneration":-1}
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

// DefaultReplicas is the default of spec.replicas, for code that reads a spec without API server defaulting.
const DefaultReplicas int32 = 3

// MySQLClusterSpec is the desired state of a cluster.
//
// +kubebuilder:validation:XValidation:rule="has(self.version) || has(self.image)",message="set spec.version (for example 9.7.4, which means docker.io/library/mysql:9.7.4) or spec.image",reason="FieldValueRequired",fieldPath=".version"
// +kubebuilder:validation:XValidation:rule="!has(self.replication) || !has(self.replication.minInSync) || self.replication.minInSync <= self.replicas",message="replication.minInSync may not be greater than replicas: the primary would never accept writes",messageExpression="'%s: replication.minInSync may not be greater than replicas: the primary would never accept writes'.format([self.replication.minInSync])",fieldPath=".replication.minInSync"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.bootstrap) || (has(self.bootstrap) && self.bootstrap == oldSelf.bootstrap)",message="bootstrap cannot be changed after the cluster is created; create databases and users with SQL",fieldPath=".bootstrap"
// +kubebuilder:validation:XValidation:rule="has(self.mysql) && has(self.mysql.myCnf) || has(oldSelf.mysql) && has(oldSelf.mysql.myCnf) || (!has(self.mysql) || !has(self.mysql.config) ? '0' : 'lower_case_table_names' in self.mysql.config ? self.mysql.config['lower_case_table_names'] : 'lower-case-table-names' in self.mysql.config ? self.mysql.config['lower-case-table-names'] : '0') == (!has(oldSelf.mysql) || !has(oldSelf.mysql.config) ? '0' : 'lower_case_table_names' in oldSelf.mysql.config ? oldSelf.mysql.config['lower_case_table_names'] : 'lower-case-table-names' in oldSelf.mysql.config ? oldSelf.mysql.config['lower-case-table-names'] : '0') && ((!has(self.mysql) || !has(self.mysql.config) ? '16K' : 'innodb_page_size' in self.mysql.config ? self.mysql.config['innodb_page_size'] : 'innodb-page-size' in self.mysql.config ? self.mysql.config['innodb-page-size'] : '16K') == (!has(oldSelf.mysql) || !has(oldSelf.mysql.config) ? '16K' : 'innodb_page_size' in oldSelf.mysql.config ? oldSelf.mysql.config['innodb_page_size'] : 'innodb-page-size' in oldSelf.mysql.config ? oldSelf.mysql.config['innodb-page-size'] : '16K') || (!has(self.mysql) || !has(self.mysql.config) ? '16K' : 'innodb_page_size' in self.mysql.config ? self.mysql.config['innodb_page_size'] : 'innodb-page-size' in self.mysql.config ? self.mysql.config['innodb-page-size'] : '16K') in ['16K', '16k', '16384'] && (!has(oldSelf.mysql) || !has(oldSelf.mysql.config) ? '16K' : 'innodb_page_size' in oldSelf.mysql.config ? oldSelf.mysql.config['innodb_page_size'] : 'innodb-page-size' in oldSelf.mysql.config ? oldSelf.mysql.config['innodb-page-size'] : '16K') in ['16K', '16k', '16384'])",message="lower_case_table_names and innodb_page_size cannot be changed after the cluster is created, because they are stored in the data; keep them, or create a new cluster and import a dump",fieldPath=".mysql"
// +kubebuilder:validation:XValidation:rule="!has(self.__import__) || self.?bootstrap.?recovery.?__import__.orValue(false)",message="import applies only to a new cluster that has bootstrap: {recovery: {import: true}}",fieldPath=".import"
// +kubebuilder:validation:XValidation:rule="!has(self.__import__) || !has(self.sites)",message="finish the import and remove spec.import before you add sites",fieldPath=".sites"
type MySQLClusterSpec struct {
	// replicas is the number of instances, including the primary: 1 to 9, default 3. Lowering it deletes instances and
	// their PVCs. With three instances and the default settings, the cluster keeps accepting writes after losing one. If
	// it loses two, writes stop until a second instance is in sync again. See docs/high-availability.md for the durability
	// guarantees and their exceptions.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=9
	// +kubebuilder:default=3
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Instances",order=1,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:podCount"}
	Replicas *int32 `json:"replicas,omitempty"`

	// readReplicas is the number of asynchronous replicas that serve reads through the Service <name>-ro, from 0 to 8.
	// They are additional to replicas. Commits never wait for them, and they are never promoted. Lowering the number
	// deletes read replicas and their PVCs. See docs/read-replicas.md.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=8
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Read replicas",order=7,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:podCount"}
	ReadReplicas int32 `json:"readReplicas,omitempty"`

	// version is the MySQL version, of series 8.0 (from 8.0.32), 8.4 or 9.7, for example 9.7.4. It selects the image
	// docker.io/library/mysql:<version>, unless the operator is configured with another repository. Either version or
	// image is required. An existing cluster can be upgraded one series at a time; see docs/upgrades.md.
	// +kubebuilder:validation:MaxLength=16
	// +kubebuilder:validation:XValidation:rule="!self.matches('^8[.]0[.]([12]?[0-9]|3[01])$')",message="MySQL 8.0 is supported from 8.0.32: use a later version"
	// +kubebuilder:validation:XValidation:rule="self.matches('^(8[.]0|8[.]4|9[.]7)[.][0-9]+$')",message="version must be a full version of a supported series, 8.0.x, 8.4.x or 9.7.x, for example 9.7.4"
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="MySQL version",order=2,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	Version string `json:"version,omitempty"`

	// image is a container image to use instead of the one that version selects. It must have mysqld, mysql,
	// mysqldump, sh and cat on PATH and be able to run as any non-root user.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="!self.matches('^(.*/)?mysql(-server)?:8[.]0[.]([12]?[0-9]|3[01])([^0-9].*)?$')",message="MySQL 8.0 is supported from 8.0.32: use a later version"
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Image",order=12,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text","urn:alm:descriptor:com.tectonic.ui:advanced"}
	Image string `json:"image,omitempty"`

	// imagePullSecrets lists up to 8 Secrets in the same namespace for pulling the image.
	// +kubebuilder:validation:MaxItems=8
	// +listType=atomic
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Image pull secrets",order=13,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	ImagePullSecrets []corev1.LocalObjectReference `json:"imagePullSecrets,omitempty"`

	// storage configures the data volume of each instance.
	// +required
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Storage",order=3
	Storage StorageSpec `json:"storage,omitzero"`

	// resources are the compute resources of the mysql container. The operator derives innodb_buffer_pool_size and related
	// settings from the memory limit, which must be at least 512Mi.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Resources",order=4,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:resourceRequirements"}
	Resources corev1.ResourceRequirements `json:"resources,omitzero"`

	// mysql configures the MySQL server.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="MySQL settings",order=5,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	MySQL MySQLSpec `json:"mysql,omitzero"`

	// replication configures write durability and replica lag.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Replication",order=7,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	Replication ReplicationSpec `json:"replication,omitzero"`

	// failover configures how a failed primary is replaced.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Failover",order=8,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	Failover FailoverSpec `json:"failover,omitzero"`

	// switchover configures planned primary changes, which happen on request, when the primary's node is cordoned, or when
	// its pod is deleted or evicted.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Switchover",order=9,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	Switchover SwitchoverSpec `json:"switchover,omitzero"`

	// bootstrap configures the initial data of a new cluster. It cannot be changed later.
	// +kubebuilder:default={initdb: {}}
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Bootstrap",order=6,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	Bootstrap *BootstrapSpec `json:"bootstrap,omitempty"`

	// import moves a running MySQL server into this cluster. It requires bootstrap.recovery.import. Remove it when the
	// old server is retired.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Import",order=6,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	Import *ImportSpec `json:"import,omitzero"`

	// sites pairs this cluster with one in another Kubernetes cluster or region. One of them is a read-only standby.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Sites",order=6,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	Sites *SitesSpec `json:"sites,omitzero"`

	// initialSQL names SQL files that run once in the application's database, if it is empty.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Initial SQL",order=6,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	InitialSQL *InitialSQL `json:"initialSQL,omitempty"`

	// backup configures scheduled backups and the binlog archive for point-in-time recovery.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Backup",order=6
	Backup *BackupSpec `json:"backup,omitempty"`

	// podTemplate overrides parts of the instances' pods.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Pod template",order=11,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	PodTemplate *PodTemplateSpec `json:"podTemplate,omitempty"`

	// placement configures pod scheduling.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Placement",order=10,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	Placement PlacementSpec `json:"placement,omitzero"`

	// tls configures TLS for client connections.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="TLS",order=14,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	TLS TLSSpec `json:"tls,omitzero"`

	// services configures the Services <name>-rw and <name>-ro.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Services",order=14,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	Services ServicesSpec `json:"services,omitzero"`

	// router adds pods that keep sessions open through switchovers and updates, close those of a failed instance, and
	// balance reads. Removing it deletes them.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Router",order=14,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	Router *RouterSpec `json:"router,omitempty"`

	// networkPolicy configures who may connect to the instances.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Network policy",order=14,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	NetworkPolicy NetworkPolicySpec `json:"networkPolicy,omitzero"`

	// allowedNamespaces lets MySQLUsers and MySQLDatabases in other namespaces refer to this cluster. By default none may.
	// When a namespace is no longer selected, its accounts are locked and their sessions are ended; its data stays.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Allowed namespaces",order=14,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	AllowedNamespaces []AllowedNamespaces `json:"allowedNamespaces,omitempty"`

	// secretTemplate adds keys, labels and annotations to the application's Secret, <name>-app.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Secret template",order=14,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	SecretTemplate *SecretTemplate `json:"secretTemplate,omitempty"`

	// monitoring configures metrics, alerts and the slow query log.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Monitoring",order=14,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	Monitoring MonitoringSpec `json:"monitoring,omitzero"`

	// inheritedMetadata is added to every object that the operator creates for the cluster.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Inherited labels and annotations",order=14,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	InheritedMetadata InheritedMetadata `json:"inheritedMetadata,omitzero"`

	// updateStrategy configures how changes to the spec are applied to running instances.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Update strategy",order=14,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	UpdateStrategy UpdateStrategySpec `json:"updateStrategy,omitzero"`

	// autopilot configures automatic scaling and tuning. By default it only recommends. See docs/autopilot.md.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Autopilot",order=7
	Autopilot AutopilotSpec `json:"autopilot,omitzero"`

	// hibernate stops all instances and keeps their PVCs. Set it to false to start them again.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Hibernate",order=14,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:booleanSwitch","urn:alm:descriptor:com.tectonic.ui:advanced"}
	Hibernate bool `json:"hibernate,omitempty"`

	// deletionProtection rejects requests to delete the MySQLCluster, and holds back the deletion of its data PVCs and of
	// the default backup PVC.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Deletion protection",order=14,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:booleanSwitch","urn:alm:descriptor:com.tectonic.ui:advanced"}
	DeletionProtection bool `json:"deletionProtection,omitempty"`

	// deletionPolicy determines what happens to the PVCs and the Secrets <name>-internal and <name>-app when the
	// MySQLCluster is deleted. Retain (the default) keeps them, and a new MySQLCluster with the same name adopts them.
	// Delete deletes them. BackupThenDelete takes a final backup first, and falls back to Retain if that fails.
	// +kubebuilder:default=Retain
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Deletion policy",order=14,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:select:Retain","urn:alm:descriptor:com.tectonic.ui:select:Delete","urn:alm:descriptor:com.tectonic.ui:select:BackupThenDelete"}
	DeletionPolicy DeletionPolicy `json:"deletionPolicy,omitempty"`
}

// DeletionPolicy determines what happens to the data when a cluster is deleted.
//
// +kubebuilder:validation:Enum=Retain;Delete;BackupThenDelete
type DeletionPolicy string

const (
	// DeletionRetain keeps the PVCs and the Secrets for their data.
	DeletionRetain DeletionPolicy = "Retain"
	// DeletionDelete deletes both.
	DeletionDelete DeletionPolicy = "Delete"
	// DeletionBackupThenDelete deletes both after a final backup has completed, and keeps them otherwise.
	DeletionBackupThenDelete DeletionPolicy = "BackupThenDelete"
)

// ReplicationSpec configures write durability and replica lag.
type ReplicationSpec struct {
	// minInSync is the minimum number of instances, including the primary, that must hold a write before it is
	// acknowledged. The default is 2, or 1 for a single instance, and the maximum is replicas. With fewer instances in
	// sync, a closed primary does not open and an open one blocks writes. Every in-sync instance must acknowledge each
	// write, so a healthy cluster of three stores it three times.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=9
	// +optional
	MinInSync *int32 `json:"minInSync,omitempty"`

	// dataDurability determines what happens when fewer than minInSync instances are available. Required (the default)
	// blocks writes until there are enough again; with two instances, that is whenever one is down. Preferred continues
	// with the remaining instances, down to one, and an acknowledged write is lost if that instance is lost.
	// +kubebuilder:default=Required
	// +optional
	DataDurability DataDurability `json:"dataDurability,omitempty"`

	// maxAckDelay is how long a commit may wait for a connected but slow replica, from 2s to 1h, for example 5s. After
	// that the replica is removed from the in-sync set for one minute. The minimum is 2s because a busy replica's reports
	// can be that old. If it is unset, commits wait indefinitely.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('2s') && duration(self) <= duration('1h')",message="maxAckDelay must be between 2s and 1h, for example 5s"
	// +optional
	MaxAckDelay *metav1.Duration `json:"maxAckDelay,omitempty"`

	// maxLag is the maximum lag at which a replica serves reads through the Service <name>-ro, from 1s to 24h. The default
	// is 10s. A replica that exceeds it returns when its lag is at most half of this value. If all replicas exceed it, the
	// Service has no endpoints.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s') && duration(self) <= duration('24h')",message="maxLag must be between 1s and 24h, for example 30s"
	// +optional
	MaxLag *metav1.Duration `json:"maxLag,omitempty"`

	// errantPolicy determines what happens to an instance that has transactions that the primary lacks. These are
	// unacknowledged transactions of a former primary, or transactions that were written directly to a replica, even if
	// the client saw them commit. Reclone (the default) saves them in lost+found on the instance's volume, and then
	// truncates them from the binlog or re-clones the instance. Manual leaves the instance unchanged for an administrator
	// to inspect.
	// +kubebuilder:default=Reclone
	// +optional
	ErrantPolicy ErrantPolicy `json:"errantPolicy,omitempty"`

	// verifyInterval is the time between the starts of two passes that compare the replicas with the primary in the
	// background, up to 8760h. The default is 24h. With 0s, they are compared only on request.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s') && duration(self) <= duration('8760h')",message="verifyInterval must be between 0s and 8760h, in the units h, m or s, for example 168h"
	// +optional
	VerifyInterval *metav1.Duration `json:"verifyInterval,omitempty"`
}

// DataDurability determines what happens when fewer than minInSync instances are available.
//
// +kubebuilder:validation:Enum=Required;Preferred
type DataDurability string

const (
	// DurabilityRequired blocks writes.
	DurabilityRequired DataDurability = "Required"
	// DurabilityPreferred continues with the remaining instances.
	DurabilityPreferred DataDurability = "Preferred"
)

// ErrantPolicy determines what happens to an instance with errant transactions.
//
// +kubebuilder:validation:Enum=Reclone;Manual
type ErrantPolicy string

const (
	// ErrantReclone removes the transactions by rewinding or re-cloning the instance.
	ErrantReclone ErrantPolicy = "Reclone"
	// ErrantManual leaves the instance unchanged.
	ErrantManual ErrantPolicy = "Manual"
)

// FailoverSpec configures how a failed primary is replaced.
type FailoverSpec struct {
	// delay is how long a primary may be down before a failover starts, from 0s to 1h, for example 10s. The default, 0s,
	// suits most clusters, because the old primary rejoins automatically as a replica. The delay does not apply if the
	// primary's pod is deleted.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s') && duration(self) <= duration('1h')",message="delay must be between 0s and 1h, for example 10s"
	// +optional
	Delay *metav1.Duration `json:"delay,omitempty"`

	// maxCatchUpTime is the longest time that the best in-sync replica may need to apply what it has received, from 2s to
	// 10m, for example 5s. A failover takes that much longer than on an idle cluster. While the replicas cannot keep up,
	// the primary delays each commit by up to 250 ms. A failover still waits for a slower replica if that one is needed as
	// the second copy. The default is switchover.timeout, and at least 2s; there is none if spec.mysql sets
	// binlog_group_commit_sync_delay. Setting this field adds the condition CatchUpBounded, and lets a failover pass over
	// a replica that is slower by more than the bound.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('2s') && duration(self) <= duration('10m')",message="maxCatchUpTime must be between 2s and 10m, for example 5s"
	// +optional
	MaxCatchUpTime *metav1.Duration `json:"maxCatchUpTime,omitempty"`
}

// SwitchoverSpec configures planned primary changes.
type SwitchoverSpec struct {
	// timeout is how long writes may be paused for a switchover, from 1s to 10m. The default is 5s. After that the
	// switchover is aborted and the old primary is reopened. With a router, a value below 2s counts as 2s.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s') && duration(self) <= duration('10m')",message="timeout must be between 1s and 10m, for example 5s"
	// +optional
	Timeout *metav1.Duration `json:"timeout,omitempty"`
}

// BootstrapSpec configures the initial data of a new cluster.
type BootstrapSpec struct {
	// initdb initializes an empty server with one database and its owner. This is the default.
	// +kubebuilder:default={}
	// +optional
	InitDB *InitDBSpec `json:"initdb,omitempty"`

	// recovery restores the data from backups or imports it, and takes precedence over initdb. PVCs that already hold
	// data are never overwritten: they are adopted if their last cluster had the same recovery.
	// +optional
	Recovery *RecoverySpec `json:"recovery,omitempty"`
}

// InitDBSpec configures the application's database and its owner.
type InitDBSpec struct {
	// database is the name of the database to create. The default is app. It is also stored in the Secret <name>-app.
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:Pattern=`^[a-zA-Z][a-zA-Z0-9_]*$`
	// +kubebuilder:validation:XValidation:rule="!(self in ['mysql', 'sys', 'information_schema', 'performance_schema'])",message="database may not be a MySQL system schema"
	// +kubebuilder:default=app
	// +optional
	Database string `json:"database,omitempty"`

	// owner is the account that gets all privileges on the database. The default is app. Its password is read from the key
	// password of the Secret <name>-app, or generated and stored there.
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:Pattern=`^[a-zA-Z][a-zA-Z0-9_]*$`
	// +kubebuilder:validation:XValidation:rule="!self.startsWith('keelson') && !self.startsWith('mysql') && self != 'root'",message="owner may not be root or begin with 'keelson' or 'mysql': those accounts are reserved"
	// +kubebuilder:default=app
	// +optional
	Owner string `json:"owner,omitempty"`
}
