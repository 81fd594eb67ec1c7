apiVersion: mysql.keelson.dev/v1
kind: MySQLCluster
metadata:
  name: custom
spec:
  replicas: 2
  version: ${MYSQL_VERSION}
  storage:
    size: 1Gi
  resources:
    requests: {cpu: 50m, memory: 512Mi}
    limits: {memory: 768Mi}
  mysql:
    config:
      lower_case_table_names: "1"
      max_connections: "60"
      innodb_buffer_pool_size: 64M
      transaction_isolation: READ-COMMITTED
      default_time_zone: "+02:00"
  replication:
    dataDurability: Preferred
    maxAckDelay: 20s
    maxLag: 1m
  failover:
    delay: 3s
  switchover:
    timeout: 20s
  updateStrategy:
    soak: 0s
  inheritedMetadata:
    labels: {team: payments}
