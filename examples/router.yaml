# Clients write through catalog-router:3306, and read through catalog-router:3307.
apiVersion: mysql.keelson.dev/v1
kind: MySQLCluster
metadata:
  name: catalog
spec:
  replicas: 3
  version: 9.7.4
  storage: {size: 10Gi}
  updateStrategy: {operatorUpgrade: Automatic}
  resources:
    requests: {cpu: "1", memory: 2Gi}
    limits: {memory: 2Gi}
  readReplicas: 2
  router:
    replicas: 2
    maxReplicas: 6                 # needs metrics-server
