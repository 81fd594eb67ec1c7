apiVersion: apps/v1
kind: StatefulSet
metadata:
  labels:
    app.kubernetes.io/component: database
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
  name: db
  namespace: shop
  ownerReferences:
  - apiVersion: mysql.keelson.dev/v1
    blockOwnerDeletion: true
    controller: true
    kind: MySQLCluster
    name: db
    uid: 11111111-2222-3333-4444-555555555555
spec:
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  podManagementPolicy: Parallel
  replicas: 3
  selector:
    matchLabels:
      mysql.keelson.dev/cluster: db
  serviceName: db-pods
  template:
    metadata:
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: run,bin,tmp
        mysql.keelson.dev/config-hash: 494ab875790e6837
        mysql.keelson.dev/revision: 98db65895b
        mysql.keelson.dev/serves-backups: "true"
        mysql.keelson.dev/settings: '{"version":"9.7.4","config":{"a_first":"1","max_connections":"500"}}'
        mysql.keelson.dev/template-hash: f5982117004fa9e0
        note: mine
      labels:
        app.kubernetes.io/component: database
        app.kubernetes.io/managed-by: keelson-mysql-operator
        app.kubernetes.io/name: mysql
        mysql.keelson.dev/cluster: db
        team: shop
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  mysql.keelson.dev/cluster: db
              topologyKey: kubernetes.io/hostname
            weight: 100
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                mysql.keelson.dev/cluster: db
            topologyKey: kubernetes.io/hostname
      automountServiceAccountToken: false
      containers:
      - command:
        - /opt/keelson/bin/manager
        - instance
        env:
        - name: KEELSON_NAMESPACE
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.namespace
        - name: KEELSON_INSTANCE
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.name
        - name: KEELSON_POD_UID
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.uid
        - name: KEELSON_CLUSTER
          value: db
        - name: KEELSON_OWNER_UID
          value: 11111111-2222-3333-4444-555555555555
        - name: KEELSON_MEMORY_LIMIT
          valueFrom:
            resourceFieldRef:
              containerName: mysql
              divisor: "1"
              resource: limits.memory
        - name: LANG
          value: C.UTF-8
        - name: TZ
          value: UTC
        image: registry.example/mysql:9.7.4-own
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: /livez
            port: probes
            scheme: HTTP
          periodSeconds: 10
          timeoutSeconds: 3
        name: mysql
        ports:
        - containerPort: 3306
          name: mysql
          protocol: TCP
        - containerPort: 8443
          name: manager
          protocol: TCP
        - containerPort: 8080
          name: probes
          protocol: TCP
        - containerPort: 9104
          name: metrics
          protocol: TCP
        readinessProbe:
          failureThreshold: 2
          httpGet:
            path: /readyz
            port: probes
            scheme: HTTP
          periodSeconds: 2
          timeoutSeconds: 3
        resources:
          limits:
            memory: 2Gi
          requests:
            cpu: 500m
            memory: 2Gi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 120
          httpGet:
            path: /startupz
            port: probes
            scheme: HTTP
          periodSeconds: 1
          timeoutSeconds: 3
        volumeMounts:
        - mountPath: /var/lib/mysql
          name: data
        - mountPath: /run/keelson
          name: run
        - mountPath: /tmp
          name: tmp
        - mountPath: /opt/keelson/bin
          name: bin
          readOnly: true
        - mountPath: /etc/keelson/config
          name: config
          readOnly: true
        - mountPath: /etc/keelson/internal
          name: internal
          readOnly: true
        - mountPath: /etc/keelson/app
          name: app
          readOnly: true
        - mountPath: /etc/keelson/tls
          name: tls
          readOnly: true
        - mountPath: /etc/hosts
          name: run
          readOnly: true
          subPath: hosts
      - image: exporter:1
        name: exporter
      enableServiceLinks: false
      imagePullSecrets:
      - name: pull
      initContainers:
      - command:
        - /manager
        - install
        image: ghcr.io/keelson-dev/mysql-operator:test
        name: install
        resources:
          limits:
            memory: 2Gi
          requests:
            cpu: 500m
            memory: 2Gi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /opt/keelson/bin
          name: bin
        - mountPath: /run/keelson
          name: run
        - mountPath: /etc/keelson/config
          name: config
          readOnly: true
      nodeSelector:
        disk: ssd
      priorityClassName: high
      securityContext:
        fsGroup: 999
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 999
        runAsNonRoot: true
        runAsUser: 999
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: db-instance
      terminationGracePeriodSeconds: 300
      tolerations:
      - key: db
        operator: Exists
      - effect: NoExecute
        key: node.kubernetes.io/unreachable
        operator: Exists
      - effect: NoExecute
        key: node.kubernetes.io/not-ready
        operator: Exists
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            mysql.keelson.dev/cluster: db
        maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - emptyDir:
          medium: Memory
          sizeLimit: 16Mi
        name: run
      - emptyDir:
          sizeLimit: 256Mi
        name: bin
      - emptyDir: {}
        name: tmp
      - downwardAPI:
          defaultMode: 292
          items:
          - fieldRef:
              apiVersion: v1
              fieldPath: metadata.annotations['mysql.keelson.dev/settings']
            path: settings.json
        name: config
      - name: internal
        secret:
          defaultMode: 288
          items:
          - key: manager-password
            path: manager-password
          - key: clone-password
            path: clone-password
          - key: catchup-password
            path: catchup-password
          secretName: db-internal
      - name: app
        secret:
          defaultMode: 288
          secretName: db-app
      - name: tls
        secret:
          defaultMode: 288
          secretName: db-tls
      - emptyDir: {}
        name: extra
  updateStrategy:
    type: OnDelete
  volumeClaimTemplates:
  - metadata:
      labels:
        app.kubernetes.io/component: database
        app.kubernetes.io/managed-by: keelson-mysql-operator
        app.kubernetes.io/name: mysql
        mysql.keelson.dev/cluster: db
      name: data
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 10Gi
      storageClassName: fast
      volumeMode: Filesystem
    status:
      phase: Pending
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: database
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
  name: db-pods
  namespace: shop
  ownerReferences:
  - apiVersion: mysql.keelson.dev/v1
    blockOwnerDeletion: true
    controller: true
    kind: MySQLCluster
    name: db
    uid: 11111111-2222-3333-4444-555555555555
