# The channels of OpenShift's community catalog to which its pipeline adds a bundle:
# operators/keelson-mysql-operator/<version>/release-config.yaml. From the second submission on, the commands in
# docs/development/releasing.md append `replaces` to the last entry.
catalog_templates:
- template_name: basic.yaml
  channels: [stable-v0]
  defaultChannel: stable-v0
