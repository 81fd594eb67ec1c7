apiVersion: apps/v1
kind: Deployment
metadata:
  annotations:
    note: b
  labels:
    app.kubernetes.io/component: router
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
    mysql.keelson.dev/router-of: db
    team: a
  name: db-router
  namespace: shop
  ownerReferences:
  - apiVersion: mysql.keelson.dev/v1
    blockOwnerDeletion: true
    controller: true
    kind: MySQLCluster
    name: db
    uid: uid
spec:
  selector:
    matchLabels:
      mysql.keelson.dev/router-of: db
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  template:
    metadata:
      annotations:
        mysql.keelson.dev/config-hash: 58b2939d322c08405be50112d7c5683621905916b28e0cfcb427828db83d3ded
        note: b
      labels:
        app.kubernetes.io/component: router
        app.kubernetes.io/managed-by: keelson-mysql-operator
        app.kubernetes.io/name: mysql
        mysql.keelson.dev/router-of: db
        team: a
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  mysql.keelson.dev/router-of: db
              topologyKey: kubernetes.io/hostname
            weight: 100
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  mysql.keelson.dev/cluster: db
                  mysql.keelson.dev/role: primary
              topologyKey: kubernetes.io/hostname
            weight: 50
      automountServiceAccountToken: false
      containers:
      - command:
        - /manager
        - router
        env:
        - name: KEELSON_NAMESPACE
          value: shop
        - name: KEELSON_CLUSTER
          value: db
        image: example.com/operator:1
        lifecycle:
          preStop:
            sleep:
              seconds: 5
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: /livez
            port: probes
          timeoutSeconds: 5
        name: router
        ports:
        - containerPort: 3306
          name: writes
          protocol: TCP
        - containerPort: 3307
          name: reads
          protocol: TCP
        - containerPort: 8080
          name: probes
          protocol: TCP
        - containerPort: 9104
          name: metrics
          protocol: TCP
        resources:
          limits:
            cpu: 1500m
            memory: 1Gi
          requests:
            memory: 64Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        startupProbe:
          failureThreshold: 3600
          httpGet:
            path: /startupz
            port: probes
          periodSeconds: 1
          timeoutSeconds: 5
        volumeMounts:
        - mountPath: /etc/keelson/tls
          name: tls
          readOnly: true
      enableServiceLinks: false
      imagePullSecrets:
      - name: pull
      nodeSelector:
        pool: db
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 70
      tolerations:
      - key: db
        operator: Exists
      volumes:
      - name: tls
        secret:
          defaultMode: 288
          items:
          - key: ca.crt
            path: ca.crt
          - key: router-cert.pem
            path: router-cert.pem
          - key: router-key.pem
            path: router-key.pem
          secretName: db-tls
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    note: b
  labels:
    app.kubernetes.io/component: router
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
    mysql.keelson.dev/router-of: db
    team: a
  name: db-router
  namespace: shop
  ownerReferences:
  - apiVersion: mysql.keelson.dev/v1
    blockOwnerDeletion: true
    controller: true
    kind: MySQLCluster
    name: db
    uid: uid
spec:
  ports:
  - appProtocol: tcp
    name: writes
    port: 3306
    protocol: TCP
    targetPort: writes
  - appProtocol: tcp
    name: reads
    port: 3307
    protocol: TCP
    targetPort: reads
  selector:
    mysql.keelson.dev/router-of: db
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  annotations:
    note: b
  labels:
    app.kubernetes.io/component: router
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
    mysql.keelson.dev/router-of: db
    team: a
  name: db.router
  namespace: shop
  ownerReferences:
  - apiVersion: mysql.keelson.dev/v1
    blockOwnerDeletion: true
    controller: true
    kind: MySQLCluster
    name: db
    uid: uid
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      mysql.keelson.dev/router-of: db
  unhealthyPodEvictionPolicy: AlwaysAllow
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  annotations:
    note: b
  labels:
    app.kubernetes.io/component: router
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
    mysql.keelson.dev/router-of: db
    team: a
  name: db-router
  namespace: shop
  ownerReferences:
  - apiVersion: mysql.keelson.dev/v1
    blockOwnerDeletion: true
    controller: true
    kind: MySQLCluster
    name: db
    uid: uid
spec:
  maxReplicas: 6
  metrics:
  - resource:
      name: cpu
      target:
        averageUtilization: 50
        type: Utilization
    type: Resource
  minReplicas: 3
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: db-router
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    note: b
  labels:
    app.kubernetes.io/component: router
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
    mysql.keelson.dev/router-of: db
    team: a
  name: db.router
  namespace: shop
  ownerReferences:
  - apiVersion: mysql.keelson.dev/v1
    blockOwnerDeletion: true
    controller: true
    kind: MySQLCluster
    name: db
    uid: uid
spec:
  ingress:
  - from:
    - podSelector:
        matchLabels:
          app: shop
    ports:
    - port: 3306
      protocol: TCP
    - port: 3307
      protocol: TCP
  - from:
    - namespaceSelector: {}
    ports:
    - port: 9104
      protocol: TCP
  podSelector:
    matchLabels:
      mysql.keelson.dev/router-of: db
  policyTypes:
  - Ingress
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    note: b
  labels:
    app.kubernetes.io/component: router
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
    mysql.keelson.dev/router-of: db
    team: a
  name: db.router-access
  namespace: shop
  ownerReferences:
  - apiVersion: mysql.keelson.dev/v1
    blockOwnerDeletion: true
    controller: true
    kind: MySQLCluster
    name: db
    uid: uid
spec:
  ingress:
  - from:
    - podSelector:
        matchLabels:
          mysql.keelson.dev/router-of: db
    ports:
    - port: 3306
      protocol: TCP
    - port: 8443
      protocol: TCP
    - port: 8080
      protocol: TCP
  podSelector:
    matchLabels:
      mysql.keelson.dev/cluster: db
  policyTypes:
  - Ingress
