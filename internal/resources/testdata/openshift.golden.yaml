apiVersion: v1
data:
  settings.json: '{"version":"9.7.4"}'
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: database
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
  name: db-config
  namespace: shop
  ownerReferences:
  - apiVersion: mysql.keelson.dev/v1
    blockOwnerDeletion: true
    controller: true
    kind: MySQLCluster
    name: db
    uid: 11111111-2222-3333-4444-555555555555
---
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
        mysql.keelson.dev/config-hash: c9a6d85e88196629
        mysql.keelson.dev/revision: c9a6d85e88
        mysql.keelson.dev/serves-backups: "true"
        mysql.keelson.dev/settings: '{"version":"9.7.4"}'
        mysql.keelson.dev/template-hash: 622849e0d581fb88
      labels:
        app.kubernetes.io/component: database
        app.kubernetes.io/managed-by: keelson-mysql-operator
        app.kubernetes.io/name: mysql
        mysql.keelson.dev/cluster: db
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
        - name: KEELSON_MEMORY_LIMIT
          value: "0"
        image: docker.io/library/mysql:9.7.4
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
        resources: {}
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
      enableServiceLinks: false
      initContainers:
      - command:
        - /manager
        - install
        image: ghcr.io/keelson-dev/mysql-operator:test
        name: install
        resources: {}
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
      securityContext:
        fsGroupChangePolicy: OnRootMismatch
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: db-instance
      terminationGracePeriodSeconds: 300
      tolerations:
      - effect: NoExecute
        key: node.kubernetes.io/unreachable
        operator: Exists
      - effect: NoExecute
        key: node.kubernetes.io/not-ready
        operator: Exists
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
  - name: mysql
    port: 3306
    protocol: TCP
    targetPort: mysql
  - name: manager
    port: 8443
    protocol: TCP
    targetPort: manager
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
  - name: mysql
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
  - name: mysql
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
  - name: mysql
    port: 3306
    protocol: TCP
    targetPort: mysql
  selector:
    mysql.keelson.dev/cluster: db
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
    - port: 9104
      protocol: TCP
  - ports:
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
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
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
  groups:
  - name: mysql/shop/db
    rules:
    - alert: MySQLClusterNotWritable
      annotations:
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlclusternotwritable
        summary: No instance of shop/db is known to accept writes.
      expr: (max(mysql_instance_open{job="shop/db"} unless mysql_instance_hung{job="shop/db"}
        == 1) or vector(0)) == 0
      for: 1m
      labels:
        cluster: db
        namespace: shop
        severity: critical
    - alert: MySQLWritesHang
      annotations:
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlwriteshang
        summary: Commits on {{ $labels.pod }} of shop/db are waiting for replicas
          that do not acknowledge.
      expr: mysql_instance_semisync_waiting_commits{job="shop/db"} > 0 and delta(mysql_instance_gtid_executed_transactions{job="shop/db"}[2m])
        == 0
      for: 1m
      labels:
        cluster: db
        namespace: shop
        severity: critical
    - alert: MySQLInstancesMissing
      annotations:
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlinstancesmissing
        summary: Only {{ $value }} of 3 instances of shop/db are ready.
      expr: (sum(mysql_instance_ready{job="shop/db"}) or vector(0)) < 3
      for: 10m
      labels:
        cluster: db
        namespace: shop
        severity: warning
    - alert: MySQLOperatorMissing
      annotations:
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqloperatormissing
        summary: 'No operator is connected to {{ $labels.pod }} of shop/db: automatic
          failover is unavailable.'
      expr: mysql_instance_watched{job="shop/db"} == 0
      for: 10m
      labels:
        cluster: db
        namespace: shop
        severity: warning
    - alert: MySQLVolumeFillsUp
      annotations:
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlvolumefillsup
        summary: The volume of {{ $labels.pod }} of shop/db has {{ $value | humanizePercentage
          }} left.
      expr: mysql_instance_disk_free_bytes{job="shop/db"} / mysql_instance_disk_size_bytes{job="shop/db"}
        < 0.15
      for: 5m
      labels:
        cluster: db
        namespace: shop
        severity: warning
    - alert: MySQLNeededBinlogsPurged
      annotations:
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlneededbinlogspurged
        summary: '{{ $labels.pod }} of shop/db ran out of space and purged binlogs
          that a replica or the archive still needed.'
      expr: increase(mysql_instance_needed_binlogs_purged_total{job="shop/db"}[1h])
        > 0
      for: 0m
      labels:
        cluster: db
        namespace: shop
        severity: warning
    - alert: MySQLEventsNotRunning
      annotations:
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqleventsnotrunning
        summary: '{{ $value }} scheduled events of shop/db do not run, because their
          state on the previous primary is unknown.'
      expr: mysql_instance_unrecorded_events{job="shop/db"} > 0
      for: 5m
      labels:
        cluster: db
        namespace: shop
        severity: warning
    - alert: MySQLDiskIsSlow
      annotations:
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqldiskisslow
        summary: The disk of {{ $labels.pod }} of shop/db takes {{ $value | humanizeDuration
          }} for a small write.
      expr: quantile_over_time(0.5, mysql_instance_disk_write_seconds{job="shop/db"}[5m])
        > 0.3
      for: 5m
      labels:
        cluster: db
        namespace: shop
        severity: warning
    - alert: MySQLServerKeepsEnding
      annotations:
        runbook_url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#mysqlserverkeepsending
        summary: mysqld of {{ $labels.pod }} of shop/db exited unexpectedly or was
          killed several times in the last hour.
      expr: increase(mysql_instance_mysqld_ends_total{job="shop/db"}[1h]) + changes(process_start_time_seconds{job="shop/db"}[1h])
        > 3
      for: 0m
      labels:
        cluster: db
        namespace: shop
        severity: warning
