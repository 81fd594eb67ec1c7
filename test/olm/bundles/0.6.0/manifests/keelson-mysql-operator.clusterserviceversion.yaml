apiVersion: operators.coreos.com/v1alpha1
kind: ClusterServiceVersion
metadata:
  annotations:
    alm-examples: |-
      [
        {
          "apiVersion": "mysql.keelson.dev/v1",
          "kind": "MySQLCluster",
          "metadata": {
            "name": "my-cluster"
          },
          "spec": {
            "autopilot": {
              "mode": "Auto",
              "resources": {
                "max": {
                  "cpu": "2",
                  "memory": "4Gi"
                }
              },
              "tuning": {}
            },
            "backup": {
              "retentionDays": 7,
              "schedule": "0 2 * * *"
            },
            "replicas": 3,
            "resources": {
              "limits": {
                "memory": "2Gi"
              },
              "requests": {
                "cpu": "1",
                "memory": "2Gi"
              }
            },
            "storage": {
              "size": "10Gi"
            },
            "updateStrategy": {
              "operatorUpgrade": "Automatic"
            },
            "version": "9.7.4"
          }
        },
        {
          "apiVersion": "mysql.keelson.dev/v1alpha1",
          "kind": "MySQLCluster",
          "metadata": {
            "name": "my-flat-cluster"
          },
          "spec": {
            "backup": {
              "retentionDays": 7,
              "schedule": "0 2 * * *",
              "storagePath": "s3://my-bucket/my-flat-cluster"
            },
            "replicas": 3,
            "storageSize": "10Gi",
            "version": "9.7.4"
          }
        },
        {
          "apiVersion": "mysql.keelson.dev/v1",
          "kind": "MySQLBackup",
          "metadata": {
            "name": "my-backup"
          },
          "spec": {
            "mysqlClusterRef": {
              "name": "my-cluster"
            },
            "retentionDays": 7
          }
        },
        {
          "apiVersion": "mysql.keelson.dev/v1",
          "kind": "MySQLBackupSchedule",
          "metadata": {
            "name": "my-cluster-nightly"
          },
          "spec": {
            "mysqlClusterRef": {
              "name": "my-cluster"
            },
            "retention": 7,
            "schedule": "0 2 * * *",
            "timeZone": "Etc/UTC"
          }
        },
        {
          "apiVersion": "mysql.keelson.dev/v1",
          "kind": "MySQLDatabase",
          "metadata": {
            "name": "shop"
          },
          "spec": {
            "characterSet": "utf8mb4",
            "mysqlClusterRef": {
              "name": "my-cluster"
            }
          }
        },
        {
          "apiVersion": "mysql.keelson.dev/v1",
          "kind": "MySQLRestore",
          "metadata": {
            "name": "my-restore"
          },
          "spec": {
            "backupRef": {
              "name": "my-backup"
            },
            "mysqlClusterRef": {
              "name": "cluster-to-overwrite"
            }
          }
        },
        {
          "apiVersion": "mysql.keelson.dev/v1",
          "kind": "MySQLTableRestore",
          "metadata": {
            "name": "my-table-restore"
          },
          "spec": {
            "backupRef": {
              "name": "my-backup"
            },
            "mysqlClusterRef": {
              "name": "my-cluster"
            },
            "objects": [
              {
                "asTable": "invoices_restored",
                "database": "app",
                "table": "invoices"
              }
            ]
          }
        },
        {
          "apiVersion": "mysql.keelson.dev/v1",
          "kind": "MySQLUser",
          "metadata": {
            "name": "shop-api"
          },
          "spec": {
            "grants": [
              {
                "database": "shop",
                "privileges": [
                  "SELECT",
                  "INSERT",
                  "UPDATE",
                  "DELETE"
                ]
              }
            ],
            "maxConnections": 50,
            "mysqlClusterRef": {
              "name": "my-cluster"
            }
          }
        }
      ]
    capabilities: Auto Pilot
    categories: Database
    certified: "false"
    containerImage: ghcr.io/keelson-dev/mysql-operator:v0.6.0
    createdAt: "2027-01-10T00:00:00Z"
    description: Replicated MySQL on Kubernetes that loses no acknowledged write when
      the primary is lost.
    features.operators.openshift.io/cnf: "false"
    features.operators.openshift.io/cni: "false"
    features.operators.openshift.io/csi: "false"
    features.operators.openshift.io/disconnected: "false"
    features.operators.openshift.io/fips-compliant: "false"
    features.operators.openshift.io/proxy-aware: "true"
    features.operators.openshift.io/tls-profiles: "false"
    features.operators.openshift.io/token-auth-aws: "false"
    features.operators.openshift.io/token-auth-azure: "false"
    features.operators.openshift.io/token-auth-gcp: "false"
    operator.openshift.io/uninstall-message: With OLM v0, uninstalling does not remove
      MySQLClusters, their pods, PVCs, Secrets or backups. The databases keep serving
      until their certificates expire, which takes at least 30 days for those that
      the operator issues. Without the operator there is no failover, no scheduled
      backup and no change of users, and the deletion of its resources does not complete.
      If you no longer need the MySQLClusters, delete them first. With OLM v1, deleting
      the ClusterExtension deletes the CRDs and every MySQLCluster, which stops the
      databases. Their PVCs, credential Secrets and backups are kept regardless of
      deletionPolicy, and are used again when you reinstall the operator and apply
      the same manifests.
    operatorframework.io/initialization-resource: '{"apiVersion":"mysql.keelson.dev/v1","kind":"MySQLCluster","metadata":{"name":"my-cluster"},"spec":{"autopilot":{"mode":"Auto","resources":{"max":{"cpu":"2","memory":"4Gi"}},"tuning":{}},"backup":{"retentionDays":7,"schedule":"0
      2 * * *"},"replicas":3,"resources":{"limits":{"memory":"2Gi"},"requests":{"cpu":"1","memory":"2Gi"}},"storage":{"size":"10Gi"},"updateStrategy":{"operatorUpgrade":"Automatic"},"version":"9.7.4"}}'
    operatorframework.io/suggested-namespace: mysql-operator-system
    operators.operatorframework.io/builder: operator-sdk-v1.42.2
    operators.operatorframework.io/operator-type: standalone
    operators.operatorframework.io/project_layout: go.kubebuilder.io/v4
    repository: https://github.com/keelson-dev/mysql-operator
    support: Keelson community
  labels:
    operatorframework.io/arch.amd64: supported
    operatorframework.io/arch.arm64: supported
    operatorframework.io/os.linux: supported
  name: keelson-mysql-operator.v0.6.0
