{{- if .Values.rbac.helpers.enabled }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/managed-by: {{ .Release.Service }}
    app.kubernetes.io/name: {{ include "mysql-operator.name" . }}
    helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version | replace "+" "_" }}
    app.kubernetes.io/instance: {{ .Release.Name }}
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
  name: {{ include "mysql-operator.resourceName" (dict "suffix" "mysqlcluster-editor-role" "context" $) }}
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
{{- end }}
