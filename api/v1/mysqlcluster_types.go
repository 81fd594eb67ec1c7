// SPDX-License-Identifier: Apache-2.0

package v1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// MySQLCluster is a replicated MySQL cluster: one primary that accepts writes, and replicas that acknowledge each
// of them before the client hears OK.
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
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 40",message="the name of a MySQLCluster may have at most 40 characters: names of pods, volumes and Services are made from it"
// +kubebuilder:validation:XValidation:rule="self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",message="the name of a MySQLCluster must be a DNS label that begins with a letter (a-z, 0-9 and '-'): Services are named after it"
// +operator-sdk:csv:customresourcedefinitions:displayName="MySQL Cluster",resources={{StatefulSet,v1,""},{Service,v1,""},{Secret,v1,""},{ConfigMap,v1,""},{PersistentVolumeClaim,v1,""},{Pod,v1,""},{ServiceAccount,v1,""},{PodDisruptionBudget,v1,""},{NetworkPolicy,v1,""},{Event,v1,""}},order=1
type MySQLCluster struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object's metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitzero"`
	// spec is what the cluster should be.
	// +required
	Spec MySQLClusterSpec `json:"spec,omitzero"`
	// status is what the operator observed and decided.
	// Until it has looked, observedGeneration is -1: tools that wait for a cluster (Flux, helm --wait) would take one without a
	// status for finished.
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

// DefaultReplicas is the default of spec.replicas, for those who read a spec that no API server filled in.
const DefaultReplicas int32 = 3

