apiVersion: mysql.keelson.dev/v1
kind: MySQLCluster
metadata:
  name: my-cluster
spec:
  replicas: 3
  version: 9.7.4
  storage:
    size: 10Gi
  resources:
    requests:
      cpu: "1"
      memory: 2Gi
    limits:
      memory: 2Gi
  # After an operator upgrade, the instances are restarted one at a time (docs/upgrades.md).
  updateStrategy:
    operatorUpgrade: Automatic
  # Backups go to the PVC my-cluster-backups, which needs no setup but is lost with the namespace. For disaster recovery,
  # set storagePath to an S3 bucket (docs/backup.md).
  backup:
    schedule: "0 2 * * *"
    retentionDays: 7
  # Under sustained load, each instance can grow to the maximum (docs/autopilot.md).
  autopilot:
    mode: Auto
    resources:
      max:
        cpu: "2"
        memory: 4Gi
    tuning: {}
