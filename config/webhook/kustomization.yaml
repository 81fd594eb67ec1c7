# The webhook configurations (manifests.yaml is generated from the markers in internal/admission/webhook) and their Service.
resources:
- manifests.yaml
- service.yaml