// MySQLClusterSpec is what a cluster should be.
//
// +kubebuilder:validation:XValidation:rule="has(self.version) || has(self.image)",message="set spec.version (for example 9.7.4, which means docker.io/library/mysql:9.7.4) or spec.image",reason="FieldValueRequired",fieldPath=".version"
// +kubebuilder:validation:XValidation:rule="!has(self.replication) || !has(self.replication.minInSync) || self.replication.minInSync <= self.replicas",message="replication.minInSync may not be greater than replicas: the primary would never open",messageExpression="'%s: replication.minInSync may not be greater than replicas: the primary would never open'.format([self.replication.minInSync])",fieldPath=".replication.minInSync"
// +kubebuilder:validation:XValidation:rule="(has(oldSelf.image) && oldSelf.image.matches('(^|/)mysql(-server)?:[0-9]+[.][0-9]+') ? oldSelf.image.find('(^|/)mysql(-server)?:[0-9]+[.][0-9]+').find('[0-9]+[.][0-9]+$') : has(oldSelf.version) ? oldSelf.version.substring(0, 3) : '?') == '?' || (has(self.image) && self.image.matches('(^|/)mysql(-server)?:[0-9]+[.][0-9]+') ? self.image.find('(^|/)mysql(-server)?:[0-9]+[.][0-9]+').find('[0-9]+[.][0-9]+$') : has(self.version) ? self.version.substring(0, 3) : '?') == '?' || (has(self.image) && self.image.matches('(^|/)mysql(-server)?:[0-9]+[.][0-9]+') ? self.image.find('(^|/)mysql(-server)?:[0-9]+[.][0-9]+').find('[0-9]+[.][0-9]+$') : has(self.version) ? self.version.substring(0, 3) : '?') == (has(oldSelf.image) && oldSelf.image.matches('(^|/)mysql(-server)?:[0-9]+[.][0-9]+') ? oldSelf.image.find('(^|/)mysql(-server)?:[0-9]+[.][0-9]+').find('[0-9]+[.][0-9]+$') : has(oldSelf.version) ? oldSelf.version.substring(0, 3) : '?')",message="a living cluster stays within its MySQL series: changing between 8.4 and 9.7 is not supported yet; create a new cluster of that series and load a dump into it",messageExpression="'%s: a living cluster stays within its MySQL series: changing between 8.4 and 9.7 is not supported yet; create a new cluster of that series and load a dump into it'.format([(has(self.image) && self.image.matches('(^|/)mysql(-server)?:[0-9]+[.][0-9]+') ? 'image ' + self.image : 'version ' + self.version)])"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.bootstrap) || (has(self.bootstrap) && self.bootstrap == oldSelf.bootstrap)",message="bootstrap describes how the cluster was made and cannot change afterwards; create databases and users with SQL",fieldPath=".bootstrap"
type MySQLClusterSpec struct {
	// replicas is the number of instances, the primary included.
	// Three instances survive the loss of any two with nothing lost.
	// It can grow; removing instances is refused until a later release brings safe removal.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=9
	// +kubebuilder:validation:XValidation:rule="self >= oldSelf",message="replicas cannot be lowered yet: an instance would have to leave the in-sync set first; keep the instances, or load a dump into a cluster of another name"
	// +kubebuilder:default=3
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Instances",order=1,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:podCount"}
	Replicas *int32 `json:"replicas,omitempty"`

	// version is the MySQL version, of series 8.4 or 9.7, for example 9.7.4. It means the image
	// docker.io/library/mysql:<version> unless the operator was started with another repository.
	// A living cluster stays within its series.
	// +kubebuilder:validation:MaxLength=16
	// +kubebuilder:validation:XValidation:rule="!self.startsWith('8.0.') && self != '8.0'",message="MySQL 8.0 is at its end of life and not supported: use a version of series 8.4 or 9.7"
	// +kubebuilder:validation:XValidation:rule="self.startsWith('8.0') || self.matches('^(8[.]4|9[.]7)[.][0-9]+$')",message="version must be a full version of a supported series, 8.4.x or 9.7.x, for example 9.7.4"
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="MySQL version",order=2,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	Version string `json:"version,omitempty"`

	// image is a container image to use instead of the one that version names. It must have mysqld, mysql and
	// mysqldump on PATH and run as any non-root user.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="!self.matches('^(.*/)?mysql:8[.]0([.][0-9]+)?([^0-9].*)?$')",message="MySQL 8.0 is at its end of life and not supported: use an image of series 8.4 or 9.7"
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Image",order=12,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text","urn:alm:descriptor:com.tectonic.ui:advanced"}
	Image string `json:"image,omitempty"`

	// imagePullSecrets are names of Secrets in the same namespace used to pull the image.
	// +kubebuilder:validation:MaxItems=8
	// +listType=atomic
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Image pull secrets",order=13,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	ImagePullSecrets []corev1.LocalObjectReference `json:"imagePullSecrets,omitempty"`

	// storage is the volume of each instance.
	// +required
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Storage",order=3
	Storage StorageSpec `json:"storage,omitzero"`

	// resources are the compute resources of the mysql container. The memory limit decides
	// innodb_buffer_pool_size and what hangs on it.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Resources",order=4,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:resourceRequirements"}
	Resources corev1.ResourceRequirements `json:"resources,omitzero"`

	// mysql holds settings of the server.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="MySQL settings",order=5,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	MySQL MySQLSpec `json:"mysql,omitzero"`

	// replication is how writes are made durable.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Replication",order=7,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	Replication ReplicationSpec `json:"replication,omitzero"`

	// failover is how a primary that is lost is replaced.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Failover",order=8,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	Failover FailoverSpec `json:"failover,omitzero"`

	// switchover is how the primary is changed as planned: because a person asks, its node is cordoned, or its pod is deleted
	// or evicted.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Planned change of the primary",order=9,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	Switchover SwitchoverSpec `json:"switchover,omitzero"`

	// bootstrap is how the first instance gets its data.
	// +kubebuilder:default={initdb: {}}
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="First database",order=6,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	Bootstrap *BootstrapSpec `json:"bootstrap,omitempty"`

	// backup configures scheduled backups and the binlog archive for point-in-time recovery.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Backup",order=6
	Backup *BackupSpec `json:"backup,omitempty"`

	// podTemplate overrides parts of the instances' pods.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Pod template",order=11,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	PodTemplate *PodTemplateSpec `json:"podTemplate,omitempty"`

	// placement is where the instances run.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Placement",order=10,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:advanced"}
	Placement PlacementSpec `json:"placement,omitzero"`

	// deletionPolicy is what happens to the volumes and to the Secrets <name>-internal and <name>-app when the
	// MySQLCluster is deleted. Retain keeps them, and a MySQLCluster of the same name takes them over again.
	// BackupThenDelete takes a final backup first, and falls back to Retain if that fails.
	// +kubebuilder:default=Retain
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="When the cluster is deleted",order=14,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:select:Retain","urn:alm:descriptor:com.tectonic.ui:select:Delete","urn:alm:descriptor:com.tectonic.ui:select:BackupThenDelete"}
	DeletionPolicy DeletionPolicy `json:"deletionPolicy,omitempty"`
}

