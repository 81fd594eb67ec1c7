apiVersion: mysql.keelson.dev/v1
kind: MySQLCluster
metadata:
  generation: 2
  name: c
  namespace: shop
status:
  conditions:
  - lastTransitionTime: "2027-01-15T08:00:00Z"
    message: c-0 is initializing the data directory
    observedGeneration: 2
    reason: Bootstrapping
    status: "False"
    type: Available
  - lastTransitionTime: "2027-01-15T08:00:00Z"
    message: certificates are valid and are renewed automatically
    observedGeneration: 2
    reason: Valid
    status: "True"
    type: CertificatesValid
  - lastTransitionTime: "2027-01-15T08:00:00Z"
    message: the cluster has not initialized or adopted its data yet
    observedGeneration: 2
    reason: NotBootstrapped
    status: "True"
    type: Degraded
  - lastTransitionTime: "2027-01-15T08:00:00Z"
    message: the cluster has not initialized or adopted its data yet
    observedGeneration: 2
    reason: NotBootstrapped
    status: Unknown
    type: Durable
  - lastTransitionTime: "2027-01-15T08:00:00Z"
    message: the operator is reconciling the cluster
    observedGeneration: 2
    reason: NotPaused
    status: "False"
    type: Paused
  - lastTransitionTime: "2027-01-15T08:00:00Z"
    message: c-0 is initializing the data directory
    observedGeneration: 2
    reason: Bootstrapping
    status: "True"
    type: Progressing
  - lastTransitionTime: "2027-01-15T08:00:00Z"
    message: c-0 is initializing the data directory
    observedGeneration: 2
    reason: Bootstrapping
    status: "False"
    type: Ready
  - lastTransitionTime: "2027-01-15T08:00:00Z"
    message: all instances match the spec
    observedGeneration: 2
    reason: AllUpToDate
    status: "True"
    type: UpToDate
  ha:
    bootstrapping: c-0
    epoch: 1
  observedGeneration: 2
  phase: Initializing
  readyReplicas: 0
  replicas: 0
