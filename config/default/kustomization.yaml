# The operator, with its metrics behind TLS and authorization. The overlays build on this.
namespace: mysql-operator-system
namePrefix: mysql-operator-

resources:
- ../crd
- ../rbac
- ../manager
- ../webhook
- ../webhook-certificates
- metrics_service.yaml

patches:
# Removing the operator from a GitOps repository must not delete the databases.
- target: {kind: CustomResourceDefinition}
  patch: &kept |
    apiVersion: v1
    kind: any
    metadata:
      name: any
      annotations:
        argocd.argoproj.io/sync-options: Prune=false,Delete=false
        kustomize.toolkit.fluxcd.io/prune: disabled
- target: {kind: Namespace}
  patch: *kept
- path: manager_metrics_patch.yaml
