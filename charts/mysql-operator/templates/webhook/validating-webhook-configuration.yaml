apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata:
  name: {{ include "mysql-operator.resourceName" (dict "suffix" "validating-webhook-configuration" "context" $) }}
webhooks:
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: {{ include "mysql-operator.resourceName" (dict "suffix" "webhook-service" "context" $) }}
      namespace: {{ .Release.Namespace }}
      path: /access-mysql-keelson-dev-v1
  failurePolicy: Ignore
  matchPolicy: Equivalent
  name: access.mysql.keelson.dev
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
    - mysqlclusters
    - mysqldatabases
    - mysqlrestores
    - mysqltablerestores
    - mysqlusers
  sideEffects: None
  timeoutSeconds: 3
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: {{ include "mysql-operator.resourceName" (dict "suffix" "webhook-service" "context" $) }}
      namespace: {{ .Release.Namespace }}
      path: /audit-mysql-keelson-dev-v1
  failurePolicy: Ignore
  matchPolicy: Equivalent
  name: audit.mysql.keelson.dev
  rules:
  - apiGroups:
    - mysql.keelson.dev
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    - DELETE
    resources:
    - mysqlclusters
    - mysqlclusters/scale
    - mysqlbackups
    - mysqlbackups/scale
    - mysqlbackupschedules
    - mysqlrestores
    - mysqltablerestores
    - mysqldatabases
    - mysqlusers
  sideEffects: NoneOnDryRun
  timeoutSeconds: 3
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: {{ include "mysql-operator.resourceName" (dict "suffix" "webhook-service" "context" $) }}
      namespace: {{ .Release.Namespace }}
      path: /validate-mysql-keelson-dev-v1-mysqlbackup
  failurePolicy: Ignore
  matchPolicy: Equivalent
  name: validate.mysqlbackups.mysql.keelson.dev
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
  sideEffects: None
  timeoutSeconds: 3
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: {{ include "mysql-operator.resourceName" (dict "suffix" "webhook-service" "context" $) }}
      namespace: {{ .Release.Namespace }}
      path: /validate-mysql-keelson-dev-v1-mysqlbackupschedule
  failurePolicy: Ignore
  matchPolicy: Equivalent
  name: validate.mysqlbackupschedules.mysql.keelson.dev
  rules:
  - apiGroups:
    - mysql.keelson.dev
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - mysqlbackupschedules
  sideEffects: None
  timeoutSeconds: 3
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: {{ include "mysql-operator.resourceName" (dict "suffix" "webhook-service" "context" $) }}
      namespace: {{ .Release.Namespace }}
      path: /validate-mysql-keelson-dev-v1-mysqlcluster
  failurePolicy: Ignore
  matchPolicy: Equivalent
  name: validate.mysqlclusters.mysql.keelson.dev
  rules:
  - apiGroups:
    - mysql.keelson.dev
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    - DELETE
    resources:
    - mysqlclusters
  sideEffects: None
  timeoutSeconds: 3
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: {{ include "mysql-operator.resourceName" (dict "suffix" "webhook-service" "context" $) }}
      namespace: {{ .Release.Namespace }}
      path: /validate-mysql-keelson-dev-v1-mysqldatabase
  failurePolicy: Ignore
  matchPolicy: Equivalent
  name: validate.mysqldatabases.mysql.keelson.dev
  rules:
  - apiGroups:
    - mysql.keelson.dev
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - mysqldatabases
  sideEffects: None
  timeoutSeconds: 3
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: {{ include "mysql-operator.resourceName" (dict "suffix" "webhook-service" "context" $) }}
      namespace: {{ .Release.Namespace }}
      path: /validate-mysql-keelson-dev-v1-mysqlrestore
  failurePolicy: Ignore
  matchPolicy: Equivalent
  name: validate.mysqlrestores.mysql.keelson.dev
  rules:
  - apiGroups:
    - mysql.keelson.dev
    apiVersions:
    - v1
    operations:
    - CREATE
    resources:
    - mysqlrestores
  sideEffects: None
  timeoutSeconds: 3
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: {{ include "mysql-operator.resourceName" (dict "suffix" "webhook-service" "context" $) }}
      namespace: {{ .Release.Namespace }}
      path: /validate-mysql-keelson-dev-v1-mysqltablerestore
  failurePolicy: Ignore
  matchPolicy: Equivalent
  name: validate.mysqltablerestores.mysql.keelson.dev
  rules:
  - apiGroups:
    - mysql.keelson.dev
    apiVersions:
    - v1
    operations:
    - CREATE
    resources:
    - mysqltablerestores
  sideEffects: None
  timeoutSeconds: 3
- admissionReviewVersions:
  - v1
  clientConfig:
    service:
      name: {{ include "mysql-operator.resourceName" (dict "suffix" "webhook-service" "context" $) }}
      namespace: {{ .Release.Namespace }}
      path: /validate-mysql-keelson-dev-v1-mysqluser
  failurePolicy: Ignore
  matchPolicy: Equivalent
  name: validate.mysqlusers.mysql.keelson.dev
  rules:
  - apiGroups:
    - mysql.keelson.dev
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - mysqlusers
  sideEffects: None
  timeoutSeconds: 3
