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
        mysql.keelson.dev/config-hash: 4fc0393a41ebd35616f2b39dbddcdbe4a1e74eaf073cbdecd4054264d16a3da5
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
      automountServiceAccountToken: false
      containers:
      - command:
        - haproxy
        - -db
        - -f
        - /etc/keelson/config/haproxy.cfg
        env:
        - name: POD_IP
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: status.podIP
        image: docker.io/library/haproxy:3.2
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
        name: haproxy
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
            memory: 256Mi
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
          initialDelaySeconds: 3
          periodSeconds: 1
          timeoutSeconds: 5
        volumeMounts:
        - mountPath: /etc/keelson/config
          name: config
          readOnly: true
      enableServiceLinks: false
      securityContext:
        runAsGroup: 99
        runAsNonRoot: true
        runAsUser: 99
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 70
      volumes:
      - configMap:
          name: db-router
        name: config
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
    - port: 8080
      protocol: TCP
  podSelector:
    matchLabels:
      mysql.keelson.dev/cluster: db
  policyTypes:
  - Ingress
