# The catalog, and the namespace that the operator is installed into, as docs/installation.md has them.
apiVersion: operators.coreos.com/v1alpha1
kind: CatalogSource
metadata:
  name: keelson
  namespace: olm
spec:
  sourceType: grpc
  image: ${CATALOG_IMAGE}
  grpcPodConfig:
    extractContent:
      catalogDir: /configs
  updateStrategy:
    registryPoll:
      interval: 30m
  displayName: Keelson
---
apiVersion: v1
kind: Namespace
metadata:
  name: mysql-operator-system
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: operators.coreos.com/v1
kind: OperatorGroup
metadata:
  name: mysql-operator
  namespace: mysql-operator-system
spec: {}
