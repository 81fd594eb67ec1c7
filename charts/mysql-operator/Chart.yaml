apiVersion: v2
name: mysql-operator
description: Replicated MySQL that keeps every acknowledged write
type: application
version: 0.6.0
appVersion: v0.6.0
kubeVersion: ">=1.30.0-0"
home: https://github.com/keelson-dev/mysql-operator
sources:
- https://github.com/keelson-dev/mysql-operator
keywords:
- mysql
- database
- operator
- high availability
maintainers:
- name: Keelson
  url: https://github.com/keelson-dev
