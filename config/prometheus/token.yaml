# Kubernetes fills in the token. A monitor cannot use Prometheus' own token file, because OpenShift rejects that.
apiVersion: v1
kind: Secret
metadata:
  labels:
    app.kubernetes.io/name: mysql-operator
    app.kubernetes.io/managed-by: kustomize
  annotations:
    kubernetes.io/service-account.name: mysql-operator-metrics-reader # config/metrics-reader
  name: metrics-reader
  namespace: system
type: kubernetes.io/service-account-token
