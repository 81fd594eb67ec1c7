# The production overlay with a webhook certificate from cert-manager, which must be installed.
resources:
- ../production

components:
- ../../certmanager
