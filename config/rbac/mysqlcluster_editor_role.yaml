# For users who may change clusters and backups; aggregated into the built-in role "edit". The operator does not use it.
# It gives control of every database in the namespace. Fields such as spec.podTemplate also require permission to create
# Jobs, which "edit" has; see SECURITY.md.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/name: mysql-operator
    app.kubernetes.io/managed-by: kustomize
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
  name: mysqlcluster-editor-role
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
