# Two replicas on different nodes with leader election, a PodDisruptionBudget and NetworkPolicies.
namespace: mysql-operator-system

resources:
- ../../default
- namespaced

patches:
- target:
    kind: Deployment
    name: controller-manager
  patch: |-
    apiVersion: apps/v1
    kind: Deployment
    metadata:
      name: controller-manager
    spec:
      replicas: 2
      strategy:
        type: RollingUpdate
        rollingUpdate:
          maxUnavailable: 1
          maxSurge: 1
      template:
        spec:
          topologySpreadConstraints:
          - maxSkew: 1
            topologyKey: kubernetes.io/hostname
            whenUnsatisfiable: ScheduleAnyway
            labelSelector:
              matchLabels:
                control-plane: controller-manager
                app.kubernetes.io/name: mysql-operator
