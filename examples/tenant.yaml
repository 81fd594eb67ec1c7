# Needs the cluster my-cluster in the namespace databases, whose spec.allowedNamespaces selects this namespace, and:
#   kubectl create configmap shop-sql --from-file=schema.sql
apiVersion: mysql.keelson.dev/v1
kind: MySQLDatabase
metadata:
  name: shop
spec:
  mysqlClusterRef: {name: my-cluster, namespace: databases}
  initialSQL:
    configMapRef: {name: shop-sql}
---
apiVersion: mysql.keelson.dev/v1
kind: MySQLUser
metadata:
  name: shop-api
spec:
  mysqlClusterRef: {name: my-cluster, namespace: databases}
  grants:
  - {database: shop, privileges: [ALL]}
  secretTemplate:
    data:
      DATABASE_URL: "mysql://{{ .username | urlescape }}:{{ .password | urlescape }}@{{ .host }}/shop"
