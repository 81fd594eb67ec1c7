// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"maps"
	"slices"
	"strings"
)

// Dynamic variables for which SET GLOBAL does not have the effect of a restart.
const (
	// readLater take effect only when replication is restarted or TLS is reloaded.
	readLater = `replica_checkpoint_group replica_compressed_protocol replica_max_allowed_packet replica_parallel_workers
		replica_pending_jobs_size_max replica_transaction_retries relay_log_info_repository
		tls_ciphersuites tls_version ssl_fips_mode ssl_session_cache_mode ssl_session_cache_timeout`
	// coupled change other variables too. SET GLOBAL also accepts combinations of them with which mysqld does not start.
	coupled = `character_set_server collation_server expire_logs_days max_join_size`
	// restricted accept only some changes at run time.
	restricted = `innodb_commit_concurrency innodb_ft_aux_table`
	// actions trigger an operation and do not keep the value.
	actions = `innodb_buffer_pool_dump_now innodb_buffer_pool_load_abort innodb_buffer_pool_load_now innodb_monitor_disable
		innodb_monitor_enable innodb_monitor_reset innodb_monitor_reset_all`
	// managedAtRuntime are changed by the instance manager while mysqld runs.
	managedAtRuntime = delegated + ` general_log_file slow_query_log_file transaction_read_only`
	// delegated are switches that other components of the instance manager read from the stored settings.
	delegated = `binlog_expire_logs_auto_purge event_scheduler`
)

func listed(list, key string) bool { return slices.Contains(strings.Fields(list), key) }

// Online reports whether SET GLOBAL of a key has the same effect as a restart with it. The deprecated names with slave
// and master are aliases, which would conflict with the current names.
func Online(series, key string) bool {
	return Dynamic(series, key) && !Owned(key) && !strings.Contains(key, "slave") && !strings.Contains(key, "master") &&
		!listed(readLater+" "+coupled+" "+restricted+" "+actions+" "+managedAtRuntime, key)
}

// RestartKeys returns the variables whose change from one result of Merge to another needs a restart, sorted.
func RestartKeys(series string, from, to map[string]string) []string {
	names := map[string]bool{}
	for _, key := range slices.AppendSeq(slices.Collect(maps.Keys(from)), maps.Keys(to)) {
		names[strings.TrimPrefix(key, loosePrefix)] = true
	}
	return slices.DeleteFunc(slices.Sorted(maps.Keys(names)), func(name string) bool {
		before, was := Value(from, name)
		after, is := Value(to, name)
		unchanged := was == is && before == after
		return unchanged || Owned(name) || changesOnline(series, name, before, after)
	})
}

func changesOnline(series, name, before, after string) bool {
	if listed(delegated, name) {
		// mysqld does not see the value before its next start, which an invalid one would prevent.
		return after == "" || listed("ON OFF 1 0", strings.ToUpper(after))
	}
	if listed(connectionLimits, name) && (before == "" || after == "") {
		return false // what these limits count is chosen at startup; see LimitsRows
	}
	// The instance manager blocks connections with max_connections = 1, so that value is never replaced online.
	return Online(series, name) && (name != "max_connections" || before != "1" && after != "1")
}

// RenderedOptions returns the options in the output of Render, without the prefix loose_.
func RenderedOptions(text []byte) map[string]string {
	unescape := strings.NewReplacer(`\\`, `\`, `\"`, `"`, `\t`, "\t")
	options := map[string]string{}
	for line := range strings.Lines(string(text)) {
		name, value, found := strings.Cut(strings.TrimSuffix(line, "\n"), " = ")
		if !found || strings.HasPrefix(name, "#") {
			continue
		}
		if quoted, is := strings.CutPrefix(value, `"`); is {
			value = unescape.Replace(strings.TrimSuffix(quoted, `"`))
		}
		options[strings.TrimPrefix(name, loosePrefix)] = value
	}
	return options
}
