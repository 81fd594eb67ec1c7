# Restores the cluster of s3-backup.yaml, which need not exist any more. Needs the same two Secrets. The copy takes no
# backups until you add spec.backup.
apiVersion: mysql.keelson.dev/v1
kind: MySQLCluster
metadata:
  name: orders-copy
spec:
  replicas: 3
  version: 9.7.4
  storage: {size: 10Gi}
  updateStrategy: {operatorUpgrade: Automatic}
  resources:
    requests: {cpu: "1", memory: 2Gi}
    limits: {memory: 2Gi}
  bootstrap:
    recovery:
      storagePath: s3://backups/prod
      sourceCluster: orders        # or NAMESPACE/orders
      encryptionSecretRef: {name: backup-key}
      # The default is the latest point.
      # target: {time: "2026-12-01T10:15:00Z"}
