apiVersion: v1
data:
  mysql-clusters.json: |
    {
      "title": "MySQL clusters",
      "uid": "keelson-mysql-clusters",
      "tags": [
        "mysql"
      ],
      "schemaVersion": 39,
      "editable": true,
      "refresh": "30s",
      "time": {
        "from": "now-1h",
        "to": "now"
      },
      "templating": {
        "list": [
          {
            "name": "datasource",
            "type": "datasource",
            "query": "prometheus",
            "label": "Data source"
          },
          {
            "name": "cluster",
            "type": "query",
            "label": "Cluster",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "query": {
              "query": "label_values(mysql_instance_up, job)",
              "refId": "cluster"
            },
            "refresh": 2,
            "sort": 1,
            "multi": true,
            "includeAll": true
          }
        ]
      },
      "panels": [
        {
          "id": 1,
          "type": "stat",
          "title": "Accept writes",
          "description": "Instances that accept clients and writes. Each cluster should have one.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 0,
            "w": 12,
            "h": 5
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "color": "red",
                    "value": null
                  },
                  {
                    "color": "green",
                    "value": 1
                  }
                ]
              }
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (job) (mysql_instance_open{job=~\"$cluster\"})",
              "legendFormat": "{{job}}",
              "refId": "A"
            }
          ]
        },
        {
          "id": 2,
          "type": "stat",
          "title": "Ready instances",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 12,
            "y": 0,
            "w": 12,
            "h": 5
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "thresholds": {
                "mode": "absolute",
                "steps": [
                  {
                    "color": "red",
                    "value": null
                  },
                  {
                    "color": "green",
                    "value": 1
                  }
                ]
              }
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "sum by (job) (mysql_instance_ready{job=~\"$cluster\"})",
              "legendFormat": "{{job}}",
              "refId": "A"
            }
          ]
        },
        {
          "id": 3,
          "type": "timeseries",
          "title": "Transactions per second",
          "description": "Replicas apply the primary's transactions.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 5,
            "w": 12,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "ops",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "rate(mysql_instance_gtid_executed_transactions{job=~\"$cluster\"}[$__rate_interval])",
              "legendFormat": "{{pod}}",
              "refId": "A"
            }
          ]
        },
        {
          "id": 4,
          "type": "timeseries",
          "title": "Commits that wait for replicas",
          "description": "A sustained value above a few means that replicas are not acknowledging.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 12,
            "y": 5,
            "w": 12,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "mysql_instance_semisync_waiting_commits{job=~\"$cluster\"}",
              "legendFormat": "{{pod}}",
              "refId": "A"
            }
          ]
        },
        {
          "id": 5,
          "type": "timeseries",
          "title": "Replication lag",
          "description": "How far each replica is behind, and its estimated time to catch up at the rate of the last five minutes.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 13,
            "w": 12,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "s",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "mysql_instance_replication_lag_seconds{job=~\"$cluster\"}",
              "legendFormat": "{{pod}}",
              "refId": "A"
            },
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "mysql_instance_replication_lag_seconds{job=~\"$cluster\"} / -deriv(mysql_instance_replication_lag_seconds{job=~\"$cluster\"}[5m]) > 0 < 86400",
              "legendFormat": "{{pod}} will have caught up in",
              "refId": "B"
            }
          ]
        },
        {
          "id": 6,
          "type": "timeseries",
          "title": "Free space of the volumes",
          "description": "",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 12,
            "y": 13,
            "w": 12,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "percentunit",
              "min": 0,
              "max": 1
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "mysql_instance_disk_free_bytes{job=~\"$cluster\"} / mysql_instance_disk_size_bytes{job=~\"$cluster\"}",
              "legendFormat": "{{pod}}",
              "refId": "A"
            }
          ]
        },
        {
          "id": 7,
          "type": "timeseries",
          "title": "Epoch",
          "description": "Increases each time the primary may change.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 21,
            "w": 12,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short"
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "max by (job) (mysql_instance_epoch{job=~\"$cluster\"})",
              "legendFormat": "{{job}}",
              "refId": "A"
            }
          ]
        },
        {
          "id": 8,
          "type": "timeseries",
          "title": "Unexpected mysqld exits",
          "description": "Includes containers that were killed, for example because they ran out of memory.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 12,
            "y": 21,
            "w": 12,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "unit": "short",
              "min": 0
            },
            "overrides": []
          },
          "targets": [
            {
              "datasource": {
                "type": "prometheus",
                "uid": "${datasource}"
              },
              "expr": "increase(mysql_instance_mysqld_ends_total{job=~\"$cluster\"}[$__rate_interval]) + changes(process_start_time_seconds{job=~\"$cluster\"}[$__rate_interval])",
              "legendFormat": "{{pod}}",
              "refId": "A"
            }
          ]
        }
      ]
    }
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/name: mysql-operator
    grafana_dashboard: "1"
  name: mysql-operator-dashboard
  namespace: mysql-operator-system
