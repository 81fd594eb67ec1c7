# The input of `make bundle`: the production manifests, without what OLM provides itself or cannot install on every
# cluster. A patch whose target does not exist has no effect.
resources:
- ../overlays/production
- ../metrics-reader
- ../samples
- ../scorecard

patches:
# OperatorHub rejects bundles with a NetworkPolicy, and OLM v1 fails on them.
- target:
    kind: NetworkPolicy
  patch: |-
    $patch: delete
    apiVersion: networking.k8s.io/v1
    kind: NetworkPolicy
    metadata:
      name: any
# OLM creates its own aggregated roles for each owned API.
- target:
    kind: ClusterRole
    name: .*mysqlcluster-(admin|editor|viewer)-role
  patch: |-
    $patch: delete
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: any
# OLM issues the webhook certificate and configures the API server to trust it.
- target:
    kind: ClusterRole
    name: .*webhook-certificates-role
  patch: |-
    $patch: delete
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: any
- target:
    kind: ClusterRoleBinding
    name: .*webhook-certificates-rolebinding
  patch: |-
    $patch: delete
    apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRoleBinding
    metadata:
      name: any
# Images exist only for these platforms. On other nodes the pod would fail to start.
- target:
    kind: Deployment
  patch: |-
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: any
    spec:
      template:
        spec:
          affinity:
            nodeAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                nodeSelectorTerms:
                - matchExpressions:
                  - {key: kubernetes.io/arch, operator: In, values: [amd64, arm64]}
                  - {key: kubernetes.io/os, operator: In, values: [linux]}
