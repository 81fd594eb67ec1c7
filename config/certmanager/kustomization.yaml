# A component that makes cert-manager issue the webhook certificate instead of the operator. config/overlays/certmanager
# adds it to the production overlay; docs/reference/webhooks.md shows how to add it to your own.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

resources:
- certificate.yaml

patches:
- target:
    kind: Deployment
    name: controller-manager
  patch: |-
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --webhook-cert-path=/etc/keelson/webhook
    - op: add
      path: /spec/template/spec/containers/0/volumeMounts/-
      value: {name: webhook-certificate, mountPath: /etc/keelson/webhook, readOnly: true}
    - op: add
      path: /spec/template/spec/volumes/-
      value: {name: webhook-certificate, secret: {secretName: mysql-operator-webhook-cert-manager}}
# cert-manager injects the CA into objects with this annotation.
- target:
    kind: (Mutating|Validating)WebhookConfiguration
  path: inject.yaml
- target:
    kind: CustomResourceDefinition
    name: mysqlclusters.mysql.keelson.dev
  path: inject.yaml
# The operator then does not need the permissions to do so.
- target:
    kind: ClusterRole
    name: webhook-certificates-role
  patch: |-
    $patch: delete
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata: {name: webhook-certificates-role}
- target:
    kind: ClusterRoleBinding
    name: webhook-certificates-rolebinding
  patch: |-
    $patch: delete
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata: {name: webhook-certificates-rolebinding}
