apiVersion: operators.coreos.com/v1alpha1
kind: ClusterServiceVersion
metadata:
  annotations:
    alm-examples: |-
      [
        {
          "apiVersion": "mysql.keelson.dev/v1",
          "kind": "MySQLCluster",
          "metadata": {
            "name": "my-cluster"
          },
          "spec": {
            "replicas": 3,
            "resources": {
              "limits": {
                "memory": "2Gi"
              },
              "requests": {
                "cpu": "1",
                "memory": "2Gi"
              }
            },
            "storage": {
              "size": "10Gi"
            },
            "version": "9.7.4"
          }
        },
        {
          "apiVersion": "mysql.keelson.dev/v1alpha1",
          "kind": "MySQLCluster",
          "metadata": {
            "name": "my-flat-cluster"
          },
          "spec": {
            "backup": {
              "retentionDays": 7,
              "schedule": "0 2 * * *",
              "storagePath": "s3://my-bucket/my-flat-cluster"
            },
            "replicas": 3,
            "storageSize": "10Gi",
            "version": "9.7.4"
          }
        }
      ]
    capabilities: Basic Install
    categories: Database
    certified: "false"
    containerImage: ghcr.io/keelson-dev/mysql-operator:v0.2.0
    createdAt: "2026-12-17T00:00:00Z"
    description: Replicated MySQL on Kubernetes that loses no acknowledged write when
      the primary is lost.
    features.operators.openshift.io/cnf: "false"
    features.operators.openshift.io/cni: "false"
    features.operators.openshift.io/csi: "false"
    features.operators.openshift.io/disconnected: "false"
    features.operators.openshift.io/fips-compliant: "false"
    features.operators.openshift.io/proxy-aware: "false"
    features.operators.openshift.io/tls-profiles: "false"
    features.operators.openshift.io/token-auth-aws: "false"
    features.operators.openshift.io/token-auth-azure: "false"
    features.operators.openshift.io/token-auth-gcp: "false"
    operator.openshift.io/uninstall-message: 'Your databases stay: MySQLClusters,
      their pods, volumes and Secrets are not removed with the operator, and they
      go on serving, for 30 days at least: then certificates end. Without an operator
      no lost primary is replaced, and a MySQLCluster that you delete keeps waiting
      for one. Delete the MySQLClusters first if you do not need them any more.'
    operatorframework.io/initialization-resource: '{"apiVersion":"mysql.keelson.dev/v1","kind":"MySQLCluster","metadata":{"name":"my-cluster"},"spec":{"replicas":3,"resources":{"limits":{"memory":"2Gi"},"requests":{"cpu":"1","memory":"2Gi"}},"storage":{"size":"10Gi"},"version":"9.7.4"}}'
    operatorframework.io/suggested-namespace: mysql-operator-system
    operators.operatorframework.io/builder: operator-sdk-v1.42.2
    operators.operatorframework.io/operator-type: standalone
    operators.operatorframework.io/project_layout: go.kubebuilder.io/v4
    repository: https://github.com/keelson-dev/mysql-operator
    support: Keelson community
  labels:
    operatorframework.io/arch.amd64: supported
    operatorframework.io/arch.arm64: supported
    operatorframework.io/os.linux: supported
  name: keelson-mysql-operator.v0.2.0
