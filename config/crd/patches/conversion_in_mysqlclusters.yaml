# The operator converts between API versions. Without this, the API server would only relabel objects and drop the
# fields that differ.
#
# The Service has its final, prefixed name here, because `make install` applies this directory alone and must not break
# the conversion webhook of a running operator.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: mysqlclusters.mysql.keelson.dev
spec:
  conversion:
    strategy: Webhook
    webhook:
      clientConfig:
        service:
          name: mysql-operator-webhook-service
          namespace: mysql-operator-system
          path: /convert
          port: 443
      conversionReviewVersions:
      - v1