---
apiVersion: v1
kind: Secret
metadata:
  annotations:
    kubernetes.io/service-account.name: mysql-operator-metrics-reader
  labels:
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: mysql-operator
  name: mysql-operator-metrics-reader
  namespace: mysql-operator-system
type: kubernetes.io/service-account-token
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: mysql-operator
  name: mysql-operator-backup-alerts
  namespace: mysql-operator-system
spec:
  groups:
  - name: mysql-backups
    rules:
    - alert: MySQLBackupFailed
      annotations:
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbackupfailed
        summary: Backups of {{ $labels.namespace }}/{{ $labels.cluster }}{{ $labels.schedule
          }} fail or cannot start.
      expr: |-
        max by (namespace, cluster, schedule) (label_replace(
          mysql_operator_backup_condition{condition="BackedUp",reason=~"BackupFailed|SecretMissing|InvalidSpec"}
          or mysql_operator_backup_condition{condition="Scheduled",reason=~"SecretMissing|InvalidSpec"},
          "namespace", "$1", "exported_namespace", "(.+)"))
      for: 5m
      labels:
        severity: warning
    - alert: MySQLBackupOverdue
      annotations:
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbackupoverdue
        summary: A backup of {{ $labels.namespace }}/{{ $labels.cluster }}{{ $labels.schedule
          }} is overdue.
      expr: |-
        max by (namespace, cluster, schedule) (label_replace(
          mysql_operator_backup_condition{condition="BackedUp",reason="BackupOverdue"}
          or (mysql_operator_backup_condition{condition="BackedUp",reason="NoBackupYet",cluster!=""}
            and mysql_operator_backup_condition{reason="NoBackupYet"} offset 6h),
          "namespace", "$1", "exported_namespace", "(.+)"))
      for: 5m
      labels:
        severity: warning
    - alert: MySQLBackupRestartRequired
      annotations:
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbackuprestartrequired
        summary: '{{ $labels.namespace }}/{{ $labels.cluster }}{{ $labels.schedule
          }} has no backups until its instances are restarted.'
      expr: |-
        max by (namespace, cluster, schedule) (label_replace(
          mysql_operator_backup_condition{condition="BackedUp",reason="RestartRequired"},
          "namespace", "$1", "exported_namespace", "(.+)"))
      for: 15m
      labels:
        severity: warning
    - alert: MySQLRestoreDrillFailed
      annotations:
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlrestoredrillfailed
        summary: The last restore drill of {{ $labels.namespace }}/{{ $labels.cluster
          }}{{ $labels.schedule }} failed.
      expr: |-
        max by (namespace, cluster, schedule) (label_replace(
          mysql_operator_backup_condition{condition="BackupVerified",status="False"},
          "namespace", "$1", "exported_namespace", "(.+)"))
      for: 0m
      labels:
        severity: warning
    - alert: MySQLBinlogArchiveLagging
      annotations:
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbinlogarchivelagging
        summary: Recent transactions of {{ $labels.namespace }}/{{ $labels.cluster
          }}{{ $labels.schedule }} are not archived.
      expr: |-
        max by (namespace, cluster, schedule) (label_replace(
          mysql_operator_backup_condition{condition="BinlogsArchived",status!="True",reason!~"ArchiveGap|RestartRequired|Hibernated"},
          "namespace", "$1", "exported_namespace", "(.+)"))
      for: 10m
      labels:
        severity: warning
    - alert: MySQLBinlogArchiveGap
      annotations:
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbinlogarchivegap
        summary: The binlog archive of {{ $labels.namespace }}/{{ $labels.cluster
          }}{{ $labels.schedule }} has a gap.
      expr: |-
        max by (namespace, cluster, schedule) (label_replace(
          mysql_operator_backup_condition{condition="BinlogsArchived",reason="ArchiveGap"},
          "namespace", "$1", "exported_namespace", "(.+)"))
      for: 0m
      labels:
        severity: warning
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  labels:
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: mysql-operator
    control-plane: controller-manager
  name: mysql-operator-controller-manager-metrics-monitor
  namespace: mysql-operator-system
spec:
  endpoints:
  - authorization:
      credentials:
        key: token
        name: mysql-operator-metrics-reader
    path: /metrics
    port: https
    scheme: https
    tlsConfig:
      insecureSkipVerify: true
  selector:
    matchLabels:
      app.kubernetes.io/name: mysql-operator
      control-plane: controller-manager
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: mysql-operator
  name: mysql-operator-allow-metrics-traffic
  namespace: mysql-operator-system
spec:
  ingress:
  - from:
    - namespaceSelector: {}
      podSelector:
        matchExpressions:
        - key: app.kubernetes.io/name
          operator: In
          values:
          - prometheus
          - prometheus-agent
    - namespaceSelector:
        matchLabels:
          metrics: enabled
    ports:
    - port: 8443
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/name: mysql-operator
      control-plane: controller-manager
  policyTypes:
  - Ingress
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: mysql-operator
  name: mysql-operator-allow-webhook-traffic
  namespace: mysql-operator-system
spec:
  ingress:
  - ports:
    - port: 9443
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/name: mysql-operator
      control-plane: controller-manager
  policyTypes:
  - Ingress
