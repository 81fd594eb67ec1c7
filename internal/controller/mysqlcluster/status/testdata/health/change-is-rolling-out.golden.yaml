apiVersion: mysql.keelson.dev/v1
kind: MySQLCluster
metadata:
  generation: 2
  name: c
  namespace: shop
status:
  conditions:
  - lastTransitionTime: "2027-01-15T08:00:00Z"
    message: c-0 accepts writes
    observedGeneration: 2
    reason: PrimaryOpen
    status: "True"
    type: Available
  - lastTransitionTime: "2027-01-15T08:00:00Z"
    message: certificates are valid and are renewed automatically
    observedGeneration: 2
    reason: Valid
    status: "True"
    type: CertificatesValid
  - lastTransitionTime: "2027-01-15T08:00:00Z"
    message: all instances are healthy
    observedGeneration: 2
    reason: AllInstancesReady
    status: "False"
    type: Degraded
  - lastTransitionTime: "2027-01-15T08:00:00Z"
    message: '3 in sync, 2 required: c-0, c-1, c-2'
    observedGeneration: 2
    reason: InSync
    status: "True"
    type: Durable
  - lastTransitionTime: "2027-01-15T08:00:00Z"
    message: the operator is reconciling the cluster
    observedGeneration: 2
    reason: NotPaused
    status: "False"
    type: Paused
  - lastTransitionTime: "2027-01-15T08:00:00Z"
    message: restarting c-2
    observedGeneration: 2
    reason: RollingOut
    status: "True"
    type: Progressing
  - lastTransitionTime: "2027-01-15T08:00:00Z"
    message: 3 of 3 instances are Ready
    observedGeneration: 2
    reason: AllInstancesReady
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-15T08:00:00Z"
    message: restarting c-2
    observedGeneration: 2
    reason: RollingOut
    status: "False"
    type: UpToDate
  ha:
    bootstrapped: true
    epoch: 1
    inSync:
    - name: c-0
    - name: c-1
    - name: c-2
    opened: true
    primary: c-0
  observedGeneration: 2
  phase: Running
  primary: c-0
  readyReplicas: 3
  replicas: 0
