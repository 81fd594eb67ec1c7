apiVersion: apps/v1
kind: Deployment
metadata:
  labels:
    app.kubernetes.io/component: router
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
    mysql.keelson.dev/router-of: db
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
        mysql.keelson.dev/config-hash: cd0bdc236ae17973410b9443947957009dae12a077e3369d4e9e6a61b801772b
      labels:
        app.kubernetes.io/component: router
        app.kubernetes.io/managed-by: keelson-mysql-operator
        app.kubernetes.io/name: mysql
        mysql.keelson.dev/router-of: db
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
            memory: 1Gi
          requests:
            cpu: 100m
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
      securityContext:
        fsGroup: 65532
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 70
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
  labels:
    app.kubernetes.io/component: router
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
    mysql.keelson.dev/router-of: db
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
  labels:
    app.kubernetes.io/component: router
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
    mysql.keelson.dev/router-of: db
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
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/component: router
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
    mysql.keelson.dev/router-of: db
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
  - ports:
    - port: 3306
      protocol: TCP
    - port: 3307
      protocol: TCP
  - ports:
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
  labels:
    app.kubernetes.io/component: router
    app.kubernetes.io/managed-by: keelson-mysql-operator
    app.kubernetes.io/name: mysql
    mysql.keelson.dev/cluster: db
    mysql.keelson.dev/router-of: db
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
