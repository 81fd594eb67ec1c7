apiVersion: mysql.keelson.dev/v1alpha1
kind: MySQLCluster
metadata:
  name: shop
spec:
  replicas: 3
  version: "9.7.4"
  storageSize: "20Gi"
  backup:
    schedule: "0 2 * * *"
    retentionDays: 7