// DeletionPolicy is what happens to data when a cluster is deleted.
//
// +kubebuilder:validation:Enum=Retain;Delete;BackupThenDelete
type DeletionPolicy string

const (
	// DeletionRetain keeps the volumes and the Secrets that belong to their content.
	DeletionRetain DeletionPolicy = "Retain"
	// DeletionDelete deletes both, together.
	DeletionDelete DeletionPolicy = "Delete"
	// DeletionBackupThenDelete deletes both after a final backup has completed, and keeps them otherwise.
	DeletionBackupThenDelete DeletionPolicy = "BackupThenDelete"
)

// StorageSpec is the volume of each instance.
//
// +kubebuilder:validation:XValidation:rule="has(self.storageClassName) == has(oldSelf.storageClassName) && (!has(self.storageClassName) || self.storageClassName == oldSelf.storageClassName)",message="storageClassName of a living cluster cannot be changed yet; create a new cluster on the other class",messageExpression="'%s: storageClassName of a living cluster cannot be changed yet; create a new cluster on the other class'.format([(has(self.storageClassName) ? self.storageClassName : 'none')])",fieldPath=".storageClassName"
// +kubebuilder:validation:XValidation:rule="!has(self.maxSize) || [string(self.maxSize), string(self.size)].exists(s, s.matches('[eE][+-]?[0-9]{3}')) || quantity(string(self.maxSize)).compareTo(quantity(string(self.size))) >= 0",message="storage.maxSize may not be smaller than storage.size: volumes grow up to it by themselves",messageExpression="'%s: storage.maxSize may not be smaller than storage.size: volumes grow up to it by themselves'.format([string(self.maxSize)])",fieldPath=".maxSize"
type StorageSpec struct {
	// The rules read no exponent of three digits: Kubernetes' code for quantities takes hours for 1e-999999999.

	// size is the requested size. It can grow where the StorageClass allows expansion; it cannot shrink (a later
	// release replaces this rule by moving instances to smaller volumes).
	// +kubebuilder:validation:XValidation:rule="!string(self).matches('[eE][+-]?[0-9]{3}') && quantity(string(self)).compareTo(quantity('512Mi')) >= 0 && quantity(string(self)).compareTo(quantity('1Pi')) <= 0",message="storage size must be between 512Mi and 1Pi, for example 10Gi"
	// +kubebuilder:validation:XValidation:rule="string(self).matches('[eE][+-]?[0-9]{3}') || quantity(string(self)).compareTo(quantity(string(oldSelf))) >= 0",message="storage size cannot shrink: a volume only grows; create a new cluster with the smaller size and load a dump into it"
	// +required
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Size of each volume",order=3,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	Size resource.Quantity `json:"size,omitzero"`

	// maxSize lets each volume grow by itself: by half once it is 80 % full, up to this size. The StorageClass must allow expansion.
	// Volumes do not shrink again. Absent: a volume grows only when size is raised.
	// +kubebuilder:validation:XValidation:rule="!string(self).matches('[eE][+-]?[0-9]{3}') && quantity(string(self)).compareTo(quantity('1Pi')) <= 0",message="storage.maxSize may be 1Pi at most, for example 100Gi"
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Size up to which each volume grows by itself",order=3,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	MaxSize *resource.Quantity `json:"maxSize,omitempty"`

	// storageClassName is the StorageClass; the default one of the Kubernetes cluster when absent.
	// It cannot change on a living cluster (a later release replaces the rule of storage that says so by moving
	// instances to new volumes, one after the other).
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=spec,displayName="Storage class",order=3,xDescriptors={"urn:alm:descriptor:io.kubernetes:StorageClass"}
	StorageClassName *string `json:"storageClassName,omitempty"`
}

