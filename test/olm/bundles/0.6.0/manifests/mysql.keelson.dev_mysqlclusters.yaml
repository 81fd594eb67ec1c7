apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.23.0
    kustomize.toolkit.fluxcd.io/prune: disabled
  name: mysqlclusters.mysql.keelson.dev
spec:
  group: mysql.keelson.dev
  names:
    categories:
    - mysql
    - all
    kind: MySQLCluster
    listKind: MySQLClusterList
    plural: mysqlclusters
    shortNames:
    - myc
    - mc
    singular: mysqlcluster
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .spec.replicas
      name: Instances
      type: integer
    - jsonPath: .status.readyReplicas
      name: Up
      type: integer
    - jsonPath: .status.primary
      name: Primary
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .spec.version
      name: Version
      priority: 1
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Message
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1
    schema:
      openAPIV3Schema:
        description: |-
          MySQLCluster is a replicated MySQL cluster: one primary that accepts writes, and semi-synchronous replicas that
          receive each write before it is acknowledged to the client.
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
            description: spec is the desired state of the cluster.
            properties:
              allowedNamespaces:
                description: |-
                  allowedNamespaces lets MySQLUsers and MySQLDatabases in other namespaces refer to this cluster. By default none may.
                  When a namespace is no longer selected, its accounts are locked and their sessions are ended; its data stays.
                items:
                  description: AllowedNamespaces selects namespaces that may create
                    their own databases and accounts in a cluster.
                  properties:
                    allowedGrants:
                      description: |-
                        allowedGrants are what the MySQLUsers of these namespaces may have in addition to privileges on the databases that
                        their namespace created. Removing one ends the sessions of these namespaces once.
                      items:
                        description: Grant gives privileges on a table, on a database,
                          on the databases that match a pattern, or on the server.
                        properties:
                          database:
                            description: |-
                              database that the privileges apply to. It need not exist yet. Without it and without databasePattern, the
                              privileges apply to the whole server, and so to every database.
                            maxLength: 64
                            minLength: 1
                            pattern: ^[^\x00-\x1f]*[^\x00-\x20]$
                            type: string
                            x-kubernetes-validations:
                            - message: '* is not a wildcard here; name one database'
                              rule: self != '*'
                          databasePattern:
                            description: |-
                              databasePattern selects existing and future databases by name, for example tenant_%. Only % is a wildcard. It cannot
                              be combined with database, and does not work with partial_revokes.
                            maxLength: 64
                            minLength: 1
                            type: string
                          privileges:
                            description: privileges to grant, for example SELECT.
                            items:
                              description: |-
                                Privilege is a MySQL privilege in any letter case, for example SELECT or CREATE VIEW. ALL and ALL PRIVILEGES stand
                                for every privilege of a database or table, without GRANT OPTION. Privileges that can bypass fencing or break
                                replication are not available; docs/users.md lists the others.
                              maxLength: 64
                              type: string
                            maxItems: 22
                            minItems: 1
                            type: array
                            x-kubernetes-list-type: set
                          table:
                            description: |-
                              table limits the privileges to one table or view. MySQL grants them only when the table exists, unless they include
                              CREATE. Omit it for all tables.
                            maxLength: 64
                            minLength: 1
                            pattern: ^[^\x00-\x1f]*[^\x00-\x20]$
                            type: string
                            x-kubernetes-validations:
                            - message: '* is not a wildcard here; omit table to grant
                                on all tables'
                              rule: self != '*'
                        required:
                        - privileges
                        type: object
                        x-kubernetes-validations:
                        - message: table requires database
                          rule: has(self.database) || !has(self.table)
                      maxItems: 32
                      type: array
                      x-kubernetes-list-type: atomic
                    selector:
                      description: |-
                        selector selects namespaces by their labels. The empty selector, {}, selects all. The label
                        kubernetes.io/metadata.name holds the name of a namespace.
                      properties:
                        matchExpressions:
                          description: matchExpressions is a list of label selector
                            requirements. The requirements are ANDed.
                          items:
                            description: |-
                              A label selector requirement is a selector that contains values, a key, and an operator that
                              relates the key and values.
                            properties:
                              key:
                                description: key is the label key that the selector
                                  applies to.
                                type: string
                              operator:
                                description: |-
                                  operator represents a key's relationship to a set of values.
                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                type: string
                              values:
                                description: |-
                                  values is an array of string values. If the operator is In or NotIn,
                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                  the values array must be empty. This array is replaced during a strategic
                                  merge patch.
                                items:
                                  type: string
                                type: array
                                x-kubernetes-list-type: atomic
                            required:
                            - key
                            - operator
                            type: object
                          type: array
                          x-kubernetes-list-type: atomic
                        matchLabels:
                          additionalProperties:
                            type: string
                          description: |-
                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                          type: object
                      type: object
                      x-kubernetes-map-type: atomic
                  required:
                  - selector
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-type: atomic
              autopilot:
                description: autopilot configures automatic scaling and tuning. By
                  default it only recommends. See docs/autopilot.md.
                properties:
                  guard:
                    description: guard permits canceling long queries and closing
                      idle transactions that block others.
                    properties:
                      maxIdleInTransaction:
                        description: |-
                          maxIdleInTransaction is how long a transaction that blocks others may be idle before its connection is closed, from
                          1s to 24h. If it is unset, none is closed.
                        type: string
                        x-kubernetes-validations:
                        - message: maxIdleInTransaction must be between 1s and 24h,
                            for example 5m
                          rule: duration(self) >= duration('1s') && duration(self)
                            <= duration('24h')
                      maxQueryTime:
                        description: maxQueryTime is how long a SELECT may run before
                          it is canceled, from 1s to 24h. If it is unset, none is
                          canceled.
                        type: string
                        x-kubernetes-validations:
                        - message: maxQueryTime must be between 1s and 24h, for example
                            60s
                          rule: duration(self) >= duration('1s') && duration(self)
                            <= duration('24h')
                      users:
                        description: users lists up to 32 MySQL user names whose sessions
                          the guard may interrupt.
                        items:
                          maxLength: 32
                          minLength: 1
                          type: string
                        maxItems: 32
                        minItems: 1
                        type: array
                        x-kubernetes-list-type: set
                        x-kubernetes-validations:
                        - message: users may not name an account of the operator or
                            of the server
                          rule: self.all(u, !u.startsWith('keelson') && !u.startsWith('mysql.')
                            && u != 'system user' && u != 'event_scheduler')
                    required:
                    - users
                    type: object
                    x-kubernetes-validations:
                    - message: set maxQueryTime, maxIdleInTransaction or both
                      rule: has(self.maxQueryTime) || has(self.maxIdleInTransaction)
                  indexes:
                    description: indexes permits Jobs that restore the latest backup
                      and measure indexes on that copy.
                    properties:
                      databases:
                        description: databases lists up to 32 database names.
                        items:
                          maxLength: 64
                          minLength: 1
                          type: string
                        maxItems: 32
                        minItems: 1
                        type: array
                        x-kubernetes-list-type: set
                        x-kubernetes-validations:
                        - message: databases may not name a system schema
                          rule: self.all(d, !(d in ['mysql', 'sys', 'information_schema',
                            'performance_schema']))
                      maxBuildTime:
                        description: |-
                          maxBuildTime permits creating an index in mode Auto if that takes at most this long, from 1s to 5m. Replicas lag by
                          the build time. If it is unset, indexes are only recommended.
                        type: string
                        x-kubernetes-validations:
                        - message: maxBuildTime must be between 1s and 5m, for example
                            60s
                          rule: duration(self) >= duration('1s') && duration(self)
                            <= duration('5m')
                    required:
                    - databases
                    type: object
                  mode:
                    description: |-
                      mode is Recommend (the default), which only reports recommendations, Auto, which lets the configured jobs act, or
                      Off. Leaving Auto keeps the applied values. Removing a job's block returns them to the spec.
                    enum:
                    - "Off"
                    - Recommend
                    - Auto
                    type: string
                  placement:
                    description: placement permits a switchover away from a primary
                      whose disk is slow.
                    properties:
                      fasterStorageClass:
                        description: |-
                          fasterStorageClass permits replacing every volume with one of this class once all disks have been slow for six
                          windows. Removing or changing the field returns the cluster to spec.storage.storageClassName.
                        maxLength: 128
                        minLength: 1
                        type: string
                    type: object
                  reads:
                    description: reads permits adding read replicas to spec.readReplicas,
                      and removing them again.
                    properties:
                      maxReplicas:
                        description: maxReplicas is the largest number of read replicas,
                          from 1 to 8. It must be at least spec.readReplicas.
                        format: int32
                        maximum: 8
                        minimum: 1
                        type: integer
                    required:
                    - maxReplicas
                    type: object
                  resources:
                    description: resources permits resizing the instances in place,
                      between spec.resources and a maximum.
                    properties:
                      max:
                        description: |-
                          max is the largest size of the mysql container. It bounds the limit, or the request if there is no limit. A
                          resource that it does not name is not resized.
                        minProperties: 1
                        properties:
                          cpu:
                            anyOf:
                            - type: integer
                            - type: string
                            description: cpu is the most CPU, for example 4. spec.resources
                              must have a CPU request or limit that does not exceed
                              it.
                            pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                            x-kubernetes-int-or-string: true
                          memory:
                            anyOf:
                            - type: integer
                            - type: string
                            description: |-
                              memory is the most memory, for example 8Gi. spec.resources must have a memory request or limit that does not
                              exceed it.
                            pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                            x-kubernetes-int-or-string: true
                        type: object
                    required:
                    - max
                    type: object
                  tuning:
                    description: tuning permits changing innodb_redo_log_capacity,
                      unless spec.mysql sets it.
                    type: object
                  window:
                    description: |-
                      window is the period over which a signal must hold, from 10s to 1h. The default is 5m. Verification periods and
                      cooldowns are multiples of it.
                    type: string
                    x-kubernetes-validations:
                    - message: window must be between 10s and 1h, for example 5m
                      rule: duration(self) >= duration('10s') && duration(self) <=
                        duration('1h')
                type: object
              backup:
                description: backup configures scheduled backups and the binlog archive
                  for point-in-time recovery.
                properties:
                  archiveInterval:
                    description: |-
                      archiveInterval is the time between uploads of binlogs, from 1s to 30s. If all instances are lost, so are the
                      writes of about this time. A longer interval makes fewer requests to the store. The default is 1s.
                    type: string
                    x-kubernetes-validations:
                    - message: archiveInterval must be between 1s and 30s, for example
                        10s
                      rule: duration(self) >= duration('1s') && duration(self) <=
                        duration('30s')
                  binlogArchive:
                    description: |-
                      binlogArchive controls continuous binlog archiving, which point-in-time recovery requires. The default is
                      Enabled.
                    enum:
                    - Enabled
                    - Disabled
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
                  method:
                    description: method of full backups. The default is Physical.
                    enum:
                    - Physical
                    - Logical
                    - VolumeSnapshot
                    type: string
                  pods:
                    description: pods customizes the pods of the archiver and of backup,
                      restore and drill Jobs.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: annotations are added to the pods. The prefix
                          mysql.keelson.dev/ is reserved.
                        maxProperties: 32
                        type: object
                      env:
                        description: env are environment variables, for example HTTPS_PROXY.
                          The prefix KEELSON_ is reserved.
                        items:
                          description: EnvVar is an environment variable.
                          properties:
                            name:
                              description: name of the variable.
                              maxLength: 128
                              minLength: 1
                              pattern: ^[A-Za-z_][A-Za-z0-9_]*$
                              type: string
                            secretKeyRef:
                              description: secretKeyRef takes the value from a Secret
                                when a pod starts.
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
                            value:
                              description: 'value is used as it is written: $(NAME)
                                is not expanded. A URL with a password needs secretKeyRef.'
                              maxLength: 8192
                              type: string
                          required:
                          - name
                          type: object
                          x-kubernetes-validations:
                          - message: set either value or secretKeyRef
                            rule: '!has(self.value) || !has(self.secretKeyRef)'
                          - message: the prefix KEELSON_ is reserved for the operator;
                              choose another name
                            rule: '!self.name.startsWith(''KEELSON_'')'
                        maxItems: 32
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      labels:
                        additionalProperties:
                          type: string
                        description: labels are added to the pods. The same keys are
                          reserved as in inheritedMetadata.
                        maxProperties: 32
                        type: object
                    type: object
                  resources:
                    description: resources are the compute resources of backup, restore
                      and drill Jobs, which run a temporary mysqld.
                    properties:
                      claims:
                        description: |-
                          Claims lists the names of resources, defined in spec.resourceClaims,
                          that are used by this container.

                          This field depends on the
                          DynamicResourceAllocation feature gate.

                          This field is immutable. It can only be set for containers.
                        items:
                          description: ResourceClaim references one entry in PodSpec.ResourceClaims.
                          properties:
                            name:
                              description: |-
                                Name must match the name of one entry in pod.spec.resourceClaims of
                                the Pod where this field is used. It makes that resource available
                                inside a container.
                              type: string
                            request:
                              description: |-
                                Request is the name chosen for a request in the referenced claim.
                                If empty, everything from the claim is made available, otherwise
                                only the result of this request.
                              type: string
                          required:
                          - name
                          type: object
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      limits:
                        additionalProperties:
                          anyOf:
                          - type: integer
                          - type: string
                          pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                          x-kubernetes-int-or-string: true
                        description: |-
                          Limits describes the maximum amount of compute resources allowed.
                          More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                        type: object
                      requests:
                        additionalProperties:
                          anyOf:
                          - type: integer
                          - type: string
                          pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                          x-kubernetes-int-or-string: true
                        description: |-
                          Requests describes the minimum amount of compute resources required.
                          If Requests is omitted for a container, it defaults to Limits if that is explicitly specified,
                          otherwise to an implementation-defined value. Requests cannot exceed Limits.
                          More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                        type: object
                    type: object
                  retentionDays:
                    description: |-
                      retentionDays is how far back the cluster can be restored. The default is 7. The last full backup is never
                      deleted.
                    format: int32
                    maximum: 365
                    minimum: 1
                    type: integer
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
                    description: |-
                      schedule of full backups in cron format, for example "0 2 * * *". A first backup is taken immediately, with or
                      without a schedule.
                    maxLength: 128
                    type: string
                  serviceAccountName:
                    description: |-
                      serviceAccountName enables workload identity: backup pods run with this ServiceAccount and use its cloud
                      identity. The Secret then needs no key, and only an azure:// path needs the Secret, for the account's name.
                    maxLength: 253
                    type: string
                  storagePath:
                    description: |-
                      storagePath is where backups and binlogs are stored: s3://BUCKET/PREFIX, azure://CONTAINER/PREFIX,
                      gs://BUCKET/PREFIX, local://PVC/PATH or nfs://SERVER/PATH. The default is the PVC <name>-backups, which the
                      operator creates and never deletes. That PVC is lost with the namespace.
                    maxLength: 1024
                    minLength: 1
                    type: string
                  timeZone:
                    description: timeZone of schedule and verifySchedule, for example
                      Europe/Berlin. The default is UTC.
                    maxLength: 64
                    type: string
                  verifySchedule:
                    description: |-
                      verifySchedule is the schedule of restore drills in cron format, for example "0 4 * * 0". A drill restores the
                      latest point from the storage path into a temporary volume and checks every table.
                    maxLength: 128
                    type: string
                  volumeSize:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      volumeSize fixes the size of the default PVC. It can be increased. If it is unset, the PVC starts at twice
                      storage.size and grows as needed, up to ten times storage.maxSize or else storage.size. When the PVC is full and
                      does not grow, the oldest scheduled backups are deleted early.
                    pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: volumeSize must be between 512Mi and 1Pi, for example
                        20Gi
                      rule: '!string(self).matches(''[eE][+-]?[0-9]{3}'') && quantity(string(self)).compareTo(quantity(''512Mi''))
                        >= 0 && quantity(string(self)).compareTo(quantity(''1Pi''))
                        <= 0'
                    - message: volumeSize cannot be decreased, because a PVC cannot
                        shrink; set storagePath to a smaller PVC instead
                      rule: string(self).matches('[eE][+-]?[0-9]{3}') || quantity(string(self)).compareTo(quantity(string(oldSelf)))
                        >= 0
                  volumeSnapshotClassName:
                    description: volumeSnapshotClassName is the class for the method
                      VolumeSnapshot. The default is that of the CSI driver.
                    maxLength: 253
                    type: string
                type: object
              bootstrap:
                default:
                  initdb: {}
                description: bootstrap configures the initial data of a new cluster.
                  It cannot be changed later.
                properties:
                  initdb:
                    default: {}
                    description: initdb initializes an empty server with one database
                      and its owner. This is the default.
                    properties:
                      database:
                        default: app
                        description: database is the name of the database to create.
                          The default is app. It is also stored in the Secret <name>-app.
                        maxLength: 64
                        pattern: ^[a-zA-Z][a-zA-Z0-9_]*$
                        type: string
                        x-kubernetes-validations:
                        - message: database may not be a MySQL system schema
                          rule: '!(self in [''mysql'', ''sys'', ''information_schema'',
                            ''performance_schema''])'
                      owner:
                        default: app
                        description: |-
                          owner is the account that gets all privileges on the database. The default is app. Its password is read from the key
                          password of the Secret <name>-app, or generated and stored there.
                        maxLength: 32
                        pattern: ^[a-zA-Z][a-zA-Z0-9_]*$
                        type: string
                        x-kubernetes-validations:
                        - message: 'owner may not be root or begin with ''keelson''
                            or ''mysql'': those accounts are reserved'
                          rule: '!self.startsWith(''keelson'') && !self.startsWith(''mysql'')
                            && self != ''root'''
                    type: object
                  recovery:
                    description: |-
                      recovery restores the data from backups or imports it, and takes precedence over initdb. PVCs that already hold
                      data are never overwritten: they are adopted if their last cluster had the same recovery.
                    properties:
                      backupRef:
                        description: backupRef names a completed MySQLBackup to start
                          from.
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
                      import:
                        description: |-
                          import takes the data from the server in spec.import. It keeps an operator that does not know spec.import from
                          opening an empty cluster.
                        type: boolean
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
                      serviceAccountName:
                        description: |-
                          serviceAccountName enables workload identity: backup pods run with this ServiceAccount and use its cloud
                          identity. The Secret then needs no key, and only an azure:// path needs the Secret, for the account's name.
                        maxLength: 253
                        type: string
                      snapshotID:
                        description: snapshotID selects a backup in storagePath to
                          start from, as backupRef does.
                        maxLength: 128
                        pattern: ^[a-zA-Z0-9][-a-zA-Z0-9]*$
                        type: string
                      sourceCluster:
                        description: |-
                          sourceCluster is the cluster to restore from storagePath, as NAME or NAMESPACE/NAME. The default is the name of
                          this cluster. For the dumps of a MySQLBackupSchedule of an external server it is SCHEDULE.external.
                        maxLength: 330
                        pattern: ^([a-z0-9][-a-z0-9]*/)?[a-z0-9][-a-z0-9.]*$
                        type: string
                      standby:
                        description: |-
                          standby takes the data from the peer in spec.sites: through its stream if it has one, and otherwise from its
                          backups. It keeps an operator that does not know spec.sites from opening an empty cluster.
                        type: boolean
                      storagePath:
                        description: storagePath is the location that the source cluster
                          was backed up to.
                        maxLength: 1024
                        minLength: 1
                        type: string
                      target:
                        description: target is the point to restore. The default is
                          the end of backupRef, or the latest point of storagePath.
                        properties:
                          beforeGTID:
                            description: beforeGTID restores up to, but not including,
                              this transaction.
                            maxLength: 96
                            type: string
                            x-kubernetes-validations:
                            - message: beforeGTID must be one transaction, written
                                as UUID:NUMBER, not a set or a range
                              rule: self.matches('^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}(:[a-zA-Z_][a-zA-Z0-9_]{0,31})?:[1-9][0-9]{0,17}$')
                          gtid:
                            description: gtid restores up to and including this transaction,
                              written as UUID:NUMBER or UUID:TAG:NUMBER.
                            maxLength: 96
                            type: string
                            x-kubernetes-validations:
                            - message: gtid must be one transaction, written as UUID:NUMBER,
                                not a set or a range
                              rule: self.matches('^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}(:[a-zA-Z_][a-zA-Z0-9_]{0,31})?:[1-9][0-9]{0,17}$')
                          time:
                            description: |-
                              time restores every transaction committed at or before this time, in RFC 3339 format with optional fractional
                              seconds, for example 2026-12-01T10:15:00Z.
                            format: date-time
                            maxLength: 40
                            type: string
                        type: object
                        x-kubernetes-validations:
                        - message: set only one of time, gtid and beforeGTID
                          rule: '(has(self.time) ? 1 : 0) + (has(self.gtid) ? 1 :
                            0) + (has(self.beforeGTID) ? 1 : 0) <= 1'
                      timeline:
                        description: |-
                          timeline selects one history of the source cluster. Each creation and each restore of a cluster starts a
                          timeline. The default is the one that was current at the target.
                        maxLength: 64
                        pattern: ^[a-zA-Z0-9][-a-zA-Z0-9]*$
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: set either backupRef (a MySQLBackup) or storagePath
                      rule: has(self.__import__) && self.__import__ || has(self.standby)
                        && self.standby || has(self.backupRef) != has(self.storagePath)
                    - message: import cannot be combined with backupRef, storagePath
                        or target
                      rule: '!(has(self.__import__) && self.__import__) || !(has(self.backupRef)
                        || has(self.storagePath) || has(self.target))'
                    - message: sourceCluster, timeline and snapshotID apply to storagePath
                        only; backupRef determines them
                      rule: '!has(self.backupRef) || !(has(self.sourceCluster) ||
                        has(self.timeline) || has(self.snapshotID))'
                    - message: standby cannot be combined with backupRef, storagePath,
                        target or import
                      rule: '!(has(self.standby) && self.standby) || !(has(self.backupRef)
                        || has(self.storagePath) || has(self.target) || has(self.__import__))'
                type: object
              deletionPolicy:
                default: Retain
                description: |-
                  deletionPolicy determines what happens to the PVCs and the Secrets <name>-internal and <name>-app when the
                  MySQLCluster is deleted. Retain (the default) keeps them, and a new MySQLCluster with the same name adopts them.
                  Delete deletes them. BackupThenDelete takes a final backup first, and falls back to Retain if that fails.
                enum:
                - Retain
                - Delete
                - BackupThenDelete
                type: string
              deletionProtection:
                description: |-
                  deletionProtection rejects requests to delete the MySQLCluster, and holds back the deletion of its data PVCs and of
                  the default backup PVC.
                type: boolean
              failover:
                description: failover configures how a failed primary is replaced.
                properties:
                  delay:
                    description: |-
                      delay is how long a primary may be down before a failover starts, from 0s to 1h, for example 10s. The default, 0s,
                      suits most clusters, because the old primary rejoins automatically as a replica. The delay does not apply if the
                      primary's pod is deleted.
                    type: string
                    x-kubernetes-validations:
                    - message: delay must be between 0s and 1h, for example 10s
                      rule: duration(self) >= duration('0s') && duration(self) <=
                        duration('1h')
                  maxCatchUpTime:
                    description: |-
                      maxCatchUpTime is the longest time that the best in-sync replica may need to apply what it has received, from 2s to
                      10m, for example 5s. A failover takes that much longer than on an idle cluster. While the replicas cannot keep up,
                      the primary delays each commit by up to 250 ms. A failover still waits for a slower replica if that one is needed as
                      the second copy. The default is switchover.timeout, and at least 2s; there is none if spec.mysql sets
                      binlog_group_commit_sync_delay. Setting this field adds the condition CatchUpBounded, and lets a failover pass over
                      a replica that is slower by more than the bound.
                    type: string
                    x-kubernetes-validations:
                    - message: maxCatchUpTime must be between 2s and 10m, for example
                        5s
                      rule: duration(self) >= duration('2s') && duration(self) <=
                        duration('10m')
                type: object
              hibernate:
                description: hibernate stops all instances and keeps their PVCs. Set
                  it to false to start them again.
                type: boolean
              image:
                description: |-
                  image is a container image to use instead of the one that version selects. It must have mysqld, mysql,
                  mysqldump, sh and cat on PATH and be able to run as any non-root user.
                maxLength: 512
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: 'MySQL 8.0 is supported from 8.0.32: use a later version'
                  rule: '!self.matches(''^(.*/)?mysql(-server)?:8[.]0[.]([12]?[0-9]|3[01])([^0-9].*)?$'')'
              imagePullSecrets:
                description: imagePullSecrets lists up to 8 Secrets in the same namespace
                  for pulling the image.
                items:
                  description: |-
                    LocalObjectReference contains enough information to let you locate the
                    referenced object inside the same namespace.
                  properties:
                    name:
                      default: ""
                      description: |-
                        Name of the referent.
                        This field is effectively required, but due to backwards compatibility is
                        allowed to be empty. Instances of this type with an empty value here are
                        almost certainly wrong.
                        More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                      type: string
                  type: object
                  x-kubernetes-map-type: atomic
                maxItems: 8
                type: array
                x-kubernetes-list-type: atomic
              import:
                description: |-
                  import moves a running MySQL server into this cluster. It requires bootstrap.recovery.import. Remove it when the
                  old server is retired.
                properties:
                  acceptDifferences:
                    description: |-
                      acceptDifferences names the objects that are imported although the check has found that their copy will differ.
                      Each such blocker gives the name, such as shop.orders.note. shop.orders.* and shop.* cover a table's columns and a
                      database's objects.
                    items:
                      maxLength: 200
                      minLength: 1
                      type: string
                    maxItems: 128
                    type: array
                    x-kubernetes-list-type: set
                  method:
                    description: method is how the data is copied. Auto (the default)
                      clones the source if it can, and otherwise copies rows.
                    enum:
                    - Auto
                    - Clone
                    - Logical
                    type: string
                  phase:
                    description: |-
                      phase is how far the import may go. Check only examines the source. Follow (the default) also copies, follows and
                      verifies it. Cutover then makes the source read-only and opens the cluster for writes.
                    enum:
                    - Check
                    - Follow
                    - Cutover
                    type: string
                  source:
                    description: source is the server to import.
                    properties:
                      host:
                        description: host is a host name or an IP address that reaches
                          exactly one server.
                        maxLength: 253
                        minLength: 1
                        type: string
                        x-kubernetes-validations:
                        - message: host must be a host name or an IP address, without
                            a scheme or a port
                          rule: self.matches('^([-_.a-zA-Z0-9]+|[0-9a-fA-F]*:[0-9a-fA-F]*:[.:0-9a-fA-F]*)$')
                      port:
                        description: port is the server's TCP port. The default is
                          3306.
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                      secretRef:
                        description: secretRef names a Secret with the keys username
                          and password.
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
                      tls:
                        description: tls configures the connection to the server.
                        properties:
                          caSecretRef:
                            description: caSecretRef names a Secret whose key ca.crt
                              holds the CA certificate of the server.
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
                          rule: '!has(self.mode) || !self.mode.startsWith(''Verify'')
                            || has(self.caSecretRef)'
                    required:
                    - host
                    - secretRef
                    type: object
                  threads:
                    description: threads is the number of connections with which a
                      logical copy reads the source, from 1 to 16. The default is
                      4.
                    format: int32
                    maximum: 16
                    minimum: 1
                    type: integer
                required:
                - source
                type: object
              inheritedMetadata:
                description: inheritedMetadata is added to every object that the operator
                  creates for the cluster.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: annotations are added to the objects. The prefix
                      mysql.keelson.dev/ is reserved.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: the annotation prefix mysql.keelson.dev/ is reserved
                        for the operator
                      messageExpression: '''%s: the annotation prefix mysql.keelson.dev/
                        is reserved for the operator''.format([self.filter(k, k.startsWith(''mysql.keelson.dev/''))])'
                      rule: self.all(k, !k.startsWith('mysql.keelson.dev/'))
                  labels:
                    additionalProperties:
                      type: string
                    description: |-
                      labels are added to the objects. Reserved are the prefix mysql.keelson.dev/, the keys app.kubernetes.io/name,
                      app.kubernetes.io/component and app.kubernetes.io/managed-by, and the keys that Kubernetes sets on pods.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: the label prefix mysql.keelson.dev/ and the labels
                        app.kubernetes.io/name, component and managed-by are reserved
                        for the operator
                      messageExpression: '''%s: the label prefix mysql.keelson.dev/
                        and the labels app.kubernetes.io/name, component and managed-by
                        are reserved for the operator''.format([self.filter(k, k.startsWith(''mysql.keelson.dev/'')
                        || k in [''app.kubernetes.io/name'', ''app.kubernetes.io/component'',
                        ''app.kubernetes.io/managed-by''])])'
                      rule: '!self.exists(k, k.startsWith(''mysql.keelson.dev/'')
                        || k in [''app.kubernetes.io/name'', ''app.kubernetes.io/component'',
                        ''app.kubernetes.io/managed-by''])'
                    - message: 'Kubernetes sets this label on pods and selects them
                        by it: choose another key'
                      messageExpression: '''%s: Kubernetes sets this label on pods
                        and selects them by it: choose another key''.format([self.filter(k,
                        k.startsWith(''batch.kubernetes.io/'') || k in [''statefulset.kubernetes.io/pod-name'',
                        ''apps.kubernetes.io/pod-index'', ''controller-revision-hash'',
                        ''pod-template-hash'', ''controller-uid'', ''job-name''])])'
                      rule: '!self.exists(k, k.startsWith(''batch.kubernetes.io/'')
                        || k in [''statefulset.kubernetes.io/pod-name'', ''apps.kubernetes.io/pod-index'',
                        ''controller-revision-hash'', ''pod-template-hash'', ''controller-uid'',
                        ''job-name''])'
                type: object
              initialSQL:
                description: initialSQL names SQL files that run once in the application's
                  database, if it is empty.
                properties:
                  attempt:
                    description: |-
                      attempt requests another run after a failure. Raise it, and all files run again once the database is empty. The
                      default is 1.
                    format: int32
                    minimum: 1
                    type: integer
                  configMapRef:
                    description: configMapRef names a ConfigMap with files, in the
                      namespace of this object.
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
                  secretRef:
                    description: secretRef names a Secret with files, in the namespace
                      of this object.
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
                type: object
                x-kubernetes-validations:
                - message: set configMapRef, secretRef or both
                  rule: has(self.configMapRef) || has(self.secretRef)
              monitoring:
                description: monitoring configures metrics, alerts and the slow query
                  log.
                properties:
                  disabledAlerts:
                    description: |-
                      disabledAlerts lists alerts to omit from the cluster's PrometheusRule, by name.
                      docs/reference/alerts.md lists the alerts.
                    items:
                      maxLength: 64
                      minLength: 1
                      type: string
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: set
                  labels:
                    additionalProperties:
                      type: string
                    description: |-
                      labels are added to the cluster's PodMonitor, PrometheusRule and dashboard, for example to match the selectors of a
                      Prometheus. The prefix mysql.keelson.dev/ and the keys app.kubernetes.io/name, app.kubernetes.io/component and
                      app.kubernetes.io/managed-by are reserved.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: the label prefix mysql.keelson.dev/ and the labels
                        app.kubernetes.io/name, component and managed-by are reserved
                        for the operator
                      rule: '!self.exists(k, k.startsWith(''mysql.keelson.dev/'')
                        || k in [''app.kubernetes.io/name'', ''app.kubernetes.io/component'',
                        ''app.kubernetes.io/managed-by''])'
                  slowQueryTime:
                    description: |-
                      slowQueryTime enables the slow query log for statements that take longer than this, from 0s to 1h, for example
                      500ms. The statements are written to the container log with their literals, which may be sensitive. It sets
                      slow_query_log and long_query_time, so spec.mysql may not set them too. A change is applied without a restart.
                    type: string
                    x-kubernetes-validations:
                    - message: slowQueryTime must be between 0s and 1h, for example
                        500ms
                      rule: duration(self) >= duration('0s') && duration(self) <=
                        duration('1h')
                  topQueries:
                    description: |-
                      topQueries is how many of the costliest queries each instance exports as metrics, from 0 to 100. The default is 20.
                      The metrics contain the text of each query without its literals; with 0 they contain no SQL text. A change is
                      applied without a restart.
                    format: int32
                    maximum: 100
                    minimum: 0
                    type: integer
                type: object
              mysql:
                description: mysql configures the MySQL server.
                properties:
                  components:
                    description: |-
                      components are installed on every instance before it accepts connections. component_classic_hashing provides MD5()
                      and SHA1() on MySQL 9.7; earlier series have them built in and ignore it. A change restarts the instances. Removing
                      a name does not uninstall the component.
                    items:
                      enum:
                      - component_classic_hashing
                      type: string
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: set
                  config:
                    additionalProperties:
                      type: string
                    description: |-
                      config sets up to 128 system variables in my.cnf, for example max_connections: "500". Names may have dashes or
                      underscores. A variable that the operator owns is rejected unless it has the operator's own value, because data
                      safety depends on it; see docs/reference/config.md. lower_case_table_names and innodb_page_size cannot be changed
                      after the cluster is created. The UpToDate condition reports whether a change has reached all instances.
                    maxProperties: 128
                    type: object
                    x-kubernetes-validations:
                    - message: each key of mysql.config must be a MySQL system variable
                        name in lower case, at most 80 characters
                      messageExpression: '''%s: each key of mysql.config must be a
                        MySQL system variable name in lower case, at most 80 characters''.format([self.filter(k,
                        !k.matches(''^[a-z][a-z0-9_.-]*$'') || size(k) > 80)])'
                      rule: self.all(k, k.matches('^[a-z][a-z0-9_.-]*$') && size(k)
                        <= 80)
                    - message: 'mysql.config has a key that the operator owns (such
                        as server_id, gtid_mode, log_bin, read_only, datadir, port,
                        ssl_*, plugin_load, rpl_semi_sync_*): remove it, because data
                        safety depends on it; docs/reference/config.md lists all such
                        keys'
                      messageExpression: '''%s: mysql.config has a key that the operator
                        owns (such as server_id, gtid_mode, log_bin, read_only, datadir,
                        port, ssl_*, plugin_load, rpl_semi_sync_*): remove it, because
                        data safety depends on it; docs/reference/config.md lists
                        all such keys''.format([[''server_id'', ''server_id_bits'',
                        ''server_uuid'', ''gtid_next'', ''gtid_purged'', ''sql_log_bin'',
                        ''binlog_do_db'', ''binlog_ignore_db'', ''init_replica'',
                        ''init_slave'', ''tc_heuristic_recover'', ''read_only'', ''super_read_only'',
                        ''offline_mode'', ''init_file'', ''early_plugin_load'', ''clone'',
                        ''clone_valid_donor_list'', ''performance_schema_instrument'',
                        ''performance_schema_consumer_global_instrumentation'', ''performance_schema_max_thread_classes'',
                        ''performance_schema_max_thread_instances'', ''performance_schema_setup_actors_size'',
                        ''performance_schema_max_metadata_locks'', ''performance_schema_max_stage_classes'',
                        ''socket'', ''protocol_compression_algorithms'', ''create_admin_listener_thread'',
                        ''ssl'', ''ssl_cipher'', ''ssl_ca'', ''ssl_capath'', ''ssl_cert'',
                        ''ssl_key'', ''ssl_crl'', ''ssl_crlpath'', ''tls_certificates_enforced_validation'',
                        ''caching_sha2_password_auto_generate_rsa_keys'', ''caching_sha2_password_storage_format'',
                        ''caching_sha2_password_enforce_storage_format'', ''mandatory_roles'',
                        ''datadir'', ''basedir'', ''chroot'', ''lc_messages_dir'',
                        ''character_sets_dir'', ''pid_file'', ''user'', ''log_error'',
                        ''log_error_services'', ''replica_load_tmpdir'', ''slave_load_tmpdir'',
                        ''innodb_data_home_dir'', ''innodb_directories'', ''innodb_log_group_home_dir'',
                        ''innodb_undo_directory'', ''innodb_doublewrite_dir'', ''innodb_temp_tablespaces_dir'',
                        ''innodb_tmpdir'', ''server_memory'', ''initialize'', ''initialize_insecure'',
                        ''upgrade'', ''validate_config'', ''daemonize'', ''console'',
                        ''gdb'', ''help'', ''verbose'', ''version'', ''bootstrap'',
                        ''defaults_file'', ''defaults_extra_file'', ''defaults_group_suffix'',
                        ''no_defaults'', ''print_defaults'', ''login_path'', ''no_login_paths''].filter(k,
                        k in self) + [''bind_address''].filter(k, k in self && !(self[k]
                        in [''*'', ''0.0.0.0''])) + [''tmpdir''].filter(k, k in self
                        && !(self[k] in [''/TMP'', ''/tmp''])) + [''auto_generate_certs'',
                        ''binlog_encryption'', ''innodb_dedicated_server'', ''innodb_read_only'',
                        ''mysqlx'', ''persisted_globals_load'', ''relay_log_recovery'',
                        ''replica_skip_errors'', ''replication_sender_observe_commit_only'',
                        ''skip_networking'', ''skip_show_database'', ''slave_skip_errors''].filter(k,
                        k in self && !(self[k] in [''0'', ''FALSE'', ''False'', ''OFF'',
                        ''Off'', ''false'', ''off''])) + [''innodb_force_recovery'',
                        ''relay_log_space_limit''].filter(k, k in self && !(self[k]
                        in [''0''])) + [''log_bin''].filter(k, k in self && !(self[k]
                        in [''1'', ''BINLOG'', ''Binlog'', ''ON'', ''On'', ''TRUE'',
                        ''True'', ''binlog'', ''on'', ''true''])) + [''binlog_gtid_simple_recovery'',
                        ''binlog_order_commits'', ''container_aware'', ''enforce_gtid_consistency'',
                        ''gtid_mode'', ''innodb_doublewrite'', ''log_replica_updates'',
                        ''log_slave_updates'', ''performance_schema'', ''relay_log_purge'',
                        ''replica_preserve_commit_order'', ''require_secure_transport'',
                        ''rpl_semi_sync_source_wait_no_replica'', ''skip_external_locking'',
                        ''skip_name_resolve'', ''skip_replica_start'', ''skip_slave_start'',
                        ''slave_preserve_commit_order''].filter(k, k in self && !(self[k]
                        in [''1'', ''ON'', ''On'', ''TRUE'', ''True'', ''on'', ''true'']))
                        + [''innodb_flush_log_at_trx_commit'', ''sync_binlog''].filter(k,
                        k in self && !(self[k] in [''1''])) + [''replica_net_timeout'',
                        ''slave_net_timeout''].filter(k, k in self && !(self[k] in
                        [''3''])) + [''port''].filter(k, k in self && !(self[k] in
                        [''3306''])) + [''binlog_error_action''].filter(k, k in self
                        && !(self[k] in [''ABORT_SERVER'', ''Abort_server'', ''abort_server'']))
                        + [''rpl_semi_sync_source_wait_point''].filter(k, k in self
                        && !(self[k] in [''AFTER_SYNC'', ''After_sync'', ''after_sync'']))
                        + [''log_bin_index''].filter(k, k in self && !(self[k] in
                        [''BINLOG.INDEX'', ''Binlog.index'', ''binlog.index''])) +
                        [''binlog_checksum''].filter(k, k in self && !(self[k] in
                        [''CRC32'', ''Crc32'', ''crc32''])) + [''innodb_data_file_path''].filter(k,
                        k in self && !(self[k] in [''IBDATA1:12M:AUTOEXTEND'', ''Ibdata1:12m:autoextend'',
                        ''ibdata1:12M:autoextend'', ''ibdata1:12m:autoextend'']))
                        + [''replica_parallel_type'', ''slave_parallel_type''].filter(k,
                        k in self && !(self[k] in [''LOGICAL_CLOCK'', ''Logical_clock'',
                        ''logical_clock''])) + [''disabled_storage_engines''].filter(k,
                        k in self && !(self[k] in [''MYISAM,MRG_MYISAM,BLACKHOLE,FEDERATED,ARCHIVE,MEMORY,CSV,EXAMPLE'',
                        ''MyISAM,MRG_MyISAM,BLACKHOLE,FEDERATED,ARCHIVE,MEMORY,CSV,EXAMPLE'',
                        ''Myisam,mrg_myisam,blackhole,federated,archive,memory,csv,example'',
                        ''myisam,mrg_myisam,blackhole,federated,archive,memory,csv,example'']))
                        + [''secure_file_priv''].filter(k, k in self && !(self[k]
                        in [''NULL'', ''Null'', ''null''])) + [''thread_handling''].filter(k,
                        k in self && !(self[k] in [''ONE-THREAD-PER-CONNECTION'',
                        ''One-thread-per-connection'', ''one-thread-per-connection'']))
                        + [''innodb_flush_method''].filter(k, k in self && !(self[k]
                        in [''O_DIRECT'', ''O_direct'', ''o_direct''])) + [''relay_log''].filter(k,
                        k in self && !(self[k] in [''RELAY'', ''Relay'', ''relay'']))
                        + [''relay_log_index''].filter(k, k in self && !(self[k] in
                        [''RELAY.INDEX'', ''Relay.index'', ''relay.index''])) + [''binlog_format''].filter(k,
                        k in self && !(self[k] in [''ROW'', ''Row'', ''row''])) +
                        [''replica_exec_mode'', ''slave_exec_mode''].filter(k, k in
                        self && !(self[k] in [''STRICT'', ''Strict'', ''strict'']))
                        + [''master_info_repository'', ''relay_log_info_repository''].filter(k,
                        k in self && !(self[k] in [''TABLE'', ''Table'', ''table'']))])'
                      rule: '![''server_id'', ''server_id_bits'', ''server_uuid'',
                        ''gtid_next'', ''gtid_purged'', ''sql_log_bin'', ''binlog_do_db'',
                        ''binlog_ignore_db'', ''init_replica'', ''init_slave'', ''tc_heuristic_recover'',
                        ''read_only'', ''super_read_only'', ''offline_mode'', ''init_file'',
                        ''early_plugin_load'', ''clone'', ''clone_valid_donor_list'',
                        ''performance_schema_instrument'', ''performance_schema_consumer_global_instrumentation'',
                        ''performance_schema_max_thread_classes'', ''performance_schema_max_thread_instances'',
                        ''performance_schema_setup_actors_size'', ''performance_schema_max_metadata_locks'',
                        ''performance_schema_max_stage_classes'', ''socket'', ''protocol_compression_algorithms'',
                        ''create_admin_listener_thread'', ''ssl'', ''ssl_cipher'',
                        ''ssl_ca'', ''ssl_capath'', ''ssl_cert'', ''ssl_key'', ''ssl_crl'',
                        ''ssl_crlpath'', ''tls_certificates_enforced_validation'',
                        ''caching_sha2_password_auto_generate_rsa_keys'', ''caching_sha2_password_storage_format'',
                        ''caching_sha2_password_enforce_storage_format'', ''mandatory_roles'',
                        ''datadir'', ''basedir'', ''chroot'', ''lc_messages_dir'',
                        ''character_sets_dir'', ''pid_file'', ''user'', ''log_error'',
                        ''log_error_services'', ''replica_load_tmpdir'', ''slave_load_tmpdir'',
                        ''innodb_data_home_dir'', ''innodb_directories'', ''innodb_log_group_home_dir'',
                        ''innodb_undo_directory'', ''innodb_doublewrite_dir'', ''innodb_temp_tablespaces_dir'',
                        ''innodb_tmpdir'', ''server_memory'', ''initialize'', ''initialize_insecure'',
                        ''upgrade'', ''validate_config'', ''daemonize'', ''console'',
                        ''gdb'', ''help'', ''verbose'', ''version'', ''bootstrap'',
                        ''defaults_file'', ''defaults_extra_file'', ''defaults_group_suffix'',
                        ''no_defaults'', ''print_defaults'', ''login_path'', ''no_login_paths''].exists(k,
                        k in self) && ![''bind_address''].exists(k, k in self && !(self[k]
                        in [''*'', ''0.0.0.0''])) && ![''tmpdir''].exists(k, k in
                        self && !(self[k] in [''/TMP'', ''/tmp''])) && ![''auto_generate_certs'',
                        ''binlog_encryption'', ''innodb_dedicated_server'', ''innodb_read_only'',
                        ''mysqlx'', ''persisted_globals_load'', ''relay_log_recovery'',
                        ''replica_skip_errors'', ''replication_sender_observe_commit_only'',
                        ''skip_networking'', ''skip_show_database'', ''slave_skip_errors''].exists(k,
                        k in self && !(self[k] in [''0'', ''FALSE'', ''False'', ''OFF'',
                        ''Off'', ''false'', ''off''])) && ![''innodb_force_recovery'',
                        ''relay_log_space_limit''].exists(k, k in self && !(self[k]
                        in [''0''])) && ![''log_bin''].exists(k, k in self && !(self[k]
                        in [''1'', ''BINLOG'', ''Binlog'', ''ON'', ''On'', ''TRUE'',
                        ''True'', ''binlog'', ''on'', ''true''])) && ![''binlog_gtid_simple_recovery'',
                        ''binlog_order_commits'', ''container_aware'', ''enforce_gtid_consistency'',
                        ''gtid_mode'', ''innodb_doublewrite'', ''log_replica_updates'',
                        ''log_slave_updates'', ''performance_schema'', ''relay_log_purge'',
                        ''replica_preserve_commit_order'', ''require_secure_transport'',
                        ''rpl_semi_sync_source_wait_no_replica'', ''skip_external_locking'',
                        ''skip_name_resolve'', ''skip_replica_start'', ''skip_slave_start'',
                        ''slave_preserve_commit_order''].exists(k, k in self && !(self[k]
                        in [''1'', ''ON'', ''On'', ''TRUE'', ''True'', ''on'', ''true'']))
                        && ![''innodb_flush_log_at_trx_commit'', ''sync_binlog''].exists(k,
                        k in self && !(self[k] in [''1''])) && ![''replica_net_timeout'',
                        ''slave_net_timeout''].exists(k, k in self && !(self[k] in
                        [''3''])) && ![''port''].exists(k, k in self && !(self[k]
                        in [''3306''])) && ![''binlog_error_action''].exists(k, k
                        in self && !(self[k] in [''ABORT_SERVER'', ''Abort_server'',
                        ''abort_server''])) && ![''rpl_semi_sync_source_wait_point''].exists(k,
                        k in self && !(self[k] in [''AFTER_SYNC'', ''After_sync'',
                        ''after_sync''])) && ![''log_bin_index''].exists(k, k in self
                        && !(self[k] in [''BINLOG.INDEX'', ''Binlog.index'', ''binlog.index'']))
                        && ![''binlog_checksum''].exists(k, k in self && !(self[k]
                        in [''CRC32'', ''Crc32'', ''crc32''])) && ![''innodb_data_file_path''].exists(k,
                        k in self && !(self[k] in [''IBDATA1:12M:AUTOEXTEND'', ''Ibdata1:12m:autoextend'',
                        ''ibdata1:12M:autoextend'', ''ibdata1:12m:autoextend'']))
                        && ![''replica_parallel_type'', ''slave_parallel_type''].exists(k,
                        k in self && !(self[k] in [''LOGICAL_CLOCK'', ''Logical_clock'',
                        ''logical_clock''])) && ![''disabled_storage_engines''].exists(k,
                        k in self && !(self[k] in [''MYISAM,MRG_MYISAM,BLACKHOLE,FEDERATED,ARCHIVE,MEMORY,CSV,EXAMPLE'',
                        ''MyISAM,MRG_MyISAM,BLACKHOLE,FEDERATED,ARCHIVE,MEMORY,CSV,EXAMPLE'',
                        ''Myisam,mrg_myisam,blackhole,federated,archive,memory,csv,example'',
                        ''myisam,mrg_myisam,blackhole,federated,archive,memory,csv,example'']))
                        && ![''secure_file_priv''].exists(k, k in self && !(self[k]
                        in [''NULL'', ''Null'', ''null''])) && ![''thread_handling''].exists(k,
                        k in self && !(self[k] in [''ONE-THREAD-PER-CONNECTION'',
                        ''One-thread-per-connection'', ''one-thread-per-connection'']))
                        && ![''innodb_flush_method''].exists(k, k in self && !(self[k]
                        in [''O_DIRECT'', ''O_direct'', ''o_direct''])) && ![''relay_log''].exists(k,
                        k in self && !(self[k] in [''RELAY'', ''Relay'', ''relay'']))
                        && ![''relay_log_index''].exists(k, k in self && !(self[k]
                        in [''RELAY.INDEX'', ''Relay.index'', ''relay.index''])) &&
                        ![''binlog_format''].exists(k, k in self && !(self[k] in [''ROW'',
                        ''Row'', ''row''])) && ![''replica_exec_mode'', ''slave_exec_mode''].exists(k,
                        k in self && !(self[k] in [''STRICT'', ''Strict'', ''strict'']))
                        && ![''master_info_repository'', ''relay_log_info_repository''].exists(k,
                        k in self && !(self[k] in [''TABLE'', ''Table'', ''table'']))'
                    - message: 'mysql.config has a key that the operator owns (such
                        as server_id, gtid_mode, log_bin, read_only, datadir, port,
                        ssl_*, plugin_load, rpl_semi_sync_*): remove it, because data
                        safety depends on it; docs/reference/config.md lists all such
                        keys'
                      messageExpression: '''%s: mysql.config has a key that the operator
                        owns (such as server_id, gtid_mode, log_bin, read_only, datadir,
                        port, ssl_*, plugin_load, rpl_semi_sync_*): remove it, because
                        data safety depends on it; docs/reference/config.md lists
                        all such keys''.format([self.filter(k, [''replicate_'', ''rpl_semi_sync_'',
                        ''plugin_'', ''clone_ssl_'', ''group_replication_'', ''admin_'',
                        ''mysqlx_'', ''report_'', ''loose_'', ''skip_'', ''enable_'',
                        ''disable_'', ''maximum_''].exists(p, k.startsWith(p)) &&
                        !(k in [''skip_networking'', ''skip_show_database'', ''rpl_semi_sync_source_wait_no_replica'',
                        ''skip_external_locking'', ''skip_name_resolve'', ''skip_replica_start'',
                        ''skip_slave_start'', ''rpl_semi_sync_source_wait_point'']))])'
                      rule: self.all(k, !['replicate_', 'rpl_semi_sync_', 'plugin_',
                        'clone_ssl_', 'group_replication_', 'admin_', 'mysqlx_', 'report_',
                        'loose_', 'skip_', 'enable_', 'disable_', 'maximum_'].exists(p,
                        k.startsWith(p)) || k in ['skip_networking', 'skip_show_database',
                        'rpl_semi_sync_source_wait_no_replica', 'skip_external_locking',
                        'skip_name_resolve', 'skip_replica_start', 'skip_slave_start',
                        'rpl_semi_sync_source_wait_point'])
                    - message: each value of mysql.config must be one line of at most
                        1024 characters
                      messageExpression: '''%s: each value of mysql.config must be
                        one line of at most 1024 characters''.format([self.filter(k,
                        size(self[k]) > 1024)])'
                      rule: self.all(k, size(self[k]) <= 1024)
                    - message: 'log_error_verbosity must be 2 or 3, and log_error_suppression_list
                        may not have MY-012985: the operator needs that warning to
                        detect a stalled storage engine and replace the primary'
                      messageExpression: '''%s: log_error_verbosity must be 2 or 3,
                        and log_error_suppression_list may not have MY-012985: the
                        operator needs that warning to detect a stalled storage engine
                        and replace the primary''.format([[''log_error_verbosity'',
                        ''log_error_suppression_list''].filter(k, k in self).map(k,
                        self[k])])'
                      rule: (!('log_error_verbosity' in self) || self['log_error_verbosity']
                        in ['2', '3']) && (!('log_error_suppression_list' in self)
                        || !self['log_error_suppression_list'].matches('12985|_1160'))
                  myCnf:
                    description: |-
                      myCnf is the text of a MySQL option file. The options in its groups [mysqld] and [server] are added to config, and
                      follow the same rules. A variable that is set twice, here or in config, is rejected.
                    maxLength: 32768
                    minLength: 1
                    type: string
                type: object
              networkPolicy:
                description: networkPolicy configures who may connect to the instances.
                properties:
                  clients:
                    description: |-
                      clients lists the peers that may connect to MySQL (port 3306), as in the from field of a NetworkPolicy. If it is
                      unset, all may, unless another ingress policy selects the instances. The pods of allowedNamespaces always may.
                    items:
                      description: |-
                        NetworkPolicyPeer describes a peer to allow traffic to/from. Only certain combinations of
                        fields are allowed
                      properties:
                        ipBlock:
                          description: |-
                            ipBlock defines policy on a particular IPBlock. If this field is set then
                            neither of the other fields can be.
                          properties:
                            cidr:
                              description: |-
                                cidr is a string representing the IPBlock
                                Valid examples are "192.168.1.0/24" or "2001:db8::/64"
                              type: string
                            except:
                              description: |-
                                except is a slice of CIDRs that should not be included within an IPBlock
                                Valid examples are "192.168.1.0/24" or "2001:db8::/64"
                                Except values will be rejected if they are outside the cidr range
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          required:
                          - cidr
                          type: object
                        namespaceSelector:
                          description: |-
                            namespaceSelector selects namespaces using cluster-scoped labels. This field follows
                            standard label selector semantics; if present but empty, it selects all namespaces.

                            If podSelector is also set, then the NetworkPolicyPeer as a whole selects
                            the pods matching podSelector in the namespaces selected by namespaceSelector.
                            Otherwise it selects all pods in the namespaces selected by namespaceSelector.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                        podSelector:
                          description: |-
                            podSelector is a label selector which selects pods. This field follows standard label
                            selector semantics; if present but empty, it selects all pods.

                            If namespaceSelector is also set, then the NetworkPolicyPeer as a whole selects
                            the pods matching podSelector in the Namespaces selected by NamespaceSelector.
                            Otherwise it selects the pods matching podSelector in the policy's own namespace.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                      type: object
                    maxItems: 32
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: atomic
                  enabled:
                    description: |-
                      enabled determines whether the operator creates NetworkPolicies for the instances and the backup pods. The default
                      is true. With false, it deletes them.
                    type: boolean
                  metrics:
                    description: |-
                      metrics lists the peers that may scrape the instances' metrics (port 9104). If it is unset, all may, unless another
                      ingress policy selects the instances.
                    items:
                      description: |-
                        NetworkPolicyPeer describes a peer to allow traffic to/from. Only certain combinations of
                        fields are allowed
                      properties:
                        ipBlock:
                          description: |-
                            ipBlock defines policy on a particular IPBlock. If this field is set then
                            neither of the other fields can be.
                          properties:
                            cidr:
                              description: |-
                                cidr is a string representing the IPBlock
                                Valid examples are "192.168.1.0/24" or "2001:db8::/64"
                              type: string
                            except:
                              description: |-
                                except is a slice of CIDRs that should not be included within an IPBlock
                                Valid examples are "192.168.1.0/24" or "2001:db8::/64"
                                Except values will be rejected if they are outside the cidr range
                              items:
                                type: string
                              type: array
                              x-kubernetes-list-type: atomic
                          required:
                          - cidr
                          type: object
                        namespaceSelector:
                          description: |-
                            namespaceSelector selects namespaces using cluster-scoped labels. This field follows
                            standard label selector semantics; if present but empty, it selects all namespaces.

                            If podSelector is also set, then the NetworkPolicyPeer as a whole selects
                            the pods matching podSelector in the namespaces selected by namespaceSelector.
                            Otherwise it selects all pods in the namespaces selected by namespaceSelector.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                        podSelector:
                          description: |-
                            podSelector is a label selector which selects pods. This field follows standard label
                            selector semantics; if present but empty, it selects all pods.

                            If namespaceSelector is also set, then the NetworkPolicyPeer as a whole selects
                            the pods matching podSelector in the Namespaces selected by NamespaceSelector.
                            Otherwise it selects the pods matching podSelector in the policy's own namespace.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                      type: object
                    maxItems: 32
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
                x-kubernetes-validations:
                - fieldPath: .enabled
                  message: 'clients and metrics have no effect while the NetworkPolicy
                    is disabled: remove them, or set enabled to true'
                  rule: '!has(self.enabled) || self.enabled || (!has(self.clients)
                    && !has(self.metrics))'
              placement:
                description: placement configures pod scheduling.
                properties:
                  affinity:
                    description: affinity replaces the default, which is a preferred
                      pod anti-affinity that spreads the instances across nodes.
                    properties:
                      nodeAffinity:
                        description: Describes node affinity scheduling rules for
                          the pod.
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: |-
                              The scheduler will prefer to schedule pods to nodes that satisfy
                              the affinity expressions specified by this field, but it may choose
                              a node that violates one or more of the expressions. The node that is
                              most preferred is the one with the greatest sum of weights, i.e.
                              for each node that meets all of the scheduling requirements (resource
                              request, requiredDuringScheduling affinity expressions, etc.),
                              compute a sum by iterating through the elements of this field and adding
                              "weight" to the sum if the node matches the corresponding matchExpressions; the
                              node(s) with the highest sum are the most preferred.
                            items:
                              description: |-
                                An empty preferred scheduling term matches all objects with implicit weight 0
                                (i.e. it's a no-op). A null preferred scheduling term matches no objects (i.e. is also a no-op).
                              properties:
                                preference:
                                  description: A node selector term, associated with
                                    the corresponding weight.
                                  properties:
                                    matchExpressions:
                                      description: A list of node selector requirements
                                        by node's labels.
                                      items:
                                        description: |-
                                          A node selector requirement is a selector that contains values, a key, and an operator
                                          that relates the key and values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              Represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists, DoesNotExist. Gt, and Lt.
                                            type: string
                                          values:
                                            description: |-
                                              An array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. If the operator is Gt or Lt, the values
                                              array must have a single element, which will be interpreted as an integer.
                                              This array is replaced during a strategic merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchFields:
                                      description: A list of node selector requirements
                                        by node's fields.
                                      items:
                                        description: |-
                                          A node selector requirement is a selector that contains values, a key, and an operator
                                          that relates the key and values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              Represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists, DoesNotExist. Gt, and Lt.
                                            type: string
                                          values:
                                            description: |-
                                              An array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. If the operator is Gt or Lt, the values
                                              array must have a single element, which will be interpreted as an integer.
                                              This array is replaced during a strategic merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                                  x-kubernetes-map-type: atomic
                                weight:
                                  description: Weight associated with matching the
                                    corresponding nodeSelectorTerm, in the range 1-100.
                                  format: int32
                                  type: integer
                              required:
                              - preference
                              - weight
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: |-
                              If the affinity requirements specified by this field are not met at
                              scheduling time, the pod will not be scheduled onto the node.
                              If the affinity requirements specified by this field cease to be met
                              at some point during pod execution (e.g. due to an update), the system
                              may or may not try to eventually evict the pod from its node.
                            properties:
                              nodeSelectorTerms:
                                description: Required. A list of node selector terms.
                                  The terms are ORed.
                                items:
                                  description: |-
                                    A null or empty node selector term matches no objects. The requirements of
                                    them are ANDed.
                                    The TopologySelectorTerm type implements a subset of the NodeSelectorTerm.
                                  properties:
                                    matchExpressions:
                                      description: A list of node selector requirements
                                        by node's labels.
                                      items:
                                        description: |-
                                          A node selector requirement is a selector that contains values, a key, and an operator
                                          that relates the key and values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              Represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists, DoesNotExist. Gt, and Lt.
                                            type: string
                                          values:
                                            description: |-
                                              An array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. If the operator is Gt or Lt, the values
                                              array must have a single element, which will be interpreted as an integer.
                                              This array is replaced during a strategic merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchFields:
                                      description: A list of node selector requirements
                                        by node's fields.
                                      items:
                                        description: |-
                                          A node selector requirement is a selector that contains values, a key, and an operator
                                          that relates the key and values.
                                        properties:
                                          key:
                                            description: The label key that the selector
                                              applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              Represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists, DoesNotExist. Gt, and Lt.
                                            type: string
                                          values:
                                            description: |-
                                              An array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. If the operator is Gt or Lt, the values
                                              array must have a single element, which will be interpreted as an integer.
                                              This array is replaced during a strategic merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                                  x-kubernetes-map-type: atomic
                                type: array
                                x-kubernetes-list-type: atomic
                            required:
                            - nodeSelectorTerms
                            type: object
                            x-kubernetes-map-type: atomic
                        type: object
                      podAffinity:
                        description: Describes pod affinity scheduling rules (e.g.
                          co-locate this pod in the same node, zone, etc. as some
                          other pod(s)).
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: |-
                              The scheduler will prefer to schedule pods to nodes that satisfy
                              the affinity expressions specified by this field, but it may choose
                              a node that violates one or more of the expressions. The node that is
                              most preferred is the one with the greatest sum of weights, i.e.
                              for each node that meets all of the scheduling requirements (resource
                              request, requiredDuringScheduling affinity expressions, etc.),
                              compute a sum by iterating through the elements of this field and adding
                              "weight" to the sum if the node has pods which matches the corresponding podAffinityTerm; the
                              node(s) with the highest sum are the most preferred.
                            items:
                              description: The weights of all of the matched WeightedPodAffinityTerm
                                fields are added per-node to find the most preferred
                                node(s)
                              properties:
                                podAffinityTerm:
                                  description: Required. A pod affinity term, associated
                                    with the corresponding weight.
                                  properties:
                                    labelSelector:
                                      description: |-
                                        A label query over a set of resources, in this case pods.
                                        If it's null, this PodAffinityTerm matches with no Pods.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: |-
                                              A label selector requirement is a selector that contains values, a key, and an operator that
                                              relates the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  operator represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                                type: string
                                              values:
                                                description: |-
                                                  values is an array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. This array is replaced during a strategic
                                                  merge patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          description: |-
                                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      description: |-
                                        MatchLabelKeys is a set of pod label keys to select which pods will
                                        be taken into consideration. The keys are used to lookup values from the
                                        incoming pod labels, those key-value labels are merged with `labelSelector` as `key in (value)`
                                        to select the group of existing pods which pods will be taken into consideration
                                        for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value is empty.
                                        The same key is forbidden to exist in both matchLabelKeys and labelSelector.
                                        Also, matchLabelKeys cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      description: |-
                                        MismatchLabelKeys is a set of pod label keys to select which pods will
                                        be taken into consideration. The keys are used to lookup values from the
                                        incoming pod labels, those key-value labels are merged with `labelSelector` as `key notin (value)`
                                        to select the group of existing pods which pods will be taken into consideration
                                        for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value is empty.
                                        The same key is forbidden to exist in both mismatchLabelKeys and labelSelector.
                                        Also, mismatchLabelKeys cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      description: |-
                                        A label query over the set of namespaces that the term applies to.
                                        The term is applied to the union of the namespaces selected by this field
                                        and the ones listed in the namespaces field.
                                        null selector and null or empty namespaces list means "this pod's namespace".
                                        An empty selector ({}) matches all namespaces.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: |-
                                              A label selector requirement is a selector that contains values, a key, and an operator that
                                              relates the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  operator represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                                type: string
                                              values:
                                                description: |-
                                                  values is an array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. This array is replaced during a strategic
                                                  merge patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          description: |-
                                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      description: |-
                                        namespaces specifies a static list of namespace names that the term applies to.
                                        The term is applied to the union of the namespaces listed in this field
                                        and the ones selected by namespaceSelector.
                                        null or empty namespaces list and null namespaceSelector means "this pod's namespace".
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      description: |-
                                        This pod should be co-located (affinity) or not co-located (anti-affinity) with the pods matching
                                        the labelSelector in the specified namespaces, where co-located is defined as running on a node
                                        whose value of the label with key topologyKey matches that of any node on which any of the
                                        selected pods is running.
                                        Empty topologyKey is not allowed.
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                weight:
                                  description: |-
                                    weight associated with matching the corresponding podAffinityTerm,
                                    in the range 1-100.
                                  format: int32
                                  type: integer
                              required:
                              - podAffinityTerm
                              - weight
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: |-
                              If the affinity requirements specified by this field are not met at
                              scheduling time, the pod will not be scheduled onto the node.
                              If the affinity requirements specified by this field cease to be met
                              at some point during pod execution (e.g. due to a pod label update), the
                              system may or may not try to eventually evict the pod from its node.
                              When there are multiple elements, the lists of nodes corresponding to each
                              podAffinityTerm are intersected, i.e. all terms must be satisfied.
                            items:
                              description: |-
                                Defines a set of pods (namely those matching the labelSelector
                                relative to the given namespace(s)) that this pod should be
                                co-located (affinity) or not co-located (anti-affinity) with,
                                where co-located is defined as running on a node whose value of
                                the label with key <topologyKey> matches that of any node on which
                                a pod of the set of pods is running
                              properties:
                                labelSelector:
                                  description: |-
                                    A label query over a set of resources, in this case pods.
                                    If it's null, this PodAffinityTerm matches with no Pods.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                matchLabelKeys:
                                  description: |-
                                    MatchLabelKeys is a set of pod label keys to select which pods will
                                    be taken into consideration. The keys are used to lookup values from the
                                    incoming pod labels, those key-value labels are merged with `labelSelector` as `key in (value)`
                                    to select the group of existing pods which pods will be taken into consideration
                                    for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                    pod labels will be ignored. The default value is empty.
                                    The same key is forbidden to exist in both matchLabelKeys and labelSelector.
                                    Also, matchLabelKeys cannot be set when labelSelector isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                mismatchLabelKeys:
                                  description: |-
                                    MismatchLabelKeys is a set of pod label keys to select which pods will
                                    be taken into consideration. The keys are used to lookup values from the
                                    incoming pod labels, those key-value labels are merged with `labelSelector` as `key notin (value)`
                                    to select the group of existing pods which pods will be taken into consideration
                                    for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                    pod labels will be ignored. The default value is empty.
                                    The same key is forbidden to exist in both mismatchLabelKeys and labelSelector.
                                    Also, mismatchLabelKeys cannot be set when labelSelector isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                namespaceSelector:
                                  description: |-
                                    A label query over the set of namespaces that the term applies to.
                                    The term is applied to the union of the namespaces selected by this field
                                    and the ones listed in the namespaces field.
                                    null selector and null or empty namespaces list means "this pod's namespace".
                                    An empty selector ({}) matches all namespaces.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                namespaces:
                                  description: |-
                                    namespaces specifies a static list of namespace names that the term applies to.
                                    The term is applied to the union of the namespaces listed in this field
                                    and the ones selected by namespaceSelector.
                                    null or empty namespaces list and null namespaceSelector means "this pod's namespace".
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                topologyKey:
                                  description: |-
                                    This pod should be co-located (affinity) or not co-located (anti-affinity) with the pods matching
                                    the labelSelector in the specified namespaces, where co-located is defined as running on a node
                                    whose value of the label with key topologyKey matches that of any node on which any of the
                                    selected pods is running.
                                    Empty topologyKey is not allowed.
                                  type: string
                              required:
                              - topologyKey
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                      podAntiAffinity:
                        description: Describes pod anti-affinity scheduling rules
                          (e.g. avoid putting this pod in the same node, zone, etc.
                          as some other pod(s)).
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            description: |-
                              The scheduler will prefer to schedule pods to nodes that satisfy
                              the anti-affinity expressions specified by this field, but it may choose
                              a node that violates one or more of the expressions. The node that is
                              most preferred is the one with the greatest sum of weights, i.e.
                              for each node that meets all of the scheduling requirements (resource
                              request, requiredDuringScheduling anti-affinity expressions, etc.),
                              compute a sum by iterating through the elements of this field and subtracting
                              "weight" from the sum if the node has pods which matches the corresponding podAffinityTerm; the
                              node(s) with the highest sum are the most preferred.
                            items:
                              description: The weights of all of the matched WeightedPodAffinityTerm
                                fields are added per-node to find the most preferred
                                node(s)
                              properties:
                                podAffinityTerm:
                                  description: Required. A pod affinity term, associated
                                    with the corresponding weight.
                                  properties:
                                    labelSelector:
                                      description: |-
                                        A label query over a set of resources, in this case pods.
                                        If it's null, this PodAffinityTerm matches with no Pods.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: |-
                                              A label selector requirement is a selector that contains values, a key, and an operator that
                                              relates the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  operator represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                                type: string
                                              values:
                                                description: |-
                                                  values is an array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. This array is replaced during a strategic
                                                  merge patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          description: |-
                                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      description: |-
                                        MatchLabelKeys is a set of pod label keys to select which pods will
                                        be taken into consideration. The keys are used to lookup values from the
                                        incoming pod labels, those key-value labels are merged with `labelSelector` as `key in (value)`
                                        to select the group of existing pods which pods will be taken into consideration
                                        for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value is empty.
                                        The same key is forbidden to exist in both matchLabelKeys and labelSelector.
                                        Also, matchLabelKeys cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      description: |-
                                        MismatchLabelKeys is a set of pod label keys to select which pods will
                                        be taken into consideration. The keys are used to lookup values from the
                                        incoming pod labels, those key-value labels are merged with `labelSelector` as `key notin (value)`
                                        to select the group of existing pods which pods will be taken into consideration
                                        for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                        pod labels will be ignored. The default value is empty.
                                        The same key is forbidden to exist in both mismatchLabelKeys and labelSelector.
                                        Also, mismatchLabelKeys cannot be set when labelSelector isn't set.
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      description: |-
                                        A label query over the set of namespaces that the term applies to.
                                        The term is applied to the union of the namespaces selected by this field
                                        and the ones listed in the namespaces field.
                                        null selector and null or empty namespaces list means "this pod's namespace".
                                        An empty selector ({}) matches all namespaces.
                                      properties:
                                        matchExpressions:
                                          description: matchExpressions is a list
                                            of label selector requirements. The requirements
                                            are ANDed.
                                          items:
                                            description: |-
                                              A label selector requirement is a selector that contains values, a key, and an operator that
                                              relates the key and values.
                                            properties:
                                              key:
                                                description: key is the label key
                                                  that the selector applies to.
                                                type: string
                                              operator:
                                                description: |-
                                                  operator represents a key's relationship to a set of values.
                                                  Valid operators are In, NotIn, Exists and DoesNotExist.
                                                type: string
                                              values:
                                                description: |-
                                                  values is an array of string values. If the operator is In or NotIn,
                                                  the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                                  the values array must be empty. This array is replaced during a strategic
                                                  merge patch.
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          description: |-
                                            matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                            map is equivalent to an element of matchExpressions, whose key field is "key", the
                                            operator is "In", and the values array contains only "value". The requirements are ANDed.
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      description: |-
                                        namespaces specifies a static list of namespace names that the term applies to.
                                        The term is applied to the union of the namespaces listed in this field
                                        and the ones selected by namespaceSelector.
                                        null or empty namespaces list and null namespaceSelector means "this pod's namespace".
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      description: |-
                                        This pod should be co-located (affinity) or not co-located (anti-affinity) with the pods matching
                                        the labelSelector in the specified namespaces, where co-located is defined as running on a node
                                        whose value of the label with key topologyKey matches that of any node on which any of the
                                        selected pods is running.
                                        Empty topologyKey is not allowed.
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                weight:
                                  description: |-
                                    weight associated with matching the corresponding podAffinityTerm,
                                    in the range 1-100.
                                  format: int32
                                  type: integer
                              required:
                              - podAffinityTerm
                              - weight
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          requiredDuringSchedulingIgnoredDuringExecution:
                            description: |-
                              If the anti-affinity requirements specified by this field are not met at
                              scheduling time, the pod will not be scheduled onto the node.
                              If the anti-affinity requirements specified by this field cease to be met
                              at some point during pod execution (e.g. due to a pod label update), the
                              system may or may not try to eventually evict the pod from its node.
                              When there are multiple elements, the lists of nodes corresponding to each
                              podAffinityTerm are intersected, i.e. all terms must be satisfied.
                            items:
                              description: |-
                                Defines a set of pods (namely those matching the labelSelector
                                relative to the given namespace(s)) that this pod should be
                                co-located (affinity) or not co-located (anti-affinity) with,
                                where co-located is defined as running on a node whose value of
                                the label with key <topologyKey> matches that of any node on which
                                a pod of the set of pods is running
                              properties:
                                labelSelector:
                                  description: |-
                                    A label query over a set of resources, in this case pods.
                                    If it's null, this PodAffinityTerm matches with no Pods.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                matchLabelKeys:
                                  description: |-
                                    MatchLabelKeys is a set of pod label keys to select which pods will
                                    be taken into consideration. The keys are used to lookup values from the
                                    incoming pod labels, those key-value labels are merged with `labelSelector` as `key in (value)`
                                    to select the group of existing pods which pods will be taken into consideration
                                    for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                    pod labels will be ignored. The default value is empty.
                                    The same key is forbidden to exist in both matchLabelKeys and labelSelector.
                                    Also, matchLabelKeys cannot be set when labelSelector isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                mismatchLabelKeys:
                                  description: |-
                                    MismatchLabelKeys is a set of pod label keys to select which pods will
                                    be taken into consideration. The keys are used to lookup values from the
                                    incoming pod labels, those key-value labels are merged with `labelSelector` as `key notin (value)`
                                    to select the group of existing pods which pods will be taken into consideration
                                    for the incoming pod's pod (anti) affinity. Keys that don't exist in the incoming
                                    pod labels will be ignored. The default value is empty.
                                    The same key is forbidden to exist in both mismatchLabelKeys and labelSelector.
                                    Also, mismatchLabelKeys cannot be set when labelSelector isn't set.
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                namespaceSelector:
                                  description: |-
                                    A label query over the set of namespaces that the term applies to.
                                    The term is applied to the union of the namespaces selected by this field
                                    and the ones listed in the namespaces field.
                                    null selector and null or empty namespaces list means "this pod's namespace".
                                    An empty selector ({}) matches all namespaces.
                                  properties:
                                    matchExpressions:
                                      description: matchExpressions is a list of label
                                        selector requirements. The requirements are
                                        ANDed.
                                      items:
                                        description: |-
                                          A label selector requirement is a selector that contains values, a key, and an operator that
                                          relates the key and values.
                                        properties:
                                          key:
                                            description: key is the label key that
                                              the selector applies to.
                                            type: string
                                          operator:
                                            description: |-
                                              operator represents a key's relationship to a set of values.
                                              Valid operators are In, NotIn, Exists and DoesNotExist.
                                            type: string
                                          values:
                                            description: |-
                                              values is an array of string values. If the operator is In or NotIn,
                                              the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                              the values array must be empty. This array is replaced during a strategic
                                              merge patch.
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      description: |-
                                        matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                        map is equivalent to an element of matchExpressions, whose key field is "key", the
                                        operator is "In", and the values array contains only "value". The requirements are ANDed.
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                namespaces:
                                  description: |-
                                    namespaces specifies a static list of namespace names that the term applies to.
                                    The term is applied to the union of the namespaces listed in this field
                                    and the ones selected by namespaceSelector.
                                    null or empty namespaces list and null namespaceSelector means "this pod's namespace".
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                topologyKey:
                                  description: |-
                                    This pod should be co-located (affinity) or not co-located (anti-affinity) with the pods matching
                                    the labelSelector in the specified namespaces, where co-located is defined as running on a node
                                    whose value of the label with key topologyKey matches that of any node on which any of the
                                    selected pods is running.
                                    Empty topologyKey is not allowed.
                                  type: string
                              required:
                              - topologyKey
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                    type: object
                  nodeSelector:
                    additionalProperties:
                      type: string
                    description: nodeSelector selects nodes by their labels.
                    maxProperties: 32
                    type: object
                  requireSeparateNodes:
                    description: |-
                      requireSeparateNodes adds a required pod anti-affinity, so an instance stays Pending unless it gets its own node.
                      The default is false.
                    type: boolean
                  tolerations:
                    description: |-
                      tolerations are added to the pods. By default, pods tolerate node.kubernetes.io/unreachable and
                      node.kubernetes.io/not-ready indefinitely; a toleration for one of these taints replaces that default.
                    items:
                      description: |-
                        The pod this Toleration is attached to tolerates any taint that matches
                        the triple <key,value,effect> using the matching operator <operator>.
                      properties:
                        effect:
                          description: |-
                            Effect indicates the taint effect to match. Empty means match all taint effects.
                            When specified, allowed values are NoSchedule, PreferNoSchedule and NoExecute.
                          type: string
                        key:
                          description: |-
                            Key is the taint key that the toleration applies to. Empty means match all taint keys.
                            If the key is empty, operator must be Exists; this combination means to match all values and all keys.
                          type: string
                        operator:
                          description: |-
                            Operator represents a key's relationship to the value.
                            Valid operators are Exists, Equal, Lt, and Gt. Defaults to Equal.
                            Exists is equivalent to wildcard for value, so that a pod can
                            tolerate all taints of a particular category.
                            Lt and Gt perform numeric comparisons (requires feature gate TaintTolerationComparisonOperators).
                          type: string
                        tolerationSeconds:
                          description: |-
                            TolerationSeconds represents the period of time the toleration (which must be
                            of effect NoExecute, otherwise this field is ignored) tolerates the taint. By default,
                            it is not set, which means tolerate the taint forever (do not evict). Zero and
                            negative values will be treated as 0 (evict immediately) by the system.
                          format: int64
                          type: integer
                        value:
                          description: |-
                            Value is the taint value the toleration matches to.
                            If the operator is Exists, the value should be empty, otherwise just a regular string.
                          type: string
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                  topologySpread:
                    description: |-
                      topologySpread lists topology spread constraints, for example across zones. A constraint without a labelSelector
                      selects the cluster's pods.
                    items:
                      description: TopologySpreadConstraint specifies how to spread
                        matching pods among the given topology.
                      properties:
                        labelSelector:
                          description: |-
                            LabelSelector is used to find matching pods.
                            Pods that match this label selector are counted to determine the number of pods
                            in their corresponding topology domain.
                          properties:
                            matchExpressions:
                              description: matchExpressions is a list of label selector
                                requirements. The requirements are ANDed.
                              items:
                                description: |-
                                  A label selector requirement is a selector that contains values, a key, and an operator that
                                  relates the key and values.
                                properties:
                                  key:
                                    description: key is the label key that the selector
                                      applies to.
                                    type: string
                                  operator:
                                    description: |-
                                      operator represents a key's relationship to a set of values.
                                      Valid operators are In, NotIn, Exists and DoesNotExist.
                                    type: string
                                  values:
                                    description: |-
                                      values is an array of string values. If the operator is In or NotIn,
                                      the values array must be non-empty. If the operator is Exists or DoesNotExist,
                                      the values array must be empty. This array is replaced during a strategic
                                      merge patch.
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              description: |-
                                matchLabels is a map of {key,value} pairs. A single {key,value} in the matchLabels
                                map is equivalent to an element of matchExpressions, whose key field is "key", the
                                operator is "In", and the values array contains only "value". The requirements are ANDed.
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                        matchLabelKeys:
                          description: |-
                            MatchLabelKeys is a set of pod label keys to select the pods over which
                            spreading will be calculated. The keys are used to lookup values from the
                            incoming pod labels, those key-value labels are ANDed with labelSelector
                            to select the group of existing pods over which spreading will be calculated
                            for the incoming pod. The same key is forbidden to exist in both MatchLabelKeys and LabelSelector.
                            MatchLabelKeys cannot be set when LabelSelector isn't set.
                            Keys that don't exist in the incoming pod labels will
                            be ignored. A null or empty list means only match against labelSelector.

                            This is a beta field and requires the MatchLabelKeysInPodTopologySpread feature gate to be enabled (enabled by default).
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        maxSkew:
                          description: |-
                            MaxSkew describes the degree to which pods may be unevenly distributed.
                            When `whenUnsatisfiable=DoNotSchedule`, it is the maximum permitted difference
                            between the number of matching pods in the target topology and the global minimum.
                            The global minimum is the minimum number of matching pods in an eligible domain
                            or zero if the number of eligible domains is less than MinDomains.
                            For example, in a 3-zone cluster, MaxSkew is set to 1, and pods with the same
                            labelSelector spread as 2/2/1:
                            In this case, the global minimum is 1.
                            | zone1 | zone2 | zone3 |
                            |  P P  |  P P  |   P   |
                            - if MaxSkew is 1, incoming pod can only be scheduled to zone3 to become 2/2/2;
                            scheduling it onto zone1(zone2) would make the ActualSkew(3-1) on zone1(zone2)
                            violate MaxSkew(1).
                            - if MaxSkew is 2, incoming pod can be scheduled onto any zone.
                            When `whenUnsatisfiable=ScheduleAnyway`, it is used to give higher precedence
                            to topologies that satisfy it.
                            It's a required field. Default value is 1 and 0 is not allowed.
                          format: int32
                          type: integer
                        minDomains:
                          description: |-
                            MinDomains indicates a minimum number of eligible domains.
                            When the number of eligible domains with matching topology keys is less than minDomains,
                            Pod Topology Spread treats "global minimum" as 0, and then the calculation of Skew is performed.
                            And when the number of eligible domains with matching topology keys equals or greater than minDomains,
                            this value has no effect on scheduling.
                            As a result, when the number of eligible domains is less than minDomains,
                            scheduler won't schedule more than maxSkew Pods to those domains.
                            If value is nil, the constraint behaves as if MinDomains is equal to 1.
                            Valid values are integers greater than 0.
                            When value is not nil, WhenUnsatisfiable must be DoNotSchedule.

                            For example, in a 3-zone cluster, MaxSkew is set to 2, MinDomains is set to 5 and pods with the same
                            labelSelector spread as 2/2/2:
                            | zone1 | zone2 | zone3 |
                            |  P P  |  P P  |  P P  |
                            The number of domains is less than 5(MinDomains), so "global minimum" is treated as 0.
                            In this situation, new pod with the same labelSelector cannot be scheduled,
                            because computed skew will be 3(3 - 0) if new Pod is scheduled to any of the three zones,
                            it will violate MaxSkew.
                          format: int32
                          type: integer
                        nodeAffinityPolicy:
                          description: |-
                            NodeAffinityPolicy indicates how we will treat Pod's nodeAffinity/nodeSelector
                            when calculating pod topology spread skew. Options are:
                            - Honor: only nodes matching nodeAffinity/nodeSelector are included in the calculations.
                            - Ignore: nodeAffinity/nodeSelector are ignored. All nodes are included in the calculations.

                            If this value is nil, the behavior is equivalent to the Honor policy.
                          type: string
                        nodeTaintsPolicy:
                          description: |-
                            NodeTaintsPolicy indicates how we will treat node taints when calculating
                            pod topology spread skew. Options are:
                            - Honor: nodes without taints, along with tainted nodes for which the incoming pod
                            has a toleration, are included.
                            - Ignore: node taints are ignored. All nodes are included.

                            If this value is nil, the behavior is equivalent to the Ignore policy.
                          type: string
                        topologyKey:
                          description: |-
                            TopologyKey is the key of node labels. Nodes that have a label with this key
                            and identical values are considered to be in the same topology.
                            We consider each <key, value> as a "bucket", and try to put balanced number
                            of pods into each bucket.
                            We define a domain as a particular instance of a topology.
                            Also, we define an eligible domain as a domain whose nodes meet the requirements of
                            nodeAffinityPolicy and nodeTaintsPolicy.
                            e.g. If TopologyKey is "kubernetes.io/hostname", each Node is a domain of that topology.
                            And, if TopologyKey is "topology.kubernetes.io/zone", each zone is a domain of that topology.
                            It's a required field.
                          type: string
                        whenUnsatisfiable:
                          description: |-
                            WhenUnsatisfiable indicates how to deal with a pod if it doesn't satisfy
                            the spread constraint.
                            - DoNotSchedule (default) tells the scheduler not to schedule it.
                            - ScheduleAnyway tells the scheduler to schedule the pod in any location,
                              but giving higher precedence to topologies that would help reduce the
                              skew.
                            A constraint is considered "Unsatisfiable" for an incoming pod
                            if and only if every possible node assignment for that pod would violate
                            "MaxSkew" on some topology.
                            For example, in a 3-zone cluster, MaxSkew is set to 1, and pods with the same
                            labelSelector spread as 3/1/1:
                            | zone1 | zone2 | zone3 |
                            | P P P |   P   |   P   |
                            If WhenUnsatisfiable is set to DoNotSchedule, incoming pod can only be scheduled
                            to zone2(zone3) to become 3/2/1(3/1/2) as ActualSkew(2-1) on zone2(zone3) satisfies
                            MaxSkew(1). In other words, the cluster can still be imbalanced, but scheduler
                            won't make it *more* imbalanced.
                            It's a required field.
                          type: string
                      required:
                      - maxSkew
                      - topologyKey
                      - whenUnsatisfiable
                      type: object
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              podTemplate:
                description: podTemplate overrides parts of the instances' pods.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: |-
                      annotations are added to the pods, and take precedence over inheritedMetadata. The prefix mysql.keelson.dev/ is
                      reserved.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: the annotation prefix mysql.keelson.dev/ is reserved
                        for the operator
                      messageExpression: '''%s: the annotation prefix mysql.keelson.dev/
                        is reserved for the operator''.format([self.filter(k, k.startsWith(''mysql.keelson.dev/''))])'
                      rule: self.all(k, !k.startsWith('mysql.keelson.dev/'))
                  labels:
                    additionalProperties:
                      type: string
                    description: |-
                      labels are added to the pods, and take precedence over inheritedMetadata. The prefix mysql.keelson.dev/ and the keys
                      app.kubernetes.io/name, app.kubernetes.io/component and app.kubernetes.io/managed-by are reserved.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: the label prefix mysql.keelson.dev/ and the labels
                        app.kubernetes.io/name, component and managed-by are reserved
                        for the operator
                      messageExpression: '''%s: the label prefix mysql.keelson.dev/
                        and the labels app.kubernetes.io/name, component and managed-by
                        are reserved for the operator''.format([self.filter(k, k.startsWith(''mysql.keelson.dev/'')
                        || k in [''app.kubernetes.io/name'', ''app.kubernetes.io/component'',
                        ''app.kubernetes.io/managed-by''])])'
                      rule: '!self.exists(k, k.startsWith(''mysql.keelson.dev/'')
                        || k in [''app.kubernetes.io/name'', ''app.kubernetes.io/component'',
                        ''app.kubernetes.io/managed-by''])'
                  spec:
                    description: |-
                      spec is a PodSpec that is applied to the operator's as a strategic merge patch. Use an existing container name to
                      change that container, or a new name to add one. The operator's volumes and the mysql container's command and ports
                      cannot be replaced. The exception is the volume tmp, which holds mysqld's temporary files on the node's disk by
                      default, and may be set to an ephemeral volume or another emptyDir. References to the Secrets <name>-ca, <name>-tls
                      and <name>-internal are rejected. Apart from that, setting this field is as powerful as creating pods in the
                      namespace. An unprivileged added container defaults to allowPrivilegeEscalation: false and to dropping all
                      capabilities, as the restricted Pod Security Standard requires.
                    x-kubernetes-preserve-unknown-fields: true
                type: object
              readReplicas:
                description: |-
                  readReplicas is the number of asynchronous replicas that serve reads through the Service <name>-ro, from 0 to 8.
                  They are additional to replicas. Commits never wait for them, and they are never promoted. Lowering the number
                  deletes read replicas and their PVCs. See docs/read-replicas.md.
                format: int32
                maximum: 8
                minimum: 0
                type: integer
              replicas:
                default: 3
                description: |-
                  replicas is the number of instances, including the primary: 1 to 9, default 3. Lowering it deletes instances and
                  their PVCs. With three instances and the default settings, the cluster keeps accepting writes after losing one. If
                  it loses two, writes stop until a second instance is in sync again. See docs/high-availability.md for the durability
                  guarantees and their exceptions.
                format: int32
                maximum: 9
                minimum: 1
                type: integer
              replication:
                description: replication configures write durability and replica lag.
                properties:
                  dataDurability:
                    default: Required
                    description: |-
                      dataDurability determines what happens when fewer than minInSync instances are available. Required (the default)
                      blocks writes until there are enough again; with two instances, that is whenever one is down. Preferred continues
                      with the remaining instances, down to one, and an acknowledged write is lost if that instance is lost.
                    enum:
                    - Required
                    - Preferred
                    type: string
                  errantPolicy:
                    default: Reclone
                    description: |-
                      errantPolicy determines what happens to an instance that has transactions that the primary lacks. These are
                      unacknowledged transactions of a former primary, or transactions that were written directly to a replica, even if
                      the client saw them commit. Reclone (the default) saves them in lost+found on the instance's volume, and then
                      truncates them from the binlog or re-clones the instance. Manual leaves the instance unchanged for an administrator
                      to inspect.
                    enum:
                    - Reclone
                    - Manual
                    type: string
                  maxAckDelay:
                    description: |-
                      maxAckDelay is how long a commit may wait for a connected but slow replica, from 2s to 1h, for example 5s. After
                      that the replica is removed from the in-sync set for one minute. The minimum is 2s because a busy replica's reports
                      can be that old. If it is unset, commits wait indefinitely.
                    type: string
                    x-kubernetes-validations:
                    - message: maxAckDelay must be between 2s and 1h, for example
                        5s
                      rule: duration(self) >= duration('2s') && duration(self) <=
                        duration('1h')
                  maxLag:
                    description: |-
                      maxLag is the maximum lag at which a replica serves reads through the Service <name>-ro, from 1s to 24h. The default
                      is 10s. A replica that exceeds it returns when its lag is at most half of this value. If all replicas exceed it, the
                      Service has no endpoints.
                    type: string
                    x-kubernetes-validations:
                    - message: maxLag must be between 1s and 24h, for example 30s
                      rule: duration(self) >= duration('1s') && duration(self) <=
                        duration('24h')
                  minInSync:
                    description: |-
                      minInSync is the minimum number of instances, including the primary, that must hold a write before it is
                      acknowledged. The default is 2, or 1 for a single instance, and the maximum is replicas. With fewer instances in
                      sync, a closed primary does not open and an open one blocks writes. Every in-sync instance must acknowledge each
                      write, so a healthy cluster of three stores it three times.
                    format: int32
                    maximum: 9
                    minimum: 1
                    type: integer
                  verifyInterval:
                    description: |-
                      verifyInterval is the time between the starts of two passes that compare the replicas with the primary in the
                      background, up to 8760h. The default is 24h. With 0s, they are compared only on request.
                    type: string
                    x-kubernetes-validations:
                    - message: verifyInterval must be between 0s and 8760h, in the
                        units h, m or s, for example 168h
                      rule: duration(self) >= duration('0s') && duration(self) <=
                        duration('8760h')
                type: object
              resources:
                description: |-
                  resources are the compute resources of the mysql container. The operator derives innodb_buffer_pool_size and related
                  settings from the memory limit, which must be at least 512Mi.
                properties:
                  claims:
                    description: |-
                      Claims lists the names of resources, defined in spec.resourceClaims,
                      that are used by this container.

                      This field depends on the
                      DynamicResourceAllocation feature gate.

                      This field is immutable. It can only be set for containers.
                    items:
                      description: ResourceClaim references one entry in PodSpec.ResourceClaims.
                      properties:
                        name:
                          description: |-
                            Name must match the name of one entry in pod.spec.resourceClaims of
                            the Pod where this field is used. It makes that resource available
                            inside a container.
                          type: string
                        request:
                          description: |-
                            Request is the name chosen for a request in the referenced claim.
                            If empty, everything from the claim is made available, otherwise
                            only the result of this request.
                          type: string
                      required:
                      - name
                      type: object
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  limits:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                      x-kubernetes-int-or-string: true
                    description: |-
                      Limits describes the maximum amount of compute resources allowed.
                      More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                    type: object
                  requests:
                    additionalProperties:
                      anyOf:
                      - type: integer
                      - type: string
                      pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                      x-kubernetes-int-or-string: true
                    description: |-
                      Requests describes the minimum amount of compute resources required.
                      If Requests is omitted for a container, it defaults to Limits if that is explicitly specified,
                      otherwise to an implementation-defined value. Requests cannot exceed Limits.
                      More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                    type: object
                type: object
              router:
                description: |-
                  router adds pods that keep sessions open through switchovers and updates, close those of a failed instance, and
                  balance reads. Removing it deletes them.
                properties:
                  image:
                    description: 'image is ignored: the router runs from the operator''s
                      image.'
                    maxLength: 512
                    minLength: 1
                    type: string
                    x-kubernetes-validations:
                    - message: image may not contain white space
                      rule: '!self.matches(''[[:space:]]'')'
                  maxReplicas:
                    description: |-
                      maxReplicas adds a HorizontalPodAutoscaler that runs between replicas and this many pods, at most 64. It needs the
                      resource metrics API, which metrics-server provides.
                    format: int32
                    maximum: 64
                    minimum: 1
                    type: integer
                  replicas:
                    description: replicas is the number of router pods, from 1 to
                      64. The default is 2. With maxReplicas, it is the minimum.
                    format: int32
                    maximum: 64
                    minimum: 1
                    type: integer
                  resources:
                    description: |-
                      resources are the compute resources of each router pod. If CPU is not mentioned, 100m is requested. If memory is
                      not mentioned, 64Mi is requested and the limit is 1Gi. A lower limit allows fewer than 8,192 sessions.
                    properties:
                      claims:
                        description: |-
                          Claims lists the names of resources, defined in spec.resourceClaims,
                          that are used by this container.

                          This field depends on the
                          DynamicResourceAllocation feature gate.

                          This field is immutable. It can only be set for containers.
                        items:
                          description: ResourceClaim references one entry in PodSpec.ResourceClaims.
                          properties:
                            name:
                              description: |-
                                Name must match the name of one entry in pod.spec.resourceClaims of
                                the Pod where this field is used. It makes that resource available
                                inside a container.
                              type: string
                            request:
                              description: |-
                                Request is the name chosen for a request in the referenced claim.
                                If empty, everything from the claim is made available, otherwise
                                only the result of this request.
                              type: string
                          required:
                          - name
                          type: object
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      limits:
                        additionalProperties:
                          anyOf:
                          - type: integer
                          - type: string
                          pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                          x-kubernetes-int-or-string: true
                        description: |-
                          Limits describes the maximum amount of compute resources allowed.
                          More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                        type: object
                      requests:
                        additionalProperties:
                          anyOf:
                          - type: integer
                          - type: string
                          pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                          x-kubernetes-int-or-string: true
                        description: |-
                          Requests describes the minimum amount of compute resources required.
                          If Requests is omitted for a container, it defaults to Limits if that is explicitly specified,
                          otherwise to an implementation-defined value. Requests cannot exceed Limits.
                          More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                        type: object
                    type: object
                  targetCPU:
                    description: |-
                      targetCPU is the average CPU use that the autoscaler aims for, in percent of the CPU request, from 1 to 1000. The
                      default is 70.
                    format: int32
                    maximum: 1000
                    minimum: 1
                    type: integer
                type: object
                x-kubernetes-validations:
                - fieldPath: .maxReplicas
                  message: maxReplicas may not be less than replicas (default 2),
                    which is the autoscaler's minimum
                  rule: '!has(self.maxReplicas) || self.maxReplicas >= (has(self.replicas)
                    ? self.replicas : 2)'
                - fieldPath: .targetCPU
                  message: 'targetCPU has no effect without an autoscaler: set maxReplicas,
                    or remove targetCPU'
                  rule: '!has(self.targetCPU) || has(self.maxReplicas)'
              secretTemplate:
                description: secretTemplate adds keys, labels and annotations to the
                  application's Secret, <name>-app.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: annotations are added to the Secret as they are.
                    maxProperties: 32
                    type: object
                  data:
                    additionalProperties:
                      type: string
                    description: |-
                      data maps further keys to templates of their values, for example "{{ .password | urlescape }}". The fields are
                      .host, .readHost, .port, .database, .username, .password, .sslMode and .ca. The functions are urlescape, json and
                      base64. The operator's own keys cannot be replaced.
                    maxProperties: 32
                    type: object
                  labels:
                    additionalProperties:
                      type: string
                    description: labels are added to the Secret as they are.
                    maxProperties: 32
                    type: object
                type: object
              services:
                description: services configures the Services <name>-rw and <name>-ro.
                properties:
                  ro:
                    description: ro configures the Service <name>-ro, which selects
                      the replicas.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: |-
                          annotations are added to the Service, for example to configure a cloud load balancer. They take precedence over
                          inheritedMetadata. The prefix mysql.keelson.dev/ is reserved.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: the annotation prefix mysql.keelson.dev/ is reserved
                            for the operator
                          messageExpression: '''%s: the annotation prefix mysql.keelson.dev/
                            is reserved for the operator''.format([self.filter(k,
                            k.startsWith(''mysql.keelson.dev/''))])'
                          rule: self.all(k, !k.startsWith('mysql.keelson.dev/'))
                      loadBalancerSourceRanges:
                        description: |-
                          loadBalancerSourceRanges lists the CIDRs that may connect through the load balancer, for example 203.0.113.0/24. If
                          it is empty, all addresses may.
                        items:
                          maxLength: 64
                          type: string
                        maxItems: 64
                        type: array
                        x-kubernetes-list-type: atomic
                      nodePort:
                        description: |-
                          nodePort is the port on each node for the types NodePort and LoadBalancer. If it is unset, Kubernetes allocates one,
                          which stays the same until the Service is deleted or changed to ClusterIP.
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                      type:
                        description: type is ClusterIP (the default), NodePort or
                          LoadBalancer.
                        enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .loadBalancerSourceRanges
                      message: loadBalancerSourceRanges requires type LoadBalancer;
                        for other types, restrict clients with networkPolicy.clients
                      rule: '!has(self.loadBalancerSourceRanges) || size(self.loadBalancerSourceRanges)
                        == 0 || (has(self.type) && self.type == ''LoadBalancer'')'
                    - fieldPath: .nodePort
                      message: nodePort requires type NodePort or LoadBalancer
                      rule: '!has(self.nodePort) || (has(self.type) && self.type !=
                        ''ClusterIP'')'
                  rw:
                    description: rw configures the Service <name>-rw, which selects
                      the primary.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: |-
                          annotations are added to the Service, for example to configure a cloud load balancer. They take precedence over
                          inheritedMetadata. The prefix mysql.keelson.dev/ is reserved.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: the annotation prefix mysql.keelson.dev/ is reserved
                            for the operator
                          messageExpression: '''%s: the annotation prefix mysql.keelson.dev/
                            is reserved for the operator''.format([self.filter(k,
                            k.startsWith(''mysql.keelson.dev/''))])'
                          rule: self.all(k, !k.startsWith('mysql.keelson.dev/'))
                      loadBalancerSourceRanges:
                        description: |-
                          loadBalancerSourceRanges lists the CIDRs that may connect through the load balancer, for example 203.0.113.0/24. If
                          it is empty, all addresses may.
                        items:
                          maxLength: 64
                          type: string
                        maxItems: 64
                        type: array
                        x-kubernetes-list-type: atomic
                      nodePort:
                        description: |-
                          nodePort is the port on each node for the types NodePort and LoadBalancer. If it is unset, Kubernetes allocates one,
                          which stays the same until the Service is deleted or changed to ClusterIP.
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                      type:
                        description: type is ClusterIP (the default), NodePort or
                          LoadBalancer.
                        enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .loadBalancerSourceRanges
                      message: loadBalancerSourceRanges requires type LoadBalancer;
                        for other types, restrict clients with networkPolicy.clients
                      rule: '!has(self.loadBalancerSourceRanges) || size(self.loadBalancerSourceRanges)
                        == 0 || (has(self.type) && self.type == ''LoadBalancer'')'
                    - fieldPath: .nodePort
                      message: nodePort requires type NodePort or LoadBalancer
                      rule: '!has(self.nodePort) || (has(self.type) && self.type !=
                        ''ClusterIP'')'
                type: object
              sites:
                description: sites pairs this cluster with one in another Kubernetes
                  cluster or region. One of them is a read-only standby.
                properties:
                  delay:
                    description: delay keeps this site behind the other while it is
                      the standby, from 1s to 24h. A promotion ends the delay.
                    type: string
                    x-kubernetes-validations:
                    - message: delay must be between 1s and 24h, for example 1h
                      rule: duration(self) >= duration('1s') && duration(self) <=
                        duration('24h')
                  force:
                    description: |-
                      force promotes primary.site without the other site. Transactions that have not arrived are lost, and both sites
                      accept writes unless the other one is down, is fenced or has the same primary and force, which make it read-only.
                      It promotes no MySQLCluster that is created with it.
                    properties:
                      beforeGTID:
                        description: beforeGTID makes the standby stop before this
                          transaction, written as UUID:NUMBER.
                        maxLength: 96
                        type: string
                        x-kubernetes-validations:
                        - message: beforeGTID must be one transaction, written as
                            UUID:NUMBER, not a set or a range
                          rule: self.matches('^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}(:[a-zA-Z_][a-zA-Z0-9_]{0,31})?:[1-9][0-9]{0,17}$')
                      term:
                        description: term must equal primary.term.
                        format: int64
                        maximum: 1000000000
                        minimum: 1
                        type: integer
                    required:
                    - term
                    type: object
                  group:
                    description: group names the pair of sites. It is the same at
                      both.
                    maxLength: 63
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                    type: string
                  peers:
                    description: peers has one entry, which says how to reach the
                      other site.
                    items:
                      description: SitePeer is the other site. With both stream and
                        archive, the archive is used while the stream fails.
                      properties:
                        archive:
                          description: archive reads the other site's backups and
                            archived binlogs.
                          properties:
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
                            serviceAccountName:
                              description: |-
                                serviceAccountName enables workload identity: backup pods run with this ServiceAccount and use its cloud
                                identity. The Secret then needs no key, and only an azure:// path needs the Secret, for the account's name.
                              maxLength: 253
                              type: string
                            sourceCluster:
                              description: sourceCluster is the other site's MySQLCluster,
                                as NAMESPACE/NAME.
                              maxLength: 104
                              minLength: 3
                              pattern: ^[a-z0-9][-a-z0-9]*/[a-z][-a-z0-9]*$
                              type: string
                            storagePath:
                              description: storagePath is the other site's spec.backup.storagePath.
                              maxLength: 1024
                              minLength: 1
                              type: string
                          required:
                          - sourceCluster
                          - storagePath
                          type: object
                        name:
                          description: name is the other site's self.
                          maxLength: 63
                          minLength: 1
                          pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          type: string
                        stream:
                          description: stream connects to the other site directly.
                          properties:
                            host:
                              description: host is a DNS name or an IP address.
                              maxLength: 253
                              minLength: 1
                              type: string
                              x-kubernetes-validations:
                              - message: host must be a DNS name or an IP address,
                                  without a port
                                rule: self.matches('^([-.a-zA-Z0-9]+|[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:.]*)$')
                            port:
                              description: port is 7306 by default.
                              format: int32
                              maximum: 65535
                              minimum: 1
                              type: integer
                            secretRef:
                              description: |-
                                secretRef names the link Secret. Its entry "key" has at least 32 random characters, and is the same at both sites.
                                Whoever has it can read all data.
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
                          required:
                          - host
                          - secretRef
                          type: object
                      required:
                      - name
                      type: object
                      x-kubernetes-validations:
                      - message: set stream, archive or both
                        rule: has(self.stream) || has(self.archive)
                    maxItems: 1
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: atomic
                  primary:
                    description: primary is the site that should accept writes. To
                      switch over, name the other site with a higher term at both.
                    properties:
                      site:
                        description: site is the name of that site.
                        maxLength: 63
                        minLength: 1
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        type: string
                      term:
                        description: term numbers the period. It can only be raised.
                        format: int64
                        maximum: 1000000000
                        minimum: 1
                        type: integer
                    required:
                    - site
                    - term
                    type: object
                  rebuild:
                    description: |-
                      rebuild backs up the standby, and then replaces its data with a copy of the primary site's. It acts once, and not
                      at the primary site or if the MySQLCluster is created with it.
                    properties:
                      term:
                        description: term must equal primary.term.
                        format: int64
                        maximum: 1000000000
                        minimum: 1
                        type: integer
                    required:
                    - term
                    type: object
                  self:
                    description: self is the name of this site.
                    maxLength: 63
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                    type: string
                  service:
                    description: service configures the Service <name>-source, to
                      which the other site's stream connects.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: |-
                          annotations are added to the Service, for example to configure a cloud load balancer. They take precedence over
                          inheritedMetadata. The prefix mysql.keelson.dev/ is reserved.
                        maxProperties: 32
                        type: object
                        x-kubernetes-validations:
                        - message: the annotation prefix mysql.keelson.dev/ is reserved
                            for the operator
                          messageExpression: '''%s: the annotation prefix mysql.keelson.dev/
                            is reserved for the operator''.format([self.filter(k,
                            k.startsWith(''mysql.keelson.dev/''))])'
                          rule: self.all(k, !k.startsWith('mysql.keelson.dev/'))
                      loadBalancerSourceRanges:
                        description: |-
                          loadBalancerSourceRanges lists the CIDRs that may connect through the load balancer, for example 203.0.113.0/24. If
                          it is empty, all addresses may.
                        items:
                          maxLength: 64
                          type: string
                        maxItems: 64
                        type: array
                        x-kubernetes-list-type: atomic
                      nodePort:
                        description: |-
                          nodePort is the port on each node for the types NodePort and LoadBalancer. If it is unset, Kubernetes allocates one,
                          which stays the same until the Service is deleted or changed to ClusterIP.
                        format: int32
                        maximum: 65535
                        minimum: 1
                        type: integer
                      type:
                        description: type is ClusterIP (the default), NodePort or
                          LoadBalancer.
                        enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .loadBalancerSourceRanges
                      message: loadBalancerSourceRanges requires type LoadBalancer;
                        for other types, restrict clients with networkPolicy.clients
                      rule: '!has(self.loadBalancerSourceRanges) || size(self.loadBalancerSourceRanges)
                        == 0 || (has(self.type) && self.type == ''LoadBalancer'')'
                    - fieldPath: .nodePort
                      message: nodePort requires type NodePort or LoadBalancer
                      rule: '!has(self.nodePort) || (has(self.type) && self.type !=
                        ''ClusterIP'')'
                required:
                - group
                - peers
                - primary
                - self
                type: object
                x-kubernetes-validations:
                - fieldPath: .peers
                  message: two sites cannot have one name; self is this site, and
                    peers names the other
                  rule: self.peers.all(p, p.name != self.self)
                - fieldPath: .primary.site
                  message: primary.site must be self or the name of the peer
                  rule: self.primary.site == self.self || self.peers.exists(p, p.name
                    == self.primary.site)
                - message: group and self cannot be changed; create another cluster
                  rule: self.group == oldSelf.group && self.self == oldSelf.self
                - fieldPath: .primary.term
                  message: the term cannot be lowered; to go back to the other site,
                    name it with a higher term
                  rule: self.primary.term >= oldSelf.primary.term
                - fieldPath: .primary.term
                  message: another primary site needs a higher term
                  rule: self.primary.term != oldSelf.primary.term || self.primary.site
                    == oldSelf.primary.site
                - fieldPath: .force
                  message: force.term must equal primary.term; remove force unless
                    this promotion is to be forced
                  rule: '!has(self.force) || self.force.term == self.primary.term'
                - fieldPath: .rebuild
                  message: rebuild.term must equal primary.term; remove rebuild unless
                    the standby's data is to be replaced
                  rule: '!has(self.rebuild) || self.rebuild.term == self.primary.term'
                - fieldPath: .delay
                  message: delay needs the peer's archive, which holds the transactions
                    meanwhile
                  rule: '!has(self.delay) || self.peers.all(p, has(p.archive))'
              storage:
                description: storage configures the data volume of each instance.
                properties:
                  maxSize:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      maxSize enables automatic expansion, for example 100Gi: a volume that is 80% full grows by 50%, up to this size. It
                      must be between size and 1Pi, and the StorageClass must allow expansion. If it is unset, a volume grows only when
                      size is increased.
                    pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: storage.maxSize must be at most 1Pi, for example 100Gi
                      rule: '!string(self).matches(''[eE][+-]?[0-9]{3}'') && quantity(string(self)).compareTo(quantity(''1Pi''))
                        <= 0'
                  size:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      size is the requested size of each volume, from 512Mi to 1Pi, for example 10Gi. It can be increased if the
                      StorageClass allows expansion. If it is decreased, the instances are re-cloned onto smaller volumes one at a time,
                      provided that the data fits.
                    pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: storage size must be between 512Mi and 1Pi, for example
                        10Gi
                      rule: '!string(self).matches(''[eE][+-]?[0-9]{3}'') && quantity(string(self)).compareTo(quantity(''512Mi''))
                        >= 0 && quantity(string(self)).compareTo(quantity(''1Pi''))
                        <= 0'
                  storageClassName:
                    description: |-
                      storageClassName is the StorageClass of the volumes. If it is unset, the default StorageClass is used. If it is
                      changed to another name, the instances are re-cloned onto new volumes one at a time.
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - size
                type: object
                x-kubernetes-validations:
                - fieldPath: .maxSize
                  message: 'storage.maxSize may not be smaller than storage.size:
                    it is the limit for automatic expansion'
                  messageExpression: '''%s: storage.maxSize may not be smaller than
                    storage.size: it is the limit for automatic expansion''.format([string(self.maxSize)])'
                  rule: '!has(self.maxSize) || [string(self.maxSize), string(self.size)].exists(s,
                    s.matches(''[eE][+-]?[0-9]{3}'')) || quantity(string(self.maxSize)).compareTo(quantity(string(self.size)))
                    >= 0'
              switchover:
                description: |-
                  switchover configures planned primary changes, which happen on request, when the primary's node is cordoned, or when
                  its pod is deleted or evicted.
                properties:
                  timeout:
                    description: |-
                      timeout is how long writes may be paused for a switchover, from 1s to 10m. The default is 5s. After that the
                      switchover is aborted and the old primary is reopened. With a router, a value below 2s counts as 2s.
                    type: string
                    x-kubernetes-validations:
                    - message: timeout must be between 1s and 10m, for example 5s
                      rule: duration(self) >= duration('1s') && duration(self) <=
                        duration('10m')
                type: object
              tls:
                description: tls configures TLS for client connections.
                properties:
                  extraDNSNames:
                    description: |-
                      extraDNSNames are added to the server certificate, so that clients can verify it under other names, for example
                      db.example.com or *.db.example.com. A change reissues the certificates, and the instances load them within about two
                      minutes without a restart. With secretRef, they are names that the certificate in that Secret must be valid for.
                    items:
                      maxLength: 253
                      type: string
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: set
                  required:
                    description: |-
                      required determines whether the application's account must use TLS. The default is true. Replication and the
                      operator always use TLS.
                    type: boolean
                  secretRef:
                    description: |-
                      secretRef names a Secret in the same namespace with the certificate that the instances present to clients, for
                      example one that cert-manager writes. It has the keys tls.crt and tls.key, and optionally ca.crt. Setting, renewing
                      and removing the certificate restarts nothing. By default the operator issues the certificate. See docs/tls.md.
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
                type: object
              updateStrategy:
                description: updateStrategy configures how changes to the spec are
                  applied to running instances.
                properties:
                  mode:
                    description: |-
                      mode is Automatic (the default), which updates the instances one at a time and rolls back a change that fails, or
                      Manual, which applies a change only when the user restarts the instances. See docs/updates.md.
                    enum:
                    - Automatic
                    - Manual
                    type: string
                  operatorUpgrade:
                    description: |-
                      operatorUpgrade is Manual (the default), which leaves the restart after an operator upgrade to the user, or
                      Automatic, which makes it a rolling update, for a few clusters at a time. See docs/upgrades.md.
                    enum:
                    - Automatic
                    - Manual
                    type: string
                  primary:
                    description: |-
                      primary is Switchover (the default), which moves the primary role to an updated replica, or Supervised, which
                      waits for the user to promote one.
                    enum:
                    - Switchover
                    - Supervised
                    type: string
                  soak:
                    description: |-
                      soak is how long the first updated replica must stay healthy before the others are updated, from 0s to 24h. The
                      default is 30s.
                    type: string
                    x-kubernetes-validations:
                    - message: soak must be between 0s and 24h, for example 5m
                      rule: duration(self) >= duration('0s') && duration(self) <=
                        duration('24h')
                  timeout:
                    description: |-
                      timeout is how long an updated instance may take to become Ready and in sync before the change is rolled back,
                      from 30s to 24h. The default is 10m. A crash or an image that cannot be pulled causes a rollback sooner.
                    type: string
                    x-kubernetes-validations:
                    - message: timeout must be between 30s and 24h, for example 30m
                      rule: duration(self) >= duration('30s') && duration(self) <=
                        duration('24h')
                  wayBack:
                    description: |-
                      wayBack is how long one replica keeps the earlier MySQL series after an upgrade, from 0s to 720h. Reverting the
                      version meanwhile returns to that series with every write. The default is 24h; 0s ends the way back. It needs
                      three instances. See docs/upgrades.md.
                    type: string
                    x-kubernetes-validations:
                    - message: wayBack must be between 0s and 720h, for example 48h
                      rule: duration(self) >= duration('0s') && duration(self) <=
                        duration('720h')
                  window:
                    description: window restricts automatic restarts to a maintenance
                      window. Rollbacks and requested restarts do not wait for it.
                    properties:
                      duration:
                        description: duration is the length of the window, from 1m
                          to 168h, for example 2h.
                        type: string
                        x-kubernetes-validations:
                        - message: duration must be between 1m and 168h, for example
                            2h
                          rule: duration(self) >= duration('1m') && duration(self)
                            <= duration('168h')
                      schedule:
                        description: schedule is the start of the window as a cron
                          expression, for example "0 3 * * 0".
                        maxLength: 128
                        minLength: 1
                        type: string
                      timeZone:
                        description: timeZone is the IANA time zone of the schedule.
                          The default is UTC.
                        maxLength: 64
                        type: string
                    required:
                    - duration
                    - schedule
                    type: object
                type: object
              version:
                description: |-
                  version is the MySQL version, of series 8.0 (from 8.0.32), 8.4 or 9.7, for example 9.7.4. It selects the image
                  docker.io/library/mysql:<version>, unless the operator is configured with another repository. Either version or
                  image is required. An existing cluster can be upgraded one series at a time; see docs/upgrades.md.
                maxLength: 16
                type: string
                x-kubernetes-validations:
                - message: 'MySQL 8.0 is supported from 8.0.32: use a later version'
                  rule: '!self.matches(''^8[.]0[.]([12]?[0-9]|3[01])$'')'
                - message: version must be a full version of a supported series, 8.0.x,
                    8.4.x or 9.7.x, for example 9.7.4
                  rule: self.matches('^(8[.]0|8[.]4|9[.]7)[.][0-9]+$')
            required:
            - storage
            type: object
            x-kubernetes-validations:
            - fieldPath: .version
              message: set spec.version (for example 9.7.4, which means docker.io/library/mysql:9.7.4)
                or spec.image
              reason: FieldValueRequired
              rule: has(self.version) || has(self.image)
            - fieldPath: .replication.minInSync
              message: 'replication.minInSync may not be greater than replicas: the
                primary would never accept writes'
              messageExpression: '''%s: replication.minInSync may not be greater than
                replicas: the primary would never accept writes''.format([self.replication.minInSync])'
              rule: '!has(self.replication) || !has(self.replication.minInSync) ||
                self.replication.minInSync <= self.replicas'
            - fieldPath: .bootstrap
              message: bootstrap cannot be changed after the cluster is created; create
                databases and users with SQL
              rule: '!has(oldSelf.bootstrap) || (has(self.bootstrap) && self.bootstrap
                == oldSelf.bootstrap)'
            - fieldPath: .mysql
              message: lower_case_table_names and innodb_page_size cannot be changed
                after the cluster is created, because they are stored in the data;
                keep them, or create a new cluster and import a dump
              rule: 'has(self.mysql) && has(self.mysql.myCnf) || has(oldSelf.mysql)
                && has(oldSelf.mysql.myCnf) || (!has(self.mysql) || !has(self.mysql.config)
                ? ''0'' : ''lower_case_table_names'' in self.mysql.config ? self.mysql.config[''lower_case_table_names'']
                : ''lower-case-table-names'' in self.mysql.config ? self.mysql.config[''lower-case-table-names'']
                : ''0'') == (!has(oldSelf.mysql) || !has(oldSelf.mysql.config) ? ''0''
                : ''lower_case_table_names'' in oldSelf.mysql.config ? oldSelf.mysql.config[''lower_case_table_names'']
                : ''lower-case-table-names'' in oldSelf.mysql.config ? oldSelf.mysql.config[''lower-case-table-names'']
                : ''0'') && ((!has(self.mysql) || !has(self.mysql.config) ? ''16K''
                : ''innodb_page_size'' in self.mysql.config ? self.mysql.config[''innodb_page_size'']
                : ''innodb-page-size'' in self.mysql.config ? self.mysql.config[''innodb-page-size'']
                : ''16K'') == (!has(oldSelf.mysql) || !has(oldSelf.mysql.config) ?
                ''16K'' : ''innodb_page_size'' in oldSelf.mysql.config ? oldSelf.mysql.config[''innodb_page_size'']
                : ''innodb-page-size'' in oldSelf.mysql.config ? oldSelf.mysql.config[''innodb-page-size'']
                : ''16K'') || (!has(self.mysql) || !has(self.mysql.config) ? ''16K''
                : ''innodb_page_size'' in self.mysql.config ? self.mysql.config[''innodb_page_size'']
                : ''innodb-page-size'' in self.mysql.config ? self.mysql.config[''innodb-page-size'']
                : ''16K'') in [''16K'', ''16k'', ''16384''] && (!has(oldSelf.mysql)
                || !has(oldSelf.mysql.config) ? ''16K'' : ''innodb_page_size'' in
                oldSelf.mysql.config ? oldSelf.mysql.config[''innodb_page_size'']
                : ''innodb-page-size'' in oldSelf.mysql.config ? oldSelf.mysql.config[''innodb-page-size'']
                : ''16K'') in [''16K'', ''16k'', ''16384''])'
            - fieldPath: .import
              message: 'import applies only to a new cluster that has bootstrap: {recovery:
                {import: true}}'
              rule: '!has(self.__import__) || self.?bootstrap.?recovery.?__import__.orValue(false)'
            - fieldPath: .sites
              message: finish the import and remove spec.import before you add sites
              rule: '!has(self.__import__) || !has(self.sites)'
          status:
            default:
              observedGeneration: -1
            description: |-
              status is the observed state of the cluster. observedGeneration is -1 until the operator has reconciled it, because
              tools that wait for readiness (Flux, helm --wait) treat an object without a status as ready.
            properties:
              appliedRestores:
                description: |-
                  appliedRestores names the last 100 MySQLRestores that have replaced the data, oldest first. A new MySQLRestore with
                  one of these names fails, so that a manifest that is applied again removes no later writes.
                items:
                  maxLength: 253
                  type: string
                maxItems: 100
                type: array
                x-kubernetes-list-type: atomic
              autopilot:
                description: autopilot is what the autopilot has applied, is doing
                  and recommends. Do not edit it.
                properties:
                  action:
                    description: action is the change that is being applied, verified
                      or reverted.
                    properties:
                      before:
                        additionalProperties:
                          type: string
                        description: before holds the measurements from before the
                          change, with which the verification compares.
                        maxProperties: 8
                        type: object
                      deadline:
                        description: deadline is when the phase ends at the latest.
                        format: date-time
                        type: string
                      evidence:
                        description: evidence is the measurement that caused the change.
                        maxLength: 1024
                        type: string
                      from:
                        description: 'from is the value before the change: a count,
                          a quantity or an instance name.'
                        maxLength: 128
                        type: string
                      job:
                        description: job is ReadReplicas, CPU, Memory, Tuning, Placement,
                          Guard, Indexes or Storage.
                        maxLength: 32
                        type: string
                      message:
                        description: message is the result of the verification, or
                          why the change was undone.
                        maxLength: 1024
                        type: string
                      phase:
                        description: phase is Applying, Verifying or Reverting.
                        maxLength: 32
                        type: string
                      reason:
                        description: reason names the rule that caused the change,
                          for example BufferPoolMisses.
                        maxLength: 64
                        type: string
                      startTime:
                        description: startTime is when the change was decided.
                        format: date-time
                        type: string
                      to:
                        description: to is the value after the change.
                        maxLength: 128
                        type: string
                    type: object
                  applied:
                    description: applied holds the values that replace those of the
                      spec.
                    properties:
                      memoryHeadroom:
                        anyOf:
                        - type: integer
                        - type: string
                        description: memoryHeadroom is the part of the memory that
                          was added after out-of-memory kills. The buffer pool does
                          not use it.
                        pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                        x-kubernetes-int-or-string: true
                      memoryOnTrial:
                        anyOf:
                        - type: integer
                        - type: string
                        description: memoryOnTrial is the part of the memory that
                          the buffer pool does without for a day, before the limit
                          is lowered.
                        pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                        x-kubernetes-int-or-string: true
                      readReplicas:
                        description: readReplicas is the number of read replicas.
                        format: int32
                        type: integer
                      resources:
                        description: resources are the CPU and memory of the mysql
                          container.
                        properties:
                          claims:
                            description: |-
                              Claims lists the names of resources, defined in spec.resourceClaims,
                              that are used by this container.

                              This field depends on the
                              DynamicResourceAllocation feature gate.

                              This field is immutable. It can only be set for containers.
                            items:
                              description: ResourceClaim references one entry in PodSpec.ResourceClaims.
                              properties:
                                name:
                                  description: |-
                                    Name must match the name of one entry in pod.spec.resourceClaims of
                                    the Pod where this field is used. It makes that resource available
                                    inside a container.
                                  type: string
                                request:
                                  description: |-
                                    Request is the name chosen for a request in the referenced claim.
                                    If empty, everything from the claim is made available, otherwise
                                    only the result of this request.
                                  type: string
                              required:
                              - name
                              type: object
                            type: array
                            x-kubernetes-list-map-keys:
                            - name
                            x-kubernetes-list-type: map
                          limits:
                            additionalProperties:
                              anyOf:
                              - type: integer
                              - type: string
                              pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                              x-kubernetes-int-or-string: true
                            description: |-
                              Limits describes the maximum amount of compute resources allowed.
                              More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                            type: object
                          requests:
                            additionalProperties:
                              anyOf:
                              - type: integer
                              - type: string
                              pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                              x-kubernetes-int-or-string: true
                            description: |-
                              Requests describes the minimum amount of compute resources required.
                              If Requests is omitted for a container, it defaults to Limits if that is explicitly specified,
                              otherwise to an implementation-defined value. Requests cannot exceed Limits.
                              More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                            type: object
                        type: object
                      settings:
                        additionalProperties:
                          type: string
                        description: settings are MySQL system variables.
                        maxProperties: 8
                        type: object
                      storageClassName:
                        description: storageClassName is the StorageClass of the volumes.
                        maxLength: 253
                        type: string
                    type: object
                  basis:
                    description: |-
                      basis holds the values of the spec that the applied values replace. If the spec no longer matches one, the applied
                      value is dropped.
                    properties:
                      memoryHeadroom:
                        anyOf:
                        - type: integer
                        - type: string
                        description: memoryHeadroom is the part of the memory that
                          was added after out-of-memory kills. The buffer pool does
                          not use it.
                        pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                        x-kubernetes-int-or-string: true
                      memoryOnTrial:
                        anyOf:
                        - type: integer
                        - type: string
                        description: memoryOnTrial is the part of the memory that
                          the buffer pool does without for a day, before the limit
                          is lowered.
                        pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                        x-kubernetes-int-or-string: true
                      readReplicas:
                        description: readReplicas is the number of read replicas.
                        format: int32
                        type: integer
                      resources:
                        description: resources are the CPU and memory of the mysql
                          container.
                        properties:
                          claims:
                            description: |-
                              Claims lists the names of resources, defined in spec.resourceClaims,
                              that are used by this container.

                              This field depends on the
                              DynamicResourceAllocation feature gate.

                              This field is immutable. It can only be set for containers.
                            items:
                              description: ResourceClaim references one entry in PodSpec.ResourceClaims.
                              properties:
                                name:
                                  description: |-
                                    Name must match the name of one entry in pod.spec.resourceClaims of
                                    the Pod where this field is used. It makes that resource available
                                    inside a container.
                                  type: string
                                request:
                                  description: |-
                                    Request is the name chosen for a request in the referenced claim.
                                    If empty, everything from the claim is made available, otherwise
                                    only the result of this request.
                                  type: string
                              required:
                              - name
                              type: object
                            type: array
                            x-kubernetes-list-map-keys:
                            - name
                            x-kubernetes-list-type: map
                          limits:
                            additionalProperties:
                              anyOf:
                              - type: integer
                              - type: string
                              pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                              x-kubernetes-int-or-string: true
                            description: |-
                              Limits describes the maximum amount of compute resources allowed.
                              More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                            type: object
                          requests:
                            additionalProperties:
                              anyOf:
                              - type: integer
                              - type: string
                              pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                              x-kubernetes-int-or-string: true
                            description: |-
                              Requests describes the minimum amount of compute resources required.
                              If Requests is omitted for a container, it defaults to Limits if that is explicitly specified,
                              otherwise to an implementation-defined value. Requests cannot exceed Limits.
                              More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                            type: object
                        type: object
                      settings:
                        additionalProperties:
                          type: string
                        description: settings are MySQL system variables.
                        maxProperties: 8
                        type: object
                      storageClassName:
                        description: storageClassName is the StorageClass of the volumes.
                        maxLength: 253
                        type: string
                    type: object
                  cooldownUntil:
                    additionalProperties:
                      format: date-time
                      type: string
                    description: cooldownUntil is the time before which a job starts
                      no action, by job.
                    maxProperties: 8
                    type: object
                  guardStopped:
                    description: guardStopped is true while the query guard is stopped
                      because it has interrupted too many sessions.
                    type: boolean
                  history:
                    description: history lists the last ten finished actions, oldest
                      first.
                    items:
                      description: AutopilotRecord is a finished action.
                      properties:
                        evidence:
                          description: evidence is the measurement that caused the
                            change.
                          maxLength: 1024
                          type: string
                        from:
                          description: 'from is the value before the change: a count,
                            a quantity or an instance name.'
                          maxLength: 128
                          type: string
                        job:
                          description: job is ReadReplicas, CPU, Memory, Tuning, Placement,
                            Guard, Indexes or Storage.
                          maxLength: 32
                          type: string
                        message:
                          description: message is the result of the verification,
                            or why the change was undone.
                          maxLength: 1024
                          type: string
                        reason:
                          description: reason names the rule that caused the change,
                            for example BufferPoolMisses.
                          maxLength: 64
                          type: string
                        result:
                          description: result is Kept, Reverted, Inconclusive or Failed.
                          maxLength: 32
                          type: string
                        startTime:
                          description: startTime is when the change was decided.
                          format: date-time
                          type: string
                        time:
                          description: time is when the action finished.
                          format: date-time
                          type: string
                        to:
                          description: to is the value after the change.
                          maxLength: 128
                          type: string
                      type: object
                    maxItems: 10
                    type: array
                    x-kubernetes-list-type: atomic
                  indexes:
                    description: indexes is the state of the work that spec.autopilot.indexes
                      permits.
                    properties:
                      basis:
                        description: basis is a hash of the findings that caused the
                          measurement.
                        maxLength: 64
                        type: string
                      creating:
                        description: creating is the name of the index that the Job
                          creates. It is empty if the Job measures.
                        maxLength: 64
                        type: string
                      drops:
                        description: drops lists the redundant and unused indexes
                          that were made invisible on the copy.
                        items:
                          description: TestedDrop is an index without which the queries
                            were run on a copy.
                          properties:
                            index:
                              description: index is the quoted name of the index,
                                with its database and table.
                              maxLength: 256
                              type: string
                            neededBy:
                              description: neededBy is the digest of a query that
                                failed or read more rows, if any.
                              maxLength: 64
                              type: string
                          type: object
                        maxItems: 10
                        type: array
                        x-kubernetes-list-type: atomic
                      job:
                        description: job is the name of the running Job.
                        maxLength: 63
                        type: string
                      message:
                        description: message says what is being done or waited for.
                        maxLength: 1024
                        type: string
                      proven:
                        description: proven lists the indexes that helped on the copy,
                          in the order in which to create them.
                        items:
                          description: ProvenIndex is an index that helped on a copy.
                          properties:
                            buildSeconds:
                              description: buildSeconds is the time that it took to
                                build, rounded up.
                              format: int64
                              type: integer
                            bytes:
                              description: bytes is the size of the index.
                              format: int64
                              type: integer
                            columns:
                              description: columns are the key parts, in order.
                              items:
                                maxLength: 64
                                type: string
                              maxItems: 4
                              type: array
                              x-kubernetes-list-type: atomic
                            database:
                              description: database is the name of the database.
                              maxLength: 64
                              type: string
                            digest:
                              description: digest identifies the query that gains
                                most.
                              maxLength: 64
                              type: string
                            lengths:
                              description: lengths has the prefix length of each column,
                                or 0 for the whole column.
                              items:
                                format: int32
                                type: integer
                              maxItems: 4
                              type: array
                              x-kubernetes-list-type: atomic
                            name:
                              description: name is the name of the index.
                              maxLength: 64
                              type: string
                            obstacle:
                              description: obstacle is why the index is not created
                                automatically, whatever the spec permits.
                              maxLength: 1024
                              type: string
                            rowsAfter:
                              description: rowsAfter is the number of rows that the
                                query read with the index.
                              format: int64
                              type: integer
                            rowsBefore:
                              description: rowsBefore is the number of rows that the
                                query read without the index.
                              format: int64
                              type: integer
                            table:
                              description: table is the name of the table.
                              maxLength: 64
                              type: string
                          type: object
                        maxItems: 5
                        type: array
                        x-kubernetes-list-type: atomic
                      result:
                        description: result summarizes the last measurement, or says
                          why it failed.
                        maxLength: 1024
                        type: string
                      time:
                        description: time is when the running Job started, or when
                          the last one ended.
                        format: date-time
                        type: string
                      timeline:
                        description: timeline identifies the data that was measured.
                          A restore changes it.
                        maxLength: 64
                        type: string
                    type: object
                  lastActionTime:
                    additionalProperties:
                      format: date-time
                      type: string
                    description: |-
                      lastActionTime is when each job last finished an action. A job ignores older signals, so that none is acted on
                      twice.
                    maxProperties: 8
                    type: object
                  recommendations:
                    description: recommendations lists up to ten changes that the
                      autopilot suggests but does not make.
                    items:
                      description: AutopilotRecommendation is a change that the autopilot
                        suggests.
                      properties:
                        evidence:
                          description: evidence is the measurement at the time of
                            the recommendation.
                          maxLength: 1024
                          type: string
                        job:
                          description: job is the job that made the recommendation,
                            or Advice for queries and schemas.
                          maxLength: 32
                          type: string
                        message:
                          description: message says what to change.
                          maxLength: 1024
                          type: string
                        patch:
                          description: patch is a JSON merge patch for the MySQLCluster
                            that applies the recommendation.
                          maxLength: 1024
                          type: string
                        reason:
                          description: reason names the rule that applies, for example
                            BufferPoolMisses.
                          maxLength: 64
                          type: string
                        sql:
                          description: sql is a statement that applies the recommendation.
                          maxLength: 1024
                          type: string
                        subject:
                          description: subject is the query digest, table or index
                            that the recommendation concerns, if any.
                          maxLength: 256
                          type: string
                        time:
                          description: time is when the recommendation was first made.
                          format: date-time
                          type: string
                      type: object
                    maxItems: 10
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              backup:
                description: backup summarizes the backups and the recoverable range.
                properties:
                  drillTiming:
                    description: drillTiming is how long the drill at lastVerifiedTime
                      took to build the data.
                    properties:
                      backupBytes:
                        description: backupBytes is the stored size of that backup.
                        format: int64
                        type: integer
                      backupMilliseconds:
                        description: backupMilliseconds is the time that it took to
                          restore that backup and start a server on it.
                        format: int64
                        type: integer
                      method:
                        description: method of the full backup.
                        enum:
                        - Physical
                        - Logical
                        - VolumeSnapshot
                        type: string
                      replayMilliseconds:
                        description: replayMilliseconds is the time that it took to
                          download and replay them.
                        format: int64
                        type: integer
                      transactions:
                        description: transactions is the number of transactions that
                          were replayed.
                        format: int64
                        type: integer
                    type: object
                  lastSuccessfulTime:
                    description: lastSuccessfulTime is when the most recent backup
                      completed.
                    format: date-time
                    type: string
                  lastVerifiedTime:
                    description: lastVerifiedTime is when a restore drill last succeeded.
                    format: date-time
                    type: string
                  lastVerifyScheduleTime:
                    description: lastVerifyScheduleTime is the scheduled or requested
                      time of the most recent restore drill.
                    format: date-time
                    type: string
                  nextScheduleTime:
                    description: nextScheduleTime is when the next scheduled backup
                      starts.
                    format: date-time
                    type: string
                  recoverableFrom:
                    description: recoverableFrom is the earliest time of the unbroken
                      range that can be restored.
                    format: date-time
                    type: string
                  recoverableTo:
                    description: |-
                      recoverableTo is the latest time that can be restored. It is updated at most once a minute, and only after
                      writes, so the archive is usually ahead of it.
                    format: date-time
                    type: string
                  suspect:
                    description: suspect lists the snapshot IDs of the newest backups
                      that have the condition Suspect. A restore prefers others.
                    items:
                      maxLength: 128
                      type: string
                    maxItems: 100
                    type: array
                    x-kubernetes-list-type: atomic
                  transactionsSinceFullBackup:
                    description: |-
                      transactionsSinceFullBackup is the number of transactions that a restore of the latest point would replay. It is
                      updated together with recoverableTo.
                    format: int64
                    type: integer
                type: object
              conditions:
                description: |-
                  conditions are the cluster's conditions: Ready, Available, Durable, Progressing, UpToDate and others. See
                  docs/reference/conditions.md.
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
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              decisions:
                description: decisions are the last ten decisions that changed ha,
                  oldest first. Each is written together with its change.
                items:
                  description: DecisionStatus is one decision and its evidence.
                  properties:
                    because:
                      description: because lists the evidence for the decision.
                      items:
                        maxLength: 512
                        type: string
                      maxItems: 16
                      type: array
                      x-kubernetes-list-type: atomic
                    epoch:
                      description: epoch is the epoch after the decision.
                      format: int64
                      type: integer
                    instances:
                      description: instances is the state of each instance at the
                        time, and why it was not chosen.
                      items:
                        description: DecisionInstanceStatus is the state of one instance
                          at the time of a decision.
                        properties:
                          name:
                            description: name is the name of the instance.
                            maxLength: 64
                            type: string
                          refused:
                            description: refused explains why the instance was not
                              chosen.
                            maxLength: 512
                            type: string
                          said:
                            description: |-
                              said is the reported state and GTIDs. The primary's set is shown in full. For the others it shows the missing
                              ("-<set>") and extra ("+<set>") transactions, or "=" if the sets are equal.
                            maxLength: 512
                            type: string
                        required:
                        - name
                        type: object
                      maxItems: 16
                      type: array
                      x-kubernetes-list-type: atomic
                    primary:
                      description: primary is the primary after the decision.
                      maxLength: 64
                      type: string
                    reason:
                      description: reason identifies the decision, with the same values
                        as in the conditions.
                      maxLength: 64
                      type: string
                    time:
                      description: time is when the decision was made.
                      format: date-time
                      type: string
                  type: object
                maxItems: 10
                type: array
                x-kubernetes-list-type: atomic
              ha:
                description: |-
                  ha is the stored state on which all high-availability decisions are based. The operator writes it only by
                  compare-and-swap. Do not edit it.
                properties:
                  abortedSwitchovers:
                    description: |-
                      abortedSwitchovers counts the recent automatic switchovers that a long statement has prevented. Each one doubles
                      the cooldown.
                    format: int32
                    minimum: 0
                    type: integer
                  answered:
                    description: answered is the ID of the last promote request that
                      was executed or refused.
                    maxLength: 64
                    type: string
                  bootstrapped:
                    description: bootstrapped is true once any instance has data.
                      The operator never initializes the cluster again after that.
                    type: boolean
                  bootstrapping:
                    description: bootstrapping is the instance that was chosen to
                      initialize the data directory.
                    maxLength: 64
                    type: string
                  clusterUID:
                    description: clusterUID is a random ID that is generated at bootstrap
                      and stored with each instance's data.
                    maxLength: 64
                    type: string
                  discarded:
                    description: |-
                      discarded is the set of errant transactions that the operator has decided to remove from replicas. They are
                      unacknowledged transactions of a former primary, or transactions that were written directly to a replica.
                    maxLength: 65536
                    type: string
                  epoch:
                    description: epoch is incremented each time the primary may change.
                    format: int64
                    type: integer
                  following:
                    description: following is true while the primary applies the transactions
                      of another server instead of accepting writes.
                    type: boolean
                  inSync:
                    description: inSync is the in-sync set. Each member holds every
                      acknowledged write.
                    items:
                      description: MemberStatus is one member of the in-sync set.
                      properties:
                        incarnation:
                          description: |-
                            incarnation is the random ID of the instance's data. An instance with the same name and another incarnation is not a
                            member.
                          maxLength: 64
                          type: string
                        name:
                          description: name is the name of the instance.
                          maxLength: 64
                          type: string
                      required:
                      - incarnation
                      - name
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  joining:
                    description: joining lists the replicas that commits wait for
                      but that are not in sync yet.
                    items:
                      description: MemberStatus is one member of the in-sync set.
                      properties:
                        incarnation:
                          description: |-
                            incarnation is the random ID of the instance's data. An instance with the same name and another incarnation is not a
                            member.
                          maxLength: 64
                          type: string
                        name:
                          description: name is the name of the instance.
                          maxLength: 64
                          type: string
                      required:
                      - incarnation
                      - name
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  kept:
                    description: |-
                      kept lists the instances that were bypassed when data loss was accepted. They may hold acknowledged writes that no
                      other instance has, so the operator never replaces their data automatically. The incarnation "*" matches any.
                    items:
                      description: MemberStatus is one member of the in-sync set.
                      properties:
                        incarnation:
                          description: |-
                            incarnation is the random ID of the instance's data. An instance with the same name and another incarnation is not a
                            member.
                          maxLength: 64
                          type: string
                        name:
                          description: name is the name of the instance.
                          maxLength: 64
                          type: string
                      required:
                      - incarnation
                      - name
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                  minInSync:
                    description: minInSync is the minimum that applied when inSync
                      was last written.
                    format: int32
                    type: integer
                  opened:
                    description: opened is true once the primary of this epoch has
                      been allowed to accept writes.
                    type: boolean
                  primary:
                    description: primary is the instance that the operator has chosen
                      as the primary.
                    maxLength: 64
                    type: string
                  reprovision:
                    description: reprovision is the incarnation whose data is being
                      replaced by a clone.
                    properties:
                      incarnation:
                        description: |-
                          incarnation is the random ID of the instance's data. An instance with the same name and another incarnation is not a
                          member.
                        maxLength: 64
                        type: string
                      name:
                        description: name is the name of the instance.
                        maxLength: 64
                        type: string
                    required:
                    - incarnation
                    - name
                    type: object
                  restCause:
                    description: |-
                      restCause is the event that started the cooldown ending at restUntil. It determines what is postponed:
                        - Switchover: a switchover was aborted. Postpones those for an update, a cordoned node or a fence request.
                        - Hang: a hung primary was replaced. Postpones the same switchovers, and gives the new primary a longer hang
                          timeout.
                        - Shutdown: a switchover from a terminating primary failed. Postpones all automatic switchovers.
                        - Election: an election chose no primary. Postpones all automatic switchovers and the next election.
                        - Isolation: the replicas could not reach a primary. The new primary is not replaced because of its backlog. If
                          restUntil is set, it is replaced unless the replicas have connected by then.

                      An empty value applies all of these restrictions.
                    maxLength: 64
                    type: string
                  restUntil:
                    description: restUntil is the end of a cooldown during which some
                      primary changes are postponed. See restCause.
                    format: date-time
                    type: string
                  resting:
                    description: resting lists the replicas that were removed from
                      the in-sync set for being slow and are in their rejoin cooldown.
                    items:
                      description: RestStatus is a replica's rejoin cooldown.
                      properties:
                        instance:
                          description: instance is the name of the replica.
                          maxLength: 64
                          type: string
                        until:
                          description: until is when the replica may rejoin the in-sync
                            set.
                          format: date-time
                          type: string
                      required:
                      - instance
                      - until
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-map-keys:
                    - instance
                    x-kubernetes-list-type: map
                  revision:
                    description: revision is incremented with every write of this
                      structure.
                    format: int64
                    type: integer
                  step:
                    description: step is the multi-stage operation in progress, for
                      example Switchover, or empty.
                    maxLength: 64
                    type: string
                  stepDeadline:
                    description: stepDeadline is when the step times out.
                    format: date-time
                    type: string
                  target:
                    description: target is the instance that the switchover in progress
                      will promote.
                    maxLength: 64
                    type: string
                  watermark:
                    description: |-
                      watermark is a GTID set that the open primary has executed. An instance that lacks any of it was restored from an
                      older copy.
                    maxLength: 65536
                    type: string
                type: object
              import:
                description: import is the progress of spec.import. Do not edit it.
                properties:
                  blockers:
                    description: blockers are the findings of the latest check that
                      prevent the import, each with its remedy.
                    items:
                      maxLength: 1024
                      type: string
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                  checkpoints:
                    description: checkpoints map binlog positions of a source without
                      GTIDs to the numbers that its transactions have received.
                    items:
                      maxLength: 640
                      type: string
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: atomic
                  cutover:
                    description: cutover is the latest cutover.
                    properties:
                      failure:
                        description: failure is why the cutover was aborted. No other
                          begins until spec.import.phase has been Follow.
                        maxLength: 1024
                        type: string
                      finalGTIDSet:
                        description: finalGTIDSet has all transactions of the source.
                          Storing it is the point of no return.
                        maxLength: 65536
                        type: string
                      finalPosition:
                        description: finalPosition is the end of the source's binlogs
                          at that point, as FILE:OFFSET.
                        maxLength: 640
                        type: string
                      localGTIDSet:
                        description: |-
                          localGTIDSet has the GTIDs that only the cluster had at that point. The source has their changes, and must add them
                          to its gtid_purged before it can replicate from the cluster.
                        maxLength: 65536
                        type: string
                      number:
                        description: number counts the cutovers.
                        format: int32
                        type: integer
                      undo:
                        description: |-
                          undo is the variable that an abort turns off on the source: read_only or super_read_only. It is empty if the
                          operator does not change the source.
                        maxLength: 32
                        type: string
                    type: object
                  defaultTLSMode:
                    description: |-
                      defaultTLSMode applies if spec.import.source.tls is empty. It is Required. If it is absent, the import is from
                      before release 0.6.0, and has the default Preferred.
                    enum:
                    - Disabled
                    - Preferred
                    - Required
                    - VerifyCA
                    - VerifyIdentity
                    type: string
                  job:
                    description: job is the state of the Job that checks or copies
                      the source.
                    properties:
                      dataBytes:
                        description: dataBytes is the size of the copy.
                        format: int64
                        type: integer
                      failures:
                        description: failures is the number of Jobs that have failed
                          in a row.
                        format: int32
                        type: integer
                      generation:
                        description: generation is that of the spec when the Job was
                          requested.
                        format: int64
                        type: integer
                      gtidSet:
                        description: gtidSet is the set of transactions in the copy.
                        maxLength: 65536
                        type: string
                      host:
                        description: host is the IP address at which the Job offers
                          the copy, while it does.
                        maxLength: 64
                        type: string
                      nextAttemptTime:
                        description: nextAttemptTime is when the Job starts, after
                          another has failed.
                        format: date-time
                        type: string
                      number:
                        description: number is part of the Job's name.
                        format: int32
                        type: integer
                    type: object
                  lagSeconds:
                    description: |-
                      lagSeconds is how far the cluster is behind the source. While that is unknown, it is absent for a minute, and then
                      a lower bound. It is absent after the cutover.
                    format: int64
                    type: integer
                  method:
                    description: method is Clone or Logical.
                    enum:
                    - Auto
                    - Clone
                    - Logical
                    type: string
                  progress:
                    description: progress of the copy or of the verification.
                    properties:
                      bytes:
                        description: bytes processed in this stage.
                        format: int64
                        type: integer
                      percent:
                        description: percent of this stage that is done.
                        format: int32
                        type: integer
                      secondsLeft:
                        description: secondsLeft is the estimated time until this
                          stage ends.
                        format: int64
                        type: integer
                      stage:
                        description: stage is the current step, for example Cloning,
                          Uploading, Downloading or Replaying.
                        maxLength: 32
                        type: string
                      totalBytes:
                        description: totalBytes of this stage. It is absent if unknown,
                          and an estimate for a logical backup.
                        format: int64
                        type: integer
                    type: object
                  sourceVersion:
                    description: sourceVersion is the MySQL version of the source.
                    maxLength: 64
                    type: string
                  step:
                    description: step is Checking, Checked, Copying, Following, Fencing,
                      Aborting, Opening or Done.
                    maxLength: 32
                    type: string
                  stepTime:
                    description: stepTime is when the step began.
                    format: date-time
                    type: string
                  updateTime:
                    description: updateTime is when progress, lagSeconds and checkpoints
                      were stored. They are stored at most every ten seconds.
                    format: date-time
                    type: string
                  verification:
                    description: verification is the comparison of every table with
                      the source.
                    properties:
                      compared:
                        description: compared is the number of tables that have been
                          compared.
                        format: int32
                        type: integer
                      completionTime:
                        description: completionTime is when every table, view and
                          stored program had been found equal. DDL removes it.
                        format: date-time
                        type: string
                      lastTable:
                        description: lastTable is the table after which the comparison
                          continues.
                        maxLength: 1024
                        type: string
                      mismatches:
                        description: |-
                          mismatches are the tables, views and stored programs that differ. The comparison of further tables waits while
                          there are 20.
                        items:
                          description: ImportMismatch is an object that differs between
                            a cluster and its source.
                          properties:
                            message:
                              description: message says what differs.
                              maxLength: 1024
                              type: string
                            repairing:
                              description: repairing is true while the operator copies
                                the table again. Otherwise the message says what prevents
                                that.
                              type: boolean
                            table:
                              description: table is the quoted name. That of another
                                object than a table begins with its kind.
                              maxLength: 1024
                              type: string
                          type: object
                        maxItems: 20
                        type: array
                        x-kubernetes-list-type: atomic
                      pending:
                        description: pending are the tables that must be compared
                          again, for example after DDL. With more than 256, all tables
                          are.
                        items:
                          maxLength: 1024
                          type: string
                        maxItems: 256
                        type: array
                        x-kubernetes-list-type: atomic
                      position:
                        description: position is the place in the source's binlogs,
                          as FILE:OFFSET, up to which DDL has been taken into account.
                        maxLength: 640
                        type: string
                      repairs:
                        description: repairs are the last 20 objects that differed,
                          and were copied again.
                        items:
                          description: ImportMismatch is an object that differs between
                            a cluster and its source.
                          properties:
                            message:
                              description: message says what differs.
                              maxLength: 1024
                              type: string
                            repairing:
                              description: repairing is true while the operator copies
                                the table again. Otherwise the message says what prevents
                                that.
                              type: boolean
                            table:
                              description: table is the quoted name. That of another
                                object than a table begins with its kind.
                              maxLength: 1024
                              type: string
                          type: object
                        maxItems: 20
                        type: array
                        x-kubernetes-list-type: atomic
                      request:
                        description: request is the value that the annotation mysql.keelson.dev/verify-import
                          had. Another value starts a new comparison.
                        maxLength: 64
                        type: string
                      sourceUUID:
                        description: sourceUUID is the server_uuid of the source.
                          Another server is compared again.
                        maxLength: 64
                        type: string
                      tables:
                        description: tables is the number of tables.
                        format: int32
                        type: integer
                    type: object
                  warnings:
                    description: |-
                      warnings say how the cluster differs from the source, and how the import affects the source's clients. After the
                      cutover, they say what it has left to the user.
                    items:
                      maxLength: 1024
                      type: string
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              instances:
                description: instances is the state of each instance, by ordinal.
                items:
                  description: InstanceStatus is the observed state of one instance.
                  properties:
                    gtid:
                      description: |-
                        gtid is the executed GTID set for the primary. For a replica it shows the missing ("-<set>") and extra ("+<set>")
                        transactions, or "=" if the sets are equal. It is truncated at 512 characters, and updated only when another status
                        field changes.
                      maxLength: 512
                      type: string
                    inSync:
                      description: inSync is true if the instance holds every acknowledged
                        write.
                      type: boolean
                    managerVersion:
                      description: managerVersion is the operator release that the
                        instance manager belongs to. It changes when the pod is recreated.
                      maxLength: 64
                      type: string
                    name:
                      description: name is the name of the instance and its pod.
                      maxLength: 64
                      type: string
                    node:
                      description: node is the node on which the instance runs or,
                        if it has no pod, last ran.
                      maxLength: 253
                      type: string
                    ready:
                      description: ready is true if the instance's pod is Ready.
                      type: boolean
                    reasons:
                      description: |-
                        reasons lists problems of the instance in machine-readable form: SeriesRefused if its image has another MySQL
                        series than its data, VolumeClaimDeleted if its PVC will be removed with its pod, and VolumeAlmostFull.
                        ChangeInProgress means that the instance is being added, restarted or removed on request.
                      items:
                        maxLength: 64
                        type: string
                      maxItems: 8
                      type: array
                      x-kubernetes-list-type: atomic
                    role:
                      description: role is primary or replica, or empty if the instance
                        has no role yet.
                      maxLength: 16
                      type: string
                    state:
                      description: |-
                        state is the state that the instance manager reports, for example Running, Cloning or Offline. It is Unreachable if
                        the manager does not respond.
                      maxLength: 32
                      type: string
                    version:
                      description: version is the version of the instance's mysqld.
                      maxLength: 32
                      type: string
                    why:
                      description: why describes the instance's problem, if it has
                        one.
                      maxLength: 1024
                      type: string
                  required:
                  - name
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              mysql:
                description: mysql is the version of the cluster's data. It is unset
                  until the primary has started.
                properties:
                  image:
                    description: image is its container image. Backups and restores
                      use it, because the spec may request another version.
                    maxLength: 1024
                    type: string
                  previousImage:
                    description: previousImage is the image before upgradeTime.
                    maxLength: 1024
                    type: string
                  previousVersion:
                    description: previousVersion is the version before upgradeTime.
                    maxLength: 32
                    type: string
                  upgradeTime:
                    description: |-
                      upgradeTime is when the series last changed. A cluster can be restored from earlier backups only on the earlier
                      series.
                    format: date-time
                    type: string
                  version:
                    description: version is its version. During an upgrade it changes
                      with the switchover, and again with a return.
                    maxLength: 32
                    type: string
                type: object
              observedGeneration:
                description: observedGeneration is the generation of the spec that
                  this status describes.
                format: int64
                type: integer
              origin:
                description: origin describes the restore that the current data came
                  from.
                properties:
                  dataBytes:
                    description: dataBytes is the size of the restored data directory.
                    format: int64
                    type: integer
                  database:
                    description: database is the application's database in the restored
                      data.
                    maxLength: 64
                    type: string
                  earlierClusterUIDs:
                    description: |-
                      earlierClusterUIDs are the values of replacedClusterUID of up to 16 earlier in-place restores, oldest first. An
                      instance that still has such data is re-cloned onto a new PVC.
                    items:
                      maxLength: 64
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  gtidSet:
                    description: gtidSet is the set of transactions in the restored
                      data.
                    maxLength: 65536
                    type: string
                  owner:
                    description: owner is the application's account in the restored
                      data.
                    maxLength: 32
                    type: string
                  replacedClusterUID:
                    description: |-
                      replacedClusterUID is ha.clusterUID of the data that an in-place restore replaced. An instance that starts with
                      such data sets it aside and is cloned.
                    maxLength: 64
                    type: string
                  time:
                    description: time is when the restored data replaced the previous
                      data.
                    format: date-time
                    type: string
                  timeline:
                    description: timeline that the data was restored from.
                    maxLength: 64
                    type: string
                  timing:
                    description: timing is how long the Job took to build the data.
                    properties:
                      backupBytes:
                        description: backupBytes is the stored size of that backup.
                        format: int64
                        type: integer
                      backupMilliseconds:
                        description: backupMilliseconds is the time that it took to
                          restore that backup and start a server on it.
                        format: int64
                        type: integer
                      method:
                        description: method of the full backup.
                        enum:
                        - Physical
                        - Logical
                        - VolumeSnapshot
                        type: string
                      replayMilliseconds:
                        description: replayMilliseconds is the time that it took to
                          download and replay them.
                        format: int64
                        type: integer
                      transactions:
                        description: transactions is the number of transactions that
                          were replayed.
                        format: int64
                        type: integer
                    type: object
                  warning:
                    description: warning names a backup that was unusable, and what
                      may make the cluster answer queries differently than the source.
                    maxLength: 2048
                    type: string
                type: object
              phase:
                description: |-
                  phase summarizes the conditions for display: Pending, Initializing, Running, Degraded, Unavailable, Hibernating,
                  Hibernated, Waking or Deleting. Use the conditions for automation.
                maxLength: 32
                type: string
              primary:
                description: |-
                  primary is the name of the primary instance, copied from ha.primary. It can follow a change two seconds
                  later, because reopening the cluster comes first.
                maxLength: 64
                type: string
              readReplicas:
                description: readReplicas is the state of each read replica, by ordinal.
                  Do not edit it.
                items:
                  description: ReadReplicaStatus is the state of one read replica.
                  properties:
                    deadline:
                      description: deadline is when the state Draining or Updating
                        ends at the latest.
                      format: date-time
                      type: string
                    message:
                      description: message explains the state.
                      maxLength: 1024
                      type: string
                    name:
                      description: name is the name of the read replica and of its
                        pod.
                      maxLength: 64
                      minLength: 1
                      type: string
                    revision:
                      description: revision is the revision of the spec that the pod
                        runs.
                      maxLength: 64
                      type: string
                    serving:
                      description: serving is true if the read replica is selected
                        by the Service <name>-ro.
                      type: boolean
                    state:
                      description: state is Pending, Cloning, CatchingUp, Serving,
                        Updating, Diverged, Unreachable, Draining, Removing or Stopped.
                      maxLength: 32
                      type: string
                  required:
                  - name
                  type: object
                maxItems: 8
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              readyReplicas:
                description: readyReplicas is the number of instances that are Ready.
                format: int32
                type: integer
              rehearsal:
                description: rehearsal is the latest rehearsal of an upgrade. Do not
                  edit it.
                properties:
                  automatic:
                    description: automatic is true if an upgrade has started this
                      rehearsal, and not that request.
                    type: boolean
                  basis:
                    description: basis is a hash of the versions and settings for
                      which the result holds.
                    maxLength: 64
                    type: string
                  completionTime:
                    description: completionTime is when it ended.
                    format: date-time
                    type: string
                  fromVersion:
                    description: fromVersion is the MySQL version of the data.
                    maxLength: 64
                    type: string
                  generation:
                    description: generation is the cluster's generation at the start.
                    format: int64
                    type: integer
                  message:
                    description: message is the current step, or the cause of the
                      failure.
                    maxLength: 1024
                    type: string
                  phase:
                    description: phase is Pending, Running, Completed or Failed.
                    maxLength: 32
                    type: string
                  report:
                    description: report is the result of a completed rehearsal. It
                      has no literals.
                    properties:
                      coverage:
                        description: coverage is how much of the workload was rehearsed.
                        properties:
                          comparedStatements:
                            description: comparedStatements is how many of those also
                              had their results compared.
                            format: int64
                            type: integer
                          executions:
                            description: executions is how often clients have run
                              a statement.
                            format: int64
                            type: integer
                          rehearsedExecutions:
                            description: rehearsedExecutions is how many of them belong
                              to the rehearsed statements.
                            format: int64
                            type: integer
                          rehearsedStatements:
                            description: rehearsedStatements is how many of them ran
                              on both versions.
                            format: int64
                            type: integer
                          statements:
                            description: statements is the number of different statements
                              of clients.
                            format: int64
                            type: integer
                          unsampledExecutions:
                            description: unsampledExecutions is how many of them MySQL
                              keeps no sample of, such as those of prepared statements.
                            format: int64
                            type: integer
                        type: object
                      findingCount:
                        description: findingCount is the number of findings, including
                          those that are not listed.
                        format: int64
                        type: integer
                      findings:
                        description: findings are the statements that behave differently,
                          the most frequent first.
                        items:
                          description: RehearsalFinding is a statement that behaves
                            differently on the new version.
                          properties:
                            database:
                              description: database is the statement's default database.
                              maxLength: 64
                              type: string
                            detail:
                              description: detail is the error's number and name,
                                or the numbers of rows.
                              maxLength: 256
                              type: string
                            digest:
                              description: digest is the beginning of its digest in
                                performance_schema.
                              maxLength: 64
                              type: string
                            kind:
                              description: kind is NewError, OtherResult, MoreRowsRead
                                or Timeout.
                              maxLength: 32
                              type: string
                            statement:
                              description: statement is its text without literals.
                              maxLength: 512
                              type: string
                          type: object
                        maxItems: 25
                        type: array
                        x-kubernetes-list-type: atomic
                      fingerprint:
                        description: fingerprint identifies all findings for an acceptance.
                        maxLength: 64
                        type: string
                      upgradeSeconds:
                        description: upgradeSeconds is how long the new version took
                          to start on the copy.
                        format: int64
                        type: integer
                    type: object
                  request:
                    description: request is the ID of the last request that was taken
                      up.
                    maxLength: 64
                    type: string
                  startTime:
                    description: startTime is when the rehearsal was asked for.
                    format: date-time
                    type: string
                  toVersion:
                    description: toVersion is the version, or the series, to which
                      the copy is upgraded.
                    maxLength: 64
                    type: string
                type: object
              replicas:
                description: replicas is the number of instances that exist (for /scale).
                format: int32
                type: integer
              restore:
                description: restore is the progress of the most recent restore.
                properties:
                  accepted:
                    description: accepted is the finding that was accepted. Once the
                      instances have stopped, the annotation is no longer needed.
                    maxLength: 64
                    type: string
                  attempts:
                    description: attempts is the number of Jobs that have failed.
                    format: int32
                    type: integer
                  closedGTIDSet:
                    description: closedGTIDSet is the final set of the primary, once
                      it has been closed to writes.
                    maxLength: 65536
                    type: string
                  finding:
                    description: |-
                      finding is set while the verified data may differ from the source's, and waits to be accepted. It is the value for
                      the annotation mysql.keelson.dev/accept. The message names the tables and the object to annotate.
                    maxLength: 64
                    type: string
                  from:
                    description: from is the storage path and the target, with backupRef
                      resolved.
                    properties:
                      backupRef:
                        description: backupRef names a completed MySQLBackup to start
                          from.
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
                      import:
                        description: |-
                          import takes the data from the server in spec.import. It keeps an operator that does not know spec.import from
                          opening an empty cluster.
                        type: boolean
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
                      serviceAccountName:
                        description: |-
                          serviceAccountName enables workload identity: backup pods run with this ServiceAccount and use its cloud
                          identity. The Secret then needs no key, and only an azure:// path needs the Secret, for the account's name.
                        maxLength: 253
                        type: string
                      snapshotID:
                        description: snapshotID selects a backup in storagePath to
                          start from, as backupRef does.
                        maxLength: 128
                        pattern: ^[a-zA-Z0-9][-a-zA-Z0-9]*$
                        type: string
                      sourceCluster:
                        description: |-
                          sourceCluster is the cluster to restore from storagePath, as NAME or NAMESPACE/NAME. The default is the name of
                          this cluster. For the dumps of a MySQLBackupSchedule of an external server it is SCHEDULE.external.
                        maxLength: 330
                        pattern: ^([a-z0-9][-a-z0-9]*/)?[a-z0-9][-a-z0-9.]*$
                        type: string
                      standby:
                        description: |-
                          standby takes the data from the peer in spec.sites: through its stream if it has one, and otherwise from its
                          backups. It keeps an operator that does not know spec.sites from opening an empty cluster.
                        type: boolean
                      storagePath:
                        description: storagePath is the location that the source cluster
                          was backed up to.
                        maxLength: 1024
                        minLength: 1
                        type: string
                      target:
                        description: target is the point to restore. The default is
                          the end of backupRef, or the latest point of storagePath.
                        properties:
                          beforeGTID:
                            description: beforeGTID restores up to, but not including,
                              this transaction.
                            maxLength: 96
                            type: string
                            x-kubernetes-validations:
                            - message: beforeGTID must be one transaction, written
                                as UUID:NUMBER, not a set or a range
                              rule: self.matches('^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}(:[a-zA-Z_][a-zA-Z0-9_]{0,31})?:[1-9][0-9]{0,17}$')
                          gtid:
                            description: gtid restores up to and including this transaction,
                              written as UUID:NUMBER or UUID:TAG:NUMBER.
                            maxLength: 96
                            type: string
                            x-kubernetes-validations:
                            - message: gtid must be one transaction, written as UUID:NUMBER,
                                not a set or a range
                              rule: self.matches('^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}(:[a-zA-Z_][a-zA-Z0-9_]{0,31})?:[1-9][0-9]{0,17}$')
                          time:
                            description: |-
                              time restores every transaction committed at or before this time, in RFC 3339 format with optional fractional
                              seconds, for example 2026-12-01T10:15:00Z.
                            format: date-time
                            maxLength: 40
                            type: string
                        type: object
                        x-kubernetes-validations:
                        - message: set only one of time, gtid and beforeGTID
                          rule: '(has(self.time) ? 1 : 0) + (has(self.gtid) ? 1 :
                            0) + (has(self.beforeGTID) ? 1 : 0) <= 1'
                      timeline:
                        description: |-
                          timeline selects one history of the source cluster. Each creation and each restore of a cluster starts a
                          timeline. The default is the one that was current at the target.
                        maxLength: 64
                        pattern: ^[a-zA-Z0-9][-a-zA-Z0-9]*$
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: set either backupRef (a MySQLBackup) or storagePath
                      rule: has(self.__import__) && self.__import__ || has(self.standby)
                        && self.standby || has(self.backupRef) != has(self.storagePath)
                    - message: import cannot be combined with backupRef, storagePath
                        or target
                      rule: '!(has(self.__import__) && self.__import__) || !(has(self.backupRef)
                        || has(self.storagePath) || has(self.target))'
                    - message: sourceCluster, timeline and snapshotID apply to storagePath
                        only; backupRef determines them
                      rule: '!has(self.backupRef) || !(has(self.sourceCluster) ||
                        has(self.timeline) || has(self.snapshotID))'
                    - message: standby cannot be combined with backupRef, storagePath,
                        target or import
                      rule: '!(has(self.standby) && self.standby) || !(has(self.backupRef)
                        || has(self.storagePath) || has(self.target) || has(self.__import__))'
                  id:
                    description: id distinguishes this restore from others.
                    maxLength: 64
                    type: string
                  message:
                    description: message describes the state of the step, or the cause
                      of the failure.
                    maxLength: 2048
                    type: string
                  name:
                    description: name of the MySQLRestore. It is empty for bootstrap.recovery.
                    maxLength: 253
                    type: string
                  nextAttemptTime:
                    description: nextAttemptTime is when the next Job starts, after
                      one has failed.
                    format: date-time
                    type: string
                  point:
                    description: point is the verified result of the step Preparing.
                    properties:
                      dataBytes:
                        description: dataBytes is the size of the restored data directory.
                        format: int64
                        type: integer
                      database:
                        description: database is the application's database in the
                          restored data.
                        maxLength: 64
                        type: string
                      gtidSet:
                        description: gtidSet is the set of transactions in the restored
                          data.
                        maxLength: 65536
                        type: string
                      owner:
                        description: owner is the application's account in the restored
                          data.
                        maxLength: 32
                        type: string
                      timeline:
                        description: timeline that the data was restored from.
                        maxLength: 64
                        type: string
                      timing:
                        description: timing is how long the Job took to build the
                          data.
                        properties:
                          backupBytes:
                            description: backupBytes is the stored size of that backup.
                            format: int64
                            type: integer
                          backupMilliseconds:
                            description: backupMilliseconds is the time that it took
                              to restore that backup and start a server on it.
                            format: int64
                            type: integer
                          method:
                            description: method of the full backup.
                            enum:
                            - Physical
                            - Logical
                            - VolumeSnapshot
                            type: string
                          replayMilliseconds:
                            description: replayMilliseconds is the time that it took
                              to download and replay them.
                            format: int64
                            type: integer
                          transactions:
                            description: transactions is the number of transactions
                              that were replayed.
                            format: int64
                            type: integer
                        type: object
                      warning:
                        description: warning names a backup that was unusable, and
                          what may make the cluster answer queries differently than
                          the source.
                        maxLength: 2048
                        type: string
                    type: object
                  progress:
                    description: progress of the step.
                    properties:
                      bytes:
                        description: bytes processed in this stage.
                        format: int64
                        type: integer
                      percent:
                        description: percent of this stage that is done.
                        format: int32
                        type: integer
                      secondsLeft:
                        description: secondsLeft is the estimated time until this
                          stage ends.
                        format: int64
                        type: integer
                      stage:
                        description: stage is the current step, for example Cloning,
                          Uploading, Downloading or Replaying.
                        maxLength: 32
                        type: string
                      totalBytes:
                        description: totalBytes of this stage. It is absent if unknown,
                          and an estimate for a logical backup.
                        format: int64
                        type: integer
                    type: object
                  pvc:
                    description: |-
                      pvc is the PVC of a new cluster's first instance, if the Job restores directly into it. It is empty if the Job uses
                      a temporary volume.
                    maxLength: 253
                    type: string
                  source:
                    description: source is the address of the Job that offers the
                      verified data, while there is one.
                    maxLength: 256
                    type: string
                  step:
                    description: step is Preparing, Closing, Stopping, Loading, Done
                      or Failed.
                    maxLength: 32
                    type: string
                  stepTime:
                    description: stepTime is when the step began.
                    format: date-time
                    type: string
                type: object
              rollout:
                description: rollout is the progress of the latest change to the instances'
                  version, settings or pods. Do not edit it.
                properties:
                  adoptedRevision:
                    description: adoptedRevision is not used.
                    maxLength: 64
                    type: string
                  deadline:
                    description: deadline is when the current step times out.
                    format: date-time
                    type: string
                  failedRevision:
                    description: failedRevision is set if revision was rolled back.
                    maxLength: 64
                    type: string
                  failure:
                    description: failure is the cause of the rollback.
                    maxLength: 2048
                    type: string
                  instance:
                    description: instance is the instance that is being updated.
                    maxLength: 64
                    type: string
                  lastGoodRevision:
                    description: lastGoodRevision is the revision that a rollback
                      returns to. It is empty until the cluster has accepted writes.
                    maxLength: 64
                    type: string
                  message:
                    description: message describes the current step.
                    maxLength: 2048
                    type: string
                  operatorUpgrade:
                    description: operatorUpgrade is set while the automatic update
                      after an operator upgrade is unfinished or rolled back.
                    properties:
                      admittedUntil:
                        description: admittedUntil is the time until which the cluster
                          may begin restarts. It is extended while the update advances.
                        format: date-time
                        type: string
                      failure:
                        description: failure is the cause of the rollback. While it
                          is set, no other cluster is updated automatically to image.
                        maxLength: 2048
                        type: string
                      image:
                        description: image is the image of the new operator.
                        maxLength: 1024
                        type: string
                      pods:
                        description: pods are the UIDs of the pods that the update
                          or its rollback recreates.
                        items:
                          maxLength: 64
                          type: string
                        maxItems: 32
                        type: array
                        x-kubernetes-list-type: atomic
                      previousImage:
                        description: previousImage is the operator image that a rollback
                          takes the instance manager from.
                        maxLength: 1024
                        type: string
                      stoppedBy:
                        description: stoppedBy is the namespace and name of the cluster
                          whose rollback has stopped this update.
                        maxLength: 320
                        type: string
                    type: object
                  pendingInstances:
                    description: pendingInstances are the instances that have not
                      been updated yet.
                    items:
                      maxLength: 64
                      type: string
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  phase:
                    description: phase is Pending, PreflightFailed, Canary, Soaking,
                      Updating, Complete, RollingBack or RolledBack.
                    maxLength: 32
                    type: string
                  podUID:
                    description: podUID is the UID that the instance's pod had when
                      the step began. No other pod is deleted.
                    maxLength: 64
                    type: string
                  requested:
                    description: requested is true while that request is being carried
                      out.
                    type: boolean
                  restartPods:
                    description: restartPods are the UIDs of the pods that must be
                      recreated whatever their revision.
                    items:
                      maxLength: 64
                      type: string
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                  restartRequest:
                    description: restartRequest is the ID of the last accepted request
                      to restart all instances.
                    maxLength: 64
                    type: string
                  revision:
                    description: revision is the revision of the spec.
                    maxLength: 64
                    type: string
                  revisions:
                    description: revisions holds the content of the revisions that
                      this status or a pod refers to.
                    items:
                      description: RevisionStatus is the content of one revision.
                      properties:
                        name:
                          description: name is the hash of spec.
                          maxLength: 64
                          type: string
                        spec:
                          description: spec is the rolled-out fields of the cluster's
                            spec, as JSON.
                          maxLength: 1048576
                          type: string
                      required:
                      - name
                      - spec
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                  soakEnd:
                    description: soakEnd is when the canary will have been healthy
                      for long enough.
                    format: date-time
                    type: string
                  stalled:
                    description: stalled is true if the current step has failed or
                      is overdue, and a rollback would not help.
                    type: boolean
                  waitingFor:
                    description: waitingFor is what the current step waits for; see
                      docs/updates.md.
                    maxLength: 32
                    type: string
                  warning:
                    description: warning is what the checks of revision found that
                      may break applications, one finding on each line.
                    maxLength: 2048
                    type: string
                  wayBack:
                    description: |-
                      wayBack is set from the switchover of an upgrade to another series until the spec changes after its end, for at
                      least a week.
                    properties:
                      ended:
                        description: ended is why there is no way back any more.
                        maxLength: 2048
                        type: string
                      fromRevision:
                        description: fromRevision is the revision before the upgrade.
                        maxLength: 64
                        type: string
                      instance:
                        description: instance is the replica, until it has been upgraded
                          too.
                        maxLength: 64
                        type: string
                      returned:
                        description: returned is true if the primary has got the earlier
                          series again.
                        type: boolean
                      series:
                        description: series is the earlier series, for as long as
                          the version can be reverted to it.
                        maxLength: 8
                        type: string
                      startTime:
                        description: startTime is when the primary got the later series.
                        format: date-time
                        type: string
                      toRevision:
                        description: toRevision is the revision of the upgrade.
                        maxLength: 64
                        type: string
                    type: object
                type: object
              scaling:
                description: scaling is the progress of scale-in, volume replacement
                  and hibernation. Do not edit it.
                properties:
                  closedGTIDSet:
                    description: closedGTIDSet is the executed GTID set of the primary
                      after it was closed for hibernation.
                    maxLength: 65536
                    type: string
                  instance:
                    description: instance is the instance that the step applies to.
                    maxLength: 64
                    type: string
                  replicas:
                    description: replicas is the number of instances during a scale-in
                      or hibernation. It is unset if spec.replicas applies.
                    format: int32
                    type: integer
                  retain:
                    description: retain is the reason why the PVC of the removed instance
                      is retained. If it is empty, the PVC is deleted.
                    maxLength: 256
                    type: string
                  step:
                    description: |-
                      step is the step in progress, or empty. An instance leaves the in-sync set (Evacuating), is stopped (Fencing), and
                      then is removed (Removing) or gets a new PVC (Replacing). Hibernation has the steps Closing, Stopping, Hibernated
                      and Waking.
                    maxLength: 32
                    type: string
                  stepTime:
                    description: stepTime is when the step began.
                    format: date-time
                    type: string
                  storage:
                    description: storage is what the operator has seen of spec.storage.
                      Volumes are replaced only after a change to it.
                    properties:
                      classChanged:
                        description: classChanged is true if storageClassName has
                          changed since the cluster was created.
                        type: boolean
                      generation:
                        description: generation is the generation of the MySQLCluster
                          that last lowered the size or changed the StorageClass.
                        format: int64
                        type: integer
                      shrinkFromBytes:
                        description: shrinkFromBytes is the size before it was lowered.
                          It is set until all larger volumes have been replaced.
                        format: int64
                        type: integer
                      sizeBytes:
                        description: sizeBytes is the last value of spec.storage.size.
                        format: int64
                        type: integer
                      storageClassName:
                        description: storageClassName is the last value of spec.storage.storageClassName.
                        maxLength: 253
                        type: string
                    type: object
                  surge:
                    description: surge is true while a temporary additional instance
                      keeps the cluster writable during a volume replacement.
                    type: boolean
                  volumeUID:
                    description: volumeUID is the UID of the instance's PVC. The step
                      deletes no other PVC.
                    maxLength: 64
                    type: string
                type: object
              selector:
                description: selector selects the instances' pods (for /scale).
                maxLength: 512
                type: string
              sites:
                description: sites is the state of spec.sites.
                properties:
                  abortCause:
                    description: abortCause is why it was aborted.
                    maxLength: 2048
                    type: string
                  abortedTerm:
                    description: abortedTerm is the last term whose switchover was
                      aborted.
                    format: int64
                    type: integer
                  closedGTIDSet:
                    description: closedGTIDSet is what this site had when it was first
                      seen to be read-only.
                    maxLength: 65536
                    type: string
                  contactTime:
                    description: contactTime is when the other site last reported.
                      It and the figures below are updated every ten seconds.
                    format: date-time
                    type: string
                  differentPasswords:
                    description: differentPasswords names up to 32 accounts whose
                      Secrets differ between the sites.
                    items:
                      maxLength: 512
                      type: string
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                  differsSince:
                    description: |-
                      differsSince is present at a standby whose data was found to differ from the primary site's. It serves no reads,
                      and its backups since this time are marked. It is the start of its last clean pass, or else its creation.
                    format: date-time
                    type: string
                  divergedGTIDSet:
                    description: divergedGTIDSet is what the standby has and the primary
                      site lacks.
                    maxLength: 65536
                    type: string
                  forcedTerm:
                    description: forcedTerm is the force.term that has been carried
                      out or ignored.
                    format: int64
                    type: integer
                  lagSeconds:
                    description: |-
                      lagSeconds is the age of the oldest transaction that the standby lacks. While that is unknown, it is
                      absent for a minute, and then a lower bound.
                    format: int64
                    type: integer
                  localGTIDSet:
                    description: localGTIDSet has the no-op transactions that this
                      site's instances have committed since.
                    maxLength: 65536
                    type: string
                  missingTransactions:
                    description: |-
                      missingTransactions counts what the primary site is known to have and the standby lacks. It is absent until both
                      have data.
                    format: int64
                    type: integer
                  peerGTIDSet:
                    description: peerGTIDSet is what the other site last reported
                      to have.
                    maxLength: 65536
                    type: string
                  peerRole:
                    description: peerRole is the role that the other site last reported.
                    maxLength: 32
                    type: string
                  peerTicket:
                    description: peerTicket is the ticket of the other site.
                    maxLength: 128
                    type: string
                  primary:
                    description: primary is the newest term that this site knows.
                      It is absent until the sites have agreed on one.
                    properties:
                      site:
                        description: site is the name of that site.
                        maxLength: 63
                        minLength: 1
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        type: string
                      term:
                        description: term numbers the period. It can only be raised.
                        format: int64
                        maximum: 1000000000
                        minimum: 1
                        type: integer
                    required:
                    - site
                    - term
                    type: object
                  rebuildBackup:
                    description: rebuildBackup is the MySQLBackup with this site's
                      data from before its last rebuild.
                    maxLength: 253
                    type: string
                  rebuiltTerm:
                    description: rebuiltTerm is the rebuild.term that has been carried
                      out or ignored.
                    format: int64
                    type: integer
                  role:
                    description: role is Primary, Closing, Standby, Forcing or Rebuilding.
                    maxLength: 32
                    type: string
                  roleTime:
                    description: roleTime is when the role began.
                    format: date-time
                    type: string
                  sourceTimeline:
                    description: |-
                      sourceTimeline identifies the data of the primary site that this standby last saw. If that site is recreated with
                      other data, only a forced promotion opens either site.
                    maxLength: 64
                    type: string
                  suspendedBy:
                    description: |-
                      suspendedBy is Force or Waking while this site holds the term but is read-only, because its spec suggests that
                      the other site has been promoted.
                    maxLength: 32
                    type: string
                  ticket:
                    description: ticket is what the other site must repeat to confirm
                      a term. It keeps an old confirmation from opening this site.
                    maxLength: 128
                    type: string
                  timeline:
                    description: timeline identifies the data that these two sets
                      describe.
                    maxLength: 64
                    type: string
                  transport:
                    description: transport is Stream or Archive while the standby
                      follows.
                    maxLength: 16
                    type: string
                  unfinished:
                    description: |-
                      unfinished names the other site's unverified automatic indexes and, after a forced promotion, the staging
                      databases of its table restores. The primary site lists them until they are gone.
                    items:
                      maxLength: 64
                      type: string
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              verification:
                description: verification is the result of comparing the replicas
                  with the primary. Do not edit it.
                properties:
                  answered:
                    description: answered is the ID of the last verify request that
                      has ended.
                    maxLength: 64
                    type: string
                  differences:
                    description: differences lists the replicas that differ, and those
                      that did within the last day.
                    items:
                      description: ReplicaDifference is a replica whose data differs
                        from the primary's.
                      properties:
                        accepted:
                          description: accepted is true if the user has allowed the
                            repair. Otherwise it lapses if the evidence for it does.
                          type: boolean
                        cleanTime:
                          description: cleanTime is the start of its last pass without
                            a difference. Its later backups are marked.
                          format: date-time
                          type: string
                        endTime:
                          description: endTime is when it was re-cloned, removed,
                            promoted or found equal.
                          format: date-time
                          type: string
                        incarnation:
                          description: |-
                            incarnation is the random ID of the instance's data. An instance with the same name and another incarnation is not a
                            member.
                          maxLength: 64
                          type: string
                        name:
                          description: name is the name of the instance.
                          maxLength: 64
                          type: string
                        objects:
                          description: objects names up to ten tables, other definitions
                            and accounts, each with the kind of its difference.
                          items:
                            maxLength: 512
                            type: string
                          maxItems: 10
                          type: array
                          x-kubernetes-list-type: atomic
                        repairFrom:
                          description: repairFrom is the primary from which it is
                            to be re-cloned. It is empty while its data is kept.
                          maxLength: 64
                          type: string
                      required:
                      - incarnation
                      - name
                      type: object
                    maxItems: 48
                    type: array
                    x-kubernetes-list-type: atomic
                  incomplete:
                    description: incomplete says why that request has not compared
                      everything.
                    maxLength: 512
                    type: string
                  percent:
                    description: percent is the estimated progress of a running pass.
                    format: int32
                    type: integer
                  verifiedTime:
                    description: verifiedTime is the start of the last complete pass
                      in which every replica had the primary's data.
                    format: date-time
                    type: string
                type: object
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: the name of a MySQLCluster may have at most 40 characters, because
            pod, PVC and Service names are derived from it
          rule: size(self.metadata.name) <= 40
        - message: the name of a MySQLCluster must be a DNS label that begins with
            a letter (a-z, 0-9 and '-'), because Service names are derived from it
          rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
        - message: the name of a MySQLCluster may not end in --read, because that
            suffix names the read replicas of another cluster
          optionalOldSelf: true
          rule: oldSelf.hasValue() || !self.metadata.name.endsWith('--read')
        - fieldPath: .spec.version
          message: the MySQL series of a running cluster can be raised one step at
            a time (8.0, 8.4, 9.7) from the version in status.mysql, and cannot be
            lowered below it unless the condition WayBack offers that
          rule: '(has(self.spec.image) && self.spec.image.matches(''(^|/)mysql(-server)?:[0-9]+[.][0-9]+'')
            ? self.spec.image.find(''(^|/)mysql(-server)?:[0-9]+[.][0-9]+'').find(''[0-9]+[.][0-9]+$'')
            : has(self.spec.version) ? self.spec.version.substring(0, 3) : ''?'')
            == (has(oldSelf.spec.image) && oldSelf.spec.image.matches(''(^|/)mysql(-server)?:[0-9]+[.][0-9]+'')
            ? oldSelf.spec.image.find(''(^|/)mysql(-server)?:[0-9]+[.][0-9]+'').find(''[0-9]+[.][0-9]+$'')
            : has(oldSelf.spec.version) ? oldSelf.spec.version.substring(0, 3) : ''?'')
            || (has(oldSelf.status) && has(oldSelf.status.mysql) && has(oldSelf.status.mysql.version)
            ? (has(self.spec.image) && self.spec.image.matches(''(^|/)mysql(-server)?:[0-9]+[.][0-9]+'')
            ? self.spec.image.find(''(^|/)mysql(-server)?:[0-9]+[.][0-9]+'').find(''[0-9]+[.][0-9]+$'')
            : has(self.spec.version) ? self.spec.version.substring(0, 3) : ''?'')
            in (oldSelf.status.mysql.version.startsWith(''8.0.'') ? [''?'', ''8.0'',
            ''8.4''] : oldSelf.status.mysql.version.startsWith(''8.4.'') ? [''?'',
            ''8.4'', ''9.7''] : [''?'', ''9.7'']) + [oldSelf.status.?rollout.?wayBack.?series.orValue(''?'')]
            : (has(self.spec.image) && self.spec.image.matches(''(^|/)mysql(-server)?:[0-9]+[.][0-9]+'')
            ? self.spec.image.find(''(^|/)mysql(-server)?:[0-9]+[.][0-9]+'').find(''[0-9]+[.][0-9]+$'')
            : has(self.spec.version) ? self.spec.version.substring(0, 3) : ''?'')
            == ''?'' || (has(oldSelf.spec.image) && oldSelf.spec.image.matches(''(^|/)mysql(-server)?:[0-9]+[.][0-9]+'')
            ? oldSelf.spec.image.find(''(^|/)mysql(-server)?:[0-9]+[.][0-9]+'').find(''[0-9]+[.][0-9]+$'')
            : has(oldSelf.spec.version) ? oldSelf.spec.version.substring(0, 3) : ''?'')
            == ''?'')'
        - fieldPath: .spec.import
          message: import cannot be removed before the cutover has finished; to cancel
            the import, delete the MySQLCluster
          rule: has(self.spec.__import__) || !has(oldSelf.spec.__import__) || oldSelf.?status.?__import__.?step.orValue('Done')
            == 'Done'
        - fieldPath: .spec.import.phase
          message: the cutover cannot be undone; keep the phase Cutover, or remove
            import
          rule: '!has(self.spec.__import__) || self.spec.__import__.?phase.orValue(''Follow'')
            == ''Cutover'' || oldSelf.spec.?__import__.?phase.orValue(''Follow'')
            != ''Cutover'' || !(oldSelf.?status.?__import__.?step.orValue(''Checking'')
            in [''Opening'', ''Done''])'
        - fieldPath: .spec.sites
          message: sites can be removed only from the primary site; delete a standby,
            or promote it first
          rule: has(self.spec.sites) || !has(oldSelf.spec.sites) || oldSelf.?status.?sites.?role.orValue('Primary')
            == 'Primary'
        - fieldPath: .spec.sites
          message: 'a standby must be a new cluster that has bootstrap: {recovery:
            {standby: true}}'
          optionalOldSelf: true
          rule: '!has(self.spec.sites) || self.spec.sites.primary.site == self.spec.sites.self
            || (oldSelf.hasValue() ? has(oldSelf.value().spec.sites) : has(self.spec.bootstrap)
            && has(self.spec.bootstrap.recovery))'
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: .status.selector
        specReplicasPath: .spec.replicas
        statusReplicasPath: .status.replicas
      status: {}
  - additionalPrinterColumns:
    - jsonPath: .status.phase
      name: Phase
      type: string
    - jsonPath: .spec.replicas
      name: Replicas
      type: integer
    - jsonPath: .status.readyReplicas
      name: Ready
      type: integer
    - jsonPath: .status.masterNode
      name: Master
      type: string
    - jsonPath: .spec.version
      name: Version
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].message
      name: Message
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          MySQLCluster is a replicated MySQL cluster: one primary that accepts writes, and semi-synchronous replicas that
          receive each write before it is acknowledged to the client. Version v1 of the same object has all settings.

          A validation rule prevents clients from removing status.v1, on which failover depends.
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
            description: spec is the desired state of the cluster.
            properties:
              backup:
                description: |-
                  backup enables backups and the binlog archive for point-in-time recovery. Version v1 has more settings, such as
                  the S3 Secret and encryption. They are kept when this field is changed, and removed with it.
                properties:
                  retentionDays:
                    description: retentionDays is how far back the cluster can be
                      restored. The default is 7.
                    format: int32
                    maximum: 365
                    minimum: 1
                    type: integer
                  schedule:
                    description: |-
                      schedule of full backups in cron format, for example "0 2 * * *". The time zone is UTC unless v1 sets another.
                      A first backup is taken immediately, with or without a schedule.
                    maxLength: 128
                    type: string
                  storagePath:
                    description: |-
                      storagePath is s3://BUCKET/PREFIX (with the Secret s3-credentials), local://PVC/PATH or nfs://SERVER/PATH. The
                      default is the PVC <name>-backups, which the operator creates. That PVC is lost with the namespace.
                    maxLength: 1024
                    type: string
                type: object
              replicas:
                default: 3
                description: |-
                  replicas is the number of instances, including the primary: 1 to 9, default 3. Lowering it deletes instances and
                  their PVCs. With three instances and the default settings, the cluster keeps accepting writes after losing one. If
                  it loses two, writes stop until a second instance is in sync again.
                format: int32
                maximum: 9
                minimum: 1
                type: integer
              storageSize:
                anyOf:
                - type: integer
                - type: string
                description: |-
                  storageSize is the size of each instance's volume, from 512Mi to 1Pi, for example 10Gi. It can be increased if the
                  StorageClass allows expansion. If it is decreased, the instances are re-cloned onto smaller volumes.
                pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                x-kubernetes-int-or-string: true
                x-kubernetes-validations:
                - message: storage size must be between 512Mi and 1Pi, for example
                    10Gi
                  rule: '!string(self).matches(''[eE][+-]?[0-9]{3}'') && quantity(string(self)).compareTo(quantity(''512Mi''))
                    >= 0 && quantity(string(self)).compareTo(quantity(''1Pi'')) <=
                    0'
              version:
                description: |-
                  version is the MySQL version, of series 8.0 (from 8.0.32), 8.4 or 9.7, for example 9.7.4. It selects the image
                  docker.io/library/mysql:<version>, unless the operator is configured with another repository. An existing cluster
                  can be upgraded one series at a time. The field is unset only if the v1 object has an image instead; setting it
                  replaces that image.
                maxLength: 16
                type: string
                x-kubernetes-validations:
                - message: 'MySQL 8.0 is supported from 8.0.32: use a later version'
                  rule: '!self.matches(''^8[.]0[.]([12]?[0-9]|3[01])$'')'
                - message: version must be a full version of a supported series, 8.0.x,
                    8.4.x or 9.7.x, for example 9.7.4
                  rule: self.matches('^(8[.]0|8[.]4|9[.]7)[.][0-9]+$')
            type: object
            x-kubernetes-validations:
            - fieldPath: .storageSize
              message: set spec.storageSize (for example 10Gi)
              reason: FieldValueRequired
              rule: has(self.storageSize)
            - fieldPath: .version
              message: set spec.version (for example 9.7.4, which means docker.io/library/mysql:9.7.4)
              optionalOldSelf: true
              reason: FieldValueRequired
              rule: has(self.version) || (oldSelf.hasValue() && !has(oldSelf.value().version))
            - fieldPath: .version
              message: 'the MySQL series can be changed only one step at a time: 8.0,
                8.4, 9.7'
              rule: '!has(self.version) || !has(oldSelf.version) || !(self.version.startsWith(''9.7.'')
                && oldSelf.version.startsWith(''8.0.'') || self.version.startsWith(''8.0.'')
                && oldSelf.version.startsWith(''9.7.''))'
          status:
            description: status is the observed state of the cluster.
            properties:
              conditions:
                description: conditions are the cluster's conditions, as in v1.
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
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              masterNode:
                description: masterNode is the name of the primary's pod.
                maxLength: 64
                type: string
              phase:
                description: 'phase is a summary of the conditions: Pending, Initializing,
                  Running or Failed.'
                maxLength: 32
                type: string
              readyReplicas:
                description: readyReplicas is the number of instances that are Ready.
                format: int32
                type: integer
              v1:
                description: |-
                  v1 holds the v1 spec and status, including the fields that this version lacks. Failover depends on it. It is in the
                  status rather than an annotation because a write to the spec cannot change the status.
                type: object
                x-kubernetes-preserve-unknown-fields: true
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: the name of a MySQLCluster may have at most 40 characters, because
            pod, PVC and Service names are derived from it
          rule: size(self.metadata.name) <= 40
        - message: the name of a MySQLCluster must be a DNS label that begins with
            a letter (a-z, 0-9 and '-'), because Service names are derived from it
          rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
        - message: 'v1alpha1 cannot be converted while the operator is not installed
            or is being upgraded: write the object in version v1'
          rule: has(oldSelf.status) && has(oldSelf.status.v1)
        - message: 'status.v1 may not be removed: failover depends on it; write the
            status in version v1'
          rule: '!has(oldSelf.status) || !has(oldSelf.status.v1) || (has(self.status)
            && has(self.status.v1))'
    served: true
    storage: false
    subresources:
      status: {}
