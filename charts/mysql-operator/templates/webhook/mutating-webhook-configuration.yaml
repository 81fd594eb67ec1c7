apiVersion: admissionregistration.k8s.io/v1
kind: MutatingWebhookConfiguration
metadata:
  name: {{ include "mysql-operator.resourceName" (dict "suffix" "mutating-webhook-configuration" "context" $) }}
webhooks:
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: {{ include "mysql-operator.resourceName" (dict "suffix" "webhook-service" "context" $) }}
      namespace: {{ .Release.Namespace }}
      path: /mutate-mysql-keelson-dev-v1-backups
  failurePolicy: Ignore
  matchPolicy: Equivalent
  name: default.backups.mysql.keelson.dev
  rules:
  - apiGroups:
    - mysql.keelson.dev
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - mysqlbackups
    - mysqlbackupschedules
    - mysqlrestores
    - mysqltablerestores
  sideEffects: None
  timeoutSeconds: 3
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: {{ include "mysql-operator.resourceName" (dict "suffix" "webhook-service" "context" $) }}
      namespace: {{ .Release.Namespace }}
      path: /mutate-mysql-keelson-dev-v1-mysqlcluster
  failurePolicy: Ignore
  matchPolicy: Equivalent
  name: default.mysqlclusters.mysql.keelson.dev
  rules:
  - apiGroups:
    - mysql.keelson.dev
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - mysqlclusters
  sideEffects: None
  timeoutSeconds: 3
