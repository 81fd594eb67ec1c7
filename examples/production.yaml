# Needs nodes in three zones, a default StorageClass that allows expansion, a bucket, and the Secret s3-credentials
# (docs/backup.md).
apiVersion: mysql.keelson.dev/v1
kind: MySQLCluster
metadata:
  name: production
spec:
  replicas: 3
  version: 9.7.4
  deletionProtection: true
  storage:
    size: 100Gi
    maxSize: 500Gi
  resources:
    requests: {cpu: "2", memory: 8Gi}
    limits: {memory: 8Gi}
  failover:
    maxCatchUpTime: 5s             # the condition CatchUpBounded tells whether it holds
  placement:
    requireSeparateNodes: true
    topologySpread:
    - maxSkew: 1
      topologyKey: topology.kubernetes.io/zone
      whenUnsatisfiable: DoNotSchedule
  networkPolicy:
    clients:                       # other applications cannot connect
    - podSelector:
        matchLabels: {app: shop}
  updateStrategy:
    operatorUpgrade: Automatic
    soak: 5m
    window: {schedule: "0 5 * * 0", duration: 2h}
  backup:
    storagePath: s3://backups/prod
    schedule: "0 2 * * *"
    retentionDays: 14
    verifySchedule: "0 4 * * 6"
  monitoring:
    labels: {release: kube-prometheus-stack}   # what your Prometheus selects