// MySQLSpec holds settings of the server.
type MySQLSpec struct {
	// config are system variables for my.cnf, for example max_connections: "500". Variables that the operator
	// owns are refused, because the safety of the data rests on them. A change takes effect when an instance is
	// restarted (condition UpToDate, reason RestartPending, says which are waiting); a later release restarts
	// them in order by itself.
	// +kubebuilder:validation:MaxProperties=128
	// +kubebuilder:validation:XValidation:rule="self.all(k, k.matches('^[a-z][a-z0-9_.]*$') && size(k) <= 80)",message="a key of mysql.config is the name of a MySQL system variable in lower case with underscores, at most 80 characters",messageExpression="'%s: a key of mysql.config is the name of a MySQL system variable in lower case with underscores, at most 80 characters'.format([self.filter(k, !k.matches('^[a-z][a-z0-9_.]*$') || size(k) > 80)])"
	// +kubebuilder:validation:XValidation:rule="!['server_id', 'server_id_bits', 'server_uuid', 'gtid_mode', 'enforce_gtid_consistency', 'gtid_next', 'gtid_purged', 'log_replica_updates', 'log_slave_updates', 'sql_log_bin', 'binlog_format', 'binlog_gtid_simple_recovery', 'binlog_do_db', 'binlog_ignore_db', 'replica_skip_errors', 'slave_skip_errors', 'replica_exec_mode', 'slave_exec_mode', 'init_replica', 'init_slave', 'replica_preserve_commit_order', 'slave_preserve_commit_order', 'replica_parallel_type', 'slave_parallel_type', 'disabled_storage_engines', 'tc_heuristic_recover', 'log_bin', 'sync_binlog', 'binlog_error_action', 'binlog_order_commits', 'innodb_flush_log_at_trx_commit', 'innodb_doublewrite', 'innodb_flush_method', 'innodb_force_recovery', 'innodb_read_only', 'log_bin_index', 'binlog_checksum', 'binlog_encryption', 'relay_log', 'relay_log_index', 'relay_log_purge', 'relay_log_recovery', 'relay_log_space_limit', 'read_only', 'super_read_only', 'offline_mode', 'init_file', 'persisted_globals_load', 'replication_sender_observe_commit_only', 'replica_net_timeout', 'slave_net_timeout', 'early_plugin_load', 'clone', 'clone_valid_donor_list', 'performance_schema', 'performance_schema_instrument', 'performance_schema_consumer_global_instrumentation', 'performance_schema_max_thread_classes', 'performance_schema_max_thread_instances', 'performance_schema_setup_actors_size', 'performance_schema_max_metadata_locks', 'performance_schema_max_stage_classes', 'thread_handling', 'port', 'socket', 'protocol_compression_algorithms', 'bind_address', 'create_admin_listener_thread', 'mysqlx', 'require_secure_transport', 'ssl_cipher', 'ssl_ca', 'ssl_capath', 'ssl_cert', 'ssl_key', 'ssl_crl', 'ssl_crlpath', 'tls_certificates_enforced_validation', 'auto_generate_certs', 'caching_sha2_password_auto_generate_rsa_keys', 'caching_sha2_password_storage_format', 'caching_sha2_password_enforce_storage_format', 'mandatory_roles', 'datadir', 'tmpdir', 'basedir', 'chroot', 'lc_messages_dir', 'character_sets_dir', 'pid_file', 'user', 'secure_file_priv', 'log_error', 'log_error_services', 'replica_load_tmpdir', 'slave_load_tmpdir', 'innodb_data_home_dir', 'innodb_directories', 'innodb_log_group_home_dir', 'innodb_undo_directory', 'innodb_doublewrite_dir', 'innodb_temp_tablespaces_dir', 'innodb_tmpdir', 'lower_case_table_names', 'innodb_page_size', 'innodb_data_file_path', 'innodb_dedicated_server', 'container_aware', 'server_memory', 'initialize', 'initialize_insecure', 'upgrade', 'validate_config', 'daemonize', 'console', 'gdb', 'help', 'verbose', 'version', 'bootstrap', 'defaults_file', 'defaults_extra_file', 'defaults_group_suffix', 'no_defaults', 'print_defaults', 'login_path', 'no_login_paths'].exists(k, k in self)",message="mysql.config has a key that the operator owns (such as server_id, gtid_mode, log_bin, read_only, datadir, port, ssl_*, plugin_load, rpl_semi_sync_*): remove it; the safety of the data rests on it, and docs/reference/config.md lists them all",messageExpression="'%s: mysql.config has a key that the operator owns (such as server_id, gtid_mode, log_bin, read_only, datadir, port, ssl_*, plugin_load, rpl_semi_sync_*): remove it; the safety of the data rests on it, and docs/reference/config.md lists them all'.format([['server_id', 'server_id_bits', 'server_uuid', 'gtid_mode', 'enforce_gtid_consistency', 'gtid_next', 'gtid_purged', 'log_replica_updates', 'log_slave_updates', 'sql_log_bin', 'binlog_format', 'binlog_gtid_simple_recovery', 'binlog_do_db', 'binlog_ignore_db', 'replica_skip_errors', 'slave_skip_errors', 'replica_exec_mode', 'slave_exec_mode', 'init_replica', 'init_slave', 'replica_preserve_commit_order', 'slave_preserve_commit_order', 'replica_parallel_type', 'slave_parallel_type', 'disabled_storage_engines', 'tc_heuristic_recover', 'log_bin', 'sync_binlog', 'binlog_error_action', 'binlog_order_commits', 'innodb_flush_log_at_trx_commit', 'innodb_doublewrite', 'innodb_flush_method', 'innodb_force_recovery', 'innodb_read_only', 'log_bin_index', 'binlog_checksum', 'binlog_encryption', 'relay_log', 'relay_log_index', 'relay_log_purge', 'relay_log_recovery', 'relay_log_space_limit', 'read_only', 'super_read_only', 'offline_mode', 'init_file', 'persisted_globals_load', 'replication_sender_observe_commit_only', 'replica_net_timeout', 'slave_net_timeout', 'early_plugin_load', 'clone', 'clone_valid_donor_list', 'performance_schema', 'performance_schema_instrument', 'performance_schema_consumer_global_instrumentation', 'performance_schema_max_thread_classes', 'performance_schema_max_thread_instances', 'performance_schema_setup_actors_size', 'performance_schema_max_metadata_locks', 'performance_schema_max_stage_classes', 'thread_handling', 'port', 'socket', 'protocol_compression_algorithms', 'bind_address', 'create_admin_listener_thread', 'mysqlx', 'require_secure_transport', 'ssl_cipher', 'ssl_ca', 'ssl_capath', 'ssl_cert', 'ssl_key', 'ssl_crl', 'ssl_crlpath', 'tls_certificates_enforced_validation', 'auto_generate_certs', 'caching_sha2_password_auto_generate_rsa_keys', 'caching_sha2_password_storage_format', 'caching_sha2_password_enforce_storage_format', 'mandatory_roles', 'datadir', 'tmpdir', 'basedir', 'chroot', 'lc_messages_dir', 'character_sets_dir', 'pid_file', 'user', 'secure_file_priv', 'log_error', 'log_error_services', 'replica_load_tmpdir', 'slave_load_tmpdir', 'innodb_data_home_dir', 'innodb_directories', 'innodb_log_group_home_dir', 'innodb_undo_directory', 'innodb_doublewrite_dir', 'innodb_temp_tablespaces_dir', 'innodb_tmpdir', 'lower_case_table_names', 'innodb_page_size', 'innodb_data_file_path', 'innodb_dedicated_server', 'container_aware', 'server_memory', 'initialize', 'initialize_insecure', 'upgrade', 'validate_config', 'daemonize', 'console', 'gdb', 'help', 'verbose', 'version', 'bootstrap', 'defaults_file', 'defaults_extra_file', 'defaults_group_suffix', 'no_defaults', 'print_defaults', 'login_path', 'no_login_paths'].filter(k, k in self)])"
	// +kubebuilder:validation:XValidation:rule="self.all(k, !['replicate_', 'rpl_semi_sync_', 'plugin_', 'clone_ssl_', 'group_replication_', 'admin_', 'mysqlx_', 'report_', 'loose_', 'skip_', 'enable_', 'disable_', 'maximum_'].exists(p, k.startsWith(p)))",message="mysql.config has a key that the operator owns (such as server_id, gtid_mode, log_bin, read_only, datadir, port, ssl_*, plugin_load, rpl_semi_sync_*): remove it; the safety of the data rests on it, and docs/reference/config.md lists them all",messageExpression="'%s: mysql.config has a key that the operator owns (such as server_id, gtid_mode, log_bin, read_only, datadir, port, ssl_*, plugin_load, rpl_semi_sync_*): remove it; the safety of the data rests on it, and docs/reference/config.md lists them all'.format([self.filter(k, ['replicate_', 'rpl_semi_sync_', 'plugin_', 'clone_ssl_', 'group_replication_', 'admin_', 'mysqlx_', 'report_', 'loose_', 'skip_', 'enable_', 'disable_', 'maximum_'].exists(p, k.startsWith(p)))])"
	// +kubebuilder:validation:XValidation:rule="self.all(k, size(self[k]) <= 1024)",message="a value of mysql.config is one line of at most 1024 characters",messageExpression="'%s: a value of mysql.config is one line of at most 1024 characters'.format([self.filter(k, size(self[k]) > 1024)])"
	// +kubebuilder:validation:XValidation:rule="(!('log_error_verbosity' in self) || self['log_error_verbosity'] in ['2', '3']) && (!('log_error_suppression_list' in self) || !self['log_error_suppression_list'].matches('12985|_1160'))",message="log_error_verbosity must be 2 or 3, and log_error_suppression_list may not have MY-012985: by that warning the operator notices that the storage engine stands still, and replaces the primary",messageExpression="'%s: log_error_verbosity must be 2 or 3, and log_error_suppression_list may not have MY-012985: by that warning the operator notices that the storage engine stands still, and replaces the primary'.format([['log_error_verbosity', 'log_error_suppression_list'].filter(k, k in self).map(k, self[k])])"
	// +optional
	Config map[string]string `json:"config,omitempty"`
}

