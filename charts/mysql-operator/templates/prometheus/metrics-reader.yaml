{{- if and .Values.prometheus.enabled .Values.metrics.enabled .Values.metrics.secure }}
{{- $name := include "mysql-operator.resourceName" (dict "suffix" "metrics-reader" "context" $) }}
{{- /* The identity that Prometheus scrapes with. It can only read metrics. Kubernetes fills in the token. */}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}
subjects:
- kind: ServiceAccount
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
---
apiVersion: v1
kind: Secret
metadata:
  annotations:
    kubernetes.io/service-account.name: {{ $name }}
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
type: kubernetes.io/service-account-token
{{- end }}
