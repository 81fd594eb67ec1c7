// SPDX-License-Identifier: Apache-2.0

package monitoring

import "strings"

// operationAlerts returns the alerts of one cluster that use the operator's metrics.
func (c Cluster) operationAlerts() []Alert {
	return []Alert{
		{
			// Renewal begins 30 days before the end, and no certificate outlives its CA.
			Name: "MySQLCertificateExpiring", For: "0m", Severity: severityWarning,
			Expr:        "min(" + c.ofOperator("mysql_operator_cluster_certificate_expiry_timestamp_seconds{SCOPE}") + ") - time() < 21 * 86400",
			Summary:     "A certificate of " + c.id() + " expires within 21 days.",
			Description: "Clients or replicas cannot connect once it expires. See the conditions CertificatesValid and ServerCertificateReady.",
		},
		{
			Name: "MySQLReconcileFailing", For: "15m", Severity: severityWarning,
			Expr:        "max(" + c.ofOperator("mysql_operator_cluster_reconcile_failing{SCOPE}") + ") == 1",
			Summary:     "The operator has failed to reconcile " + c.id() + " for 15 minutes.",
			Description: "Changes to the spec may not take effect. " + c.run("why"),
		},
		{
			// A router pod is not Ready until it has reached an instance, and missing instances have their own alerts.
			Name: "MySQLRouterUnavailable", For: "2m", Severity: severityCritical,
			Expr: "max(" + c.ofOperator("mysql_operator_router_ready_pods{SCOPE}") + ") == 0 and max(" +
				c.ofOperator("mysql_operator_cluster_ready_instances{SCOPE}") + ") > 0",
			Summary:     "The router of " + c.id() + " has no ready pod.",
			Description: "Clients of the router cannot connect. The condition RouterReady gives the cause. " + c.run("why"),
		},
		{
			// Without round, extrapolation would make three changes exceed 3.
			Name: "MySQLFrequentVersionChanges", For: "0m", Severity: severityWarning,
			Expr:        "round(sum(" + c.ofOperator("increase(mysql_operator_version_changes_total{SCOPE}[1d])") + ")) > 3",
			Summary:     "The MySQL version of " + c.id() + " was changed {{ $value }} times within a day.",
			Description: "Each change can restart every instance. The audit records show who requested it.",
		},
	}
}

// OperatorAlerts returns the alerts that belong to no cluster: those of the operator and of MySQLBackupSchedules.
func OperatorAlerts() []Alert {
	ofSchedules := func(expr string) string {
		return "max by (namespace, schedule) (label_replace(" + strings.ReplaceAll(expr, scope, `schedule!=""`) +
			`, "namespace", "$1", "exported_namespace", "(.+)"))`
	}
	return append([]Alert{
		{
			// Other operators export the same metric, so the job is identified by one of this operator's. The range is longer
			// than the default retry delay, and For is longer than the range, so that one error raises no alert.
			Name: "MySQLOperatorReconcileErrors", For: "30m", Severity: severityWarning,
			Expr: `sum by (namespace, controller) (increase(controller_runtime_reconcile_errors_total{controller!="mysqlcluster"}[10m]) ` +
				"and on (namespace, job) mysql_operator_reconcile_duration_seconds_count) > 0",
			Summary:     "The controller {{ $labels.controller }} of the MySQL operator keeps failing.",
			Description: "It has returned errors for half an hour. The operator's log in {{ $labels.namespace }} names the objects.",
		},
		{
			Name: "MySQLAuditQueueFillsUp", For: "5m", Severity: severityWarning,
			Expr:        "max by (namespace) (mysql_operator_audit_queue_length) > 5000",
			Summary:     "{{ $value }} audit records of the MySQL operator are waiting for the sink.",
			Description: "Records are lost when 10,000 are waiting or the operator restarts. Check that the sink is reachable.",
		},
		{
			Name: "MySQLAuditRecordsLost", For: "0m", Severity: severityWarning,
			Expr:        "sum by (namespace, reason) (increase(mysql_operator_audit_records_lost_total[1h])) > 0",
			Summary:     "Audit records of the MySQL operator did not reach the sink ({{ $labels.reason }}).",
			Description: "They exist only in the operator's log in {{ $labels.namespace }}. Save that log, and check the sink.",
		},
	}, backupAlerts("{{ $labels.namespace }}/{{ $labels.schedule }}", ofSchedules)...)
}

