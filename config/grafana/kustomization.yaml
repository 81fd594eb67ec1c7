# A dashboard in the form that the Grafana of kube-prometheus-stack discovers. See docs/monitoring.md.
generatorOptions:
  disableNameSuffixHash: true
  labels:
    grafana_dashboard: "1"
    app.kubernetes.io/name: mysql-operator
configMapGenerator:
- name: dashboard
  files:
  - mysql-clusters.json
