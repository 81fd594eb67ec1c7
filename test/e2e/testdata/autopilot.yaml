apiVersion: mysql.keelson.dev/v1
kind: MySQLCluster
metadata:
  name: auto
spec:
  replicas: 1
  version: ${MYSQL_VERSION}
  storage:
    size: 1Gi
  # With a small CPU request, a light load counts as a heavy one.
  resources:
    requests: {cpu: 50m}
    limits: {memory: 512Mi}
  tls:
    required: false # for sysbench
  autopilot:
    window: 10s
