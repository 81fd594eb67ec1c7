apiVersion: mysql.keelson.dev/v1
kind: MySQLBackup
metadata:
  name: my-backup
spec:
  mysqlClusterRef:
    name: my-cluster
  retentionDays: 7
