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
    message: a requested change of c-2 is in progress
    observedGeneration: 2
    reason: ChangeInProgress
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
    message: no changes are in progress
    observedGeneration: 2
    reason: Steady
    status: "False"
    type: Progressing
  - lastTransitionTime: "2027-01-15T08:00:00Z"
    message: a requested change of c-2 is in progress; c-0 accepts writes
    observedGeneration: 2
    reason: ChangeInProgress
    status: "True"
    type: Ready
  - lastTransitionTime: "2027-01-15T08:00:00Z"
    message: 'restart required to apply the new settings or pod template: c-0, c-1'
    observedGeneration: 2
    reason: RestartPending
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
  readyReplicas: 2
  replicas: 0
