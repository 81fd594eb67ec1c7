{{- if .Values.prometheus.enabled }}
# Alerts on the operator's backup metrics, for every MySQLCluster and MySQLBackupSchedule.
# Prometheus renames their label namespace to exported_namespace; label_replace restores it.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/name: mysql-operator
  name: mysql-operator-backup-alerts
  namespace: {{ .Release.Namespace }}
spec:
  groups:
  - name: mysql-backups
    rules:
    - alert: MySQLBackupFailed
      expr: |-
        max by (namespace, cluster, schedule) (label_replace(
          mysql_operator_backup_condition{condition="BackedUp",reason=~"BackupFailed|SecretMissing|InvalidSpec"}
          or mysql_operator_backup_condition{condition="Scheduled",reason=~"SecretMissing|InvalidSpec"},
          "namespace", "$1", "exported_namespace", "(.+)"))
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: 'Backups of {{`{{ $labels.namespace }}`}}/{{`{{ $labels.cluster }}`}}{{`{{ $labels.schedule }}`}} fail or cannot start.'
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbackupfailed
    - alert: MySQLBackupOverdue
      expr: |-
        max by (namespace, cluster, schedule) (label_replace(
          mysql_operator_backup_condition{condition="BackedUp",reason="BackupOverdue"}
          or (mysql_operator_backup_condition{condition="BackedUp",reason="NoBackupYet",cluster!=""}
            and mysql_operator_backup_condition{reason="NoBackupYet"} offset 6h),
          "namespace", "$1", "exported_namespace", "(.+)"))
      for: 5m
      labels:
        severity: warning
      annotations:
        summary: 'A backup of {{`{{ $labels.namespace }}`}}/{{`{{ $labels.cluster }}`}}{{`{{ $labels.schedule }}`}} is overdue.'
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbackupoverdue
    - alert: MySQLBackupRestartRequired
      expr: |-
        max by (namespace, cluster, schedule) (label_replace(
          mysql_operator_backup_condition{condition="BackedUp",reason="RestartRequired"},
          "namespace", "$1", "exported_namespace", "(.+)"))
      for: 15m
      labels:
        severity: warning
      annotations:
        summary: '{{`{{ $labels.namespace }}`}}/{{`{{ $labels.cluster }}`}}{{`{{ $labels.schedule }}`}} has no backups until its instances are restarted.'
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbackuprestartrequired
    - alert: MySQLRestoreDrillFailed
      expr: |-
        max by (namespace, cluster, schedule) (label_replace(
          mysql_operator_backup_condition{condition="BackupVerified",status="False"},
          "namespace", "$1", "exported_namespace", "(.+)"))
      for: 0m
      labels:
        severity: warning
      annotations:
        summary: 'The last restore drill of {{`{{ $labels.namespace }}`}}/{{`{{ $labels.cluster }}`}}{{`{{ $labels.schedule }}`}} failed.'
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlrestoredrillfailed
    - alert: MySQLBinlogArchiveLagging
      expr: |-
        max by (namespace, cluster, schedule) (label_replace(
          mysql_operator_backup_condition{condition="BinlogsArchived",status!="True",reason!~"ArchiveGap|RestartRequired|Hibernated"},
          "namespace", "$1", "exported_namespace", "(.+)"))
      for: 10m
      labels:
        severity: warning
      annotations:
        summary: 'Recent transactions of {{`{{ $labels.namespace }}`}}/{{`{{ $labels.cluster }}`}}{{`{{ $labels.schedule }}`}} are not archived.'
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbinlogarchivelagging
    - alert: MySQLBinlogArchiveGap
      expr: |-
        max by (namespace, cluster, schedule) (label_replace(
          mysql_operator_backup_condition{condition="BinlogsArchived",reason="ArchiveGap"},
          "namespace", "$1", "exported_namespace", "(.+)"))
      for: 0m
      labels:
        severity: warning
      annotations:
        summary: 'The binlog archive of {{`{{ $labels.namespace }}`}}/{{`{{ $labels.cluster }}`}}{{`{{ $labels.schedule }}`}} has a gap.'
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbinlogarchivegap
{{- end }}
