apiVersion: mysql.keelson.dev/v1
kind: MySQLCluster
metadata:
  name: heavy
spec:
  replicas: 3
  version: ${MYSQL_VERSION}
  storage:
    size: 10Gi
  resources:
    requests: {cpu: 200m, memory: 1Gi}
    limits: {cpu: "1", memory: 1Gi}
  updateStrategy:
    soak: 2s
