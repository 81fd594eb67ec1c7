# The permissions that the operator needs to make the API server trust its self-managed webhook certificate. They are
# separate from config/rbac, because the operator must not have them under OLM or cert-manager.
resources:
- role.yaml
- role_binding.yaml
