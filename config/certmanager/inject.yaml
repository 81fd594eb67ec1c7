# Merged into every object that the patch target selects. The value is the namespace and name of the Certificate.
apiVersion: v1
kind: Any
metadata:
  name: any
  annotations:
    cert-manager.io/inject-ca-from: mysql-operator-system/mysql-operator-webhook
