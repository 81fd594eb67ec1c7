# What a user adds to the policies of the manual: the default, the applications, and the stores and sites.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: deny}
spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: applications}
spec:
  podSelector: {matchExpressions: [{key: app.kubernetes.io/managed-by, operator: DoesNotExist}]}
  ingress: [{}]
  egress: [{}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: stores-and-sites}
spec:
  podSelector: {matchExpressions: [{key: mysql.keelson.dev/backup-of, operator: Exists}]}
  policyTypes: [Egress]
  egress: [{ports: [{port: 7070}, {port: 7306}]}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: clients-and-scrapers}
spec:
  podSelector: {matchLabels: {app.kubernetes.io/managed-by: keelson-mysql-operator}}
  ingress: [{ports: [{port: 3306}, {port: 3307}, {port: 9104}]}]
