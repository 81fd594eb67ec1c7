# Resizing needs Kubernetes 1.33, and 1.34 to lower a memory limit. A job whose block you remove only recommends.
apiVersion: mysql.keelson.dev/v1
kind: MySQLCluster
metadata:
  name: elastic
spec:
  replicas: 3
  version: 9.7.4
  storage: {size: 10Gi}
  updateStrategy: {operatorUpgrade: Automatic}
  resources:
    requests: {cpu: "1", memory: 2Gi}
    limits: {memory: 2Gi}
  autopilot:
    mode: Auto
    reads: {maxReplicas: 4}
    resources:
      max: {cpu: "4", memory: 8Gi}
    tuning: {}
    placement: {}
    guard: {users: [app], maxQueryTime: 60s, maxIdleInTransaction: 5m}
