{{/*
Names do not depend on the release name: the operator finds its webhooks by name, and each cluster's NetworkPolicy selects
the operator by label. A Kubernetes cluster has one MySQLCluster CRD and therefore one operator.
*/}}
{{- define "mysql-operator.name" -}}
mysql-operator
{{- end }}

{{- define "mysql-operator.resourceName" -}}
mysql-operator-{{ .suffix }}
{{- end }}

{{- define "mysql-operator.serviceAccountName" -}}
{{- if .Values.serviceAccount.enabled -}}
mysql-operator-controller-manager
{{- else -}}
{{- required "serviceAccount.name is required when serviceAccount.enabled=false" .Values.serviceAccount.name -}}
{{- end -}}
{{- end }}
