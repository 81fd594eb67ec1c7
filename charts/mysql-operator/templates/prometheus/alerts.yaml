{{- if .Values.prometheus.enabled }}
# Alerts about the operator and about MySQLBackupSchedules. Those about a MySQLCluster are in its own PrometheusRule.
# Generated from internal/observability/monitoring. Run make generate.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/name: mysql-operator
  name: mysql-operator-alerts
  namespace: {{ .Release.Namespace }}
spec:
  groups:
  - name: mysql-operator
    rules:
    - alert: MySQLOperatorReconcileErrors
      expr: |-
        sum by (namespace, controller) (increase(controller_runtime_reconcile_errors_total{controller!="mysqlcluster"}[10m]) and on (namespace, job) mysql_operator_reconcile_duration_seconds_count) > 0
      for: 30m
      labels:
        severity: warning
      annotations:
        summary: "The controller {{`{{ $labels.controller }}`}} of the MySQL operator keeps failing."
        description: "It has returned errors for half an hour. The operator's log in {{`{{ $labels.namespace }}`}} names the objects."
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqloperatorreconcileerrors
    - alert: MySQLAuditQueueFillsUp
      expr: |-
        max by (namespace) (mysql_operator_audit_queue_length) > 5000
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: "{{`{{ $value }}`}} audit records of the MySQL operator are waiting for the sink."
        description: "Records are lost when 10,000 are waiting or the operator restarts. Check that the sink is reachable."
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlauditqueuefillsup
    - alert: MySQLAuditRecordsLost
      expr: |-
        sum by (namespace, reason) (increase(mysql_operator_audit_records_lost_total[1h])) > 0
      for: 0m
      labels:
        severity: warning
      annotations:
        summary: "Audit records of the MySQL operator did not reach the sink ({{`{{ $labels.reason }}`}})."
        description: "They exist only in the operator's log in {{`{{ $labels.namespace }}`}}. Save that log, and check the sink."
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlauditrecordslost
    - alert: MySQLBackupFailed
      expr: |-
        max by (namespace, schedule) (label_replace(mysql_operator_backup_condition{schedule!="",condition="BackedUp",reason=~"BackupFailed|SecretMissing|InvalidSpec"} or mysql_operator_backup_condition{schedule!="",condition="Scheduled",reason=~"SecretMissing|InvalidSpec"}, "namespace", "$1", "exported_namespace", "(.+)"))
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: "Backups of {{`{{ $labels.namespace }}`}}/{{`{{ $labels.schedule }}`}} fail or cannot start."
        description: "A restore would take longer or lose more data. The conditions BackedUp and Scheduled give the cause."
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbackupfailed
    - alert: MySQLBackupOverdue
      expr: |-
        max by (namespace, schedule) (label_replace(mysql_operator_backup_condition{schedule!="",condition="BackedUp",reason="BackupOverdue"} or (mysql_operator_backup_condition{schedule!="",condition="BackedUp",reason="NoBackupYet",schedule=""} and mysql_operator_backup_condition{schedule!="",reason="NoBackupYet"} offset 6h), "namespace", "$1", "exported_namespace", "(.+)"))
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: "A backup of {{`{{ $labels.namespace }}`}}/{{`{{ $labels.schedule }}`}} is overdue."
        description: "It has not started or finished in time. kubectl get mysqlbackups -o wide shows what it is waiting for."
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbackupoverdue
    - alert: MySQLBackupMissing
      expr: |-
        max by (namespace, schedule) (label_replace(mysql_operator_backup_condition{schedule!="",condition="BackedUp",reason="BackupMissing"}, "namespace", "$1", "exported_namespace", "(.+)"))
      for: 0m
      labels:
        severity: warning
      annotations:
        summary: "The newest backup of {{`{{ $labels.namespace }}`}}/{{`{{ $labels.schedule }}`}} has disappeared from the storage path."
        description: "It cannot be restored. Find out what deleted it, such as a lifecycle rule of the bucket."
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbackupmissing
    - alert: MySQLBackupPathShared
      expr: |-
        max by (namespace, schedule) (label_replace(mysql_operator_backup_condition{schedule!="",condition="StoragePathExclusive",status="False"}, "namespace", "$1", "exported_namespace", "(.+)"))
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: "Another cluster of the same name writes to the storage path of {{`{{ $labels.namespace }}`}}/{{`{{ $labels.schedule }}`}}."
        description: "A restore cannot tell which data is meant. Give each cluster its own storagePath."
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbackuppathshared
    - alert: MySQLBackupRestartRequired
      expr: |-
        max by (namespace, schedule) (label_replace(mysql_operator_backup_condition{schedule!="",condition="BackedUp",reason="RestartRequired"}, "namespace", "$1", "exported_namespace", "(.+)"))
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: "{{`{{ $labels.namespace }}`}}/{{`{{ $labels.schedule }}`}} has no backups until its instances are restarted."
        description: "An instance runs an unsupported release of the instance manager. The condition BackedUp names it."
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbackuprestartrequired
    - alert: MySQLRestoreDrillFailed
      expr: |-
        max by (namespace, schedule) (label_replace(mysql_operator_backup_condition{schedule!="",condition="BackupVerified",status="False"}, "namespace", "$1", "exported_namespace", "(.+)"))
      for: 0m
      labels:
        severity: warning
      annotations:
        summary: "The last restore drill of {{`{{ $labels.namespace }}`}}/{{`{{ $labels.schedule }}`}} failed."
        description: "A real restore may fail too. The condition BackupVerified gives the cause."
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlrestoredrillfailed
    - alert: MySQLBinlogArchiveLagging
      expr: |-
        max by (namespace, schedule) (label_replace(mysql_operator_backup_condition{schedule!="",condition="BinlogsArchived",status!="True",reason!~"ArchiveGap|RestartRequired|Hibernated"} unless on () mysql_operator_backup_store_failing{schedule!=""}, "namespace", "$1", "exported_namespace", "(.+)"))
      for: 10m
      labels:
        severity: warning
      annotations:
        summary: "Recent transactions of {{`{{ $labels.namespace }}`}}/{{`{{ $labels.schedule }}`}} are not archived."
        description: "They could not be restored from the storage path. The condition BinlogsArchived gives the cause."
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbinlogarchivelagging
    - alert: MySQLBinlogArchiveGap
      expr: |-
        max by (namespace, schedule) (label_replace(mysql_operator_backup_condition{schedule!="",condition="BinlogsArchived",reason="ArchiveGap"}, "namespace", "$1", "exported_namespace", "(.+)"))
      for: 0m
      labels:
        severity: warning
      annotations:
        summary: "The binlog archive of {{`{{ $labels.namespace }}`}}/{{`{{ $labels.schedule }}`}} has a gap."
        description: "Points in the gap cannot be restored. The next full backup starts a new recoverable range."
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbinlogarchivegap
{{- end }}
