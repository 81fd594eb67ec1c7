# For namespace administrators; aggregated into the built-in role "admin". The operator does not use it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/name: mysql-operator
    app.kubernetes.io/managed-by: kustomize
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
  name: mysqlcluster-admin-role
rules:
- apiGroups:
  - mysql.keelson.dev
  resources:
  - mysqlbackups
  - mysqlbackupschedules
  - mysqlclusters
  - mysqldatabases
  - mysqlrestores
  - mysqltablerestores
  - mysqlusers
  verbs:
  - create
  - delete
  - deletecollection
  - get
  - list
  - patch
  - update
  - watch
- apiGroups:
  - mysql.keelson.dev
  resources:
  - mysqlbackups/status
  - mysqlbackupschedules/status
  - mysqlclusters/status
  - mysqldatabases/status
  - mysqlrestores/status
  - mysqltablerestores/status
  - mysqlusers/status
  verbs:
  - get
- apiGroups:
  - mysql.keelson.dev
  resources:
  - mysqlbackups/scale
  - mysqlclusters/scale
  verbs:
  - get
  - patch
  - update
