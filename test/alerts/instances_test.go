// SPDX-License-Identifier: Apache-2.0

package alerts

const (
	// onPod is the labels of an alert that keeps those of the instance's series.
	onPod = "job=shop/db pod=db-0"
	// byPod is the labels of an alert that is aggregated by pod.
	byPod = "pod=db-0"

	ofConsumer      = "user=cdc"
	lagOfConsumer   = `mysql_instance_binlog_consumer_lag_seconds{POD0,user="cdc"} `
	overdueConsumer = `mysql_instance_binlog_consumer_overdue{POD1,user="cdc"} `
)

func availability() map[string][]scenario {
	const open, closed = "mysql_instance_open{POD0} 1x20", "mysql_instance_open{POD1} 0x20"
	commits := func(waiting, executed string) []string {
		return series("mysql_instance_semisync_waiting_commits{POD0} "+waiting, "mysql_instance_gtid_executed_transactions{POD0} "+executed)
	}
	ready := func(last string, more ...string) []string {
		return append(more, "mysql_instance_ready{POD0} 1x20", "mysql_instance_ready{POD1} 1x20", "mysql_instance_ready{POD2} "+last)
	}
	// The counter restarts at zero when the manager is killed together with mysqld.
	exits := func(exited, started string) []string {
		return series("mysql_instance_mysqld_ends_total{POD0} "+exited, "process_start_time_seconds{POD0} "+started)
	}
	return map[string][]scenario{
		"MySQLClusterNotWritable": {
			{"a primary is open", "10m", series(open, closed), nil},
			{"a switchover", "10m", series("mysql_instance_open{POD0} 1x9 0", closed), nil},
			{"no primary is open", "10m", series(closed), &firing{}},
			{"a replica hangs", "10m", series(open, closed, "mysql_instance_hung{POD1} 1x20"), nil},
			{"the open primary hangs", "10m", series(open, closed, "mysql_instance_hung{POD0} 1x20"), &firing{}},
			{"a primary follows", "10m", series(closed, "mysql_instance_following{POD1} 1x20"), nil},
			{"a primary has stopped following", "10m", series(open, "mysql_instance_following{POD0} 0x20"), nil},
			{"a following primary hangs", "10m", series(closed, "mysql_instance_following{POD1} 1x20", "mysql_instance_hung{POD1} 1x20"), &firing{}},
			{"a following cluster has no primary", "10m", series(closed, importState("Following", "BehindSource", "1x20")), &firing{}},
			{"every pod is gone", "10m", series("mysql_instance_open{OTHER} 1x20"), &firing{}},
		},
		"MySQLWritesHang": {
			{"commits wait for a moment each", "10m", commits("3x20", "0+50x20"), nil},
			{"nothing is written", "10m", commits("0x20", "700x20"), nil},
			{"commits wait and none completes", "10m", commits("3x20", "700x20"), &firing{labels: onPod}},
		},
		"MySQLInstancesMissing": {
			{"all are ready", "15m", ready("1x20"), nil},
			{"one restarts", "15m", ready("1x10 0x10"), nil},
			{"a read replica is not ready", "15m", ready("1x20", "mysql_instance_ready{READER} 0x20"), nil},
			{"a read replica does not replace a member", "15m", ready("0x20", "mysql_instance_ready{READER} 1x20"), &firing{value: "2"}},
		},
		"MySQLMemoryExhausted": {
			{"sessions were interrupted long ago", "20m", series("mysql_instance_memory_interruptions_total{POD0} 4x20"), nil},
			{"sessions are interrupted", "20m", series("mysql_instance_memory_interruptions_total{POD0} 0x15 4x5"), &firing{labels: onPod}},
		},
		"MySQLTemporarySpaceExhausted": {
			{"sessions were killed long ago", "20m", series("mysql_instance_disk_interruptions_total{POD0} 4x20"), nil},
			{"sessions are killed", "20m", series("mysql_instance_disk_interruptions_total{POD0} 0x15 4x5"), &firing{labels: onPod}},
		},
		"MySQLOperatorMissing": {
			{"an operator is connected", "15m", series("mysql_instance_watched{POD0} 1x20"), nil},
			{"no operator is connected", "15m", series("mysql_instance_watched{POD0} 0x20"), &firing{labels: onPod}},
		},
		"MySQLEventsNotRunning": {
			{"all events have a known state", "10m", series("mysql_instance_unrecorded_events{POD0} 0x20"), nil},
			{"events have no known state", "10m", series("mysql_instance_unrecorded_events{POD0} 2x20"), &firing{onPod, "2"}},
		},
		"MySQLServerKeepsEnding": {
			{"mysqld exited three times", "20m", exits("1x10 4x10", "7x20"), nil},
			{"mysqld exited four times", "20m", exits("0x10 4x10", "7x20"), &firing{labels: onPod}},
			{"the container was killed once", "20m", exits("0x20", "7x10 300x10"), nil},
			{"the container is killed again and again", "20m", exits("0x20", "7x3 120x3 240x3 360x3 480x4"), &firing{labels: onPod}},
		},
	}
}

