# A separate CA, which does not change when the certificate is renewed. With a self-signed certificate, the API server
# would trust only the new one while the operator still serves the old one for up to a minute, because cert-manager
# before 1.19 drops the old one.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  labels:
    app.kubernetes.io/name: mysql-operator
    app.kubernetes.io/managed-by: kustomize
  name: mysql-operator-webhook-self-signed
  namespace: mysql-operator-system
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  labels:
    app.kubernetes.io/name: mysql-operator
    app.kubernetes.io/managed-by: kustomize
  name: mysql-operator-webhook-authority
  namespace: mysql-operator-system
spec:
  isCA: true
  commonName: mysql-operator-webhook
  duration: 87600h # ten years; cert-manager renews after two thirds of that
  issuerRef:
    kind: Issuer
    name: mysql-operator-webhook-self-signed
  secretName: mysql-operator-webhook-cert-manager-authority
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  labels:
    app.kubernetes.io/name: mysql-operator
    app.kubernetes.io/managed-by: kustomize
  name: mysql-operator-webhook
  namespace: mysql-operator-system
spec:
  ca:
    secretName: mysql-operator-webhook-cert-manager-authority
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  labels:
    app.kubernetes.io/name: mysql-operator
    app.kubernetes.io/managed-by: kustomize
  name: mysql-operator-webhook
  namespace: mysql-operator-system
spec:
  dnsNames:
  - mysql-operator-webhook-service.mysql-operator-system.svc
  issuerRef:
    kind: Issuer
    name: mysql-operator-webhook
  secretName: mysql-operator-webhook-cert-manager
