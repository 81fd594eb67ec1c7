# The handwritten part of the operator's catalog entry. `make bundle` adds permissions, examples, descriptors, images
# and the icon (docs/icon.svg).
apiVersion: operators.coreos.com/v1alpha1
kind: ClusterServiceVersion
metadata:
  name: keelson-mysql-operator.v0.0.0
  annotations:
    # The release date. The generator would write the current time, so the bundle would not be reproducible.
    createdAt: "2027-01-10T00:00:00Z"
    capabilities: Auto Pilot
    categories: Database
    certified: "false"
    description: Replicated MySQL on Kubernetes that loses no acknowledged write when the primary is lost.
    repository: https://github.com/keelson-dev/mysql-operator
    support: Keelson community
    operators.operatorframework.io/operator-type: standalone
    operatorframework.io/suggested-namespace: mysql-operator-system
    # All features are set explicitly. `make bundle` sets "disconnected" to true if every image is named by digest.
    features.operators.openshift.io/cnf: "false"
    features.operators.openshift.io/cni: "false"
    features.operators.openshift.io/csi: "false"
    features.operators.openshift.io/fips-compliant: "false"
    # The operator passes its proxy settings to the pods that use an object store.
    features.operators.openshift.io/proxy-aware: "true"
    features.operators.openshift.io/tls-profiles: "false"
    features.operators.openshift.io/token-auth-aws: "false"
    features.operators.openshift.io/token-auth-azure: "false"
    features.operators.openshift.io/token-auth-gcp: "false"
    operator.openshift.io/uninstall-message: >-
      With OLM v0, uninstalling does not remove MySQLClusters, their pods, PVCs, Secrets or backups. The databases keep serving until
      their certificates expire, which takes at least 30 days for those that the operator issues. Without the operator there is no
      failover, no scheduled backup and no change of users, and the deletion of its resources does not complete. If you no longer need
      the MySQLClusters, delete them first. With OLM v1, deleting the ClusterExtension deletes the CRDs and every MySQLCluster, which
      stops the databases. Their PVCs, credential Secrets and backups are kept regardless of deletionPolicy, and are used again when
      you reinstall the operator and apply the same manifests.
  labels:
    operatorframework.io/arch.amd64: supported
    operatorframework.io/arch.arm64: supported
    operatorframework.io/os.linux: supported