// ReplicationSpec is how writes are made durable.
type ReplicationSpec struct {
	// minInSync is how many instances, the primary included, must hold a write before it is acknowledged.
	// Below it the primary does not open, and an open one lets writes wait. The default is 2 (1 for a single
	// instance). Every instance that is in sync acknowledges, so with three healthy instances it is three.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=9
	// +optional
	MinInSync *int32 `json:"minInSync,omitempty"`

	// dataDurability is what happens when fewer than minInSync instances are left. Required lets writes wait until
	// there are enough again; with two instances that means while one is down. Preferred goes on with what is left, down
	// to one instance: a write acknowledged then is lost if that one is.
	// +kubebuilder:default=Required
	// +optional
	DataDurability DataDurability `json:"dataDurability,omitempty"`

	// maxAckDelay is how long a commit may wait for a replica that is connected and slow, for example 5s. Then the replica
	// leaves the in-sync set for a minute. At least 2s, since reports of a busy replica may be as old. Absent: for ever.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('2s') && duration(self) <= duration('1h')",message="maxAckDelay must be between 2s and 1h, for example 5s"
	// +optional
	MaxAckDelay *metav1.Duration `json:"maxAckDelay,omitempty"`

	// maxLag is how far a replica may be behind and still serve reads through the Service <name>-ro, for example 30s. One
	// that is further behind returns when it has caught up by half. When all are, the Service has no endpoint. The default is
	// 10s.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s') && duration(self) <= duration('24h')",message="maxLag must be between 1s and 24h, for example 30s"
	// +optional
	MaxLag *metav1.Duration `json:"maxLag,omitempty"`

	// errantPolicy is what becomes of an instance that has transactions which the primary lacks and nobody was told are
	// committed. Reclone keeps them beside the data and cuts them off, or replaces the data by a clone. Manual leaves the
	// instance as it is until a person has looked.
	// +kubebuilder:default=Reclone
	// +optional
	ErrantPolicy ErrantPolicy `json:"errantPolicy,omitempty"`
}

