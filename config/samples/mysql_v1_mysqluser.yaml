apiVersion: mysql.keelson.dev/v1
kind: MySQLUser
metadata:
  name: shop-api
spec:
  mysqlClusterRef:
    name: my-cluster
  grants:
  - privileges: [SELECT, INSERT, UPDATE, DELETE]
    database: shop
  maxConnections: 50
