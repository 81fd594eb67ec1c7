resources:
- manager.yaml
images:
- name: controller
  newName: ghcr.io/keelson-dev/mysql-operator
  newTag: v0.6.0
