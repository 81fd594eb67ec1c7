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
            "label": "Data source",
            "query": "prometheus"
          },
          {
            "name": "namespace",
            "type": "query",
            "label": "Namespace",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "query": "label_values(mysql_instance_up, namespace)",
            "refresh": 2,
            "sort": 1
          },
          {
            "name": "cluster",
            "type": "query",
            "label": "Cluster",
            "datasource": {
              "type": "prometheus",
              "uid": "${datasource}"
            },
            "query": "label_values(mysql_instance_up{namespace=\"${namespace}\"}, mysql_keelson_dev_cluster)",
            "refresh": 2,
            "sort": 1
          }
        ]
      },
      "panels": [
        {
          "id": 1,
          "type": "row",
          "title": "Fleet",
          "gridPos": {
            "x": 0,
            "y": 0,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 2,
          "type": "stat",
          "title": "Accept writes",
          "description": "Instances that accept clients and writes. Each cluster should have one.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 1,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "short"
            }
          },
          "options": {
            "colorMode": "none",
            "graphMode": "none",
            "textMode": "value_and_name"
          },
          "targets": [
            {
              "refId": "A",
              "expr": "sum by (job) (mysql_instance_open unless mysql_instance_hung == 1) or 0 * count by (job) (mysql_instance_up)",
              "legendFormat": "{{job}}",
              "instant": true
            }
          ]
        },
        {
          "id": 3,
          "type": "stat",
          "title": "Ready instances",
          "description": "Without read replicas.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 8,
            "y": 1,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "short"
            }
          },
          "options": {
            "colorMode": "none",
            "graphMode": "none",
            "textMode": "value_and_name"
          },
          "targets": [
            {
              "refId": "A",
              "expr": "sum by (job) (mysql_instance_ready{mysql_keelson_dev_role!=\"read-replica\"})",
              "legendFormat": "{{job}}",
              "instant": true
            }
          ]
        },
        {
          "id": 4,
          "type": "timeseries",
          "title": "Firing alerts",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 16,
            "y": 1,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "short"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "count by (namespace, cluster, alertname) (ALERTS{alertname=~\"MySQL.+\",alertstate=\"firing\"}) or on () vector(0)",
              "legendFormat": "{{alertname}} {{namespace}} {{cluster}}"
            }
          ]
        },
        {
          "id": 5,
          "type": "timeseries",
          "title": "Statements per second",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 9,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "ops"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "sum by (job) (rate(mysql_workload_statements_total[$__rate_interval]))",
              "legendFormat": "{{job}}"
            }
          ]
        },
        {
          "id": 6,
          "type": "timeseries",
          "title": "Fullest volume",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 8,
            "y": 9,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "percentunit"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (job) (1 - mysql_instance_disk_free_bytes / mysql_instance_disk_size_bytes)",
              "legendFormat": "{{job}}"
            }
          ]
        },
        {
          "id": 7,
          "type": "timeseries",
          "title": "Operator reconciles per second",
          "description": "The outcomes retry and stop are errors.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 16,
            "y": 9,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "ops"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "sum by (outcome) (rate(mysql_operator_reconciles_total[$__rate_interval]))",
              "legendFormat": "{{outcome}}"
            }
          ]
        },
        {
          "id": 8,
          "type": "row",
          "title": "Cluster ${namespace}/${cluster}",
          "gridPos": {
            "x": 0,
            "y": 17,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 9,
          "type": "timeseries",
          "title": "Transactions per second",
          "description": "Replicas apply the primary's transactions.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 18,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "ops"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (pod) (rate(mysql_instance_gtid_executed_transactions{job=\"${namespace}/${cluster}\"}[$__rate_interval]))",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 10,
          "type": "timeseries",
          "title": "Commits that wait for replicas",
          "description": "A sustained value above a few means that replicas are not acknowledging.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 8,
            "y": 18,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "short"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (pod) (mysql_instance_semisync_waiting_commits{job=\"${namespace}/${cluster}\"})",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 11,
          "type": "timeseries",
          "title": "Replication lag",
          "description": "How far each replica is behind, and when its lag will be gone if it keeps falling as in the last five minutes.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 16,
            "y": 18,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "s"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (pod) (mysql_instance_replication_lag_seconds{job=\"${namespace}/${cluster}\"})",
              "legendFormat": "{{pod}}"
            },
            {
              "refId": "B",
              "expr": "max by (pod) (0 * (mysql_instance_replication_lag_seconds{job=\"${namespace}/${cluster}\"} \u003c 1) or mysql_instance_replication_lag_seconds{job=\"${namespace}/${cluster}\"} / -deriv(mysql_instance_replication_lag_seconds{job=\"${namespace}/${cluster}\"}[5m]) \u003e 0 \u003c 86400)",
              "legendFormat": "{{pod}} has no lag in"
            }
          ]
        },
        {
          "id": 12,
          "type": "timeseries",
          "title": "Unapplied transactions",
          "description": "Transactions that a replica has received but not applied.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 26,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "short"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (pod) (mysql_instance_gtid_unapplied_transactions{job=\"${namespace}/${cluster}\"})",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 13,
          "type": "timeseries",
          "title": "Catch-up time",
          "description": "The time that a replica needs to apply what it has received. A failover waits for it.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 8,
            "y": 26,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "s"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (pod) (mysql_instance_catch_up_seconds{job=\"${namespace}/${cluster}\"})",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 14,
          "type": "timeseries",
          "title": "Commit delay",
          "description": "What the primary adds to commits to hold spec.failover.maxCatchUpTime.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 16,
            "y": 26,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "s"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (pod) (mysql_instance_commit_delay_seconds{job=\"${namespace}/${cluster}\"})",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 15,
          "type": "timeseries",
          "title": "Epoch",
          "description": "Increases each time the primary may change.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 34,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "short"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max(mysql_instance_epoch{job=\"${namespace}/${cluster}\"})",
              "legendFormat": "epoch"
            }
          ]
        },
        {
          "id": 16,
          "type": "timeseries",
          "title": "Unexpected mysqld exits",
          "description": "Includes containers that were killed, for example because they ran out of memory.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 8,
            "y": 34,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "short"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (pod) (increase(mysql_instance_mysqld_ends_total{job=\"${namespace}/${cluster}\"}[$__rate_interval]) + changes(process_start_time_seconds{job=\"${namespace}/${cluster}\"}[$__rate_interval]))",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 17,
          "type": "stat",
          "title": "Changes in the last 24 hours",
          "description": "The audit records show who requested them.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 16,
            "y": 34,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "short"
            }
          },
          "options": {
            "colorMode": "none",
            "graphMode": "none",
            "textMode": "value_and_name"
          },
          "targets": [
            {
              "refId": "A",
              "expr": "round(sum(increase(mysql_operator_version_changes_total{exported_namespace=\"${namespace}\",cluster=\"${cluster}\"}[1d]) or increase(mysql_operator_version_changes_total{exported_namespace=\"\",namespace=\"${namespace}\",cluster=\"${cluster}\"}[1d])))",
              "legendFormat": "version changes",
              "instant": true
            },
            {
              "refId": "B",
              "expr": "round(sum(increase(mysql_operator_scale_ins_total{exported_namespace=\"${namespace}\",cluster=\"${cluster}\"}[1d]) or increase(mysql_operator_scale_ins_total{exported_namespace=\"\",namespace=\"${namespace}\",cluster=\"${cluster}\"}[1d])))",
              "legendFormat": "scale-ins",
              "instant": true
            },
            {
              "refId": "C",
              "expr": "round(sum(increase(mysql_operator_backup_deletions_total{exported_namespace=\"${namespace}\",cluster=\"${cluster}\"}[1d]) or increase(mysql_operator_backup_deletions_total{exported_namespace=\"\",namespace=\"${namespace}\",cluster=\"${cluster}\"}[1d])))",
              "legendFormat": "backup deletions",
              "instant": true
            }
          ]
        },
        {
          "id": 18,
          "type": "timeseries",
          "title": "Connections",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 42,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "short"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (pod) (mysql_global_status_threads_connected{job=\"${namespace}/${cluster}\"})",
              "legendFormat": "{{pod}}"
            },
            {
              "refId": "B",
              "expr": "min(mysql_global_variables_max_connections{job=\"${namespace}/${cluster}\"})",
              "legendFormat": "max_connections"
            }
          ]
        },
        {
          "id": 19,
          "type": "timeseries",
          "title": "Buffer pool misses per second",
          "description": "Pages read from disk. A sustained rate means that the working set does not fit in memory.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 8,
            "y": 42,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "ops"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (pod) (rate(mysql_global_status_innodb_buffer_pool_reads{job=\"${namespace}/${cluster}\"}[$__rate_interval]))",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 20,
          "type": "timeseries",
          "title": "Row lock waits per second",
          "description": "kubectl mysql top shows the current ones.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 16,
            "y": 42,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "ops"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (pod) (rate(mysql_global_status_innodb_row_lock_waits{job=\"${namespace}/${cluster}\"}[$__rate_interval]))",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 21,
          "type": "timeseries",
          "title": "Free space of the volumes",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 50,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "percentunit"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (pod) (mysql_instance_disk_free_bytes{job=\"${namespace}/${cluster}\"} / mysql_instance_disk_size_bytes{job=\"${namespace}/${cluster}\"})",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 22,
          "type": "timeseries",
          "title": "Size of the binlogs",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 8,
            "y": 50,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "bytes"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (pod) (mysql_instance_binlog_bytes{job=\"${namespace}/${cluster}\"})",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 23,
          "type": "timeseries",
          "title": "Lag of binlog consumers",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 16,
            "y": 50,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "s"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (pod) (mysql_instance_binlog_consumer_lag_seconds{job=\"${namespace}/${cluster}\"})",
              "legendFormat": "{{user}}"
            }
          ]
        },
        {
          "id": 24,
          "type": "timeseries",
          "title": "Disk write latency",
          "description": "Time to write and sync a small file. A commit needs two syncs.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 58,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "s"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (pod) (mysql_instance_disk_write_seconds{job=\"${namespace}/${cluster}\"})",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 25,
          "type": "row",
          "title": "Queries",
          "gridPos": {
            "x": 0,
            "y": 66,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 26,
          "type": "timeseries",
          "title": "Statements per second",
          "description": "Statements of clients only.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 67,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "ops"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (pod) (rate(mysql_workload_statements_total{job=\"${namespace}/${cluster}\"}[$__rate_interval]))",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 27,
          "type": "timeseries",
          "title": "Errors per second",
          "description": "Statements that returned an error.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 8,
            "y": 67,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "ops"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (pod) (rate(mysql_workload_errors_total{job=\"${namespace}/${cluster}\"}[$__rate_interval]))",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 28,
          "type": "timeseries",
          "title": "Statement latency",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 16,
            "y": 67,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "s"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "histogram_quantile(0.5, sum by (le) (rate(mysql_workload_latency_seconds_bucket{job=\"${namespace}/${cluster}\"}[$__rate_interval])))",
              "legendFormat": "median"
            },
            {
              "refId": "B",
              "expr": "histogram_quantile(0.95, sum by (le) (rate(mysql_workload_latency_seconds_bucket{job=\"${namespace}/${cluster}\"}[$__rate_interval])))",
              "legendFormat": "95%"
            },
            {
              "refId": "C",
              "expr": "histogram_quantile(0.99, sum by (le) (rate(mysql_workload_latency_seconds_bucket{job=\"${namespace}/${cluster}\"}[$__rate_interval])))",
              "legendFormat": "99%"
            }
          ]
        },
        {
          "id": 29,
          "type": "timeseries",
          "title": "Load",
          "description": "The average number of running client statements.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 75,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "short"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (pod) (rate(mysql_workload_seconds_total{job=\"${namespace}/${cluster}\"}[$__rate_interval]))",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 30,
          "type": "timeseries",
          "title": "Rows examined per second",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 8,
            "y": 75,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "short"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (pod) (rate(mysql_workload_rows_examined_total{job=\"${namespace}/${cluster}\"}[$__rate_interval]))",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 31,
          "type": "timeseries",
          "title": "Top queries by load",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 16,
            "y": 75,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "short"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "topk(10, sum by (schema, digest) (rate(mysql_query_seconds_total{job=\"${namespace}/${cluster}\"}[$__rate_interval]))) * on (schema, digest) group_left (text) topk by (schema, digest) (1, mysql_query_info{job=\"${namespace}/${cluster}\"})",
              "legendFormat": "{{schema}}: {{text}}"
            }
          ]
        },
        {
          "id": 32,
          "type": "timeseries",
          "title": "Top queries by calls per second",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 83,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "ops"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "topk(10, sum by (schema, digest) (rate(mysql_query_calls_total{job=\"${namespace}/${cluster}\"}[$__rate_interval]))) * on (schema, digest) group_left (text) topk by (schema, digest) (1, mysql_query_info{job=\"${namespace}/${cluster}\"})",
              "legendFormat": "{{schema}}: {{text}}"
            }
          ]
        },
        {
          "id": 33,
          "type": "timeseries",
          "title": "Top queries by mean latency",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 8,
            "y": 83,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "s"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "topk(10, sum by (schema, digest) (rate(mysql_query_seconds_total{job=\"${namespace}/${cluster}\"}[$__rate_interval])) / (sum by (schema, digest) (rate(mysql_query_calls_total{job=\"${namespace}/${cluster}\"}[$__rate_interval])) \u003e 0)) * on (schema, digest) group_left (text) topk by (schema, digest) (1, mysql_query_info{job=\"${namespace}/${cluster}\"})",
              "legendFormat": "{{schema}}: {{text}}"
            }
          ]
        },
        {
          "id": 34,
          "type": "timeseries",
          "title": "Top queries by rows examined per call",
          "description": "A high value suggests a missing index.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 16,
            "y": 83,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "short"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "topk(10, sum by (schema, digest) (rate(mysql_query_rows_examined_total{job=\"${namespace}/${cluster}\"}[$__rate_interval])) / (sum by (schema, digest) (rate(mysql_query_calls_total{job=\"${namespace}/${cluster}\"}[$__rate_interval])) \u003e 0)) * on (schema, digest) group_left (text) topk by (schema, digest) (1, mysql_query_info{job=\"${namespace}/${cluster}\"})",
              "legendFormat": "{{schema}}: {{text}}"
            }
          ]
        },
        {
          "id": 35,
          "type": "row",
          "title": "Backups",
          "gridPos": {
            "x": 0,
            "y": 91,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 36,
          "type": "stat",
          "title": "Backup conditions",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 92,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "short"
            }
          },
          "options": {
            "colorMode": "none",
            "graphMode": "none",
            "textMode": "value_and_name"
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (condition, status, reason) (mysql_operator_backup_condition{exported_namespace=\"${namespace}\",cluster=\"${cluster}\"} or mysql_operator_backup_condition{exported_namespace=\"\",namespace=\"${namespace}\",cluster=\"${cluster}\"})",
              "legendFormat": "{{condition}}={{status}} ({{reason}})",
              "instant": true
            }
          ]
        },
        {
          "id": 37,
          "type": "stat",
          "title": "Backup age",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 8,
            "y": 92,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "s"
            }
          },
          "options": {
            "colorMode": "none",
            "graphMode": "none",
            "textMode": "value_and_name"
          },
          "targets": [
            {
              "refId": "A",
              "expr": "time() - max(mysql_operator_backup_last_success_timestamp_seconds{exported_namespace=\"${namespace}\",cluster=\"${cluster}\"} or mysql_operator_backup_last_success_timestamp_seconds{exported_namespace=\"\",namespace=\"${namespace}\",cluster=\"${cluster}\"})",
              "legendFormat": "last backup",
              "instant": true
            },
            {
              "refId": "B",
              "expr": "time() - max(mysql_operator_backup_recoverable_from_timestamp_seconds{exported_namespace=\"${namespace}\",cluster=\"${cluster}\"} or mysql_operator_backup_recoverable_from_timestamp_seconds{exported_namespace=\"\",namespace=\"${namespace}\",cluster=\"${cluster}\"})",
              "legendFormat": "oldest recoverable point",
              "instant": true
            }
          ]
        },
        {
          "id": 38,
          "type": "timeseries",
          "title": "Binlog archive lag",
          "description": "The transactions of this period could not be restored from the storage path.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 16,
            "y": 92,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "s"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max(mysql_operator_backup_archive_lag_seconds{exported_namespace=\"${namespace}\",cluster=\"${cluster}\"} or mysql_operator_backup_archive_lag_seconds{exported_namespace=\"\",namespace=\"${namespace}\",cluster=\"${cluster}\"})",
              "legendFormat": "lag"
            }
          ]
        },
        {
          "id": 39,
          "type": "row",
          "title": "Router",
          "gridPos": {
            "x": 0,
            "y": 100,
            "w": 24,
            "h": 1
          }
        },
        {
          "id": 40,
          "type": "timeseries",
          "title": "Router sessions",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 101,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "short"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "sum by (port) (mysql_router_sessions{job=\"${namespace}/${cluster}.router\"})",
              "legendFormat": "{{port}}"
            }
          ]
        },
        {
          "id": 41,
          "type": "timeseries",
          "title": "Use of the session limit",
          "description": "A router pod refuses new connections at 100%.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 8,
            "y": 101,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "percentunit"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "sum by (pod) (mysql_router_sessions{job=\"${namespace}/${cluster}.router\"}) / max by (pod) (mysql_router_max_sessions{job=\"${namespace}/${cluster}.router\"})",
              "legendFormat": "{{pod}}"
            }
          ]
        },
        {
          "id": 42,
          "type": "timeseries",
          "title": "Instances that get new sessions",
          "description": "Each router pod should have one for writes.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 16,
            "y": 101,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "short"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "max by (pod, port) (mysql_router_targets{job=\"${namespace}/${cluster}.router\"})",
              "legendFormat": "{{pod}} {{port}}"
            }
          ]
        },
        {
          "id": 43,
          "type": "timeseries",
          "title": "Moved sessions",
          "description": "Sessions that continued on another instance.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 0,
            "y": 109,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "short"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "sum by (port) (increase(mysql_router_moved_sessions_total{job=\"${namespace}/${cluster}.router\"}[$__rate_interval]))",
              "legendFormat": "{{port}}"
            }
          ]
        },
        {
          "id": 44,
          "type": "timeseries",
          "title": "Closed sessions",
          "description": "Sessions that the router closed instead of moving them, by cause.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 8,
            "y": 109,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "short"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "sum by (cause) (increase(mysql_router_closed_sessions_total{job=\"${namespace}/${cluster}.router\"}[$__rate_interval]))",
              "legendFormat": "{{cause}}"
            }
          ]
        },
        {
          "id": 45,
          "type": "timeseries",
          "title": "Wait for an instance",
          "description": "The 99th percentile of the waits of logins and commands.",
          "datasource": {
            "type": "prometheus",
            "uid": "${datasource}"
          },
          "gridPos": {
            "x": 16,
            "y": 109,
            "w": 8,
            "h": 8
          },
          "fieldConfig": {
            "defaults": {
              "min": 0,
              "unit": "s"
            }
          },
          "targets": [
            {
              "refId": "A",
              "expr": "histogram_quantile(0.99, sum by (port, le) (rate(mysql_router_wait_seconds_bucket{job=\"${namespace}/${cluster}.router\"}[$__rate_interval]))) \u003e= 0 or 0 * sum by (port) (mysql_router_wait_seconds_count{job=\"${namespace}/${cluster}.router\"})",
              "legendFormat": "{{port}}"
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
  name: mysql-operator-alerts
  namespace: mysql-operator-system
spec:
  groups:
  - name: mysql-operator
    rules:
    - alert: MySQLOperatorReconcileErrors
      annotations:
        description: It has returned errors for half an hour. The operator's log in
          {{ $labels.namespace }} names the objects.
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqloperatorreconcileerrors
        summary: The controller {{ $labels.controller }} of the MySQL operator keeps
          failing.
      expr: sum by (namespace, controller) (increase(controller_runtime_reconcile_errors_total{controller!="mysqlcluster"}[10m])
        and on (namespace, job) mysql_operator_reconcile_duration_seconds_count) >
        0
      for: 30m
      labels:
        severity: warning
    - alert: MySQLAuditQueueFillsUp
      annotations:
        description: Records are lost when 10,000 are waiting or the operator restarts.
          Check that the sink is reachable.
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlauditqueuefillsup
        summary: '{{ $value }} audit records of the MySQL operator are waiting for
          the sink.'
      expr: max by (namespace) (mysql_operator_audit_queue_length) > 5000
      for: 5m
      labels:
        severity: warning
    - alert: MySQLAuditRecordsLost
      annotations:
        description: They exist only in the operator's log in {{ $labels.namespace
          }}. Save that log, and check the sink.
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlauditrecordslost
        summary: Audit records of the MySQL operator did not reach the sink ({{ $labels.reason
          }}).
      expr: sum by (namespace, reason) (increase(mysql_operator_audit_records_lost_total[1h]))
        > 0
      for: 0m
      labels:
        severity: warning
    - alert: MySQLBackupFailed
      annotations:
        description: A restore would take longer or lose more data. The conditions
          BackedUp and Scheduled give the cause.
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbackupfailed
        summary: Backups of {{ $labels.namespace }}/{{ $labels.schedule }} fail or
          cannot start.
      expr: max by (namespace, schedule) (label_replace(mysql_operator_backup_condition{schedule!="",condition="BackedUp",reason=~"BackupFailed|SecretMissing|InvalidSpec"}
        or mysql_operator_backup_condition{schedule!="",condition="Scheduled",reason=~"SecretMissing|InvalidSpec"},
        "namespace", "$1", "exported_namespace", "(.+)"))
      for: 5m
      labels:
        severity: warning
    - alert: MySQLBackupOverdue
      annotations:
        description: It has not started or finished in time. kubectl get mysqlbackups
          -o wide shows what it is waiting for.
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbackupoverdue
        summary: A backup of {{ $labels.namespace }}/{{ $labels.schedule }} is overdue.
      expr: max by (namespace, schedule) (label_replace(mysql_operator_backup_condition{schedule!="",condition="BackedUp",reason="BackupOverdue"}
        or (mysql_operator_backup_condition{schedule!="",condition="BackedUp",reason="NoBackupYet",schedule=""}
        and mysql_operator_backup_condition{schedule!="",reason="NoBackupYet"} offset
        6h), "namespace", "$1", "exported_namespace", "(.+)"))
      for: 5m
      labels:
        severity: warning
    - alert: MySQLBackupMissing
      annotations:
        description: It cannot be restored. Find out what deleted it, such as a lifecycle
          rule of the bucket.
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbackupmissing
        summary: The newest backup of {{ $labels.namespace }}/{{ $labels.schedule
          }} has disappeared from the storage path.
      expr: max by (namespace, schedule) (label_replace(mysql_operator_backup_condition{schedule!="",condition="BackedUp",reason="BackupMissing"},
        "namespace", "$1", "exported_namespace", "(.+)"))
      for: 0m
      labels:
        severity: warning
    - alert: MySQLBackupPathShared
      annotations:
        description: A restore cannot tell which data is meant. Give each cluster
          its own storagePath.
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbackuppathshared
        summary: Another cluster of the same name writes to the storage path of {{
          $labels.namespace }}/{{ $labels.schedule }}.
      expr: max by (namespace, schedule) (label_replace(mysql_operator_backup_condition{schedule!="",condition="StoragePathExclusive",status="False"},
        "namespace", "$1", "exported_namespace", "(.+)"))
      for: 5m
      labels:
        severity: warning
    - alert: MySQLBackupRestartRequired
      annotations:
        description: An instance runs an unsupported release of the instance manager.
          The condition BackedUp names it.
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbackuprestartrequired
        summary: '{{ $labels.namespace }}/{{ $labels.schedule }} has no backups until
          its instances are restarted.'
      expr: max by (namespace, schedule) (label_replace(mysql_operator_backup_condition{schedule!="",condition="BackedUp",reason="RestartRequired"},
        "namespace", "$1", "exported_namespace", "(.+)"))
      for: 15m
      labels:
        severity: warning
    - alert: MySQLRestoreDrillFailed
      annotations:
        description: A real restore may fail too. The condition BackupVerified gives
          the cause.
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlrestoredrillfailed
        summary: The last restore drill of {{ $labels.namespace }}/{{ $labels.schedule
          }} failed.
      expr: max by (namespace, schedule) (label_replace(mysql_operator_backup_condition{schedule!="",condition="BackupVerified",status="False"},
        "namespace", "$1", "exported_namespace", "(.+)"))
      for: 0m
      labels:
        severity: warning
    - alert: MySQLBinlogArchiveLagging
      annotations:
        description: They could not be restored from the storage path. The condition
          BinlogsArchived gives the cause.
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbinlogarchivelagging
        summary: Recent transactions of {{ $labels.namespace }}/{{ $labels.schedule
          }} are not archived.
      expr: max by (namespace, schedule) (label_replace(mysql_operator_backup_condition{schedule!="",condition="BinlogsArchived",status!="True",reason!~"ArchiveGap|RestartRequired|Hibernated"}
        unless on () mysql_operator_backup_store_failing{schedule!=""}, "namespace",
        "$1", "exported_namespace", "(.+)"))
      for: 10m
      labels:
        severity: warning
    - alert: MySQLBinlogArchiveGap
      annotations:
        description: Points in the gap cannot be restored. The next full backup starts
          a new recoverable range.
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlbinlogarchivegap
        summary: The binlog archive of {{ $labels.namespace }}/{{ $labels.schedule
          }} has a gap.
      expr: max by (namespace, schedule) (label_replace(mysql_operator_backup_condition{schedule!="",condition="BinlogsArchived",reason="ArchiveGap"},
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
