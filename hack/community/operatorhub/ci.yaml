# operators/keelson-mysql-operator/ci.yaml in github.com/k8s-operatorhub/community-operators. See
# docs/development/releasing.md.
#
# The pipeline fails without updateGraph. Our bundles have no `replaces`, so only their versions can order them.
updateGraph: semver-mode
