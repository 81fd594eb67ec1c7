// SPDX-License-Identifier: Apache-2.0

package alerts

func operation() map[string][]scenario {
	const (
		expiry   = "mysql_operator_cluster_certificate_expiry_timestamp_seconds{CLUSTER} "
		failing  = "mysql_operator_cluster_reconcile_failing"
		versions = "mysql_operator_version_changes_total"
		errors   = "controller_runtime_reconcile_errors_total"
		ours     = "mysql_operator_reconcile_duration_seconds_count{OPERATOR} 1x60"
		lost     = `mysql_operator_audit_records_lost_total{OPERATOR,reason="queue_full"} `
	)
	router := func(pods, instances string) []string {
		return series("mysql_operator_router_ready_pods{CLUSTER} "+pods, "mysql_operator_cluster_ready_instances{CLUSTER} "+instances)
	}
	return map[string][]scenario{
		"MySQLRouterUnavailable": {
			{"one pod is left", "5m", router("1x5", "3x5"), nil},
			{"no instance is ready yet", "5m", router("0x5", "0x5"), nil},
			{"no pod is ready", "5m", router("2 0x4", "3x5"), &firing{}},
		},
		"MySQLCertificateExpiring": {
			{"30 days are left", "1m", series(expiry + "2592000x5"), nil},
			{"10 days are left", "1m", series(expiry + "864000x5"), &firing{}},
		},
		"MySQLReconcileFailing": {
			{"it failed for ten minutes", "20m", series(failing + "{CLUSTER} 0x10 1x10"), nil},
			{"it keeps failing", "20m", series(failing + "{CLUSTER} 1x20"), &firing{}},
			{"the ServiceMonitor honors labels", "20m", series(failing + `{namespace="shop",cluster="db"} 1x20`), &firing{}},
			{"the operator runs in the cluster's namespace", "20m", series(failing + `{namespace="shop",exported_namespace="test",cluster="db"} 1x20`), nil},
		},
		"MySQLFrequentVersionChanges": {
			{"three changes", "20m", series(versions + "{CLUSTER} _x5 1x5 4x10"), nil},
			{"four changes under two leaders", "20m", series(versions+`{CLUSTER,pod="a"} 0x4 2x5`, versions+`{CLUSTER,pod="b"} 0x14 2x5`), &firing{value: "4"}},
			{"four changes more than a day ago", "25h", series(versions + "{CLUSTER} 0x10 4x1500"), nil},
		},
		"MySQLOperatorReconcileErrors": {
			{"one error", "32m", series(ours, errors+`{OPERATOR,controller="restore"} 0 1x60`), nil},
			{"errors of another operator", "40m", series(ours, errors+`{namespace="system",job="other",controller="restore"} 0+1x60`), nil},
			{"an error every five minutes", "40m", series(ours, errors+`{OPERATOR,controller="restore"} 0 1x4 2x4 3x4 4x4 5x4 6x4 7x4 8x4`), &firing{labels: "namespace=system controller=restore"}},
		},
		"MySQLAuditQueueFillsUp": {
			{"a few records wait", "10m", series("mysql_operator_audit_queue_length{OPERATOR} 20x20"), nil},
			{"most of the queue is used", "10m", series("mysql_operator_audit_queue_length{OPERATOR} 9000x20"), &firing{"namespace=system", "9000"}},
		},
		"MySQLAuditRecordsLost": {
			{"none was lost", "20m", series(lost + "0x20"), nil},
			{"the queue was full", "20m", series(lost + "0x10 1x10"), &firing{labels: "namespace=system reason=queue_full"}},
		},
	}
}

