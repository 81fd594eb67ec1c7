# How OperatorHub.io takes the operator in: operators/keelson-mysql-operator/ci.yaml of github.com/k8s-operatorhub/community-operators.
# docs/development/releasing.md says how to submit a release. Who submits often adds `reviewers:` there, a list of GitHub names whose changes are merged
# without a person.
fbc:
  enabled: true
  catalog_mapping:
  - template_name: basic.yaml # made by the pipeline, from release-config.yaml of each release
    catalog_names: [latest] # for OpenShift those of its versions: v4.17 and later
    type: olm.template.basic
