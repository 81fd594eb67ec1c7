apiVersion: mysql.keelson.dev/v1
kind: MySQLDatabase
metadata:
  name: shop
spec:
  mysqlClusterRef:
    name: my-cluster
  characterSet: utf8mb4