// DataDurability is what happens when fewer than minInSync instances are left.
//
// +kubebuilder:validation:Enum=Required;Preferred
type DataDurability string

const (
	// DurabilityRequired lets writes wait.
	DurabilityRequired DataDurability = "Required"
	// DurabilityPreferred goes on with what is left.
	DurabilityPreferred DataDurability = "Preferred"
)

// ErrantPolicy is what becomes of an instance with transactions of its own.
//
// +kubebuilder:validation:Enum=Reclone;Manual
type ErrantPolicy string

const (
	// ErrantReclone repairs the instance.
	ErrantReclone ErrantPolicy = "Reclone"
	// ErrantManual leaves it to a person.
	ErrantManual ErrantPolicy = "Manual"
)

// FailoverSpec is how a primary that is lost is replaced.
type FailoverSpec struct {
	// delay is how long a primary may be down before another instance takes over, for example 10s. The default 0s is best
	// for most: the old primary comes back as a replica by itself. One whose pod is deleted is not waited for.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('0s') && duration(self) <= duration('1h')",message="delay must be between 0s and 1h, for example 10s"
	// +optional
	Delay *metav1.Duration `json:"delay,omitempty"`
}

// SwitchoverSpec is how the primary is changed as planned.
type SwitchoverSpec struct {
	// timeout is how long writes may wait for the change, for example 5s, the default. Then it is given up and the old
	// primary goes on.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s') && duration(self) <= duration('10m')",message="timeout must be between 1s and 10m, for example 5s"
	// +optional
	Timeout *metav1.Duration `json:"timeout,omitempty"`
}

