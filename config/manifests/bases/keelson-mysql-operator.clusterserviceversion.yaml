# What people read about the operator in a catalog, written by hand. `make bundle` adds what can be known from the
# manifests and the code: permissions, examples, descriptors, images, and the icon (docs/icon.svg).
apiVersion: operators.coreos.com/v1alpha1
kind: ClusterServiceVersion
metadata:
  name: keelson-mysql-operator.v0.0.0
  annotations:
    # The day of the release. The generator would write the time at which it ran, and no two bundles would be equal.
    createdAt: "2026-12-26T00:00:00Z"
    # Level 1 of 5. "Seamless Upgrades" needs rolling restarts and changes of the MySQL series, which are refused today.
    capabilities: Basic Install
    categories: Database
    certified: "false"
    description: Replicated MySQL on Kubernetes that loses no acknowledged write when the primary is lost.
    repository: https://github.com/keelson-dev/mysql-operator
    support: Keelson community
    operators.operatorframework.io/operator-type: standalone
    operatorframework.io/suggested-namespace: mysql-operator-system
    # All are stated, so that nobody has to guess what a missing one means.
    # "disconnected" is set by make bundle: true once every image is named by its digest.
    features.operators.openshift.io/cnf: "false"
    features.operators.openshift.io/cni: "false"
    features.operators.openshift.io/csi: "false"
    features.operators.openshift.io/fips-compliant: "false"
    # It runs behind a proxy, and has nothing to send through it or to tell instances about it.
    features.operators.openshift.io/proxy-aware: "false"
    features.operators.openshift.io/tls-profiles: "false"
    features.operators.openshift.io/token-auth-aws: "false"
    features.operators.openshift.io/token-auth-azure: "false"
    features.operators.openshift.io/token-auth-gcp: "false"
    operator.openshift.io/uninstall-message: >-
      Your databases stay: MySQLClusters, their pods, volumes and Secrets are not removed with the operator, and they go on
      serving, for 30 days at least: then certificates end. Without an operator no lost primary is replaced, and a MySQLCluster that you delete keeps waiting for one.
      Delete the MySQLClusters first if you do not need them any more.
  labels:
    operatorframework.io/arch.amd64: supported
    operatorframework.io/arch.arm64: supported
    operatorframework.io/os.linux: supported
spec:
  displayName: Keelson MySQL Operator
  version: 0.0.0
  maturity: alpha
  # The custom resource definitions have rules with optionalOldSelf, which older API servers drop and then refuse.
  minKubeVersion: 1.30.0
  description: |
    ## About

    The operator runs replicated MySQL: one primary that accepts writes, and replicas that hold each write before the client
    hears that it is committed. When the primary is lost another instance takes over, and no acknowledged write is lost.

    ## What it does today

    * **Replication without loss.** A commit waits for every instance of the in-sync set. One that dies leaves the set, and
      returns when it has caught up.
    * **Failover and planned changes.** A lost primary is replaced by itself. A drained or cordoned node gives its primary up before
      that server stops.
    * **Repair.** A former primary comes back as a replica, without a copy of all its data where that can be avoided.
    * **Adoption.** Deleting a MySQLCluster keeps its volumes by default. One of the same name takes them over again.
    * **Reasons.** Conditions, events and `kubectl mysql why` say what the operator waits for, and what you can do.

    ## What it does not do yet

    * **No backups.** What is said of them in the API is stored, and nothing is made: take your own.
    * **No rolling restarts.** A setting that needs one waits until you restart the instances one by one.
    * Removal of instances and upgrades between MySQL series are refused, with a sentence that says so.

    It was developed and run on MySQL 9.7.4 as built by Debian, and tried on 8.4.2 as built by conda-forge; the official image was not run.
    This is an alpha release: try it with data that you have elsewhere, too.

    ## Prerequisites

    * Kubernetes 1.30 or newer, and a StorageClass. One that can expand volumes lets them grow.
    * Three nodes, if the loss of any of them should leave two copies of your data.

    ## Getting started

    ```yaml
    apiVersion: mysql.keelson.dev/v1
    kind: MySQLCluster
    metadata:
      name: my-cluster
    spec:
      replicas: 3
      version: 9.7.4
      storage:
        size: 10Gi
    ```

    Applications find host, port, user, password and CA in the Secret `my-cluster-app`. The Service `my-cluster-rw` leads to the
    primary, `my-cluster-ro` to replicas that follow it.

    ## Upgrades

    An operator that is replaced restarts no database: instances keep the manager they were started with until their next pod is made.

    ## Links

    * [How failover works](https://github.com/keelson-dev/mysql-operator/blob/main/docs/high-availability.md), and
      [what was tried](https://github.com/keelson-dev/mysql-operator/blob/main/docs/benchmarks.md)
    * [When something is wrong](https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md)
    * [Installing, upgrading and uninstalling with OLM](https://github.com/keelson-dev/mysql-operator/blob/main/docs/installation.md)
  keywords:
  - mysql
  - database
  - sql
  - replication
  - failover
  - high availability
  links:
  - name: Source code
    url: https://github.com/keelson-dev/mysql-operator
  - name: Documentation
    url: https://github.com/keelson-dev/mysql-operator/tree/main/docs
  - name: API reference
    url: https://github.com/keelson-dev/mysql-operator/blob/main/docs/reference/api.md
  maintainers:
  - name: Keelson maintainers
    email: maintainers@keelson.dev
  provider:
    name: Keelson
    url: https://github.com/keelson-dev
  # A conversion webhook, which serves more than one version of the API, belongs to the whole cluster.
  installModes:
  - type: OwnNamespace
    supported: false
  - type: SingleNamespace
    supported: false
  - type: MultiNamespace
    supported: false
  - type: AllNamespaces
    supported: true