spec:
  apiservicedefinitions: {}
  customresourcedefinitions:
    owned:
    - description: |-
        MySQLCluster is a replicated MySQL cluster: one primary that accepts writes, and replicas that acknowledge each
        of them before the client hears OK.
      displayName: MySQL Cluster
      kind: MySQLCluster
      name: mysqlclusters.mysql.keelson.dev
      resources:
      - kind: ConfigMap
        name: ""
        version: v1
      - kind: Event
        name: ""
        version: v1
      - kind: NetworkPolicy
        name: ""
        version: v1
      - kind: PersistentVolumeClaim
        name: ""
        version: v1
      - kind: Pod
        name: ""
        version: v1
      - kind: PodDisruptionBudget
        name: ""
        version: v1
      - kind: Secret
        name: ""
        version: v1
      - kind: Service
        name: ""
        version: v1
      - kind: ServiceAccount
        name: ""
        version: v1
      - kind: StatefulSet
        name: ""
        version: v1
      specDescriptors:
      - description: |-
          replicas is the number of instances, the primary included.
          Three instances survive the loss of any two with nothing lost.
          It can grow; removing instances is refused until a later release brings safe removal.
        displayName: Instances
        path: replicas
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:podCount
      - description: |-
          version is the MySQL version, of series 8.4 or 9.7, for example 9.7.4. It means the image
          docker.io/library/mysql:<version> unless the operator was started with another repository.
          A living cluster stays within its series.
        displayName: MySQL version
        path: version
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: storage is the volume of each instance.
        displayName: Storage
        path: storage
      - description: |-
          maxSize lets each volume grow by itself: by half once it is 80 % full, up to this size. The StorageClass must allow expansion.
          Volumes do not shrink again. Absent: a volume grows only when size is raised.
        displayName: Size up to which each volume grows by itself
        path: storage.maxSize
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: |-
          size is the requested size. It can grow where the StorageClass allows expansion; it cannot shrink (a later
          release replaces this rule by moving instances to smaller volumes).
        displayName: Size of each volume
        path: storage.size
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: |-
          storageClassName is the StorageClass; the default one of the Kubernetes cluster when absent.
          It cannot change on a living cluster (a later release replaces the rule of storage that says so by moving
          instances to new volumes, one after the other).
        displayName: Storage class
        path: storage.storageClassName
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:StorageClass
      - description: |-
          resources are the compute resources of the mysql container. The memory limit decides
          innodb_buffer_pool_size and what hangs on it.
        displayName: Resources
        path: resources
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:resourceRequirements
      - description: mysql holds settings of the server.
        displayName: MySQL settings
        path: mysql
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: bootstrap is how the first instance gets its data.
        displayName: First database
        path: bootstrap
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: replication is how writes are made durable.
        displayName: Replication
        path: replication
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: failover is how a primary that is lost is replaced.
        displayName: Failover
        path: failover
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          switchover is how the primary is changed as planned: because a person asks, its node is cordoned, or its pod is deleted
          or evicted.
        displayName: Planned change of the primary
        path: switchover
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: placement is where the instances run.
        displayName: Placement
        path: placement
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: podTemplate overrides parts of the instances' pods.
        displayName: Pod template
        path: podTemplate
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          image is a container image to use instead of the one that version names. It must have mysqld, mysql and
          mysqldump on PATH and run as any non-root user.
        displayName: Image
        path: image
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: imagePullSecrets are names of Secrets in the same namespace used
          to pull the image.
        displayName: Image pull secrets
        path: imagePullSecrets
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          deletionPolicy is what happens to the volumes and to the Secrets <name>-internal and <name>-app when the
          MySQLCluster is deleted. Retain keeps them, and a MySQLCluster of the same name takes them over again.
        displayName: When the cluster is deleted
        path: deletionPolicy
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:select:Retain
        - urn:alm:descriptor:com.tectonic.ui:select:Delete
      statusDescriptors:
      - description: |-
          phase is a summary of the conditions for people: Pending, Initializing, Running, Degraded, Unavailable or
          Deleting. Nothing decides from it.
        displayName: Phase
        path: phase
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.phase
      - description: primary is a copy of ha.primary for people.
        displayName: Primary
        path: primary
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: readyReplicas is the number of instances that are Ready.
        displayName: Ready instances
        path: readyReplicas
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: replicas is the number of instances that exist (for /scale).
        displayName: Instances
        path: replicas
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: conditions of the cluster; their contracts are the comments of
          the ConditionType constants.
        displayName: Conditions
        path: conditions
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.conditions
      version: v1
    - description: |-
        MySQLCluster is a replicated MySQL cluster: one primary that accepts writes, and replicas that acknowledge each
        of them before the client hears OK. Version v1 of the same object has every setting.

        The rule on status keeps a client that writes the status from taking away what failover rests on.
      displayName: MySQL Cluster (flat)
      kind: MySQLCluster
      name: mysqlclusters.mysql.keelson.dev
      resources:
      - kind: ConfigMap
        name: ""
        version: v1
      - kind: Event
        name: ""
        version: v1
      - kind: NetworkPolicy
        name: ""
        version: v1
      - kind: PersistentVolumeClaim
        name: ""
        version: v1
      - kind: Pod
        name: ""
        version: v1
      - kind: PodDisruptionBudget
        name: ""
        version: v1
      - kind: Secret
        name: ""
        version: v1
      - kind: Service
        name: ""
        version: v1
      - kind: ServiceAccount
        name: ""
        version: v1
      - kind: StatefulSet
        name: ""
        version: v1
      specDescriptors:
      - description: |-
          replicas is the number of instances, the primary included.
          Three instances survive the loss of any two with nothing lost.
          It can grow; removing instances is refused until a later release brings safe removal.
        displayName: Instances
        path: replicas
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:podCount
      - description: |-
          version is the MySQL version, of series 8.4 or 9.7, for example 9.7.4. It means the image
          docker.io/library/mysql:<version> unless the operator was started with another repository.
          A living cluster stays within its series. It is absent only where version v1 of the object names an image instead; setting it
          takes the place of that image.
        displayName: MySQL version
        path: version
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: |-
          storageSize is the size of each instance's volume, for example 10Gi. It can grow where the StorageClass allows expansion; it
          cannot shrink.
        displayName: Size of each volume
        path: storageSize
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: |-
          backup is when the cluster is to be backed up, and where to. It is kept with the cluster and not acted on yet: backups come
          with a later release.
        displayName: Backup (not acted on yet)
        path: backup
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      statusDescriptors:
      - description: 'phase is a summary of the conditions: Pending, Initializing,
          Running or Failed.'
        displayName: Phase
        path: phase
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.phase
      - description: 'masterNode is the instance that is the primary: the name of
          its pod.'
        displayName: Primary
        path: masterNode
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: readyReplicas is the number of instances that are Ready.
        displayName: Ready instances
        path: readyReplicas
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: conditions of the cluster, as in version v1.
        displayName: Conditions
        path: conditions
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.conditions
      version: v1alpha1
  description: |
    ## About

    The operator runs replicated MySQL: one primary that accepts writes, and replicas that hold each write before the client
    hears that it is committed. When the primary is lost another instance takes over, and no acknowledged write is lost.

    ## What it does today

    * **Replication without loss.** A commit waits for every instance of the in-sync set. One that dies leaves the set, and
      returns when it has caught up.
    * **Failover and planned changes.** A lost primary is replaced by itself. A drained or cordoned node gives its primary up before
      that server stops.
    * **Repair.** A former primary comes back as a replica, without a copy of all its data where that can be avoided.
    * **Adoption.** Deleting a MySQLCluster keeps its volumes by default. One of the same name takes them over again.
    * **Reasons.** Conditions, events and `kubectl mysql why` say what the operator waits for, and what you can do.

    ## What it does not do yet

    * **No backups.** What is said of them in the API is stored, and nothing is made: take your own.
    * **No rolling restarts.** A setting that needs one waits until you restart the instances one by one.
    * Removal of instances and upgrades between MySQL series are refused, with a sentence that says so.

    It was developed and run on MySQL 9.7.4 as built by Debian, and tried on 8.4.2 as built by conda-forge; the official image was not run.
    This is an alpha release: try it with data that you have elsewhere, too.

    ## Prerequisites

    * Kubernetes 1.30 or newer, and a StorageClass. One that can expand volumes lets them grow.
    * Three nodes, if the loss of any of them should leave two copies of your data.

    ## Getting started

    ```yaml
    apiVersion: mysql.keelson.dev/v1
    kind: MySQLCluster
    metadata:
      name: my-cluster
    spec:
      replicas: 3
      version: 9.7.4
      storage:
        size: 10Gi
    ```

    Applications find host, port, user, password and CA in the Secret `my-cluster-app`. The Service `my-cluster-rw` leads to the
    primary, `my-cluster-ro` to replicas that follow it.

    ## Upgrades

    An operator that is replaced restarts no database: instances keep the manager they were started with until their next pod is made.

    ## Links

    * [How failover works](https://github.com/keelson-dev/mysql-operator/blob/main/docs/failover.md), and
      [what was tried](https://github.com/keelson-dev/mysql-operator/blob/main/docs/evidence/failover.md)
    * [When something is wrong](https://github.com/keelson-dev/mysql-operator/blob/main/docs/runbooks.md)
    * [Installing, upgrading and uninstalling with OLM](https://github.com/keelson-dev/mysql-operator/blob/main/docs/olm.md)
  displayName: Keelson MySQL Operator
  icon:
  - base64data: PHN2ZyB4bWxucz0iaHR0cDovL3d3dy53My5vcmcvMjAwMC9zdmciIHdpZHRoPSI4MCIgaGVpZ2h0PSI0MCIgdmlld0JveD0iMCAwIDgwIDQwIj4KICA8dGl0bGU+S2VlbHNvbjwvdGl0bGU+CiAgPHBhdGggZD0iTTI1IDV2MTZoMjJWNXoiIGZpbGw9IiNlOTdiMDAiLz4KICA8ZWxsaXBzZSBjeD0iMzYiIGN5PSI1IiByeD0iMTEiIHJ5PSIzIiBmaWxsPSIjZmZiNDVjIi8+CiAgPHBhdGggZD0iTTI1IDkuNWMwIDEuNyA0LjkgMyAxMSAzczExLTEuMyAxMS0zTTI1IDE0LjVjMCAxLjcgNC45IDMgMTEgM3MxMS0xLjMgMTEtMyIgZmlsbD0ibm9uZSIgc3Ryb2tlPSIjZmZmIiBzdHJva2Utd2lkdGg9IjEuMiIvPgogIDxwYXRoIGQ9Ik05IDIwaDQ4YzcgMCAxMi0yIDE3LTYtMiAxMC05IDE4LTIxIDE4SDIxYy03IDAtMTEtNS0xMi0xMnoiIGZpbGw9IiMwMDU0NmIiLz4KICA8cGF0aCBkPSJNMTMgMjVoNTIiIHN0cm9rZT0iI2ZmZiIgc3Ryb2tlLXdpZHRoPSIxIi8+CiAgPHBhdGggZD0iTTI2IDMyaDI0bC01IDZIMzF6IiBmaWxsPSIjMDAzMDNkIi8+Cjwvc3ZnPgo=
    mediatype: image/svg+xml
  install:
    spec:
      clusterPermissions:
      - rules:
        - apiGroups:
          - ""
          resources:
          - configmaps
          - serviceaccounts
          - services
          verbs:
          - create
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - ""
          resources:
          - nodes
          verbs:
          - list
          - watch
        - apiGroups:
          - ""
          resources:
          - persistentvolumeclaims
          - secrets
          verbs:
          - create
          - delete
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - ""
          resources:
          - pods
          verbs:
          - delete
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - apiextensions.k8s.io
          resourceNames:
          - mysqlclusters.mysql.keelson.dev
          resources:
          - customresourcedefinitions
          verbs:
          - get
        - apiGroups:
          - apiextensions.k8s.io
          resourceNames:
          - mysqlclusters.mysql.keelson.dev
          resources:
          - customresourcedefinitions/status
          verbs:
          - update
        - apiGroups:
          - apps
          resources:
          - statefulsets
          verbs:
          - create
          - delete
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - events.k8s.io
          resources:
          - events
          verbs:
          - create
          - patch
        - apiGroups:
          - monitoring.coreos.com
          resources:
          - podmonitors
          - prometheusrules
          verbs:
          - create
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - monitoring.coreos.com
          resources:
          - servicemonitors
          verbs:
          - create
          - patch
        - apiGroups:
          - mysql.keelson.dev
          resources:
          - mysqlclusters
          verbs:
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - mysql.keelson.dev
          resources:
          - mysqlclusters/finalizers
          verbs:
          - update
        - apiGroups:
          - mysql.keelson.dev
          resources:
          - mysqlclusters/status
          verbs:
          - patch
          - update
        - apiGroups:
          - networking.k8s.io
          resources:
          - networkpolicies
          verbs:
          - create
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - policy
          resources:
          - poddisruptionbudgets
          verbs:
          - create
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - storage.k8s.io
          resources:
          - storageclasses
          verbs:
          - get
        - apiGroups:
          - authentication.k8s.io
          resources:
          - tokenreviews
          verbs:
          - create
        - apiGroups:
          - authorization.k8s.io
          resources:
          - subjectaccessreviews
          verbs:
          - create
        serviceAccountName: mysql-operator-controller-manager
      - rules:
        - nonResourceURLs:
          - /metrics
          verbs:
          - get
        serviceAccountName: mysql-operator-metrics-reader
      deployments:
      - label:
          app.kubernetes.io/managed-by: kustomize
          app.kubernetes.io/name: mysql-operator
          control-plane: controller-manager
        name: mysql-operator-controller-manager
        spec:
          replicas: 2
          selector:
            matchLabels:
              app.kubernetes.io/name: mysql-operator
              control-plane: controller-manager
          strategy:
            rollingUpdate:
              maxSurge: 1
              maxUnavailable: 1
            type: RollingUpdate
          template:
            metadata:
              annotations:
                kubectl.kubernetes.io/default-container: manager
              labels:
                app.kubernetes.io/name: mysql-operator
                control-plane: controller-manager
            spec:
              affinity:
                nodeAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    nodeSelectorTerms:
                    - matchExpressions:
                      - key: kubernetes.io/arch
                        operator: In
                        values:
                        - amd64
                        - arm64
                      - key: kubernetes.io/os
                        operator: In
                        values:
                        - linux
              containers:
              - args:
                - operator
                - --leader-elect
                - --health-probe-bind-address=:8081
                - --metrics-bind-address=:8443
                - --webhook-cert-path=/tmp/k8s-webhook-server/serving-certs
                command:
                - /manager
                env:
                - name: RELATED_IMAGE_MYSQL_9_7_4
                  value: docker.io/library/mysql:9.7.4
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
                image: ghcr.io/keelson-dev/mysql-operator:v0.2.0
                livenessProbe:
                  httpGet:
                    path: /healthz
                    port: health
                  initialDelaySeconds: 15
                  periodSeconds: 20
                name: manager
                ports:
                - containerPort: 8443
                  name: metrics
                  protocol: TCP
                - containerPort: 8081
                  name: health
                  protocol: TCP
                - containerPort: 9443
                  name: webhook
                  protocol: TCP
                readinessProbe:
                  httpGet:
                    path: /readyz
                    port: health
                  initialDelaySeconds: 1
                  periodSeconds: 5
                resources:
                  limits:
                    memory: 512Mi
                  requests:
                    cpu: 100m
                    memory: 128Mi
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop:
                    - ALL
                  readOnlyRootFilesystem: true
              securityContext:
                runAsNonRoot: true
                seccompProfile:
                  type: RuntimeDefault
              serviceAccountName: mysql-operator-controller-manager
              terminationGracePeriodSeconds: 10
              topologySpreadConstraints:
              - labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: mysql-operator
                    control-plane: controller-manager
                maxSkew: 1
                topologyKey: kubernetes.io/hostname
                whenUnsatisfiable: ScheduleAnyway
      permissions:
      - rules:
        - apiGroups:
          - coordination.k8s.io
          resources:
          - leases
          verbs:
          - create
          - get
          - update
        - apiGroups:
          - ""
          - events.k8s.io
          resources:
          - events
          verbs:
          - create
          - patch
        serviceAccountName: mysql-operator-controller-manager
    strategy: deployment
  installModes:
  - supported: false
    type: OwnNamespace
  - supported: false
    type: SingleNamespace
  - supported: false
    type: MultiNamespace
  - supported: true
    type: AllNamespaces
  keywords:
  - mysql
  - database
  - sql
  - replication
  - failover
  - high availability
  links:
  - name: Source code
    url: https://github.com/keelson-dev/mysql-operator
  - name: Documentation
    url: https://github.com/keelson-dev/mysql-operator/tree/main/docs
  - name: API reference
    url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/reference/api.md
  maintainers:
  - email: maintainers@keelson.dev
    name: Keelson maintainers
  maturity: alpha
  minKubeVersion: 1.30.0
  provider:
    name: Keelson
    url: https://github.com/keelson-dev
  relatedImages:
  - image: ghcr.io/keelson-dev/mysql-operator:v0.2.0
    name: manager
  - image: docker.io/library/mysql:9.7.4
    name: mysql-9-7-4
  version: 0.2.0
  webhookdefinitions:
  - admissionReviewVersions:
    - v1
    containerPort: 443
    conversionCRDs:
    - mysqlclusters.mysql.keelson.dev
    deploymentName: mysql-operator-controller-manager
    generateName: cmysqlclusters.kb.io
    sideEffects: None
    targetPort: 9443
    type: ConversionWebhook
    webhookPath: /convert
  - admissionReviewVersions:
    - v1
    containerPort: 443
    deploymentName: mysql-operator-controller-manager
    failurePolicy: Ignore
    generateName: default.mysqlclusters.mysql.keelson.dev
    matchPolicy: Equivalent
    rules:
    - apiGroups:
      - mysql.keelson.dev
      apiVersions:
      - v1
      operations:
      - CREATE
      - UPDATE
      resources:
      - mysqlclusters
    sideEffects: None
    targetPort: 9443
    timeoutSeconds: 3
    type: MutatingAdmissionWebhook
    webhookPath: /mutate-mysql-keelson-dev-v1-mysqlcluster
  - admissionReviewVersions:
    - v1
    containerPort: 443
    deploymentName: mysql-operator-controller-manager
    failurePolicy: Ignore
    generateName: validate.mysqlclusters.mysql.keelson.dev
    matchPolicy: Equivalent
    rules:
    - apiGroups:
      - mysql.keelson.dev
      apiVersions:
      - v1
      operations:
      - CREATE
      - UPDATE
      resources:
      - mysqlclusters
    sideEffects: None
    targetPort: 9443
    timeoutSeconds: 3
    type: ValidatingAdmissionWebhook
    webhookPath: /validate-mysql-keelson-dev-v1-mysqlcluster
