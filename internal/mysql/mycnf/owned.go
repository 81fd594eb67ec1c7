// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"slices"
	"strings"
)

// OwnedKey is a variable, or a family of variables, that mysql.config may not set.
type OwnedKey struct {
	Name   string
	Prefix bool // Name is the prefix of a family of variables
	Reason string
}

// Reasons why a key is owned, in the order of the documentation.
const (
	reasonIdentity        = "Equal GTID sets must mean equal data. A filter, a skipped error or a reused identity would make instances diverge silently."
	reasonDurable         = "A write is acknowledged only when it is on the primary's disk and every in-sync instance has received it. These settings control durability."
	reasonLogs            = "The instance manager reads the binary and relay logs while mysqld is stopped, to determine what an instance holds after a crash."
	reasonEncryption      = "The instance manager and the archive read the binlogs, and no instance has a MySQL keyring. Use a StorageClass that encrypts."
	reasonClosed          = "mysqld starts read-only and offline until the instance manager knows its role. Otherwise a crashed primary would restart writable."
	reasonAck             = "The in-sync set determines which replicas acknowledge writes and how a lost source is detected."
	reasonInstrumentation = "The instance manager finds sessions, locks and waiting commits in performance_schema. Without it, a replica that is not a member could keep acknowledging."
	reasonNetwork         = "Services, certificates and the instance manager's connections depend on these settings. Every network account requires TLS."
	reasonFiles           = "The instance manager controls the volume layout. Files in other locations would be lost or missed by a clone."
	reasonFormat          = "The system tablespace must have the same files on all instances and on the servers that back them up."
	reasonMemory          = "Sizes are derived from the container's memory limit, not from the node's memory."
	reasonMode            = "These options change how mysqld is run, which the instance manager controls."
	reasonOption          = "These prefixes modify other options. In mysql.config, set the variable itself instead. mysql.myCnf accepts all but maximum_."
)

// OwnedKeys returns every owned key. This is the only list: validation, the CEL rules of the API, and
// docs/reference/config.md are made from it.
func OwnedKeys() []OwnedKey {
	var keys []OwnedKey
	for _, g := range ownedGroups() {
		for name := range strings.FieldsSeq(g.names) {
			stem, prefix := strings.CutSuffix(name, "*")
			keys = append(keys, OwnedKey{Name: stem, Prefix: prefix, Reason: g.reason})
		}
	}
	return keys
}

type ownedGroup struct{ reason, names string }

// ownedGroups marks a family with a trailing star. Old names (slave) are listed too, because mysqld accepts both.
func ownedGroups() []ownedGroup {
	return []ownedGroup{
		{reasonIdentity, `server_id server_id_bits server_uuid gtid_mode enforce_gtid_consistency gtid_next gtid_purged
			log_replica_updates log_slave_updates sql_log_bin binlog_format binlog_gtid_simple_recovery binlog_do_db binlog_ignore_db
			replicate_* replica_skip_errors slave_skip_errors replica_exec_mode slave_exec_mode init_replica init_slave
			replica_preserve_commit_order slave_preserve_commit_order replica_parallel_type slave_parallel_type disabled_storage_engines
			tc_heuristic_recover`},
		{reasonDurable, `log_bin sync_binlog binlog_error_action binlog_order_commits innodb_flush_log_at_trx_commit
			innodb_doublewrite innodb_flush_method innodb_force_recovery innodb_read_only`},
		{reasonLogs, `log_bin_index binlog_checksum relay_log relay_log_index relay_log_purge relay_log_recovery
			relay_log_space_limit master_info_repository relay_log_info_repository`},
		{reasonEncryption, `binlog_encryption`},
		{reasonClosed, `read_only super_read_only offline_mode init_file persisted_globals_load`},
		{reasonAck, `rpl_semi_sync_* replication_sender_observe_commit_only replica_net_timeout slave_net_timeout plugin_*
			early_plugin_load clone clone_ssl_* clone_valid_donor_list group_replication_*`},
		{reasonInstrumentation, `performance_schema performance_schema_instrument performance_schema_consumer_global_instrumentation
			performance_schema_max_thread_classes performance_schema_max_thread_instances performance_schema_setup_actors_size
			performance_schema_max_metadata_locks performance_schema_max_stage_classes thread_handling`},
		{reasonNetwork, `port socket protocol_compression_algorithms bind_address admin_* create_admin_listener_thread mysqlx mysqlx_* report_*
			require_secure_transport ssl ssl_cipher ssl_ca ssl_capath ssl_cert ssl_key ssl_crl ssl_crlpath tls_certificates_enforced_validation
			auto_generate_certs caching_sha2_password_auto_generate_rsa_keys
			caching_sha2_password_storage_format caching_sha2_password_enforce_storage_format mandatory_roles`},
		{reasonFiles, `datadir tmpdir basedir chroot lc_messages_dir character_sets_dir pid_file user secure_file_priv log_error
			log_error_services replica_load_tmpdir slave_load_tmpdir innodb_data_home_dir innodb_directories innodb_log_group_home_dir
			innodb_undo_directory innodb_doublewrite_dir innodb_temp_tablespaces_dir innodb_tmpdir`},
		{reasonFormat, `innodb_data_file_path`},
		{reasonMemory, `innodb_dedicated_server container_aware server_memory`},
		{reasonMode, `initialize initialize_insecure upgrade validate_config daemonize console gdb help verbose version bootstrap
			defaults_file defaults_extra_file defaults_group_suffix no_defaults print_defaults login_path no_login_paths`},
		{reasonOption, strings.Join(optionPrefixes(), "* ") + "*"},
	}
}

// optionPrefixes are mysqld's option modifiers: loose_server_id sets server_id, and skip_log_bin clears log_bin. A few
// variables, such as skip_show_database, begin with one of them. They cannot be set, so that the rule has no
// exceptions.
func optionPrefixes() []string { return []string{"loose_", "skip_", "enable_", "disable_", "maximum_"} }

// Normalize returns the canonical spelling of a variable name: lower case with underscores.
func Normalize(key string) string { return strings.ReplaceAll(strings.ToLower(key), "-", "_") }

// Owned reports whether the operator owns the variable, in any spelling.
func Owned(key string) bool {
	key = Normalize(key)
	return slices.ContainsFunc(OwnedKeys(), func(o OwnedKey) bool {
		return key == o.Name || o.Prefix && strings.HasPrefix(key, o.Name)
	})
}

// LogsEnough reports whether mysqld still logs the warnings that the manager reads with this setting. They include
// MY-012985 (ER_IB_MSG_1160), which signals a stalled storage engine. A setting that predates this rule does not keep
// mysqld from starting.
func LogsEnough(key, value string) bool {
	switch key {
	case "log_error_verbosity":
		return value == "2" || value == "3"
	case "log_error_suppression_list":
		return !strings.Contains(value, "12985") && !strings.Contains(value, "_1160")
	}
	return true
}

// MessageLog is the validation message for a setting that fails LogsEnough. The API's CEL rule uses the same text.
const MessageLog = "log_error_verbosity must be 2 or 3, and log_error_suppression_list may not have MY-012985: " +
	"the operator needs that warning to detect a stalled storage engine and replace the primary"

// MessageOwned is the validation message for an owned key. The API's CEL rules use the same text.
const MessageOwned = "mysql.config has a key that the operator owns (such as server_id, gtid_mode, log_bin, read_only, datadir, " +
	"port, ssl_*, plugin_load, rpl_semi_sync_*): remove it, because data safety depends on it; " +
	"docs/reference/config.md lists all such keys"
