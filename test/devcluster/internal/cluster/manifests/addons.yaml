# The API objects of the add-ons. Their programs run next to the API server and not in pods, so that killing a node does
# not also take down DNS.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: keelson-kube-proxy}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:node-proxier"}
subjects: [{kind: User, name: "system:kube-proxy", apiGroup: rbac.authorization.k8s.io}]
---
apiVersion: v1
kind: Service
metadata: {name: kube-dns, namespace: kube-system, labels: {k8s-app: kube-dns, kubernetes.io/name: CoreDNS}}
spec:
  clusterIP: "{{.DNS}}"
  ports: [{name: dns, port: 53, protocol: UDP}, {name: dns-tcp, port: 53, protocol: TCP}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: kube-dns-plane, namespace: kube-system, labels: {kubernetes.io/service-name: kube-dns}}
addressType: {{if .Strict}}IPv6{{else}}IPv4{{end}}
endpoints: [{addresses: ["{{.Plane}}"], conditions: {ready: true}}]
ports: [{name: dns, port: 53, protocol: UDP}, {name: dns-tcp, port: 53, protocol: TCP}]
{{- if .Metrics}}
---
apiVersion: v1
kind: Service
metadata: {name: metrics-server, namespace: kube-system, labels: {k8s-app: metrics-server}}
spec:
  ports: [{name: https, port: 443, protocol: TCP, targetPort: 4443}]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: metrics-server-plane, namespace: kube-system, labels: {kubernetes.io/service-name: metrics-server}}
addressType: {{if .Strict}}IPv6{{else}}IPv4{{end}}
endpoints: [{addresses: ["{{.Plane}}"], conditions: {ready: true}}]
ports: [{name: https, port: 4443, protocol: TCP}]
---
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1beta1.metrics.k8s.io, labels: {k8s-app: metrics-server}}
spec:
  service: {name: metrics-server, namespace: kube-system}
  group: metrics.k8s.io
  version: v1beta1
  groupPriorityMinimum: 100
  versionPriority: 100
  caBundle: {{.CA}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: keelson-metrics-reader
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules: [{apiGroups: [metrics.k8s.io], resources: [pods, nodes], verbs: [get, list, watch]}]
{{- end}}
---
apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata: {name: {{.CSI}}}
spec: {attachRequired: false, podInfoOnMount: false, fsGroupPolicy: File, volumeLifecycleModes: [Persistent]}
---
# A host directory: fast, and limited only by the host's disk, regardless of the PVC's size.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: keelson-fast, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: {{.CSI}}
parameters: {backend: directory}
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
---
# The same, but usable from any node, like a network-attached disk.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: keelson-network}
provisioner: {{.CSI}}
parameters: {backend: network}
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
---
# A disk of the PVC's size. It can fill up and be expanded, and `devcluster volume` can freeze it.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: keelson-loop}
provisioner: {{.CSI}}
parameters: {backend: loop}
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
{{- if .Snapshots}}
---
# It works for volumes of keelson-loop only.
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata: {name: keelson-loop, annotations: {snapshot.storage.kubernetes.io/is-default-class: "true"}}
driver: {{.CSI}}
deletionPolicy: Delete
{{- end}}
{{- if .Strict}}
---
{{template "strict.yaml" .}}
{{- end}}
