apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.23.0
    kustomize.toolkit.fluxcd.io/prune: disabled
  name: mysqlbackupschedules.mysql.keelson.dev
spec:
  group: mysql.keelson.dev
  names:
    categories:
    - mysql
    kind: MySQLBackupSchedule
    listKind: MySQLBackupScheduleList
    plural: mysqlbackupschedules
    shortNames:
    - mybs
    singular: mysqlbackupschedule
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.mysqlClusterRef.name
      name: Cluster
      type: string
    - jsonPath: .spec.databaseHost
      name: Host
      priority: 1
      type: string
    - jsonPath: .spec.schedule
      name: Schedule
      type: string
    - jsonPath: .spec.suspend
      name: Suspend
      type: boolean
    - jsonPath: .status.lastBackupTime
      name: Last Backup
      type: date
    - jsonPath: .status.lastBackupStatus
      name: Status
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1
    schema:
      openAPIV3Schema:
        description: MySQLBackupSchedule takes full backups of a MySQLCluster, or
          dumps of an external MySQL server, on a schedule.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: spec describes the schedule.
            properties:
              backupPath:
                description: backupPath is where the backups are stored. For a cluster,
                  the default is its storagePath.
                maxLength: 1024
                minLength: 1
                type: string
              databaseHost:
                description: databaseHost is the host name or IP address of an external
                  server.
                maxLength: 253
                minLength: 1
                type: string
              databaseName:
                description: databaseName is the database to dump. The default is
                  every database except MySQL's system schemas.
                maxLength: 64
                type: string
              databasePort:
                description: databasePort is the port of the external server. The
                  default is 3306.
                format: int32
                maximum: 65535
                minimum: 1
                type: integer
              databaseUser:
                description: databaseUser is the account on the external server. The
                  default is root.
                maxLength: 32
                type: string
              encryptionSecretRef:
                description: |-
                  encryptionSecretRef names a Secret whose key "identity" holds one or more age identities. Data is encrypted
                  with the first and decrypted with any of them. Keep a copy outside Kubernetes: it is required for a restore.
                properties:
                  name:
                    description: name of the object.
                    maxLength: 253
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                required:
                - name
                type: object
              image:
                description: image provides mysqldump for an external server. The
                  default is the operator's default MySQL image.
                maxLength: 512
                type: string
              method:
                description: method for a cluster. The default is the cluster's. An
                  external server always gets a logical backup.
                enum:
                - Physical
                - Logical
                - VolumeSnapshot
                type: string
              mysqlClusterRef:
                description: mysqlClusterRef names the cluster to back up. It is immutable.
                properties:
                  name:
                    description: name of the MySQLCluster.
                    maxLength: 40
                    minLength: 1
                    pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                    type: string
                  namespace:
                    description: |-
                      namespace of the MySQLCluster. The default is the namespace of the referring object. Only a MySQLUser and a
                      MySQLDatabase can name another one, if the cluster's spec.allowedNamespaces selects theirs.
                    maxLength: 63
                    type: string
                required:
                - name
                type: object
              passwordSecretRef:
                description: passwordSecretRef selects the password of databaseUser.
                  The default is the key password of the Secret db-secret.
                properties:
                  key:
                    description: key in the Secret. The default is password.
                    maxLength: 253
                    pattern: ^[-._a-zA-Z0-9]+$
                    type: string
                  name:
                    description: name of the object.
                    maxLength: 253
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                required:
                - name
                type: object
              retention:
                description: |-
                  retention is the number of successful backups to keep. If it is not set, backups are kept for the cluster's
                  retentionDays, or for 7 days.
                format: int32
                maximum: 1000
                minimum: 1
                type: integer
              s3Bucket:
                description: s3Bucket is the bucket for the backups. With s3Prefix
                  it is another way to write an s3:// backupPath.
                maxLength: 63
                minLength: 3
                type: string
              s3Prefix:
                description: s3Prefix is the key prefix in s3Bucket.
                maxLength: 512
                type: string
              s3SecretRef:
                description: |-
                  s3SecretRef names the Secret for s3://, azure:// and gs:// paths. The defaults are s3-credentials (with the keys
                  AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY), azure-credentials (AZURE_STORAGE_ACCOUNT and AZURE_STORAGE_KEY) and
                  gcs-credentials (credentials.json). Further keys set the endpoint, the encryption and the storage class.
                properties:
                  name:
                    description: name of the object.
                    maxLength: 253
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                required:
                - name
                type: object
              schedule:
                description: schedule in cron format, for example "0 2 * * *". Runs
                  never overlap. After missed runs, one run is made up.
                maxLength: 128
                minLength: 1
                type: string
              serviceAccountName:
                description: |-
                  serviceAccountName enables workload identity: backup pods run with this ServiceAccount and use its cloud
                  identity. The Secret then needs no key, and only an azure:// path needs the Secret, for the account's name.
                maxLength: 253
                type: string
              suspend:
                description: suspend stops new runs. A run in progress continues.
                type: boolean
              timeZone:
                description: timeZone of the schedule, for example Europe/Berlin.
                  The default is UTC.
                maxLength: 64
                type: string
              tls:
                description: tls configures the connection to the external server.
                properties:
                  caSecretRef:
                    description: caSecretRef names a Secret whose key ca.crt holds
                      the CA certificate of the server.
                    properties:
                      name:
                        description: name of the object.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                    required:
                    - name
                    type: object
                  mode:
                    description: |-
                      mode defaults to VerifyIdentity if caSecretRef is set, and otherwise to Required; see defaultTLSMode in the status.
                      Set Disabled or Preferred for a server without TLS.
                    enum:
                    - Disabled
                    - Preferred
                    - Required
                    - VerifyCA
                    - VerifyIdentity
                    type: string
                type: object
                x-kubernetes-validations:
                - message: VerifyCA and VerifyIdentity require caSecretRef
                  rule: '!has(self.mode) || !self.mode.startsWith(''Verify'') || has(self.caSecretRef)'
              volumeSnapshotClassName:
                description: volumeSnapshotClassName is the class for the method VolumeSnapshot.
                  The default is the cluster's.
                maxLength: 253
                type: string
            required:
            - schedule
            type: object
            x-kubernetes-validations:
            - message: set either mysqlClusterRef (a MySQLCluster) or databaseHost
                (an external server)
              rule: has(self.mysqlClusterRef) != has(self.databaseHost)
            - message: mysqlClusterRef is immutable; create another MySQLBackupSchedule
              rule: has(self.mysqlClusterRef) == has(oldSelf.mysqlClusterRef) && (!has(self.mysqlClusterRef)
                || self.mysqlClusterRef == oldSelf.mysqlClusterRef)
            - message: set either s3Bucket or backupPath, not both
              rule: '!(has(self.s3Bucket) && has(self.backupPath))'
            - message: s3Prefix requires s3Bucket
              rule: '!has(self.s3Prefix) || has(self.s3Bucket)'
            - message: an external server has no default storage; set s3Bucket or
                backupPath
              rule: '!has(self.databaseHost) || has(self.s3Bucket) || has(self.backupPath)'
            - message: databasePort, databaseName, databaseUser, passwordSecretRef,
                tls and image apply to an external server only; a cluster is always
                backed up as a whole
              rule: has(self.databaseHost) || !(has(self.databasePort) || has(self.databaseName)
                || has(self.databaseUser) || has(self.passwordSecretRef) || has(self.tls)
                || has(self.image))
            - fieldPath: .method
              message: an external server can only be dumped; remove method or set
                it to Logical
              rule: '!has(self.databaseHost) || !has(self.method) || self.method ==
                ''Logical'''
          status:
            description: status is the observed state of the schedule.
            properties:
              attempts:
                description: attempts is the number of attempts of the most recent
                  dump of an external server.
                format: int32
                type: integer
              conditions:
                description: conditions are Scheduled and BackedUp.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      format: date-time
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      minimum: 0
                      type: integer
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                maxItems: 8
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              defaultTLSMode:
                description: |-
                  defaultTLSMode applies to an external server if spec.tls is empty. It is Required. If it is absent, the schedule
                  is from before release 0.6.0, and has the default Preferred.
                enum:
                - Disabled
                - Preferred
                - Required
                - VerifyCA
                - VerifyIdentity
                type: string
              lastBackupStatus:
                description: lastBackupStatus is the phase of the most recent run.
                enum:
                - Pending
                - Running
                - Completed
                - Failed
                type: string
              lastBackupTime:
                description: lastBackupTime is when the most recent successful backup
                  completed.
                format: date-time
                type: string
              lastScheduleTime:
                description: lastScheduleTime is the scheduled time of the most recent
                  run.
                format: date-time
                type: string
              nextBackupTime:
                description: nextBackupTime is when the next run starts. It is absent
                  while the schedule is suspended.
                format: date-time
                type: string
              observedGeneration:
                description: observedGeneration is the generation of the spec that
                  this status describes.
                format: int64
                type: integer
              retryTime:
                description: retryTime is when the next attempt to dump an external
                  server starts. It is set only between attempts.
                format: date-time
                type: string
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true
    subresources:
      status: {}