// BootstrapSpec is how the first instance gets its data.
type BootstrapSpec struct {
	// initdb begins with an empty server, and a database with an owner.
	// +kubebuilder:default={}
	// +optional
	InitDB *InitDBSpec `json:"initdb,omitempty"`

	// recovery restores the data from backups, and takes precedence over initdb. It has no effect if the PVCs already
	// hold data.
	// +optional
	Recovery *RecoverySpec `json:"recovery,omitempty"`
}

// InitDBSpec is the application's first database and its owner.
type InitDBSpec struct {
	// database is created, and named in the Secret <name>-app.
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:Pattern=`^[a-zA-Z][a-zA-Z0-9_]*$`
	// +kubebuilder:validation:XValidation:rule="!(self in ['mysql', 'sys', 'information_schema', 'performance_schema'])",message="database may not be one of MySQL's own schemas"
	// +kubebuilder:default=app
	// +optional
	Database string `json:"database,omitempty"`

	// owner is the account with all rights on the database. Its password is taken from the Secret <name>-app
	// (key password) if that exists, else generated there.
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:Pattern=`^[a-zA-Z][a-zA-Z0-9_]*$`
	// +kubebuilder:validation:XValidation:rule="!self.startsWith('keelson') && !self.startsWith('mysql') && self != 'root'",message="owner may not be root nor begin with 'keelson' or 'mysql': those accounts are reserved"
	// +kubebuilder:default=app
	// +optional
	Owner string `json:"owner,omitempty"`
}