spec:
  clusterIP: None
  ports:
  - appProtocol: tcp
    name: mysql
    port: 3306
    protocol: TCP
    targetPort: mysql
  - appProtocol: tcp
    name: manager
    port: 8443
    protocol: TCP
    targetPort: manager
  - appProtocol: tcp
    name: probes
    port: 8080
    protocol: TCP
    targetPort: probes
  publishNotReadyAddresses: true
  selector:
    mysql.keelson.dev/cluster: db
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: database
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
  name: db-rw
  namespace: shop
  ownerReferences:
  - apiVersion: mysql.keelson.dev/v1
    blockOwnerDeletion: true
    controller: true
    kind: MySQLCluster
    name: db
    uid: 11111111-2222-3333-4444-555555555555
spec:
  ports:
  - appProtocol: tcp
    name: mysql
    port: 3306
    protocol: TCP
    targetPort: mysql
  publishNotReadyAddresses: true
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: database
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
  name: db-ro
  namespace: shop
  ownerReferences:
  - apiVersion: mysql.keelson.dev/v1
    blockOwnerDeletion: true
    controller: true
    kind: MySQLCluster
    name: db
    uid: 11111111-2222-3333-4444-555555555555
spec:
  ports:
  - appProtocol: tcp
    name: mysql
    port: 3306
    protocol: TCP
    targetPort: mysql
  selector:
    mysql.keelson.dev/cluster: db
    mysql.keelson.dev/traffic: ro
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: database
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
  name: db-r
  namespace: shop
  ownerReferences:
  - apiVersion: mysql.keelson.dev/v1
    blockOwnerDeletion: true
    controller: true
    kind: MySQLCluster
    name: db
    uid: 11111111-2222-3333-4444-555555555555
spec:
  ports:
  - appProtocol: tcp
    name: mysql
    port: 3306
    protocol: TCP
    targetPort: mysql
  selector:
    mysql.keelson.dev/cluster: db
  type: ClusterIP
---
apiVersion: v1
kind: Service
metadata:
  labels:
    app.kubernetes.io/component: database
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
  name: db-binlog
  namespace: shop
  ownerReferences:
  - apiVersion: mysql.keelson.dev/v1
    blockOwnerDeletion: true
    controller: true
    kind: MySQLCluster
    name: db
    uid: 11111111-2222-3333-4444-555555555555
spec:
  ports:
  - appProtocol: tcp
    name: mysql
    port: 3306
    protocol: TCP
    targetPort: 3308
  publishNotReadyAddresses: true
  type: ClusterIP
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  labels:
    app.kubernetes.io/component: database
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
  name: db
  namespace: shop
  ownerReferences:
  - apiVersion: mysql.keelson.dev/v1
    blockOwnerDeletion: true
    controller: true
    kind: MySQLCluster
    name: db
    uid: 11111111-2222-3333-4444-555555555555
spec:
  maxUnavailable: 1
  selector:
    matchExpressions:
    - key: mysql.keelson.dev/read-replica
      operator: DoesNotExist
    matchLabels:
      mysql.keelson.dev/cluster: db
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/component: database
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
  name: db-instance
  namespace: shop
  ownerReferences:
  - apiVersion: mysql.keelson.dev/v1
    blockOwnerDeletion: true
    controller: true
    kind: MySQLCluster
    name: db
    uid: 11111111-2222-3333-4444-555555555555
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    mysql.keelson.dev/yields: "true"
  labels:
    app.kubernetes.io/component: database
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
  name: db
  namespace: shop
  ownerReferences:
  - apiVersion: mysql.keelson.dev/v1
    blockOwnerDeletion: true
    controller: true
    kind: MySQLCluster
    name: db
    uid: 11111111-2222-3333-4444-555555555555
spec:
  ingress:
  - ports:
    - port: 3306
      protocol: TCP
    - port: 3308
      protocol: TCP
    - port: 9104
      protocol: TCP
  - from:
    - podSelector:
        matchLabels:
          mysql.keelson.dev/cluster: db
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: mysql-operator-system
      podSelector:
        matchLabels:
          control-plane: controller-manager
    - podSelector:
        matchLabels:
          mysql.keelson.dev/backup-of: db
    ports:
    - port: 8443
      protocol: TCP
  podSelector:
    matchLabels:
      mysql.keelson.dev/cluster: db
  policyTypes:
  - Ingress
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  labels:
    app.kubernetes.io/component: database
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
  name: db
  namespace: shop
  ownerReferences:
  - apiVersion: mysql.keelson.dev/v1
    blockOwnerDeletion: true
    controller: true
    kind: MySQLCluster
    name: db
    uid: 11111111-2222-3333-4444-555555555555
spec:
  podMetricsEndpoints:
  - port: metrics
  podTargetLabels:
  - mysql.keelson.dev/cluster
  - mysql.keelson.dev/instance
  - mysql.keelson.dev/role
  selector:
    matchLabels:
      mysql.keelson.dev/cluster: db
