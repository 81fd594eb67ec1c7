apiVersion: mysql.keelson.dev/v1
kind: MySQLBackupSchedule
metadata:
  name: my-cluster-nightly
spec:
  mysqlClusterRef:
    name: my-cluster
  schedule: "0 2 * * *"
  timeZone: Etc/UTC
  retention: 7
