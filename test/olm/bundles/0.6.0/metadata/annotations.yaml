annotations:
  # Core bundle annotations.
  operators.operatorframework.io.bundle.mediatype.v1: registry+v1
  operators.operatorframework.io.bundle.manifests.v1: manifests/
  operators.operatorframework.io.bundle.metadata.v1: metadata/
  operators.operatorframework.io.bundle.package.v1: keelson-mysql-operator
  operators.operatorframework.io.bundle.channels.v1: candidate-v0,fast-v0,stable-v0
  operators.operatorframework.io.bundle.channel.default.v1: stable-v0
  operators.operatorframework.io.metrics.builder: operator-sdk-v1.42.2
  operators.operatorframework.io.metrics.mediatype.v1: metrics+v1
  operators.operatorframework.io.metrics.project_layout: go.kubebuilder.io/v4

  # Annotations for testing.
  operators.operatorframework.io.test.mediatype.v1: scorecard+v1
  operators.operatorframework.io.test.config.v1: tests/scorecard/
  com.redhat.openshift.versions: v4.17
