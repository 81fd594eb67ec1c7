# For users who may change clusters and backups; aggregated into the built-in role "edit". The operator does not use it.
# It is equivalent to permission to create pods in the namespace: spec.podTemplate adds containers, which can read the
# namespace's Secrets and are limited only by its Pod Security Standard. Grant it only to users who may create pods.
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