func backups() map[string][]scenario {
	const storeFailing = `mysql_operator_backup_store_failing{CLUSTER,store="s3://b",cause="timeout"} `
	condition := func(of, kind, status, reason string) []string {
		return series("mysql_operator_backup_condition{" + of + `,condition="` + kind + `",status="` + status + `",reason="` + reason + `"} 1x420`)
	}
	cluster := func(kind, status, reason string) []string { return condition("CLUSTER", kind, status, reason) }
	schedule := func(kind, status, reason string) []string {
		return condition(`OPERATOR,exported_namespace="shop",schedule="nightly"`, kind, status, reason)
	}
	ofSchedule := &firing{labels: "namespace=shop schedule=nightly"}
	return map[string][]scenario{
		"MySQLBackupFailed": {
			{"a backup completed", "20m", cluster("BackedUp", "True", "BackupCompleted"), nil},
			{"a backup failed", "20m", cluster("BackedUp", "False", "BackupFailed"), &firing{}},
			{"a schedule is suspended", "20m", schedule("Scheduled", "False", "Suspended"), nil},
			{"a schedule lacks a Secret", "20m", schedule("Scheduled", "False", "SecretMissing"), ofSchedule},
		},
		"MySQLBackupOverdue": {
			{"the first backup is running", "20m", cluster("BackedUp", "False", "NoBackupYet"), nil},
			{"there is no first backup after seven hours", "7h", cluster("BackedUp", "False", "NoBackupYet"), &firing{}},
			{"a schedule waits for its first time", "7h", schedule("BackedUp", "False", "NoBackupYet"), nil},
			{"a backup is overdue", "20m", cluster("BackedUp", "False", "BackupOverdue"), &firing{}},
			{"a backup of a schedule is overdue", "20m", schedule("BackedUp", "False", "BackupOverdue"), ofSchedule},
		},
		"MySQLBackupMissing": {
			{"the backup is stored", "20m", cluster("BackedUp", "True", "BackupCompleted"), nil},
			{"the backup was deleted", "1m", cluster("BackedUp", "False", "BackupMissing"), &firing{}},
			{"a schedule's backup was deleted", "1m", schedule("BackedUp", "False", "BackupMissing"), ofSchedule},
		},
		"MySQLBackupPathShared": {
			{"there is one writer", "20m", cluster("StoragePathExclusive", "True", "SoleWriter"), nil},
			{"there are two writers", "20m", cluster("StoragePathExclusive", "False", "SecondWriter"), &firing{}},
			{"a schedule has two writers", "20m", schedule("StoragePathExclusive", "False", "SecondWriter"), ofSchedule},
		},
		"MySQLBackupRestartRequired": {
			{"instances serve backups", "20m", cluster("BackedUp", "True", "BackupCompleted"), nil},
			{"instances are too old", "20m", cluster("BackedUp", "False", "RestartRequired"), &firing{}},
			{"a schedule's instances are too old", "20m", schedule("BackedUp", "False", "RestartRequired"), ofSchedule},
		},
		"MySQLRestoreDrillFailed": {
			{"no drill has run", "20m", cluster("BackupVerified", "Unknown", "NoDrillYet"), nil},
			{"a drill failed", "20m", cluster("BackupVerified", "False", "DrillFailed"), &firing{}},
			{"a schedule's drill failed", "20m", schedule("BackupVerified", "False", "DrillFailed"), ofSchedule},
		},
		"MySQLBackupStoreFailing": {
			{"one poll saw an error", "5m", series(storeFailing + "1 stale"), nil},
			{"the store is down", "2m", series(storeFailing + "1x2"), &firing{labels: "store=s3://b cause=timeout"}},
		},
		"MySQLBackupVolumeFillsUp": {
			{"the next backup fits", "20m", cluster("BackupSpaceAvailable", "True", "BackupFits"), nil},
			{"inodes run out", "20m", cluster("BackupSpaceAvailable", "False", "BackupInodesLow"), &firing{}},
		},
		"MySQLBinlogArchiveLagging": {
			{"the store has its own alert", "20m", append(cluster("BinlogsArchived", "False", "ArchiveFailed"), series(storeFailing+"1x20")...), nil},
			{"the archive is current", "20m", cluster("BinlogsArchived", "True", "Archiving"), nil},
			{"the archive lags", "20m", cluster("BinlogsArchived", "False", "ArchiveLagging"), &firing{}},
			{"a schedule's archiver is down", "20m", schedule("BinlogsArchived", "Unknown", "ArchiverUnavailable"), ofSchedule},
		},
		"MySQLBinlogArchiveGap": {
			{"the archive only lags", "20m", cluster("BinlogsArchived", "False", "ArchiveLagging"), nil},
			{"the archive has a gap", "20m", cluster("BinlogsArchived", "False", "ArchiveGap"), &firing{}},
			{"a schedule's archive has a gap", "20m", schedule("BinlogsArchived", "False", "ArchiveGap"), ofSchedule},
		},
	}
}
