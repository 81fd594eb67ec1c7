# Needs the cluster my-cluster. Each MySQLUser gets a connection Secret of its own name.
apiVersion: mysql.keelson.dev/v1
kind: MySQLDatabase
metadata:
  name: billing
spec:
  mysqlClusterRef: {name: my-cluster}
---
apiVersion: mysql.keelson.dev/v1
kind: MySQLUser
metadata:
  name: billing-migrations
spec:
  mysqlClusterRef: {name: my-cluster}
  grants:
  - {database: billing, privileges: [ALL]}
---
apiVersion: mysql.keelson.dev/v1
kind: MySQLUser
metadata:
  name: billing-api
spec:
  mysqlClusterRef: {name: my-cluster}
  grants:
  - {database: billing, privileges: [SELECT, INSERT, UPDATE, DELETE]}
  passwordGracePeriod: 24h         # time to restart the application after a password change
---
apiVersion: mysql.keelson.dev/v1
kind: MySQLUser
metadata:
  name: billing-reports
spec:
  mysqlClusterRef: {name: my-cluster}
  grants:
  - {database: billing, privileges: [SELECT, SHOW VIEW]}
  maxConnections: 5