// PodTemplateSpec overrides parts of the instances' pods.
type PodTemplateSpec struct {
	// labels are added to the pods. Keys below mysql.keelson.dev and app.kubernetes.io are the operator's.
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(k, !k.startsWith('mysql.keelson.dev/') && !k.startsWith('app.kubernetes.io/'))",message="labels below mysql.keelson.dev/ and app.kubernetes.io/ belong to the operator",messageExpression="'%s: labels below mysql.keelson.dev/ and app.kubernetes.io/ belong to the operator'.format([self.filter(k, k.startsWith('mysql.keelson.dev/') || k.startsWith('app.kubernetes.io/'))])"
	// +optional
	Labels map[string]string `json:"labels,omitempty"`

	// annotations are added to the pods.
	// +kubebuilder:validation:MaxProperties=32
	// +kubebuilder:validation:XValidation:rule="self.all(k, !k.startsWith('mysql.keelson.dev/'))",message="annotations below mysql.keelson.dev/ belong to the operator",messageExpression="'%s: annotations below mysql.keelson.dev/ belong to the operator'.format([self.filter(k, k.startsWith('mysql.keelson.dev/'))])"
	// +optional
	Annotations map[string]string `json:"annotations,omitempty"`

	// spec is a PodSpec that is merged over the operator's by strategic merge: name a container to change it, or
	// give a new name to add one. The operator's volumes, and command and ports of the container mysql, cannot be
	// replaced, but for the volume tmp: it has mysqld's temporary files, is on the node's disk by default, and may be an
	// ephemeral volume or another emptyDir. Nothing may refer to the operator's Secrets <name>-ca, <name>-tls and
	// <name>-internal. Otherwise whoever sets this can do what one can who may create pods in the namespace.
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Schemaless
	// +optional
	Spec *runtime.RawExtension `json:"spec,omitempty"`
}

// PlacementSpec is where instances run.
type PlacementSpec struct {
	// nodeSelector selects nodes by their labels.
	// +kubebuilder:validation:MaxProperties=32
	// +optional
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`

	// affinity replaces the operator's default, which prefers a node of its own for each instance.
	// +optional
	Affinity *corev1.Affinity `json:"affinity,omitempty"`

	// tolerations of the pods. Unless one is for node.kubernetes.io/unreachable or node.kubernetes.io/not-ready, a pod stays on a node that
	// Kubernetes does not hear, or that is not ready.
	// +kubebuilder:validation:MaxItems=64
	// +listType=atomic
	// +optional
	Tolerations []corev1.Toleration `json:"tolerations,omitempty"`

	// topologySpread are topology spread constraints. A constraint without a labelSelector gets the cluster's.
	// +kubebuilder:validation:MaxItems=8
	// +listType=atomic
	// +optional
	TopologySpread []corev1.TopologySpreadConstraint `json:"topologySpread,omitempty"`

	// requireSeparateNodes makes the preference for separate nodes a requirement: an instance that finds no node
	// of its own stays Pending.
	// +optional
	RequireSeparateNodes bool `json:"requireSeparateNodes,omitempty"`
}
