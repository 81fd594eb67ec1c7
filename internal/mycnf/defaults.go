// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"strconv"

	"github.com/keelson-dev/mysql-operator/internal/version"
)

const (
	miB = int64(1) << 20
	giB = int64(1) << 30
)

// Values that do not depend on the memory limit.
const (
	// maxBinlogSize is smaller than the server's default of 1 GiB. It limits how much the primary reads before a newly
	// connected member can acknowledge, which clients wait for (0.4 s for 128 MiB on two cores). It also limits the scan
	// after a primary crashes, and the space that one file keeps from being purged on a small volume.
	maxBinlogSize = 64 * miB
	// binlogDays is how long an instance can be down and still catch up without a clone.
	binlogDays = 7
	// ReservedConnections is the number of connections that no single account can use up. The instance manager needs
	// mysql.Connections of them and its components some more. Members must log in to acknowledge, and the commits that
	// wait for them keep their connections. The server itself reserves only one.
	//
	// Only the instance manager uses this value, so it changes neither the ConfigMap nor the pod template. A running pod
	// keeps the reserve of its own manager.
	ReservedConnections = 20
	// assumedLimit is used when there is no memory limit. It is small, because no more is guaranteed.
	assumedLimit = giB
)

// defaults returns the settings that mysql.config may replace, in the order of my.cnf.
func defaults(in Input) []option {
	limit := in.MemoryLimit
	if limit <= 0 {
		limit = assumedLimit
	}
	pool := bufferPool(limit)
	openTables := clamp(limit/miB, 400, 8000)
	connections := clamp(limit/(8*miB), 100, 4000)
	out := []option{
		size("innodb_buffer_pool_size", pool.bytes),
		number("innodb_buffer_pool_instances", pool.instances),
		size("innodb_redo_log_capacity", redoCapacity(limit, in.VolumeSize)),
		size("innodb_log_buffer_size", clamp(roundDown(limit/64, miB), 8*miB, 64*miB)),
		number("max_connections", connections),
		number("max_user_connections", maxUserConnections(in.Settings, connections)),
		number("table_open_cache", openTables),
		number("table_definition_cache", clamp(openTables/2, 400, 4000)),
		// The server's default is 3% of the node's memory, and at least 1 GiB.
		size("temptable_max_ram", clamp(roundDown(limit/32, miB), 16*miB, giB)),
	}
	out = append(out, performanceSchema(limit)...)
	out = append(out, containerAware(in.Version)...)
	out = append(out, defaults80(in.Version)...)
	return append(
		append(out, diskLimits(in.VolumeSize)...),
		number("binlog_expire_logs_seconds", binlogDays*24*60*60),
		number("replica_parallel_workers", 4),
		// A STOP REPLICA that waits for a long statement blocks other sessions, for a year by default.
		number("rpl_stop_replica_timeout", 10),
		option{"tls_version", "TLSv1.2,TLSv1.3"},
		// Without this, an application without SUPER cannot create triggers or functions, and importing a dump that has one
		// fails with error 1419. The check protects only statement-based replication, which is not used.
		option{"log_bin_trust_function_creators", "ON"},
		option{"log_error_services", "log_filter_internal;log_sink_internal"}, // parsed by the manager
		number("log_error_verbosity", 2),
	)
}

// maxUserConnections returns the connection limit of one account, based on the configured or default max_connections.
func maxUserConnections(s Settings, connections int64) int64 {
	if set, ok := Value(s.Config, "max_connections"); ok {
		n, err := strconv.ParseInt(set, 10, 64)
		if err != nil {
			return 0 // no limit: the value has a suffix such as 4K
		}
		connections = n
	}
	return max(connections-ReservedConnections, connections/2, 0)
}

// performanceSchema fixes its two largest tables at the sizes that the server chooses for our other defaults. It would
// otherwise grow them with max_connections, by 90 MiB above 302, which a small container does not have.
func performanceSchema(limit int64) []option {
	digests, history := int64(10000), int64(10000)
	switch {
	case limit <= 800*miB:
		digests, history = 1000, 100
	case limit <= 1600*miB:
		digests, history = 5000, 1000
	}
	return []option{
		number("performance_schema_digests_size", digests),
		number("performance_schema_events_statements_history_long_size", history),
	}
}

// containerAware makes the server size itself by the container instead of the node. 8.4 lacks the variable.
// server_memory would do the same, but stops mysqld if the limit exceeds the node's memory.
func containerAware(v version.MySQL) []option {
	if v.Compare(version.MySQL{Major: 9, Minor: 7}) < 0 {
		return nil
	}
	return []option{{"container_aware", "ON"}}
}

type pool struct{ bytes, instances int64 }

// bufferPool returns three quarters of the memory that mysqld does not need otherwise. MySQL 9.7.4 has 310 MiB
// resident with an empty pool, 100 connections and performance_schema; 400 MiB leaves room for per-connection memory.
//
// The server rounds the pool up to a multiple of chunk × instances, which with 128 MiB chunks and 8 instances can
// exceed the limit by up to 1 GiB. So the number of instances is chosen here, and the pool is rounded down to fit.
func bufferPool(limit int64) pool {
	const reserved, chunk, smallest = 400 * miB, 128 * miB, 64 * miB
	want := (limit - reserved) / 4 * 3
	instances := clamp(want/giB, 1, 8)
	if want < chunk {
		return pool{bytes: smallest, instances: 1}
	}
	return pool{bytes: roundDown(want, chunk*instances), instances: instances}
}

func clamp(n, low, high int64) int64 { return min(max(n, low), high) }

func roundDown(n, unit int64) int64 { return n / unit * unit }

func number(name string, n int64) option { return option{name, strconv.FormatInt(n, 10)} }

// size formats bytes in the largest unit that divides them.
func size(name string, n int64) option {
	switch {
	case n%giB == 0:
		return option{name, strconv.FormatInt(n/giB, 10) + "G"}
	case n%miB == 0:
		return option{name, strconv.FormatInt(n/miB, 10) + "M"}
	}
	return number(name, n)
}
