## Configure the controller manager deployment
##
manager:
  replicas: 2

  image:
    repository: ghcr.io/keelson-dev/mysql-operator
    ## Image tag (defaults to Chart.appVersion if not set)
    ##
    tag: ""
    pullPolicy: IfNotPresent

  ## Arguments
  ##
  args:
    - --leader-elect

  ## DNS domain of the Kubernetes cluster, for server certificates (default: detected)
  ##
  clusterDomain: ""

  ## Leader election (defaults: 6s, 5s and 1s). With longer times the leader survives longer API server outages,
  ## and the standby takes over later.
  ##
  leaderElection:
    leaseDuration: ""
    renewDeadline: ""
    retryPeriod: ""

  ## Elasticsearch-compatible sink for audit records. The Secrets must be in the operator's namespace.
  ##
  audit:
    ## For example https://search.example.com:9200. If empty, records are only logged.
    url: ""
    ## Index, alias or data stream (default: keelson-audit)
    index: ""
    ## Secret with the key apiKey, or with username and password
    credentialsSecret: ""
    ## Secret with the key ca.crt (default: the system's CAs)
    caSecret: ""

  ## Health probes.
  ## The manager serves the liveness (/healthz) and readiness (/readyz) endpoints on this port.
  ##
  healthProbe:
    # Health probe server port
    port: 8081

  ## Environment variables
  ##
  env:
    - name: WATCH_NAMESPACE
      valueFrom:
        fieldRef:
          fieldPath: metadata.annotations['olm.targetNamespaces']
    - name: POD_NAME
      valueFrom:
        fieldRef:
          fieldPath: metadata.name
    - name: POD_NAMESPACE
      valueFrom:
        fieldRef:
          fieldPath: metadata.namespace

  ## Env overrides (--set manager.envOverrides.VAR=value)
  ## Same name in env above: this value takes precedence.
  ##
  envOverrides: {}

  ## Image pull secrets of the operator's pods. Instance and backup pods pull this image too, in their own
  ## namespace: give each MySQLCluster a pull secret in spec.imagePullSecrets.
  ##
  # imagePullSecrets:
  #   - name: myregistrykey

  ## Pod-level security settings
  ##
  podSecurityContext:
    runAsNonRoot: true
    seccompProfile:
      type: RuntimeDefault

  ## Container-level security settings
  ##
  securityContext:
    allowPrivilegeEscalation: false
    capabilities:
      drop:
      - ALL
    readOnlyRootFilesystem: true

  ## Resource limits and requests
  ##
  resources:
    limits:
      memory: 1Gi
    requests:
      cpu: 100m
      memory: 256Mi

  ## Manager pod's affinity
  ##
  affinity: {}

  ## Manager pod's node selector
  ##
  nodeSelector: {}

  ## Manager pod's tolerations
  ##
  tolerations: []

  ## Deployment strategy
  ##
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 1
    type: RollingUpdate

  ## Priority class name
  ##
  # priorityClassName: ""

  ## Topology spread constraints
  ##
  topologySpreadConstraints:
    - labelSelector:
        matchLabels:
          app.kubernetes.io/name: mysql-operator
          control-plane: controller-manager
      maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: ScheduleAnyway

  ## Termination grace period seconds
  ##
  terminationGracePeriodSeconds: 10

  ## Custom Deployment labels
  ##
  # labels: {}

  ## Custom Deployment annotations
  ##
  # annotations: {}

  ## Custom Pod labels and annotations
  ##
  # pod:
  #   labels: {}
  #   annotations: {}

## RBAC configuration
##
rbac:
  ## Helper roles for CRD management (admin/editor/viewer)
  ##
  helpers:
    ## Add them to the roles admin, edit and view of Kubernetes
    ##
    enabled: true

## ServiceAccount configuration
##
serviceAccount:
  # Install default ServiceAccount provided
  enabled: true

  ## Existing ServiceAccount name (required when enabled=false)
  ## Set to "default" to use the namespace default ServiceAccount
  ##
  # name: ""

  ## Custom ServiceAccount annotations
  ##
  # annotations: {}

  ## Custom ServiceAccount labels
  ##
  # labels: {}

## Custom Resource Definitions
##
crd:
  # Install CRDs with the chart
  enabled: true

## Controller metrics endpoint.
## Enable to expose /metrics endpoint
##
metrics:
  enabled: true
  # Metrics server port
  port: 8443
  # Enable secure metrics: HTTPS with certs/auth (true) or HTTP (false).
  # Note: Metrics authn/authz needs ClusterRole access.
  secure: true

## Prometheus ServiceMonitor for metrics scraping.
## Requires prometheus-operator to be installed in the cluster.
##
prometheus:
  enabled: false

  ## Custom ServiceMonitor labels
  ##
  # labels: {}

  ## Custom ServiceMonitor annotations
  ##
  # annotations: {}

## Network policies for controlling traffic flow.
## Enable to restrict ingress to the controller manager.
##
networkPolicy:
  enabled: true

