# The ServiceAccount that Prometheus uses, which may only read metrics. Its token is in config/prometheus. It is
# separate from that directory, whose objects the operator creates under OLM, because the operator may not grant RBAC
# permissions. It is separate from config/rbac, because kubebuilder supports only one ServiceAccount in a chart.
resources:
- account.yaml
- role_binding.yaml