spec:
  displayName: Keelson MySQL Operator
  version: 0.0.0
  maturity: alpha
  # The CRDs have rules with optionalOldSelf, which older API servers reject.
  minKubeVersion: 1.30.0
  description: |
    ## About

    The operator runs replicated MySQL: one primary that accepts writes, and replicas that receive each write before it is
    acknowledged to the client. If the primary fails, a replica is promoted and no acknowledged write is lost.

    ## Features

    * **Lossless replication.** A commit waits for every instance in the in-sync set. A failed replica is removed from the set,
      and rejoins when it has caught up.
    * **Automatic failover and switchover.** A failed primary is replaced automatically. When the primary's node is drained or
      cordoned, the operator switches over before the server stops.
    * **Backup and restore.** Physical, logical and incremental backups to S3, Azure, GCS or a PVC, on demand or on a schedule, with retention,
      encryption and scheduled restore drills.
    * **Point-in-time recovery.** Binlogs are archived continuously. Restore to a time or a transaction, in place or into a new
      cluster, with nothing but the bucket.
    * **Undo one mistake.** MySQLTableRestore brings back a table or a database while the cluster serves, and keeps later
      writes.
    * **Users and databases.** MySQLUser and MySQLDatabase manage accounts, grants and schemas. Each user gets a connection
      Secret, and the old password stays valid for a grace period after a change. Namespaces can share a cluster, and a new
      database can be filled from SQL files.
    * **TLS.** The operator issues and renews certificates. The instances can instead present your own certificate, for example
      from cert-manager, and reload it without a restart.
    * **Rolling updates.** A change is tested on one replica first, and is rolled back automatically if it fails.
    * **Upgrades and scaling.** Upgrade from MySQL 8.0 to 8.4 to 9.7, add or remove instances, resize them in place, change the
      StorageClass, or hibernate a cluster.
    * **Repair.** A former primary rejoins as a replica, without a full clone where possible.
    * **Adoption.** Deleting a MySQLCluster retains its PVCs by default. A new cluster with the same name adopts them, unless it asks for another restore.
    * **Read scaling.** Asynchronous read replicas that commits never wait for, and an optional router that keeps sessions open in a switchover.
    * **Monitoring.** Database and query metrics, alerts with runbooks, a dashboard, and an audit trail of every change.
    * **Diagnostics.** Conditions, events and `kubectl mysql why` show what the operator is waiting for and what you can do. A
      crash-looping instance gets a report with its probable cause.
    * **Autopilot.** Within your bounds, it adds and removes read replicas, resizes CPU and memory, tunes InnoDB and moves the
      primary away from a slow disk. It reverts what did not help, and reports queries that have become slower.

    ## Limitations

    * By default, writes block while fewer than two instances are in sync. There is no failover while the operator is down.
    * An upgrade to the next MySQL series can be undone for 24 hours by default, and only with three or more instances.
    * The autopilot follows fixed rules and keeps what measurably helps. It does not search for an optimum, and creates indexes only if you permit it.
    * A MySQLUser cannot have roles, column privileges, `GRANT OPTION` or administrative privileges. Create such accounts with SQL.
    * You can supply the server certificate, but not the cluster's internal CA. Client certificates from your CA are not accepted.

    The operator is tested with Debian's build of MySQL 9.7.4 and conda-forge's build of 8.4.2. The official MySQL image,
    Kubernetes on cgroup v2, OpenShift and OLM v1 have not been tested. This is an alpha release: use it only with data of
    which you have another copy.

    ## Prerequisites

    * Kubernetes 1.30 or newer, and a StorageClass. Volume expansion needs a StorageClass that allows it.
    * Three nodes, so that two copies of the data remain if one node is lost.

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
      resources:
        requests: {cpu: "1", memory: 2Gi}
        limits: {memory: 2Gi}
      backup:
        schedule: "0 2 * * *"
      autopilot:
        mode: Auto
        resources:
          max: {cpu: "2", memory: 4Gi}
        tuning: {}
    ```

    These backups go to a PVC, which is lost with the namespace. For disaster recovery,
    [set up an S3 bucket](https://github.com/keelson-dev/mysql-operator/blob/main/docs/backup.md#set-up).

    **In the OpenShift console, set volume sizes and the autopilot's CPU and memory maxima in the YAML view.** The
    [form](https://github.com/keelson-dev/mysql-operator/blob/main/docs/configuration.md#openshift-console) does not show them, and
    keeps the values above.

    The Secret `my-cluster-app` contains the host, port, user, password and CA for applications. The Service `my-cluster-rw` routes
    to the primary, and `my-cluster-ro` to the replicas.

    ## Upgrades

    Upgrading the operator restarts only the clusters with `updateStrategy.operatorUpgrade: Automatic`, a few at a time.
    Any other instance keeps its instance manager version until its pod is recreated.
    With OLM v0, the operator holds back its next upgrade until the instances have been restarted, so automatic approval is safe.

    ## Uninstalling

    With OLM v0, uninstalling does not remove MySQLClusters, their pods, PVCs, Secrets or backups. The databases keep serving, but
    without failover. Reinstall within 30 days, before certificates expire.

    **With OLM v1, deleting the ClusterExtension deletes the CRDs and every MySQLCluster, which stops the databases.** Their PVCs,
    credential Secrets and backups are kept regardless of `deletionPolicy`, and are used again when you reinstall the operator and
    apply the same manifests.

    ## Links

    * [How failover works](https://github.com/keelson-dev/mysql-operator/blob/main/docs/high-availability.md), and
      [benchmarks](https://github.com/keelson-dev/mysql-operator/blob/main/docs/benchmarks.md)
    * [Troubleshooting](https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md)
    * [Installation](https://github.com/keelson-dev/mysql-operator/blob/main/docs/installation.md) and
      [upgrades](https://github.com/keelson-dev/mysql-operator/blob/main/docs/upgrades.md)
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
  # A conversion webhook is cluster-wide, so only AllNamespaces is supported.
  installModes:
  - type: OwnNamespace
    supported: false
  - type: SingleNamespace
    supported: false
  - type: MultiNamespace
    supported: false
  - type: AllNamespaces
    supported: true