// backupAlerts returns the backup alerts of a cluster or of all schedules. restrict selects their series.
func backupAlerts(subject string, restrict func(expr string) string) []Alert {
	condition := func(matchers string) string { return "mysql_operator_backup_condition{SCOPE," + matchers + "}" }
	return []Alert{
		{
			Name: "MySQLBackupFailed", For: "5m", Severity: severityWarning,
			Expr: restrict(condition(`condition="BackedUp",reason=~"BackupFailed|SecretMissing|InvalidSpec"`) + " or " +
				condition(`condition="Scheduled",reason=~"SecretMissing|InvalidSpec"`)),
			Summary:     "Backups of " + subject + " fail or cannot start.",
			Description: "A restore would take longer or lose more data. The conditions BackedUp and Scheduled give the cause.",
		},
		{
			Name: "MySQLBackupOverdue", For: "5m", Severity: severityWarning, copyGrace: "6h",
			Expr: restrict(condition(`condition="BackedUp",reason="BackupOverdue"`) + " or (" +
				condition(`condition="BackedUp",reason="NoBackupYet",schedule=""`) + " and " + condition(`reason="NoBackupYet"`) + " offset 6h)"),
			Summary:     "A backup of " + subject + " is overdue.",
			Description: "It has not started or finished in time. kubectl get mysqlbackups -o wide shows what it is waiting for.",
		},
		{
			Name: "MySQLBackupMissing", For: "0m", Severity: severityWarning,
			Expr:        restrict(condition(`condition="BackedUp",reason="BackupMissing"`)),
			Summary:     "The newest backup of " + subject + " has disappeared from the storage path.",
			Description: "It cannot be restored. Find out what deleted it, such as a lifecycle rule of the bucket.",
		},
		{
			Name: "MySQLBackupPathShared", For: "5m", Severity: severityWarning,
			Expr:        restrict(condition(`condition="StoragePathExclusive",status="False"`)),
			Summary:     "Another cluster of the same name writes to the storage path of " + subject + ".",
			Description: "A restore cannot tell which data is meant. Give each cluster its own storagePath.",
		},
		{
			Name: "MySQLBackupRestartRequired", For: "15m", Severity: severityWarning,
			Expr:        restrict(condition(`condition="BackedUp",reason="RestartRequired"`)),
			Summary:     subject + " has no backups until its instances are restarted.",
			Description: "An instance runs an unsupported release of the instance manager. The condition BackedUp names it.",
		},
		{
			Name: "MySQLRestoreDrillFailed", For: "0m", Severity: severityWarning,
			Expr:        restrict(condition(`condition="BackupVerified",status="False"`)),
			Summary:     "The last restore drill of " + subject + " failed.",
			Description: "A real restore may fail too. The condition BackupVerified gives the cause.",
		},
		{
			Name: "MySQLBinlogArchiveLagging", For: "10m", Severity: severityWarning, copyGrace: "5m",
			Expr: restrict(condition(`condition="BinlogsArchived",status!="True",reason!~"ArchiveGap|RestartRequired|Hibernated"`) +
				" unless on () " + storeFailure),
			Summary:     "Recent transactions of " + subject + " are not archived.",
			Description: "They could not be restored from the storage path. The condition BinlogsArchived gives the cause.",
		},
		{
			Name: "MySQLBinlogArchiveGap", For: "0m", Severity: severityWarning,
			Expr:        restrict(condition(`condition="BinlogsArchived",reason="ArchiveGap"`)),
			Summary:     "The binlog archive of " + subject + " has a gap.",
			Description: "Points in the gap cannot be restored. The next full backup starts a new recoverable range.",
		},
	}
}
