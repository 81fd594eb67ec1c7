# The API server calls the webhooks. It is not a pod and its address depends on the platform, so all sources may
# connect; they can only validate or convert objects. Each request uses operator memory, so if pods are not trusted,
# restrict this to the API server's addresses (from: ipBlock).
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  labels:
    app.kubernetes.io/name: mysql-operator
    app.kubernetes.io/managed-by: kustomize
  name: allow-webhook-traffic
  namespace: system
spec:
  podSelector:
    matchLabels:
      control-plane: controller-manager
      app.kubernetes.io/name: mysql-operator
  policyTypes:
  - Ingress
  ingress:
  - ports:
    - port: 9443
      protocol: TCP
