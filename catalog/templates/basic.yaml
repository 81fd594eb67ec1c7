# The releases that the catalog offers, and the upgrade paths between them. `make catalog` renders this template, and
# `make catalog-promote` adds a release to a channel. A release moves from candidate-v0 to fast-v0 to stable-v0.
# The next release is listed in candidate-v0 for tests. It is not published until `make bundle-release` stores its bundle.
schema: olm.template.basic
entries:
- schema: olm.package
  name: keelson-mysql-operator
  defaultChannel: stable-v0
  description: Replicated MySQL on Kubernetes that loses no acknowledged write when the primary is lost.
- schema: olm.channel
  package: keelson-mysql-operator
  name: candidate-v0
  entries:
  - name: keelson-mysql-operator.v0.5.0
  - name: keelson-mysql-operator.v0.6.0
    replaces: keelson-mysql-operator.v0.5.0
    skipRange: '>=0.5.0 <0.6.0'
- schema: olm.channel
  package: keelson-mysql-operator
  name: fast-v0
  entries:
  - name: keelson-mysql-operator.v0.5.0
  - name: keelson-mysql-operator.v0.6.0
    replaces: keelson-mysql-operator.v0.5.0
    skipRange: '>=0.5.0 <0.6.0'
- schema: olm.channel
  package: keelson-mysql-operator
  name: stable-v0
  entries:
  - name: keelson-mysql-operator.v0.5.0
  - name: keelson-mysql-operator.v0.6.0
    replaces: keelson-mysql-operator.v0.5.0
    skipRange: '>=0.5.0 <0.6.0'
- schema: olm.bundle
  image: ghcr.io/keelson-dev/mysql-operator-bundle:v0.5.0
- schema: olm.bundle
  image: ghcr.io/keelson-dev/mysql-operator-bundle:v0.6.0