func capacity() map[string][]scenario {
	disk := func(size, free, ready string) []string {
		return series("mysql_instance_disk_size_bytes{POD0} "+size, "mysql_instance_disk_free_bytes{POD0} "+free, "mysql_instance_ready{POD0} "+ready)
	}
	connections := func(open, limit string) []string {
		return series("mysql_global_status_threads_connected{POD0} "+open, "mysql_global_variables_max_connections{POD0} "+limit)
	}
	const lag = "mysql_instance_replication_lag_seconds{POD0} "
	return map[string][]scenario{
		"MySQLVolumeFillsUp": {
			{"half is free", "10m", disk("100x20", "50x20", "1x20"), nil},
			{"a tenth is free", "10m", disk("100x20", "10x20", "1x20"), &firing{onPod, "10%"}},
		},
		// The cluster's volumes expand up to 1000 bytes.
		"MySQLVolumeFullWithinADay": {
			{"it fills in five hours", "90m", disk("1000x90", "390-1x90", "1x90"), &firing{labels: byPod}},
			{"it fills in five days", "90m", disk("1000x90", "390-0.05x90", "1x90"), nil},
			{"it is mostly empty", "90m", disk("1000x90", "990-1x90", "1x90"), nil},
			{"it will be expanded", "90m", disk("100x90", "39-0.1x90", "1x90"), nil},
			{"it was filled by a clone", "90m", disk("1000x90", "1000-35x19 300x70", "0x19 1x70"), nil},
		},
		"MySQLNeededBinlogsPurged": {
			{"none was purged", "20m", series("mysql_instance_needed_binlogs_purged_total{POD0} 0x20"), nil},
			{"one was purged", "20m", series("mysql_instance_needed_binlogs_purged_total{POD0} 0x10 1x10"), &firing{labels: onPod}},
		},
		"MySQLBinlogConsumerIsBehind": {
			{"it is a little behind", "20m", series(lagOfConsumer + "120x20"), nil},
			{"a file is held although it keeps up", "20m", series(lagOfConsumer+"0x20", overdueConsumer+"1x20"), nil},
			{"a file was due", "20m", series(lagOfConsumer+"120x20", overdueConsumer+"_x14 1 stale"), &firing{ofConsumer, "2m 0s"}},
			{"it has stopped", "20m", series(lagOfConsumer + "7200x20"), &firing{ofConsumer, "2h 0m 0s"}},
		},
		"MySQLBinlogConsumerIsUnsafe": {
			{"a binlog was read briefly", "20m", series(`mysql_instance_direct_binlog_dumps{POD0,user="cdc"} _x17 1x3`), nil},
			{"a consumer stays", "20m", series(`mysql_instance_direct_binlog_dumps{POD0,user="cdc"} 1x20`), &firing{labels: ofConsumer}},
		},
		"MySQLDiskIsSlow": {
			{"it was slow once", "15m", series("mysql_instance_disk_write_seconds{POD0} 0.01x8 60 0.01x10"), nil},
			{"it is slow", "15m", series("mysql_instance_disk_write_seconds{POD0} 0.5x20"), &firing{onPod, "500ms"}},
		},
		"MySQLConnectionsNearLimit": {
			{"half are used", "10m", connections("50x20", "100x20"), nil},
			{"one account is at its limit", "10m", connections("80x20", "100x20"), &firing{labels: byPod}},
			{"a large limit is nearly reached", "10m", connections("900x20", "1000x20"), &firing{labels: byPod}},
			{"a small limit is nearly reached", "10m", connections("14x20", "30x20"), &firing{labels: byPod}},
			{"logins are blocked for a moment", "10m", connections("20x20", "100x9 1"), nil},
		},
		// The cluster's maxLag is two minutes.
		"MySQLReplicaLagging": {
			{"it is within maxLag", "20m", series(lag + "100x20"), nil},
			{"it stays behind", "20m", series(lag + "300x20"), &firing{byPod, "5m 0s"}},
			{"it catches up soon", "20m", series(lag + "1500-60x20"), nil},
			{"it catches up slowly", "20m", series(lag + "1220-1x20"), &firing{byPod, "20m 0s"}},
			{"it is the donor of a backup", "20m", series(lag+"0+60x20", "mysql_instance_lending{POD0} 1x20"), nil},
		},
	}
}
