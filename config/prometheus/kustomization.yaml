# Separate from config/default, because it requires the CRDs of the Prometheus operator.
resources:
- monitor.yaml
- token.yaml
