# Needs both buckets, and the Secrets s3-credentials and backup-key (docs/backup.md). Keep a copy of the key outside
# Kubernetes.
apiVersion: mysql.keelson.dev/v1
kind: MySQLCluster
metadata:
  name: orders
spec:
  replicas: 3
  version: 9.7.4
  storage: {size: 10Gi}
  updateStrategy: {operatorUpgrade: Automatic}
  resources:
    requests: {cpu: "1", memory: 2Gi}
    limits: {memory: 2Gi}
  backup:
    storagePath: s3://backups/prod
    encryptionSecretRef: {name: backup-key}
    schedule: "0 2 * * *"
    timeZone: Europe/Berlin
    retentionDays: 7
    verifySchedule: "0 4 * * 0"
---
apiVersion: mysql.keelson.dev/v1
kind: MySQLBackupSchedule
metadata:
  name: orders-monthly
spec:
  mysqlClusterRef: {name: orders}
  schedule: "@monthly"
  method: Logical
  backupPath: s3://archive/prod
  encryptionSecretRef: {name: backup-key}
  retention: 12                    # a number of backups
