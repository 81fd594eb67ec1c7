# Not generated, because RBAC markers would add these rules to the role of every installation. The names are those of
# config/default.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/name: mysql-operator
    app.kubernetes.io/managed-by: kustomize
  name: webhook-certificates-role
rules:
- apiGroups:
  - admissionregistration.k8s.io
  resources:
  - mutatingwebhookconfigurations
  resourceNames:
  - mysql-operator-mutating-webhook-configuration
  verbs:
  - get
  - patch
  - watch
- apiGroups:
  - admissionregistration.k8s.io
  resources:
  - validatingwebhookconfigurations
  resourceNames:
  - mysql-operator-validating-webhook-configuration
  verbs:
  - get
  - patch
  - watch
- apiGroups:
  - apiextensions.k8s.io
  resources:
  - customresourcedefinitions
  resourceNames:
  - mysqlclusters.mysql.keelson.dev
  verbs:
  - get
  - patch
  - watch
