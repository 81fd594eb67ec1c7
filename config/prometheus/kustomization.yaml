# Separate from config/default, because it requires the CRDs of the Prometheus operator.
resources:
- alerts.yaml
- monitor.yaml
- token.yaml
