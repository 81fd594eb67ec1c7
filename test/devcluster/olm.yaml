# The Operator Lifecycle Manager of the development cluster. `make cluster-olm` sets the images and applies this file.
# It has no package server, which only consoles need, and no catalog.
apiVersion: v1
kind: Namespace
metadata:
  name: olm
  labels: {pod-security.kubernetes.io/enforce: restricted}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: olm, namespace: olm}
---
# OLM grants an operator whatever its bundle asks for, so it needs every permission itself.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: keelson-olm}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, name: olm, namespace: olm}]
---
apiVersion: operators.coreos.com/v1
kind: OLMConfig
metadata: {name: cluster}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: olm-operator, namespace: olm}
spec:
  strategy: {type: Recreate} # OLM has no leader election
  selector: {matchLabels: {app: olm-operator}}
  template:
    metadata: {labels: {app: olm-operator}}
    spec:
      serviceAccountName: olm
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: olm
        image: OLM_IMAGE
        command: [/bin/olm, --namespace=olm, --writeStatusName=, --writePackageServerStatusName=]
        env:
        - {name: OPERATOR_NAMESPACE, value: olm}
        - {name: OPERATOR_NAME, value: olm-operator}
        readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 2}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: catalog-operator, namespace: olm}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: catalog-operator}}
  template:
    metadata: {labels: {app: catalog-operator}}
    spec:
      serviceAccountName: olm
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: catalog
        image: OLM_IMAGE
        command:
        - /bin/catalog
        - --namespace=olm
        - --util-image=OLM_IMAGE
        - --opmImage=OPM_IMAGE
        - --set-workload-user-id=true
        - --writeStatusName=
        readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 2}
        securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