spec:
  apiservicedefinitions: {}
  customresourcedefinitions:
    owned:
    - description: MySQLBackup is one backup of a MySQLCluster. By default, deleting
        the object does not delete the stored data.
      displayName: MySQL Backup
      kind: MySQLBackup
      name: mysqlbackups.mysql.keelson.dev
      resources:
      - kind: Event
        name: ""
        version: v1
      - kind: Job
        name: ""
        version: v1
      - kind: Pod
        name: ""
        version: v1
      specDescriptors:
      - description: mysqlClusterRef names the cluster to back up. It is immutable.
        displayName: Cluster
        path: mysqlClusterRef
      - displayName: MySQLCluster
        path: mysqlClusterRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:mysql.keelson.dev:v1:MySQLCluster
      - description: backupType is full, or incremental for the binlogs since the
          newest backup in the same path.
        displayName: Type
        path: backupType
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:select:full
        - urn:alm:descriptor:com.tectonic.ui:select:incremental
      - description: method of a full backup.
        displayName: Method
        path: method
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:select:Physical
        - urn:alm:descriptor:com.tectonic.ui:select:Logical
        - urn:alm:descriptor:com.tectonic.ui:select:VolumeSnapshot
      - description: |-
          retentionDays is how long the backup is kept. It is kept longer while it is the last full backup, or while
          an incremental backup or the recoverable range depends on it.
        displayName: Retention in days
        path: retentionDays
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:number
      - description: |-
          backupPath is where the backup is stored: s3://BUCKET/PREFIX, azure://CONTAINER/PREFIX, gs://BUCKET/PREFIX,
          local://PVC/PATH or nfs://SERVER/PATH.
        displayName: Path
        path: backupPath
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: |-
          replicas is the number of copies: the first in backupPath, the others in additionalPaths, in order. The default
          is one copy for each path.
        displayName: Copies
        path: replicas
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:number
      - description: additionalPaths are the locations of further copies. All paths
          of one scheme use the same Secret.
        displayName: Additional paths
        path: additionalPaths
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: retries is how often a failed attempt is repeated, after 5 s,
          10 s, 20 s and so on.
        displayName: Retries
        path: retries
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:number
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          deletionPolicy Delete deletes the stored data with this object. It is ignored while the namespace or the CRD is
          being deleted, for the last full backup, and for the parent of an incremental backup.
        displayName: Deletion policy
        path: deletionPolicy
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:select:Retain
        - urn:alm:descriptor:com.tectonic.ui:select:Delete
      - description: volumeSnapshotClassName is the class for the method VolumeSnapshot.
          The default is the cluster's.
        displayName: Snapshot class
        path: volumeSnapshotClassName
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          s3SecretRef names the Secret for s3://, azure:// and gs:// paths. The defaults are s3-credentials (with the keys
          AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY), azure-credentials (AZURE_STORAGE_ACCOUNT and AZURE_STORAGE_KEY) and
          gcs-credentials (credentials.json). Further keys set the endpoint, the encryption and the storage class.
        displayName: Storage credentials
        path: s3SecretRef
      - displayName: Secret
        path: s3SecretRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      - description: |-
          encryptionSecretRef names a Secret whose key "identity" holds one or more age identities. Data is encrypted
          with the first and decrypted with any of them. Keep a copy outside Kubernetes: it is required for a restore.
        displayName: Encryption key
        path: encryptionSecretRef
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - displayName: Secret
        path: encryptionSecretRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      - description: |-
          serviceAccountName enables workload identity: backup pods run with this ServiceAccount and use its cloud
          identity. The Secret then needs no key, and only an azure:// path needs the Secret, for the account's name.
        displayName: Service account
        path: serviceAccountName
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:ServiceAccount
        - urn:alm:descriptor:com.tectonic.ui:advanced
      statusDescriptors:
      - description: phase is Pending, Running, Completed or Failed.
        displayName: Phase
        path: phase
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.phase
      - description: completionTime is when the backup completed or failed.
        displayName: Completed
        path: completionTime
        x-descriptors:
        - urn:alm:descriptor:timestamp
      - description: backupPath is the storage path of the first copy.
        displayName: Path
        path: backupPath
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: size is the stored size of one copy, for example 312Mi. For a
          snapshot, it is the size of the volume.
        displayName: Size
        path: size
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: conditions are Complete, Expired once the data is no longer stored,
          and Suspect if its donor has differed.
        displayName: Conditions
        path: conditions
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.conditions
      version: v1
    - description: MySQLBackupSchedule takes full backups of a MySQLCluster, or dumps
        of an external MySQL server, on a schedule.
      displayName: MySQL Backup Schedule
      kind: MySQLBackupSchedule
      name: mysqlbackupschedules.mysql.keelson.dev
      resources:
      - kind: Event
        name: ""
        version: v1
      - kind: Job
        name: ""
        version: v1
      - kind: MySQLBackup
        name: ""
        version: v1
      specDescriptors:
      - description: schedule in cron format, for example "0 2 * * *". Runs never
          overlap. After missed runs, one run is made up.
        displayName: Schedule
        path: schedule
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: timeZone of the schedule, for example Europe/Berlin. The default
          is UTC.
        displayName: Time zone
        path: timeZone
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: suspend stops new runs. A run in progress continues.
        displayName: Suspend
        path: suspend
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:booleanSwitch
      - description: |-
          retention is the number of successful backups to keep. If it is not set, backups are kept for the cluster's
          retentionDays, or for 7 days.
        displayName: Backups to keep
        path: retention
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:number
      - description: mysqlClusterRef names the cluster to back up. It is immutable.
        displayName: Cluster
        path: mysqlClusterRef
      - displayName: MySQLCluster
        path: mysqlClusterRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:mysql.keelson.dev:v1:MySQLCluster
      - description: databaseHost is the host name or IP address of an external server.
        displayName: External host
        path: databaseHost
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: s3Bucket is the bucket for the backups. With s3Prefix it is another
          way to write an s3:// backupPath.
        displayName: S3 bucket
        path: s3Bucket
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: backupPath is where the backups are stored. For a cluster, the
          default is its storagePath.
        displayName: Path
        path: backupPath
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: method for a cluster. The default is the cluster's. An external
          server always gets a logical backup.
        displayName: Method
        path: method
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:select:Physical
        - urn:alm:descriptor:com.tectonic.ui:select:Logical
        - urn:alm:descriptor:com.tectonic.ui:select:VolumeSnapshot
      - description: databasePort is the port of the external server. The default
          is 3306.
        displayName: External port
        path: databasePort
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:number
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: databaseName is the database to dump. The default is every database
          except MySQL's system schemas.
        displayName: External database
        path: databaseName
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: databaseUser is the account on the external server. The default
          is root.
        displayName: External user
        path: databaseUser
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: passwordSecretRef selects the password of databaseUser. The default
          is the key password of the Secret db-secret.
        displayName: External password
        path: passwordSecretRef
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - displayName: Secret
        path: passwordSecretRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      - description: tls configures the connection to the external server.
        displayName: External TLS
        path: tls
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: image provides mysqldump for an external server. The default
          is the operator's default MySQL image.
        displayName: Client image
        path: image
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: s3Prefix is the key prefix in s3Bucket.
        displayName: S3 prefix
        path: s3Prefix
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: volumeSnapshotClassName is the class for the method VolumeSnapshot.
          The default is the cluster's.
        displayName: Snapshot class
        path: volumeSnapshotClassName
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          s3SecretRef names the Secret for s3://, azure:// and gs:// paths. The defaults are s3-credentials (with the keys
          AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY), azure-credentials (AZURE_STORAGE_ACCOUNT and AZURE_STORAGE_KEY) and
          gcs-credentials (credentials.json). Further keys set the endpoint, the encryption and the storage class.
        displayName: Storage credentials
        path: s3SecretRef
      - displayName: Secret
        path: s3SecretRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      - description: |-
          encryptionSecretRef names a Secret whose key "identity" holds one or more age identities. Data is encrypted
          with the first and decrypted with any of them. Keep a copy outside Kubernetes: it is required for a restore.
        displayName: Encryption key
        path: encryptionSecretRef
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - displayName: Secret
        path: encryptionSecretRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      - description: |-
          serviceAccountName enables workload identity: backup pods run with this ServiceAccount and use its cloud
          identity. The Secret then needs no key, and only an azure:// path needs the Secret, for the account's name.
        displayName: Service account
        path: serviceAccountName
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:ServiceAccount
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: caSecretRef names a Secret whose key ca.crt holds the CA certificate
          of the server.
        displayName: CA certificate
        path: tls.caSecretRef
      - displayName: Secret
        path: tls.caSecretRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      statusDescriptors:
      - description: lastBackupTime is when the most recent successful backup completed.
        displayName: Last backup
        path: lastBackupTime
        x-descriptors:
        - urn:alm:descriptor:timestamp
      - description: lastBackupStatus is the phase of the most recent run.
        displayName: Last status
        path: lastBackupStatus
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.phase
      - description: nextBackupTime is when the next run starts. It is absent while
          the schedule is suspended.
        displayName: Next backup
        path: nextBackupTime
        x-descriptors:
        - urn:alm:descriptor:timestamp
      - description: conditions are Scheduled and BackedUp.
        displayName: Conditions
        path: conditions
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.conditions
      version: v1
    - description: |-
        MySQLCluster is a replicated MySQL cluster: one primary that accepts writes, and semi-synchronous replicas that
        receive each write before it is acknowledged to the client.
      displayName: MySQL Cluster
      kind: MySQLCluster
      name: mysqlclusters.mysql.keelson.dev
      resources:
      - kind: ConfigMap
        name: ""
        version: v1
      - kind: Deployment
        name: ""
        version: v1
      - kind: EndpointSlice
        name: ""
        version: v1
      - kind: Event
        name: ""
        version: v1
      - kind: HorizontalPodAutoscaler
        name: ""
        version: v2
      - kind: Job
        name: ""
        version: v1
      - kind: NetworkPolicy
        name: ""
        version: v1
      - kind: PersistentVolumeClaim
        name: ""
        version: v1
      - kind: Pod
        name: ""
        version: v1
      - kind: PodDisruptionBudget
        name: ""
        version: v1
      - kind: Secret
        name: ""
        version: v1
      - kind: Service
        name: ""
        version: v1
      - kind: ServiceAccount
        name: ""
        version: v1
      - kind: StatefulSet
        name: ""
        version: v1
      specDescriptors:
      - description: |-
          replicas is the number of instances, including the primary: 1 to 9, default 3. Lowering it deletes instances and
          their PVCs. With three instances and the default settings, the cluster keeps accepting writes after losing one. If
          it loses two, writes stop until a second instance is in sync again. See docs/high-availability.md for the durability
          guarantees and their exceptions.
        displayName: Instances
        path: replicas
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:podCount
      - description: |-
          version is the MySQL version, of series 8.0 (from 8.0.32), 8.4 or 9.7, for example 9.7.4. It selects the image
          docker.io/library/mysql:<version>, unless the operator is configured with another repository. Either version or
          image is required. An existing cluster can be upgraded one series at a time; see docs/upgrades.md.
        displayName: MySQL version
        path: version
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: storage configures the data volume of each instance.
        displayName: Storage
        path: storage
      - description: |-
          maxSize enables automatic expansion, for example 100Gi: a volume that is 80% full grows by 50%, up to this size. It
          must be between size and 1Pi, and the StorageClass must allow expansion. If it is unset, a volume grows only when
          size is increased.
        displayName: Maximum size for automatic expansion
        path: storage.maxSize
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: |-
          size is the requested size of each volume, from 512Mi to 1Pi, for example 10Gi. It can be increased if the
          StorageClass allows expansion. If it is decreased, the instances are re-cloned onto smaller volumes one at a time,
          provided that the data fits.
        displayName: Size of each volume
        path: storage.size
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: |-
          storageClassName is the StorageClass of the volumes. If it is unset, the default StorageClass is used. If it is
          changed to another name, the instances are re-cloned onto new volumes one at a time.
        displayName: Storage class
        path: storage.storageClassName
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:StorageClass
      - description: |-
          resources are the compute resources of the mysql container. The operator derives innodb_buffer_pool_size and related
          settings from the memory limit, which must be at least 512Mi.
        displayName: Resources
        path: resources
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:resourceRequirements
      - description: mysql configures the MySQL server.
        displayName: MySQL settings
        path: mysql
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: backup configures scheduled backups and the binlog archive for
          point-in-time recovery.
        displayName: Backup
        path: backup
      - description: bootstrap configures the initial data of a new cluster. It cannot
          be changed later.
        displayName: Bootstrap
        path: bootstrap
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          import moves a running MySQL server into this cluster. It requires bootstrap.recovery.import. Remove it when the
          old server is retired.
        displayName: Import
        path: import
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: initialSQL names SQL files that run once in the application's
          database, if it is empty.
        displayName: Initial SQL
        path: initialSQL
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: sites pairs this cluster with one in another Kubernetes cluster
          or region. One of them is a read-only standby.
        displayName: Sites
        path: sites
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: autopilot configures automatic scaling and tuning. By default
          it only recommends. See docs/autopilot.md.
        displayName: Autopilot
        path: autopilot
      - description: |-
          readReplicas is the number of asynchronous replicas that serve reads through the Service <name>-ro, from 0 to 8.
          They are additional to replicas. Commits never wait for them, and they are never promoted. Lowering the number
          deletes read replicas and their PVCs. See docs/read-replicas.md.
        displayName: Read replicas
        path: readReplicas
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:podCount
      - description: replication configures write durability and replica lag.
        displayName: Replication
        path: replication
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: failover configures how a failed primary is replaced.
        displayName: Failover
        path: failover
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          switchover configures planned primary changes, which happen on request, when the primary's node is cordoned, or when
          its pod is deleted or evicted.
        displayName: Switchover
        path: switchover
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: placement configures pod scheduling.
        displayName: Placement
        path: placement
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: podTemplate overrides parts of the instances' pods.
        displayName: Pod template
        path: podTemplate
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          image is a container image to use instead of the one that version selects. It must have mysqld, mysql,
          mysqldump, sh and cat on PATH and be able to run as any non-root user.
        displayName: Image
        path: image
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: imagePullSecrets lists up to 8 Secrets in the same namespace
          for pulling the image.
        displayName: Image pull secrets
        path: imagePullSecrets
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - displayName: Secret
        path: imagePullSecrets[0].name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      - description: |-
          allowedNamespaces lets MySQLUsers and MySQLDatabases in other namespaces refer to this cluster. By default none may.
          When a namespace is no longer selected, its accounts are locked and their sessions are ended; its data stays.
        displayName: Allowed namespaces
        path: allowedNamespaces
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          deletionPolicy determines what happens to the PVCs and the Secrets <name>-internal and <name>-app when the
          MySQLCluster is deleted. Retain (the default) keeps them, and a new MySQLCluster with the same name adopts them.
          Delete deletes them. BackupThenDelete takes a final backup first, and falls back to Retain if that fails.
        displayName: Deletion policy
        path: deletionPolicy
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:select:Retain
        - urn:alm:descriptor:com.tectonic.ui:select:Delete
        - urn:alm:descriptor:com.tectonic.ui:select:BackupThenDelete
      - description: |-
          deletionProtection rejects requests to delete the MySQLCluster, and holds back the deletion of its data PVCs and of
          the default backup PVC.
        displayName: Deletion protection
        path: deletionProtection
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:booleanSwitch
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: hibernate stops all instances and keeps their PVCs. Set it to
          false to start them again.
        displayName: Hibernate
        path: hibernate
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:booleanSwitch
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: inheritedMetadata is added to every object that the operator
          creates for the cluster.
        displayName: Inherited labels and annotations
        path: inheritedMetadata
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: monitoring configures metrics, alerts and the slow query log.
        displayName: Monitoring
        path: monitoring
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: networkPolicy configures who may connect to the instances.
        displayName: Network policy
        path: networkPolicy
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          router adds pods that keep sessions open through switchovers and updates, close those of a failed instance, and
          balance reads. Removing it deletes them.
        displayName: Router
        path: router
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: secretTemplate adds keys, labels and annotations to the application's
          Secret, <name>-app.
        displayName: Secret template
        path: secretTemplate
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: services configures the Services <name>-rw and <name>-ro.
        displayName: Services
        path: services
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: tls configures TLS for client connections.
        displayName: TLS
        path: tls
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: updateStrategy configures how changes to the spec are applied
          to running instances.
        displayName: Update strategy
        path: updateStrategy
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          s3SecretRef names the Secret for s3://, azure:// and gs:// paths. The defaults are s3-credentials (with the keys
          AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY), azure-credentials (AZURE_STORAGE_ACCOUNT and AZURE_STORAGE_KEY) and
          gcs-credentials (credentials.json). Further keys set the endpoint, the encryption and the storage class.
        displayName: Storage credentials
        path: backup.s3SecretRef
      - displayName: Secret
        path: backup.s3SecretRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      - description: |-
          s3SecretRef names the Secret for s3://, azure:// and gs:// paths. The defaults are s3-credentials (with the keys
          AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY), azure-credentials (AZURE_STORAGE_ACCOUNT and AZURE_STORAGE_KEY) and
          gcs-credentials (credentials.json). Further keys set the endpoint, the encryption and the storage class.
        displayName: Storage credentials
        path: bootstrap.recovery.s3SecretRef
      - displayName: Secret
        path: bootstrap.recovery.s3SecretRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      - description: secretRef names a Secret with files, in the namespace of this
          object.
        displayName: Secret with SQL files
        path: initialSQL.secretRef
      - displayName: Secret
        path: initialSQL.secretRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      - description: |-
          s3SecretRef names the Secret for s3://, azure:// and gs:// paths. The defaults are s3-credentials (with the keys
          AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY), azure-credentials (AZURE_STORAGE_ACCOUNT and AZURE_STORAGE_KEY) and
          gcs-credentials (credentials.json). Further keys set the endpoint, the encryption and the storage class.
        displayName: Storage credentials
        path: sites.peers[0].archive.s3SecretRef
      - displayName: Secret
        path: sites.peers[0].archive.s3SecretRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      - description: |-
          encryptionSecretRef names a Secret whose key "identity" holds one or more age identities. Data is encrypted
          with the first and decrypted with any of them. Keep a copy outside Kubernetes: it is required for a restore.
        displayName: Encryption key
        path: backup.encryptionSecretRef
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - displayName: Secret
        path: backup.encryptionSecretRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      - description: |-
          encryptionSecretRef names a Secret whose key "identity" holds one or more age identities. Data is encrypted
          with the first and decrypted with any of them. Keep a copy outside Kubernetes: it is required for a restore.
        displayName: Encryption key
        path: bootstrap.recovery.encryptionSecretRef
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - displayName: Secret
        path: bootstrap.recovery.encryptionSecretRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      - description: |-
          encryptionSecretRef names a Secret whose key "identity" holds one or more age identities. Data is encrypted
          with the first and decrypted with any of them. Keep a copy outside Kubernetes: it is required for a restore.
        displayName: Encryption key
        path: sites.peers[0].archive.encryptionSecretRef
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - displayName: Secret
        path: sites.peers[0].archive.encryptionSecretRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      - description: |-
          serviceAccountName enables workload identity: backup pods run with this ServiceAccount and use its cloud
          identity. The Secret then needs no key, and only an azure:// path needs the Secret, for the account's name.
        displayName: Service account
        path: backup.serviceAccountName
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:ServiceAccount
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          serviceAccountName enables workload identity: backup pods run with this ServiceAccount and use its cloud
          identity. The Secret then needs no key, and only an azure:// path needs the Secret, for the account's name.
        displayName: Service account
        path: bootstrap.recovery.serviceAccountName
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:ServiceAccount
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          serviceAccountName enables workload identity: backup pods run with this ServiceAccount and use its cloud
          identity. The Secret then needs no key, and only an azure:// path needs the Secret, for the account's name.
        displayName: Service account
        path: sites.peers[0].archive.serviceAccountName
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:ServiceAccount
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: secretKeyRef takes the value from a Secret when a pod starts.
        displayName: Value from a Secret
        path: backup.pods.env[0].secretKeyRef
      - displayName: Secret
        path: backup.pods.env[0].secretKeyRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      - description: backupRef names a completed MySQLBackup to start from.
        displayName: Backup
        path: bootstrap.recovery.backupRef
      - displayName: MySQLBackup
        path: bootstrap.recovery.backupRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:mysql.keelson.dev:v1:MySQLBackup
      - description: |-
          phase is how far the import may go. Check only examines the source. Follow (the default) also copies, follows and
          verifies it. Cutover then makes the source read-only and opens the cluster for writes.
        displayName: Phase
        path: import.phase
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:select:Check
        - urn:alm:descriptor:com.tectonic.ui:select:Follow
        - urn:alm:descriptor:com.tectonic.ui:select:Cutover
      - description: secretRef names a Secret with the keys username and password.
        displayName: Account on the source
        path: import.source.secretRef
      - displayName: Secret
        path: import.source.secretRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      - description: caSecretRef names a Secret whose key ca.crt holds the CA certificate
          of the server.
        displayName: CA certificate
        path: import.source.tls.caSecretRef
      - displayName: Secret
        path: import.source.tls.caSecretRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      - description: |-
          secretRef names the link Secret. Its entry "key" has at least 32 random characters, and is the same at both sites.
          Whoever has it can read all data.
        displayName: Link Secret
        path: sites.peers[0].stream.secretRef
      - displayName: Secret
        path: sites.peers[0].stream.secretRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      - description: |-
          secretRef names a Secret in the same namespace with the certificate that the instances present to clients, for
          example one that cert-manager writes. It has the keys tls.crt and tls.key, and optionally ca.crt. Setting, renewing
          and removing the certificate restarts nothing. By default the operator issues the certificate. See docs/tls.md.
        displayName: Server certificate
        path: tls.secretRef
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - displayName: Secret
        path: tls.secretRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      statusDescriptors:
      - description: |-
          phase summarizes the conditions for display: Pending, Initializing, Running, Degraded, Unavailable, Hibernating,
          Hibernated, Waking or Deleting. Use the conditions for automation.
        displayName: Phase
        path: phase
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.phase
      - description: |-
          primary is the name of the primary instance, copied from ha.primary. It can follow a change two seconds
          later, because reopening the cluster comes first.
        displayName: Primary
        path: primary
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: readyReplicas is the number of instances that are Ready.
        displayName: Ready instances
        path: readyReplicas
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: replicas is the number of instances that exist (for /scale).
        displayName: Instances
        path: replicas
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: |-
          conditions are the cluster's conditions: Ready, Available, Durable, Progressing, UpToDate and others. See
          docs/reference/conditions.md.
        displayName: Conditions
        path: conditions
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.conditions
      - description: sites is the state of spec.sites.
        displayName: Sites
        path: sites
      version: v1
    - description: |-
        MySQLCluster is a replicated MySQL cluster: one primary that accepts writes, and semi-synchronous replicas that
        receive each write before it is acknowledged to the client. Version v1 of the same object has all settings.

        A validation rule prevents clients from removing status.v1, on which failover depends.
      displayName: MySQL Cluster (flat)
      kind: MySQLCluster
      name: mysqlclusters.mysql.keelson.dev
      resources:
      - kind: ConfigMap
        name: ""
        version: v1
      - kind: Event
        name: ""
        version: v1
      - kind: NetworkPolicy
        name: ""
        version: v1
      - kind: PersistentVolumeClaim
        name: ""
        version: v1
      - kind: Pod
        name: ""
        version: v1
      - kind: PodDisruptionBudget
        name: ""
        version: v1
      - kind: Secret
        name: ""
        version: v1
      - kind: Service
        name: ""
        version: v1
      - kind: ServiceAccount
        name: ""
        version: v1
      - kind: StatefulSet
        name: ""
        version: v1
      specDescriptors:
      - description: |-
          replicas is the number of instances, including the primary: 1 to 9, default 3. Lowering it deletes instances and
          their PVCs. With three instances and the default settings, the cluster keeps accepting writes after losing one. If
          it loses two, writes stop until a second instance is in sync again.
        displayName: Instances
        path: replicas
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:podCount
      - description: |-
          version is the MySQL version, of series 8.0 (from 8.0.32), 8.4 or 9.7, for example 9.7.4. It selects the image
          docker.io/library/mysql:<version>, unless the operator is configured with another repository. An existing cluster
          can be upgraded one series at a time. The field is unset only if the v1 object has an image instead; setting it
          replaces that image.
        displayName: MySQL version
        path: version
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: |-
          storageSize is the size of each instance's volume, from 512Mi to 1Pi, for example 10Gi. It can be increased if the
          StorageClass allows expansion. If it is decreased, the instances are re-cloned onto smaller volumes.
        displayName: Size of each volume
        path: storageSize
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: |-
          backup enables backups and the binlog archive for point-in-time recovery. Version v1 has more settings, such as
          the S3 Secret and encryption. They are kept when this field is changed, and removed with it.
        displayName: Backup
        path: backup
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      statusDescriptors:
      - description: 'phase is a summary of the conditions: Pending, Initializing,
          Running or Failed.'
        displayName: Phase
        path: phase
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.phase
      - description: masterNode is the name of the primary's pod.
        displayName: Primary
        path: masterNode
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: readyReplicas is the number of instances that are Ready.
        displayName: Ready instances
        path: readyReplicas
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: conditions are the cluster's conditions, as in v1.
        displayName: Conditions
        path: conditions
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.conditions
      version: v1alpha1
    - description: |-
        MySQLDatabase is a database in a MySQLCluster. A database that already exists is adopted with its data if the
        cluster is in the same namespace.
      displayName: MySQL Database
      kind: MySQLDatabase
      name: mysqldatabases.mysql.keelson.dev
      resources:
      - kind: Event
        name: ""
        version: v1
      specDescriptors:
      - description: mysqlClusterRef names the cluster. It is immutable.
        displayName: Cluster
        path: mysqlClusterRef
      - displayName: MySQLCluster
        path: mysqlClusterRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:mysql.keelson.dev:v1:MySQLCluster
      - description: |-
          name of the database in MySQL. The default is the name of this object. It is immutable, and cannot be that of a
          MySQL system schema.
        displayName: Database name
        path: name
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: |-
          characterSet is the default character set of new tables, for example utf8mb4. A change does not convert existing
          tables. If neither it nor collation is set, a new database gets the server's default.
        displayName: Character set
        path: characterSet
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: collation is the default collation of new tables, for example
          utf8mb4_bin. It must belong to characterSet.
        displayName: Collation
        path: collation
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: deletionPolicy determines whether deleting this object drops
          the database and its data. The default is Retain.
        displayName: Deletion policy
        path: deletionPolicy
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:select:Retain
        - urn:alm:descriptor:com.tectonic.ui:select:Delete
      - description: initialSQL names SQL files that run once in the database, if
          it is empty.
        displayName: Initial SQL
        path: initialSQL
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: secretRef names a Secret with files, in the namespace of this
          object.
        displayName: Secret with SQL files
        path: initialSQL.secretRef
      - displayName: Secret
        path: initialSQL.secretRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      statusDescriptors:
      - description: name of the database or user in MySQL.
        displayName: Name in MySQL
        path: name
        x-descriptors:
        - urn:alm:descriptor:text
      - description: conditions holds the condition Ready, and possibly DatabaseMissing,
          DatabaseShared or InitialSQLApplied.
        displayName: Conditions
        path: conditions
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.conditions
      - description: characterSet is the default character set of the database.
        displayName: Character set
        path: characterSet
        x-descriptors:
        - urn:alm:descriptor:text
      - description: collation is the default collation of the database.
        displayName: Collation
        path: collation
        x-descriptors:
        - urn:alm:descriptor:text
      version: v1
    - description: |-
        MySQLRestore replaces the data of an existing MySQLCluster with an earlier state. The cluster keeps running until
        the restored data has been verified in a temporary volume. Deleting the object before then cancels the restore.
      displayName: MySQL Restore
      kind: MySQLRestore
      name: mysqlrestores.mysql.keelson.dev
      resources:
      - kind: Event
        name: ""
        version: v1
      - kind: Job
        name: ""
        version: v1
      - kind: Pod
        name: ""
        version: v1
      specDescriptors:
      - description: mysqlClusterRef names the cluster whose data is replaced.
        displayName: Cluster
        path: mysqlClusterRef
      - displayName: MySQLCluster
        path: mysqlClusterRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:mysql.keelson.dev:v1:MySQLCluster
      - description: |-
          backupRef names a completed MySQLBackup to start from. By default, the newest backup in the cluster's storage
          path that fits the target is used.
        displayName: Backup
        path: backupRef
      - displayName: MySQLBackup
        path: backupRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:mysql.keelson.dev:v1:MySQLBackup
      - description: target is the point to restore. The default is the end of backupRef,
          or the latest point of the storage path.
        displayName: Target
        path: target
      statusDescriptors:
      - description: phase is Pending, Running, Completed or Failed.
        displayName: Phase
        path: phase
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.phase
      - description: gtidSet is the set of transactions in the restored data.
        displayName: GTID set
        path: gtidSet
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: conditions has the condition Complete.
        displayName: Conditions
        path: conditions
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.conditions
      version: v1
    - description: |-
        MySQLTableRestore copies tables or databases from an earlier state of a MySQLCluster into the running cluster.
        It never overwrites, and clients keep working. Deleting the object cancels the restore.
      displayName: MySQL Table Restore
      kind: MySQLTableRestore
      name: mysqltablerestores.mysql.keelson.dev
      resources:
      - kind: Event
        name: ""
        version: v1
      - kind: Job
        name: ""
        version: v1
      - kind: Pod
        name: ""
        version: v1
      specDescriptors:
      - description: mysqlClusterRef names the cluster that receives the tables.
        displayName: Cluster
        path: mysqlClusterRef
      - displayName: MySQLCluster
        path: mysqlClusterRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:mysql.keelson.dev:v1:MySQLCluster
      - description: objects are the tables and databases to restore. All their tables
          appear at the same moment.
        displayName: Tables and databases
        path: objects
      - description: |-
          backupRef names a completed MySQLBackup to start from. By default, the newest backup in the cluster's storage
          path that fits the target is used.
        displayName: Backup
        path: backupRef
      - displayName: MySQLBackup
        path: backupRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:mysql.keelson.dev:v1:MySQLBackup
      - description: target is the point to restore. The default is the end of backupRef,
          or the latest point of the storage path.
        displayName: Target
        path: target
      - description: |-
          shareWith names the tenants' namespaces that may gain access to the restored data. The restore fails if any other
          tenant could read a copy but not its original.
        displayName: Share with namespaces
        path: shareWith
      statusDescriptors:
      - description: phase is Pending, Running, Completed or Failed.
        displayName: Phase
        path: phase
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.phase
      - description: |-
          pendingSQL creates what the restore has left out, such as the triggers and foreign keys of a table that has another
          name. Review it before you run it.
        displayName: Pending SQL
        path: pendingSQL
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: conditions has the condition Complete.
        displayName: Conditions
        path: conditions
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.conditions
      version: v1
    - description: |-
        MySQLUser is an account in a MySQLCluster. The operator writes its connection details to a Secret with the name of
        this object. An account that already exists is adopted if the cluster is in the same namespace: its password and
        privileges are replaced.
      displayName: MySQL User
      kind: MySQLUser
      name: mysqlusers.mysql.keelson.dev
      resources:
      - kind: Event
        name: ""
        version: v1
      - kind: Secret
        name: ""
        version: v1
      specDescriptors:
      - description: mysqlClusterRef names the cluster. It is immutable.
        displayName: Cluster
        path: mysqlClusterRef
      - displayName: MySQLCluster
        path: mysqlClusterRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:mysql.keelson.dev:v1:MySQLCluster
      - description: |-
          name of the user in MySQL. The default is the name of this object. It is immutable, and cannot contain a colon or
          whitespace. The application's account of the cluster is not allowed.
        displayName: User name
        path: name
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: host is the host part of the account, for example 10.0.0.0/8
          or 10.1.%. The default is %, any host. It is immutable.
        displayName: Host
        path: host
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: |-
          grants are all privileges of the account. Any other privilege or role is revoked, except those that MySQL gives to
          the creator of a routine. The connection Secret has the first application database that they name.
        displayName: Grants
        path: grants
      - description: |-
          maxConnections limits the simultaneous connections of the account on each instance. The default, 0, applies the
          server's max_user_connections.
        displayName: Maximum connections
        path: maxConnections
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:number
      - description: |-
          passwordSecretRef selects the password. By default the operator generates one and stores it in the Secret
          <name>-generated-password.
        displayName: Password Secret
        path: passwordSecretRef
      - displayName: Secret
        path: passwordSecretRef.name
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      - description: |-
          passwordGracePeriod is how long the previous password stays valid after the connection Secret has received a new
          one, from 0s to 720h. The default is 1h. A further password change waits until this period has ended.
        displayName: Password grace period
        path: passwordGracePeriod
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      - description: |-
          deletionPolicy determines whether deleting this object drops the account and deletes the Secrets that the operator
          wrote for it. The default is Delete.
        displayName: Deletion policy
        path: deletionPolicy
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:select:Delete
        - urn:alm:descriptor:com.tectonic.ui:select:Retain
      - description: secretTemplate adds keys, labels and annotations to the connection
          Secret.
        displayName: Secret template
        path: secretTemplate
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:advanced
      - description: |-
          expiryTime is when the account is locked and its sessions end, in RFC 3339 format, for example
          2027-03-01T18:00:00Z. A later time unlocks it again. By default the account does not expire.
        displayName: Expiry time
        path: expiryTime
        x-descriptors:
        - urn:alm:descriptor:com.tectonic.ui:text
      statusDescriptors:
      - description: name of the database or user in MySQL.
        displayName: Name in MySQL
        path: name
        x-descriptors:
        - urn:alm:descriptor:text
      - description: conditions holds the condition Ready, and possibly DatabaseMissing,
          DatabaseShared or InitialSQLApplied.
        displayName: Conditions
        path: conditions
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes.conditions
      - description: secretName is the name of the connection Secret. It is set once
          the Secret has been written.
        displayName: Connection Secret
        path: secretName
        x-descriptors:
        - urn:alm:descriptor:io.kubernetes:Secret
      - description: oldPasswordExpiryTime is when the previous password stops working.
          It is absent if only one password is valid.
        displayName: Old password expires
        path: oldPasswordExpiryTime
        x-descriptors:
        - urn:alm:descriptor:timestamp
      version: v1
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
  displayName: Keelson MySQL Operator
  icon:
  - base64data: PHN2ZyB4bWxucz0iaHR0cDovL3d3dy53My5vcmcvMjAwMC9zdmciIHdpZHRoPSI4MCIgaGVpZ2h0PSI0MCIgdmlld0JveD0iMCAwIDgwIDQwIj4KICA8dGl0bGU+S2VlbHNvbjwvdGl0bGU+CiAgPHBhdGggZD0iTTI1IDV2MTZoMjJWNXoiIGZpbGw9IiNlOTdiMDAiLz4KICA8ZWxsaXBzZSBjeD0iMzYiIGN5PSI1IiByeD0iMTEiIHJ5PSIzIiBmaWxsPSIjZmZiNDVjIi8+CiAgPHBhdGggZD0iTTI1IDkuNWMwIDEuNyA0LjkgMyAxMSAzczExLTEuMyAxMS0zTTI1IDE0LjVjMCAxLjcgNC45IDMgMTEgM3MxMS0xLjMgMTEtMyIgZmlsbD0ibm9uZSIgc3Ryb2tlPSIjZmZmIiBzdHJva2Utd2lkdGg9IjEuMiIvPgogIDxwYXRoIGQ9Ik05IDIwaDQ4YzcgMCAxMi0yIDE3LTYtMiAxMC05IDE4LTIxIDE4SDIxYy03IDAtMTEtNS0xMi0xMnoiIGZpbGw9IiMwMDU0NmIiLz4KICA8cGF0aCBkPSJNMTMgMjVoNTIiIHN0cm9rZT0iI2ZmZiIgc3Ryb2tlLXdpZHRoPSIxIi8+CiAgPHBhdGggZD0iTTI2IDMyaDI0bC01IDZIMzF6IiBmaWxsPSIjMDAzMDNkIi8+Cjwvc3ZnPgo=
    mediatype: image/svg+xml
  install:
    spec:
      clusterPermissions:
      - rules:
        - apiGroups:
          - ""
          resources:
          - configmaps
          - persistentvolumeclaims
          - secrets
          - serviceaccounts
          - services
          verbs:
          - create
          - delete
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - ""
          resources:
          - events
          verbs:
          - list
        - apiGroups:
          - ""
          resources:
          - namespaces
          - pods/log
          verbs:
          - get
        - apiGroups:
          - ""
          resources:
          - nodes
          verbs:
          - list
          - watch
        - apiGroups:
          - ""
          resources:
          - pods
          verbs:
          - delete
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - ""
          resources:
          - pods/resize
          verbs:
          - patch
        - apiGroups:
          - admissionregistration.k8s.io
          resourceNames:
          - access.mysql.keelson.dev
          resources:
          - validatingadmissionpolicies
          - validatingadmissionpolicybindings
          verbs:
          - create
          - get
          - patch
        - apiGroups:
          - apiextensions.k8s.io
          resourceNames:
          - mysqlbackups.mysql.keelson.dev
          - mysqlbackupschedules.mysql.keelson.dev
          - mysqlclusters.mysql.keelson.dev
          - mysqldatabases.mysql.keelson.dev
          - mysqlrestores.mysql.keelson.dev
          - mysqlusers.mysql.keelson.dev
          resources:
          - customresourcedefinitions
          verbs:
          - get
        - apiGroups:
          - apiextensions.k8s.io
          resourceNames:
          - mysqlclusters.mysql.keelson.dev
          resources:
          - customresourcedefinitions
          verbs:
          - get
        - apiGroups:
          - apiextensions.k8s.io
          resourceNames:
          - mysqlclusters.mysql.keelson.dev
          resources:
          - customresourcedefinitions/status
          verbs:
          - update
        - apiGroups:
          - apps
          resources:
          - deployments
          - statefulsets
          verbs:
          - create
          - delete
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - authorization.k8s.io
          resources:
          - subjectaccessreviews
          verbs:
          - create
        - apiGroups:
          - autoscaling
          resources:
          - horizontalpodautoscalers
          verbs:
          - create
          - delete
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - batch
          resources:
          - jobs
          verbs:
          - create
          - delete
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - discovery.k8s.io
          resources:
          - endpointslices
          verbs:
          - list
          - watch
        - apiGroups:
          - events.k8s.io
          resources:
          - events
          verbs:
          - create
          - patch
        - apiGroups:
          - monitoring.coreos.com
          resources:
          - podmonitors
          verbs:
          - create
          - delete
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - monitoring.coreos.com
          resources:
          - prometheusrules
          verbs:
          - create
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - monitoring.coreos.com
          resources:
          - servicemonitors
          verbs:
          - create
          - patch
        - apiGroups:
          - mysql.keelson.dev
          resources:
          - mysqlbackups
          verbs:
          - create
          - delete
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - mysql.keelson.dev
          resources:
          - mysqlbackups/status
          - mysqlbackupschedules/status
          - mysqlclusters/finalizers
          - mysqlrestores/status
          - mysqltablerestores/status
          verbs:
          - update
        - apiGroups:
          - mysql.keelson.dev
          resources:
          - mysqlbackupschedules
          verbs:
          - get
          - list
          - watch
        - apiGroups:
          - mysql.keelson.dev
          resources:
          - mysqlclusters
          - mysqldatabases
          - mysqlrestores
          - mysqltablerestores
          - mysqlusers
          verbs:
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - mysql.keelson.dev
          resources:
          - mysqlclusters/status
          verbs:
          - patch
          - update
        - apiGroups:
          - mysql.keelson.dev
          resources:
          - mysqldatabases/status
          - mysqlusers/status
          verbs:
          - patch
        - apiGroups:
          - networking.k8s.io
          resources:
          - networkpolicies
          verbs:
          - create
          - delete
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - policy
          resources:
          - poddisruptionbudgets
          verbs:
          - create
          - delete
          - get
          - list
          - patch
          - watch
        - apiGroups:
          - snapshot.storage.k8s.io
          resources:
          - volumesnapshotclasses
          verbs:
          - list
        - apiGroups:
          - snapshot.storage.k8s.io
          resources:
          - volumesnapshots
          verbs:
          - create
          - delete
          - get
          - list
          - patch
        - apiGroups:
          - storage.k8s.io
          resources:
          - storageclasses
          verbs:
          - get
        - apiGroups:
          - authentication.k8s.io
          resources:
          - tokenreviews
          verbs:
          - create
        - apiGroups:
          - authorization.k8s.io
          resources:
          - subjectaccessreviews
          verbs:
          - create
        serviceAccountName: mysql-operator-controller-manager
      - rules:
        - nonResourceURLs:
          - /metrics
          verbs:
          - get
        serviceAccountName: mysql-operator-metrics-reader
      deployments:
      - label:
          app.kubernetes.io/managed-by: kustomize
          app.kubernetes.io/name: mysql-operator
          control-plane: controller-manager
        name: mysql-operator-controller-manager
        spec:
          replicas: 2
          selector:
            matchLabels:
              app.kubernetes.io/name: mysql-operator
              control-plane: controller-manager
          strategy:
            rollingUpdate:
              maxSurge: 1
              maxUnavailable: 1
            type: RollingUpdate
          template:
            metadata:
              annotations:
                kubectl.kubernetes.io/default-container: manager
              labels:
                app.kubernetes.io/name: mysql-operator
                control-plane: controller-manager
            spec:
              affinity:
                nodeAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    nodeSelectorTerms:
                    - matchExpressions:
                      - key: kubernetes.io/arch
                        operator: In
                        values:
                        - amd64
                        - arm64
                      - key: kubernetes.io/os
                        operator: In
                        values:
                        - linux
              containers:
              - args:
                - operator
                - --leader-elect
                - --health-probe-bind-address=:8081
                - --metrics-bind-address=:8443
                - --webhook-cert-path=/tmp/k8s-webhook-server/serving-certs
                command:
                - /manager
                env:
                - name: RELATED_IMAGE_MYSQL_9_7_4
                  value: docker.io/library/mysql:9.7.4
                - name: WATCH_NAMESPACE
                  valueFrom:
                    fieldRef:
                      fieldPath: metadata.annotations['olm.targetNamespaces']
                - name: POD_NAME
                  valueFrom:
                    fieldRef:
                      fieldPath: metadata.name
                - name: POD_NAMESPACE
                  valueFrom:
                    fieldRef:
                      fieldPath: metadata.namespace
                image: ghcr.io/keelson-dev/mysql-operator:v0.6.0
                livenessProbe:
                  httpGet:
                    path: /healthz
                    port: health
                  initialDelaySeconds: 15
                  periodSeconds: 20
                name: manager
                ports:
                - containerPort: 8443
                  name: metrics
                  protocol: TCP
                - containerPort: 8081
                  name: health
                  protocol: TCP
                - containerPort: 9443
                  name: webhook
                  protocol: TCP
                readinessProbe:
                  httpGet:
                    path: /readyz
                    port: health
                  initialDelaySeconds: 1
                  periodSeconds: 5
                resources:
                  limits:
                    memory: 1Gi
                  requests:
                    cpu: 100m
                    memory: 256Mi
                securityContext:
                  allowPrivilegeEscalation: false
                  capabilities:
                    drop:
                    - ALL
                  readOnlyRootFilesystem: true
              securityContext:
                runAsNonRoot: true
                seccompProfile:
                  type: RuntimeDefault
              serviceAccountName: mysql-operator-controller-manager
              terminationGracePeriodSeconds: 10
              topologySpreadConstraints:
              - labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: mysql-operator
                    control-plane: controller-manager
                maxSkew: 1
                topologyKey: kubernetes.io/hostname
                whenUnsatisfiable: ScheduleAnyway
      permissions:
      - rules:
        - apiGroups:
          - coordination.k8s.io
          resources:
          - leases
          verbs:
          - create
          - get
          - update
          - watch
        - apiGroups:
          - ""
          - events.k8s.io
          resources:
          - events
          verbs:
          - create
          - patch
        serviceAccountName: mysql-operator-controller-manager
    strategy: deployment
  installModes:
  - supported: false
    type: OwnNamespace
  - supported: false
    type: SingleNamespace
  - supported: false
    type: MultiNamespace
  - supported: true
    type: AllNamespaces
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
  - email: maintainers@keelson.dev
    name: Keelson maintainers
  maturity: alpha
  minKubeVersion: 1.30.0
  provider:
    name: Keelson
    url: https://github.com/keelson-dev
  relatedImages:
  - image: ghcr.io/keelson-dev/mysql-operator:v0.6.0
    name: manager
  - image: docker.io/library/mysql:9.7.4
    name: mysql-9-7-4
  version: 0.6.0
  webhookdefinitions:
  - admissionReviewVersions:
    - v1
    containerPort: 443
    deploymentName: mysql-operator-controller-manager
    failurePolicy: Ignore
    generateName: access.mysql.keelson.dev
    matchPolicy: Equivalent
    rules:
    - apiGroups:
      - mysql.keelson.dev
      apiVersions:
      - v1
      operations:
      - CREATE
      - UPDATE
      resources:
      - mysqlbackups
      - mysqlbackupschedules
      - mysqlclusters
      - mysqldatabases
      - mysqlrestores
      - mysqltablerestores
      - mysqlusers
    sideEffects: None
    targetPort: 9443
    timeoutSeconds: 3
    type: ValidatingAdmissionWebhook
    webhookPath: /access-mysql-keelson-dev-v1
  - admissionReviewVersions:
    - v1
    containerPort: 443
    deploymentName: mysql-operator-controller-manager
    failurePolicy: Ignore
    generateName: audit.mysql.keelson.dev
    matchPolicy: Equivalent
    rules:
    - apiGroups:
      - mysql.keelson.dev
      apiVersions:
      - v1
      operations:
      - CREATE
      - UPDATE
      - DELETE
      resources:
      - mysqlclusters
      - mysqlclusters/scale
      - mysqlbackups
      - mysqlbackups/scale
      - mysqlbackupschedules
      - mysqlrestores
      - mysqltablerestores
      - mysqldatabases
      - mysqlusers
    sideEffects: NoneOnDryRun
    targetPort: 9443
    timeoutSeconds: 3
    type: ValidatingAdmissionWebhook
    webhookPath: /audit-mysql-keelson-dev-v1
  - admissionReviewVersions:
    - v1
    containerPort: 443
    conversionCRDs:
    - mysqlclusters.mysql.keelson.dev
    deploymentName: mysql-operator-controller-manager
    generateName: cmysqlclusters.kb.io
    sideEffects: None
    targetPort: 9443
    type: ConversionWebhook
    webhookPath: /convert
  - admissionReviewVersions:
    - v1
    containerPort: 443
    deploymentName: mysql-operator-controller-manager
    failurePolicy: Ignore
    generateName: default.backups.mysql.keelson.dev
    matchPolicy: Equivalent
    rules:
    - apiGroups:
      - mysql.keelson.dev
      apiVersions:
      - v1
      operations:
      - CREATE
      - UPDATE
      resources:
      - mysqlbackups
      - mysqlbackupschedules
      - mysqlrestores
      - mysqltablerestores
    sideEffects: None
    targetPort: 9443
    timeoutSeconds: 3
    type: MutatingAdmissionWebhook
    webhookPath: /mutate-mysql-keelson-dev-v1-backups
  - admissionReviewVersions:
    - v1
    containerPort: 443
    deploymentName: mysql-operator-controller-manager
    failurePolicy: Ignore
    generateName: default.mysqlclusters.mysql.keelson.dev
    matchPolicy: Equivalent
    rules:
    - apiGroups:
      - mysql.keelson.dev
      apiVersions:
      - v1
      operations:
      - CREATE
      - UPDATE
      resources:
      - mysqlclusters
    sideEffects: None
    targetPort: 9443
    timeoutSeconds: 3
    type: MutatingAdmissionWebhook
    webhookPath: /mutate-mysql-keelson-dev-v1-mysqlcluster
  - admissionReviewVersions:
    - v1
    containerPort: 443
    deploymentName: mysql-operator-controller-manager
    failurePolicy: Ignore
    generateName: validate.mysqlbackups.mysql.keelson.dev
    matchPolicy: Equivalent
    rules:
    - apiGroups:
      - mysql.keelson.dev
      apiVersions:
      - v1
      operations:
      - CREATE
      - UPDATE
      resources:
      - mysqlbackups
    sideEffects: None
    targetPort: 9443
    timeoutSeconds: 3
    type: ValidatingAdmissionWebhook
    webhookPath: /validate-mysql-keelson-dev-v1-mysqlbackup
  - admissionReviewVersions:
    - v1
    containerPort: 443
    deploymentName: mysql-operator-controller-manager
    failurePolicy: Ignore
    generateName: validate.mysqlbackupschedules.mysql.keelson.dev
    matchPolicy: Equivalent
    rules:
    - apiGroups:
      - mysql.keelson.dev
      apiVersions:
      - v1
      operations:
      - CREATE
      - UPDATE
      resources:
      - mysqlbackupschedules
    sideEffects: None
    targetPort: 9443
    timeoutSeconds: 3
    type: ValidatingAdmissionWebhook
    webhookPath: /validate-mysql-keelson-dev-v1-mysqlbackupschedule
  - admissionReviewVersions:
    - v1
    containerPort: 443
    deploymentName: mysql-operator-controller-manager
    failurePolicy: Ignore
    generateName: validate.mysqlclusters.mysql.keelson.dev
    matchPolicy: Equivalent
    rules:
    - apiGroups:
      - mysql.keelson.dev
      apiVersions:
      - v1
      operations:
      - CREATE
      - UPDATE
      - DELETE
      resources:
      - mysqlclusters
    sideEffects: None
    targetPort: 9443
    timeoutSeconds: 3
    type: ValidatingAdmissionWebhook
    webhookPath: /validate-mysql-keelson-dev-v1-mysqlcluster
  - admissionReviewVersions:
    - v1
    containerPort: 443
    deploymentName: mysql-operator-controller-manager
    failurePolicy: Ignore
    generateName: validate.mysqldatabases.mysql.keelson.dev
    matchPolicy: Equivalent
    rules:
    - apiGroups:
      - mysql.keelson.dev
      apiVersions:
      - v1
      operations:
      - CREATE
      - UPDATE
      resources:
      - mysqldatabases
    sideEffects: None
    targetPort: 9443
    timeoutSeconds: 3
    type: ValidatingAdmissionWebhook
    webhookPath: /validate-mysql-keelson-dev-v1-mysqldatabase
  - admissionReviewVersions:
    - v1
    containerPort: 443
    deploymentName: mysql-operator-controller-manager
    failurePolicy: Ignore
    generateName: validate.mysqlrestores.mysql.keelson.dev
    matchPolicy: Equivalent
    rules:
    - apiGroups:
      - mysql.keelson.dev
      apiVersions:
      - v1
      operations:
      - CREATE
      resources:
      - mysqlrestores
    sideEffects: None
    targetPort: 9443
    timeoutSeconds: 3
    type: ValidatingAdmissionWebhook
    webhookPath: /validate-mysql-keelson-dev-v1-mysqlrestore
  - admissionReviewVersions:
    - v1
    containerPort: 443
    deploymentName: mysql-operator-controller-manager
    failurePolicy: Ignore
    generateName: validate.mysqltablerestores.mysql.keelson.dev
    matchPolicy: Equivalent
    rules:
    - apiGroups:
      - mysql.keelson.dev
      apiVersions:
      - v1
      operations:
      - CREATE
      resources:
      - mysqltablerestores
    sideEffects: None
    targetPort: 9443
    timeoutSeconds: 3
    type: ValidatingAdmissionWebhook
    webhookPath: /validate-mysql-keelson-dev-v1-mysqltablerestore
  - admissionReviewVersions:
    - v1
    containerPort: 443
    deploymentName: mysql-operator-controller-manager
    failurePolicy: Ignore
    generateName: validate.mysqlusers.mysql.keelson.dev
    matchPolicy: Equivalent
    rules:
    - apiGroups:
      - mysql.keelson.dev
      apiVersions:
      - v1
      operations:
      - CREATE
      - UPDATE
      resources:
      - mysqlusers
    sideEffects: None
    targetPort: 9443
    timeoutSeconds: 3
    type: ValidatingAdmissionWebhook
    webhookPath: /validate-mysql-keelson-dev-v1-mysqluser
