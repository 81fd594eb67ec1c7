# The channels to which the pipeline adds a merged bundle:
# operators/keelson-mysql-operator/<version>/release-config.yaml. Every submission after the first also needs `replaces:
# keelson-mysql-operator.v<previous version>`.
catalog_templates:
- template_name: basic.yaml
  channels: [stable-v0]
  defaultChannel: stable-v0
