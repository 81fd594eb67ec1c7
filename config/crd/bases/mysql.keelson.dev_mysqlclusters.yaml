---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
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
          MySQLCluster is a replicated MySQL cluster: one primary that accepts writes, and replicas that acknowledge each
          of them before the client hears OK.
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
            description: spec is what the cluster should be.
            properties:
              backup:
                description: backup configures scheduled backups and the binlog archive
                  for point-in-time recovery.
                properties:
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
                    type: string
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
                      s3SecretRef names the Secret for s3:// paths. It has the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and
                      optionally AWS_ENDPOINT_URL, AWS_REGION and ca.crt. The default is s3-credentials.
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
                      serviceAccountName enables workload identity: backup pods run with this ServiceAccount and obtain S3
                      credentials from its web identity token. The S3 Secret is then optional.
                    maxLength: 253
                    type: string
                  storagePath:
                    description: |-
                      storagePath is where backups and binlogs are stored: s3://BUCKET/PREFIX, local://PVC/PATH or nfs://SERVER/PATH.
                      The default is the PVC <name>-backups, which the operator creates and never deletes. That PVC is lost with the
                      namespace.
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
                    description: volumeSize is the size of the default PVC. It can
                      be increased. The default is twice storage.size.
                    pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                type: object
              bootstrap:
                default:
                  initdb: {}
                description: bootstrap is how the first instance gets its data.
                properties:
                  initdb:
                    default: {}
                    description: initdb begins with an empty server, and a database
                      with an owner.
                    properties:
                      database:
                        default: app
                        description: database is created, and named in the Secret
                          <name>-app.
                        maxLength: 64
                        pattern: ^[a-zA-Z][a-zA-Z0-9_]*$
                        type: string
                        x-kubernetes-validations:
                        - message: database may not be one of MySQL's own schemas
                          rule: '!(self in [''mysql'', ''sys'', ''information_schema'',
                            ''performance_schema''])'
                      owner:
                        default: app
                        description: |-
                          owner is the account with all rights on the database. Its password is taken from the Secret <name>-app
                          (key password) if that exists, else generated there.
                        maxLength: 32
                        pattern: ^[a-zA-Z][a-zA-Z0-9_]*$
                        type: string
                        x-kubernetes-validations:
                        - message: 'owner may not be root nor begin with ''keelson''
                            or ''mysql'': those accounts are reserved'
                          rule: '!self.startsWith(''keelson'') && !self.startsWith(''mysql'')
                            && self != ''root'''
                    type: object
                  recovery:
                    description: |-
                      recovery restores the data from backups, and takes precedence over initdb. It has no effect if the PVCs already
                      hold data.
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
                      s3SecretRef:
                        description: |-
                          s3SecretRef names the Secret for s3:// paths. It has the keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and
                          optionally AWS_ENDPOINT_URL, AWS_REGION and ca.crt. The default is s3-credentials.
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
                          serviceAccountName enables workload identity: backup pods run with this ServiceAccount and obtain S3
                          credentials from its web identity token. The S3 Secret is then optional.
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
                      rule: has(self.backupRef) != has(self.storagePath)
                    - message: sourceCluster, timeline and snapshotID apply to storagePath
                        only; backupRef determines them
                      rule: '!has(self.backupRef) || !(has(self.sourceCluster) ||
                        has(self.timeline) || has(self.snapshotID))'
                type: object
              deletionPolicy:
                default: Retain
                description: |-
                  deletionPolicy is what happens to the volumes and to the Secrets <name>-internal and <name>-app when the
                  MySQLCluster is deleted. Retain keeps them, and a MySQLCluster of the same name takes them over again.
                  BackupThenDelete takes a final backup first, and falls back to Retain if that fails.
                enum:
                - Retain
                - Delete
                - BackupThenDelete
                type: string
              failover:
                description: failover is how a primary that is lost is replaced.
                properties:
                  delay:
                    description: |-
                      delay is how long a primary may be down before another instance takes over, for example 10s. The default 0s is best
                      for most: the old primary comes back as a replica by itself. One whose pod is deleted is not waited for.
                    type: string
                    x-kubernetes-validations:
                    - message: delay must be between 0s and 1h, for example 10s
                      rule: duration(self) >= duration('0s') && duration(self) <=
                        duration('1h')
                type: object
              image:
                description: |-
                  image is a container image to use instead of the one that version names. It must have mysqld, mysql and
                  mysqldump on PATH and run as any non-root user.
                maxLength: 512
                minLength: 1
                type: string
                x-kubernetes-validations:
                - message: 'MySQL 8.0 is at its end of life and not supported: use
                    an image of series 8.4 or 9.7'
                  rule: '!self.matches(''^(.*/)?mysql:8[.]0([.][0-9]+)?([^0-9].*)?$'')'
              imagePullSecrets:
                description: imagePullSecrets are names of Secrets in the same namespace
                  used to pull the image.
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
              mysql:
                description: mysql holds settings of the server.
                properties:
                  config:
                    additionalProperties:
                      type: string
                    description: |-
                      config are system variables for my.cnf, for example max_connections: "500". Variables that the operator
                      owns are refused, because the safety of the data rests on them. A change takes effect when an instance is
                      restarted (condition UpToDate, reason RestartPending, says which are waiting); a later release restarts
                      them in order by itself.
                    maxProperties: 128
                    type: object
                    x-kubernetes-validations:
                    - message: a key of mysql.config is the name of a MySQL system
                        variable in lower case with underscores, at most 80 characters
                      messageExpression: '''%s: a key of mysql.config is the name
                        of a MySQL system variable in lower case with underscores,
                        at most 80 characters''.format([self.filter(k, !k.matches(''^[a-z][a-z0-9_.]*$'')
                        || size(k) > 80)])'
                      rule: self.all(k, k.matches('^[a-z][a-z0-9_.]*$') && size(k)
                        <= 80)
                    - message: 'mysql.config has a key that the operator owns (such
                        as server_id, gtid_mode, log_bin, read_only, datadir, port,
                        ssl_*, plugin_load, rpl_semi_sync_*): remove it; the safety
                        of the data rests on it, and docs/reference/config.md lists
                        them all'
                      messageExpression: '''%s: mysql.config has a key that the operator
                        owns (such as server_id, gtid_mode, log_bin, read_only, datadir,
                        port, ssl_*, plugin_load, rpl_semi_sync_*): remove it; the
                        safety of the data rests on it, and docs/reference/config.md
                        lists them all''.format([[''server_id'', ''server_id_bits'',
                        ''server_uuid'', ''gtid_mode'', ''enforce_gtid_consistency'',
                        ''gtid_next'', ''gtid_purged'', ''log_replica_updates'', ''log_slave_updates'',
                        ''sql_log_bin'', ''binlog_format'', ''binlog_gtid_simple_recovery'',
                        ''binlog_do_db'', ''binlog_ignore_db'', ''replica_skip_errors'',
                        ''slave_skip_errors'', ''replica_exec_mode'', ''slave_exec_mode'',
                        ''init_replica'', ''init_slave'', ''replica_preserve_commit_order'',
                        ''slave_preserve_commit_order'', ''replica_parallel_type'',
                        ''slave_parallel_type'', ''disabled_storage_engines'', ''tc_heuristic_recover'',
                        ''log_bin'', ''sync_binlog'', ''binlog_error_action'', ''binlog_order_commits'',
                        ''innodb_flush_log_at_trx_commit'', ''innodb_doublewrite'',
                        ''innodb_flush_method'', ''innodb_force_recovery'', ''innodb_read_only'',
                        ''log_bin_index'', ''binlog_checksum'', ''binlog_encryption'',
                        ''relay_log'', ''relay_log_index'', ''relay_log_purge'', ''relay_log_recovery'',
                        ''relay_log_space_limit'', ''read_only'', ''super_read_only'',
                        ''offline_mode'', ''init_file'', ''persisted_globals_load'',
                        ''replication_sender_observe_commit_only'', ''replica_net_timeout'',
                        ''slave_net_timeout'', ''early_plugin_load'', ''clone'', ''clone_valid_donor_list'',
                        ''performance_schema'', ''performance_schema_instrument'',
                        ''performance_schema_consumer_global_instrumentation'', ''performance_schema_max_thread_classes'',
                        ''performance_schema_max_thread_instances'', ''performance_schema_setup_actors_size'',
                        ''performance_schema_max_metadata_locks'', ''performance_schema_max_stage_classes'',
                        ''thread_handling'', ''port'', ''socket'', ''protocol_compression_algorithms'',
                        ''bind_address'', ''create_admin_listener_thread'', ''mysqlx'',
                        ''require_secure_transport'', ''ssl_cipher'', ''ssl_ca'',
                        ''ssl_capath'', ''ssl_cert'', ''ssl_key'', ''ssl_crl'', ''ssl_crlpath'',
                        ''tls_certificates_enforced_validation'', ''auto_generate_certs'',
                        ''caching_sha2_password_auto_generate_rsa_keys'', ''caching_sha2_password_storage_format'',
                        ''caching_sha2_password_enforce_storage_format'', ''mandatory_roles'',
                        ''datadir'', ''tmpdir'', ''basedir'', ''chroot'', ''lc_messages_dir'',
                        ''character_sets_dir'', ''pid_file'', ''user'', ''secure_file_priv'',
                        ''log_error'', ''log_error_services'', ''replica_load_tmpdir'',
                        ''slave_load_tmpdir'', ''innodb_data_home_dir'', ''innodb_directories'',
                        ''innodb_log_group_home_dir'', ''innodb_undo_directory'',
                        ''innodb_doublewrite_dir'', ''innodb_temp_tablespaces_dir'',
                        ''innodb_tmpdir'', ''lower_case_table_names'', ''innodb_page_size'',
                        ''innodb_data_file_path'', ''innodb_dedicated_server'', ''container_aware'',
                        ''server_memory'', ''initialize'', ''initialize_insecure'',
                        ''upgrade'', ''validate_config'', ''daemonize'', ''console'',
                        ''gdb'', ''help'', ''verbose'', ''version'', ''bootstrap'',
                        ''defaults_file'', ''defaults_extra_file'', ''defaults_group_suffix'',
                        ''no_defaults'', ''print_defaults'', ''login_path'', ''no_login_paths''].filter(k,
                        k in self)])'
                      rule: '![''server_id'', ''server_id_bits'', ''server_uuid'',
                        ''gtid_mode'', ''enforce_gtid_consistency'', ''gtid_next'',
                        ''gtid_purged'', ''log_replica_updates'', ''log_slave_updates'',
                        ''sql_log_bin'', ''binlog_format'', ''binlog_gtid_simple_recovery'',
                        ''binlog_do_db'', ''binlog_ignore_db'', ''replica_skip_errors'',
                        ''slave_skip_errors'', ''replica_exec_mode'', ''slave_exec_mode'',
                        ''init_replica'', ''init_slave'', ''replica_preserve_commit_order'',
                        ''slave_preserve_commit_order'', ''replica_parallel_type'',
                        ''slave_parallel_type'', ''disabled_storage_engines'', ''tc_heuristic_recover'',
                        ''log_bin'', ''sync_binlog'', ''binlog_error_action'', ''binlog_order_commits'',
                        ''innodb_flush_log_at_trx_commit'', ''innodb_doublewrite'',
                        ''innodb_flush_method'', ''innodb_force_recovery'', ''innodb_read_only'',
                        ''log_bin_index'', ''binlog_checksum'', ''binlog_encryption'',
                        ''relay_log'', ''relay_log_index'', ''relay_log_purge'', ''relay_log_recovery'',
                        ''relay_log_space_limit'', ''read_only'', ''super_read_only'',
                        ''offline_mode'', ''init_file'', ''persisted_globals_load'',
                        ''replication_sender_observe_commit_only'', ''replica_net_timeout'',
                        ''slave_net_timeout'', ''early_plugin_load'', ''clone'', ''clone_valid_donor_list'',
                        ''performance_schema'', ''performance_schema_instrument'',
                        ''performance_schema_consumer_global_instrumentation'', ''performance_schema_max_thread_classes'',
                        ''performance_schema_max_thread_instances'', ''performance_schema_setup_actors_size'',
                        ''performance_schema_max_metadata_locks'', ''performance_schema_max_stage_classes'',
                        ''thread_handling'', ''port'', ''socket'', ''protocol_compression_algorithms'',
                        ''bind_address'', ''create_admin_listener_thread'', ''mysqlx'',
                        ''require_secure_transport'', ''ssl_cipher'', ''ssl_ca'',
                        ''ssl_capath'', ''ssl_cert'', ''ssl_key'', ''ssl_crl'', ''ssl_crlpath'',
                        ''tls_certificates_enforced_validation'', ''auto_generate_certs'',
                        ''caching_sha2_password_auto_generate_rsa_keys'', ''caching_sha2_password_storage_format'',
                        ''caching_sha2_password_enforce_storage_format'', ''mandatory_roles'',
                        ''datadir'', ''tmpdir'', ''basedir'', ''chroot'', ''lc_messages_dir'',
                        ''character_sets_dir'', ''pid_file'', ''user'', ''secure_file_priv'',
                        ''log_error'', ''log_error_services'', ''replica_load_tmpdir'',
                        ''slave_load_tmpdir'', ''innodb_data_home_dir'', ''innodb_directories'',
                        ''innodb_log_group_home_dir'', ''innodb_undo_directory'',
                        ''innodb_doublewrite_dir'', ''innodb_temp_tablespaces_dir'',
                        ''innodb_tmpdir'', ''lower_case_table_names'', ''innodb_page_size'',
                        ''innodb_data_file_path'', ''innodb_dedicated_server'', ''container_aware'',
                        ''server_memory'', ''initialize'', ''initialize_insecure'',
                        ''upgrade'', ''validate_config'', ''daemonize'', ''console'',
                        ''gdb'', ''help'', ''verbose'', ''version'', ''bootstrap'',
                        ''defaults_file'', ''defaults_extra_file'', ''defaults_group_suffix'',
                        ''no_defaults'', ''print_defaults'', ''login_path'', ''no_login_paths''].exists(k,
                        k in self)'
                    - message: 'mysql.config has a key that the operator owns (such
                        as server_id, gtid_mode, log_bin, read_only, datadir, port,
                        ssl_*, plugin_load, rpl_semi_sync_*): remove it; the safety
                        of the data rests on it, and docs/reference/config.md lists
                        them all'
                      messageExpression: '''%s: mysql.config has a key that the operator
                        owns (such as server_id, gtid_mode, log_bin, read_only, datadir,
                        port, ssl_*, plugin_load, rpl_semi_sync_*): remove it; the
                        safety of the data rests on it, and docs/reference/config.md
                        lists them all''.format([self.filter(k, [''replicate_'', ''rpl_semi_sync_'',
                        ''plugin_'', ''clone_ssl_'', ''group_replication_'', ''admin_'',
                        ''mysqlx_'', ''report_'', ''loose_'', ''skip_'', ''enable_'',
                        ''disable_'', ''maximum_''].exists(p, k.startsWith(p)))])'
                      rule: self.all(k, !['replicate_', 'rpl_semi_sync_', 'plugin_',
                        'clone_ssl_', 'group_replication_', 'admin_', 'mysqlx_', 'report_',
                        'loose_', 'skip_', 'enable_', 'disable_', 'maximum_'].exists(p,
                        k.startsWith(p)))
                    - message: a value of mysql.config is one line of at most 1024
                        characters
                      messageExpression: '''%s: a value of mysql.config is one line
                        of at most 1024 characters''.format([self.filter(k, size(self[k])
                        > 1024)])'
                      rule: self.all(k, size(self[k]) <= 1024)
                    - message: 'log_error_verbosity must be 2 or 3, and log_error_suppression_list
                        may not have MY-012985: by that warning the operator notices
                        that the storage engine stands still, and replaces the primary'
                      messageExpression: '''%s: log_error_verbosity must be 2 or 3,
                        and log_error_suppression_list may not have MY-012985: by
                        that warning the operator notices that the storage engine
                        stands still, and replaces the primary''.format([[''log_error_verbosity'',
                        ''log_error_suppression_list''].filter(k, k in self).map(k,
                        self[k])])'
                      rule: (!('log_error_verbosity' in self) || self['log_error_verbosity']
                        in ['2', '3']) && (!('log_error_suppression_list' in self)
                        || !self['log_error_suppression_list'].matches('12985|_1160'))
                type: object
              placement:
                description: placement is where the instances run.
                properties:
                  affinity:
                    description: affinity replaces the operator's default, which prefers
                      a node of its own for each instance.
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
                      requireSeparateNodes makes the preference for separate nodes a requirement: an instance that finds no node
                      of its own stays Pending.
                    type: boolean
                  tolerations:
                    description: |-
                      tolerations of the pods. Unless one is for node.kubernetes.io/unreachable or node.kubernetes.io/not-ready, a pod stays on a node that
                      Kubernetes does not hear, or that is not ready.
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
                    description: topologySpread are topology spread constraints. A
                      constraint without a labelSelector gets the cluster's.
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
                    description: annotations are added to the pods.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: annotations below mysql.keelson.dev/ belong to the
                        operator
                      messageExpression: '''%s: annotations below mysql.keelson.dev/
                        belong to the operator''.format([self.filter(k, k.startsWith(''mysql.keelson.dev/''))])'
                      rule: self.all(k, !k.startsWith('mysql.keelson.dev/'))
                  labels:
                    additionalProperties:
                      type: string
                    description: labels are added to the pods. Keys below mysql.keelson.dev
                      and app.kubernetes.io are the operator's.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: labels below mysql.keelson.dev/ and app.kubernetes.io/
                        belong to the operator
                      messageExpression: '''%s: labels below mysql.keelson.dev/ and
                        app.kubernetes.io/ belong to the operator''.format([self.filter(k,
                        k.startsWith(''mysql.keelson.dev/'') || k.startsWith(''app.kubernetes.io/''))])'
                      rule: self.all(k, !k.startsWith('mysql.keelson.dev/') && !k.startsWith('app.kubernetes.io/'))
                  spec:
                    description: |-
                      spec is a PodSpec that is merged over the operator's by strategic merge: name a container to change it, or
                      give a new name to add one. The operator's volumes, and command and ports of the container mysql, cannot be
                      replaced, but for the volume tmp: it has mysqld's temporary files, is on the node's disk by default, and may be an
                      ephemeral volume or another emptyDir. Nothing may refer to the operator's Secrets <name>-ca, <name>-tls and
                      <name>-internal. Otherwise whoever sets this can do what one can who may create pods in the namespace.
                    x-kubernetes-preserve-unknown-fields: true
                type: object
              replicas:
                default: 3
                description: |-
                  replicas is the number of instances, the primary included.
                  Three instances survive the loss of any two with nothing lost.
                  It can grow; removing instances is refused until a later release brings safe removal.
                format: int32
                maximum: 9
                minimum: 1
                type: integer
                x-kubernetes-validations:
                - message: 'replicas cannot be lowered yet: an instance would have
                    to leave the in-sync set first; keep the instances, or load a
                    dump into a cluster of another name'
                  rule: self >= oldSelf
              replication:
                description: replication is how writes are made durable.
                properties:
                  dataDurability:
                    default: Required
                    description: |-
                      dataDurability is what happens when fewer than minInSync instances are left. Required lets writes wait until
                      there are enough again; with two instances that means while one is down. Preferred goes on with what is left, down
                      to one instance: a write acknowledged then is lost if that one is.
                    enum:
                    - Required
                    - Preferred
                    type: string
                  errantPolicy:
                    default: Reclone
                    description: |-
                      errantPolicy is what becomes of an instance that has transactions which the primary lacks and nobody was told are
                      committed. Reclone keeps them beside the data and cuts them off, or replaces the data by a clone. Manual leaves the
                      instance as it is until a person has looked.
                    enum:
                    - Reclone
                    - Manual
                    type: string
                  maxAckDelay:
                    description: |-
                      maxAckDelay is how long a commit may wait for a replica that is connected and slow, for example 5s. Then the replica
                      leaves the in-sync set for a minute. At least 2s, since reports of a busy replica may be as old. Absent: for ever.
                    type: string
                    x-kubernetes-validations:
                    - message: maxAckDelay must be between 2s and 1h, for example
                        5s
                      rule: duration(self) >= duration('2s') && duration(self) <=
                        duration('1h')
                  maxLag:
                    description: |-
                      maxLag is how far a replica may be behind and still serve reads through the Service <name>-ro, for example 30s. One
                      that is further behind returns when it has caught up by half. When all are, the Service has no endpoint. The default is
                      10s.
                    type: string
                    x-kubernetes-validations:
                    - message: maxLag must be between 1s and 24h, for example 30s
                      rule: duration(self) >= duration('1s') && duration(self) <=
                        duration('24h')
                  minInSync:
                    description: |-
                      minInSync is how many instances, the primary included, must hold a write before it is acknowledged.
                      Below it the primary does not open, and an open one lets writes wait. The default is 2 (1 for a single
                      instance). Every instance that is in sync acknowledges, so with three healthy instances it is three.
                    format: int32
                    maximum: 9
                    minimum: 1
                    type: integer
                type: object
              resources:
                description: |-
                  resources are the compute resources of the mysql container. The memory limit decides
                  innodb_buffer_pool_size and what hangs on it.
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
              storage:
                description: storage is the volume of each instance.
                properties:
                  maxSize:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      maxSize lets each volume grow by itself: by half once it is 80 % full, up to this size. The StorageClass must allow expansion.
                      Volumes do not shrink again. Absent: a volume grows only when size is raised.
                    pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: storage.maxSize may be 1Pi at most, for example 100Gi
                      rule: '!string(self).matches(''[eE][+-]?[0-9]{3}'') && quantity(string(self)).compareTo(quantity(''1Pi''))
                        <= 0'
                  size:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      size is the requested size. It can grow where the StorageClass allows expansion; it cannot shrink (a later
                      release replaces this rule by moving instances to smaller volumes).
                    pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: storage size must be between 512Mi and 1Pi, for example
                        10Gi
                      rule: '!string(self).matches(''[eE][+-]?[0-9]{3}'') && quantity(string(self)).compareTo(quantity(''512Mi''))
                        >= 0 && quantity(string(self)).compareTo(quantity(''1Pi''))
                        <= 0'
                    - message: 'storage size cannot shrink: a volume only grows; create
                        a new cluster with the smaller size and load a dump into it'
                      rule: string(self).matches('[eE][+-]?[0-9]{3}') || quantity(string(self)).compareTo(quantity(string(oldSelf)))
                        >= 0
                  storageClassName:
                    description: |-
                      storageClassName is the StorageClass; the default one of the Kubernetes cluster when absent.
                      It cannot change on a living cluster (a later release replaces the rule of storage that says so by moving
                      instances to new volumes, one after the other).
                    maxLength: 253
                    minLength: 1
                    type: string
                required:
                - size
                type: object
                x-kubernetes-validations:
                - fieldPath: .storageClassName
                  message: storageClassName of a living cluster cannot be changed
                    yet; create a new cluster on the other class
                  messageExpression: '''%s: storageClassName of a living cluster cannot
                    be changed yet; create a new cluster on the other class''.format([(has(self.storageClassName)
                    ? self.storageClassName : ''none'')])'
                  rule: has(self.storageClassName) == has(oldSelf.storageClassName)
                    && (!has(self.storageClassName) || self.storageClassName == oldSelf.storageClassName)
                - fieldPath: .maxSize
                  message: 'storage.maxSize may not be smaller than storage.size:
                    volumes grow up to it by themselves'
                  messageExpression: '''%s: storage.maxSize may not be smaller than
                    storage.size: volumes grow up to it by themselves''.format([string(self.maxSize)])'
                  rule: '!has(self.maxSize) || [string(self.maxSize), string(self.size)].exists(s,
                    s.matches(''[eE][+-]?[0-9]{3}'')) || quantity(string(self.maxSize)).compareTo(quantity(string(self.size)))
                    >= 0'
              switchover:
                description: |-
                  switchover is how the primary is changed as planned: because a person asks, its node is cordoned, or its pod is deleted
                  or evicted.
                properties:
                  timeout:
                    description: |-
                      timeout is how long writes may wait for the change, for example 5s, the default. Then it is given up and the old
                      primary goes on.
                    type: string
                    x-kubernetes-validations:
                    - message: timeout must be between 1s and 10m, for example 5s
                      rule: duration(self) >= duration('1s') && duration(self) <=
                        duration('10m')
                type: object
              version:
                description: |-
                  version is the MySQL version, of series 8.4 or 9.7, for example 9.7.4. It means the image
                  docker.io/library/mysql:<version> unless the operator was started with another repository.
                  A living cluster stays within its series.
                maxLength: 16
                type: string
                x-kubernetes-validations:
                - message: 'MySQL 8.0 is at its end of life and not supported: use
                    a version of series 8.4 or 9.7'
                  rule: '!self.startsWith(''8.0.'') && self != ''8.0'''
                - message: version must be a full version of a supported series, 8.4.x
                    or 9.7.x, for example 9.7.4
                  rule: self.startsWith('8.0') || self.matches('^(8[.]4|9[.]7)[.][0-9]+$')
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
                primary would never open'
              messageExpression: '''%s: replication.minInSync may not be greater than
                replicas: the primary would never open''.format([self.replication.minInSync])'
              rule: '!has(self.replication) || !has(self.replication.minInSync) ||
                self.replication.minInSync <= self.replicas'
            - message: 'a living cluster stays within its MySQL series: changing between
                8.4 and 9.7 is not supported yet; create a new cluster of that series
                and load a dump into it'
              messageExpression: '''%s: a living cluster stays within its MySQL series:
                changing between 8.4 and 9.7 is not supported yet; create a new cluster
                of that series and load a dump into it''.format([(has(self.image)
                && self.image.matches(''(^|/)mysql(-server)?:[0-9]+[.][0-9]+'') ?
                ''image '' + self.image : ''version '' + self.version)])'
              rule: '(has(oldSelf.image) && oldSelf.image.matches(''(^|/)mysql(-server)?:[0-9]+[.][0-9]+'')
                ? oldSelf.image.find(''(^|/)mysql(-server)?:[0-9]+[.][0-9]+'').find(''[0-9]+[.][0-9]+$'')
                : has(oldSelf.version) ? oldSelf.version.substring(0, 3) : ''?'')
                == ''?'' || (has(self.image) && self.image.matches(''(^|/)mysql(-server)?:[0-9]+[.][0-9]+'')
                ? self.image.find(''(^|/)mysql(-server)?:[0-9]+[.][0-9]+'').find(''[0-9]+[.][0-9]+$'')
                : has(self.version) ? self.version.substring(0, 3) : ''?'') == ''?''
                || (has(self.image) && self.image.matches(''(^|/)mysql(-server)?:[0-9]+[.][0-9]+'')
                ? self.image.find(''(^|/)mysql(-server)?:[0-9]+[.][0-9]+'').find(''[0-9]+[.][0-9]+$'')
                : has(self.version) ? self.version.substring(0, 3) : ''?'') == (has(oldSelf.image)
                && oldSelf.image.matches(''(^|/)mysql(-server)?:[0-9]+[.][0-9]+'')
                ? oldSelf.image.find(''(^|/)mysql(-server)?:[0-9]+[.][0-9]+'').find(''[0-9]+[.][0-9]+$'')
                : has(oldSelf.version) ? oldSelf.version.substring(0, 3) : ''?'')'
            - fieldPath: .bootstrap
              message: bootstrap describes how the cluster was made and cannot change
                afterwards; create databases and users with SQL
              rule: '!has(oldSelf.bootstrap) || (has(self.bootstrap) && self.bootstrap
                == oldSelf.bootstrap)'
          status:
            default:
              observedGeneration: -1
            description: |-
              status is what the operator observed and decided.
              Until it has looked, observedGeneration is -1: tools that wait for a cluster (Flux, helm --wait) would take one without a
              status for finished.
            properties:
              backup:
                description: backup summarizes the backups and the recoverable range.
                properties:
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
                    description: lastVerifyScheduleTime is the scheduled time of the
                      most recent restore drill.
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
                type: object
              conditions:
                description: conditions of the cluster; their contracts are the comments
                  of the ConditionType constants.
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
                description: decisions are the last ones that changed ha, the newest
                  at the end. Each is written together with its change.
                items:
                  description: DecisionStatus is one decision, and what it was made
                    from.
                  properties:
                    because:
                      description: because are the facts that led to it.
                      items:
                        maxLength: 512
                        type: string
                      maxItems: 16
                      type: array
                      x-kubernetes-list-type: atomic
                    epoch:
                      description: epoch from then on.
                      format: int64
                      type: integer
                    instances:
                      description: instances are what each of them had said, and why
                        one was not chosen.
                      items:
                        description: DecisionInstanceStatus is what one instance was
                          to a decision.
                        properties:
                          name:
                            description: name of the instance.
                            maxLength: 64
                            type: string
                          refused:
                            description: refused says why it was not used.
                            maxLength: 512
                            type: string
                          said:
                            description: |-
                              said is its state, and the GTIDs that it held: all of them for the primary of record, and for the others what they
                              lacked ("-<set>") and what only they had ("+<set>"), or "=" for the same.
                            maxLength: 512
                            type: string
                        required:
                        - name
                        type: object
                      maxItems: 16
                      type: array
                      x-kubernetes-list-type: atomic
                    primary:
                      description: primary of record from then on.
                      maxLength: 64
                      type: string
                    reason:
                      description: reason in one word, as in the conditions.
                      maxLength: 64
                      type: string
                    time:
                      description: time of the decision.
                      format: date-time
                      type: string
                  type: object
                maxItems: 10
                type: array
                x-kubernetes-list-type: atomic
              ha:
                description: ha is the one thing high-availability decisions are made
                  from. It is written by compare-and-swap only.
                properties:
                  answered:
                    description: answered is the ID of the last request that was carried
                      out or refused.
                    maxLength: 64
                    type: string
                  bootstrapped:
                    description: 'bootstrapped is true once data exists anywhere:
                      from then on nothing is initialised from scratch again.'
                    type: boolean
                  bootstrapping:
                    description: bootstrapping is the instance that was told to make
                      the first datadir.
                    maxLength: 64
                    type: string
                  clusterUID:
                    description: clusterUID is random, made at bootstrap, and stored
                      with the data of each instance.
                    maxLength: 64
                    type: string
                  discarded:
                    description: discarded are GTIDs that were never acknowledged
                      and were cut.
                    maxLength: 65536
                    type: string
                  epoch:
                    description: epoch rises by one each time the primary may change.
                    format: int64
                    type: integer
                  inSync:
                    description: inSync is the set of which every member holds every
                      acknowledged write.
                    items:
                      description: MemberStatus is one member of the in-sync set.
                      properties:
                        incarnation:
                          description: incarnation is the random id of its data; another
                            incarnation of the same name is not a member.
                          maxLength: 64
                          type: string
                        name:
                          description: name of the instance.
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
                    description: joining are replicas that commits wait for and that
                      do not count as in sync yet.
                    items:
                      description: MemberStatus is one member of the in-sync set.
                      properties:
                        incarnation:
                          description: incarnation is the random id of its data; another
                            incarnation of the same name is not a member.
                          maxLength: 64
                          type: string
                        name:
                          description: name of the instance.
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
                      kept are instances that were passed over when a loss of data was accepted. They may hold acknowledged writes that nobody else
                      has, so only a person may replace their data. Incarnation "*" is any: it was not known.
                    items:
                      description: MemberStatus is one member of the in-sync set.
                      properties:
                        incarnation:
                          description: incarnation is the random id of its data; another
                            incarnation of the same name is not a member.
                          maxLength: 64
                          type: string
                        name:
                          description: name of the instance.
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
                    description: minInSync is the bound that was in force when inSync
                      was last written.
                    format: int32
                    type: integer
                  opened:
                    description: opened is true once the primary of this epoch was
                      let open.
                    type: boolean
                  primary:
                    description: primary of record.
                    maxLength: 64
                    type: string
                  reprovision:
                    description: reprovision is the incarnation that may be replaced
                      by a clone, while that is under way.
                    properties:
                      incarnation:
                        description: incarnation is the random id of its data; another
                          incarnation of the same name is not a member.
                        maxLength: 64
                        type: string
                      name:
                        description: name of the instance.
                        maxLength: 64
                        type: string
                    required:
                    - incarnation
                    - name
                    type: object
                  restCause:
                    description: |-
                      restCause says what waits until restUntil. Switchover (one was given up): the relief of a primary that is cordoned or to be fenced.
                      Hang (a primary was replaced for one): the same, and the next primary may hang for longer. Shutdown (a primary whose pod is to end could not
                      be relieved): every relief. Election (one came to nothing): every relief, and the next election. Empty counts as all of them.
                    maxLength: 64
                    type: string
                  restUntil:
                    description: restUntil is until when some changes of the primary
                      are not begun.
                    format: date-time
                    type: string
                  resting:
                    description: resting are instances that were left out for being
                      slow, and do not join before a time.
                    items:
                      description: RestStatus keeps an instance out of the in-sync
                        set for a while.
                      properties:
                        instance:
                          description: instance that rests.
                          maxLength: 64
                          type: string
                        until:
                          description: until is when it may join again.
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
                    description: revision rises by one with every write of this structure.
                    format: int64
                    type: integer
                  step:
                    description: step is the orchestrated step under way, empty when
                      there is none.
                    maxLength: 64
                    type: string
                  stepDeadline:
                    description: stepDeadline is when the step is given up.
                    format: date-time
                    type: string
                  target:
                    description: target is the instance that a switchover under way
                      makes the primary.
                    maxLength: 64
                    type: string
                  watermark:
                    description: 'watermark are GTIDs that the open primary had executed:
                      an instance that lacks some was restored from an older copy.'
                    maxLength: 65536
                    type: string
                type: object
              instances:
                description: instances is what each instance says of itself, in order
                  of their numbers.
                items:
                  description: InstanceStatus is what is known of one instance.
                  properties:
                    gtid:
                      description: |-
                        gtid is the executed GTID set of the primary, and for a replica what it lacks ("-<set>") and what only it
                        has ("+<set>"), or "=" for the same; cut at 512 characters. Updated when something else changes.
                      maxLength: 512
                      type: string
                    inSync:
                      description: inSync says that every acknowledged write is on
                        this instance.
                      type: boolean
                    name:
                      description: name of the instance and its pod.
                      maxLength: 64
                      type: string
                    node:
                      description: node it runs on; while it has no pod, the one on
                        which it ran last.
                      maxLength: 253
                      type: string
                    ready:
                      description: ready is the readiness of its pod.
                      type: boolean
                    role:
                      description: role is primary, replica or empty while it has
                        none.
                      maxLength: 16
                      type: string
                    state:
                      description: |-
                        state is what the instance manager reports, for example Running, Cloning or Offline; Unreachable when it
                        does not answer.
                      maxLength: 32
                      type: string
                    version:
                      description: version of mysqld that runs there.
                      maxLength: 32
                      type: string
                    why:
                      description: why it is not as it should be, in one sentence.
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
              observedGeneration:
                description: observedGeneration is the generation of the spec this
                  status speaks of.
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
                type: object
              phase:
                description: |-
                  phase is a summary of the conditions for people: Pending, Initializing, Running, Degraded, Unavailable or
                  Deleting. Nothing decides from it.
                maxLength: 32
                type: string
              primary:
                description: primary is a copy of ha.primary for people.
                maxLength: 64
                type: string
              readyReplicas:
                description: readyReplicas is the number of instances that are Ready.
                format: int32
                type: integer
              replicas:
                description: replicas is the number of instances that exist (for /scale).
                format: int32
                type: integer
              restore:
                description: restore is the progress of the most recent restore.
                properties:
                  attempts:
                    description: attempts is the number of Jobs that were started.
                    format: int32
                    type: integer
                  closedGTIDSet:
                    description: closedGTIDSet is the final set of the primary, once
                      it has been closed to writes.
                    maxLength: 65536
                    type: string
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
                  source:
                    description: source is the address of the server that offers the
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
              selector:
                description: selector selects the instances' pods (for /scale).
                maxLength: 512
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: 'the name of a MySQLCluster may have at most 40 characters: names
            of pods, volumes and Services are made from it'
          rule: size(self.metadata.name) <= 40
        - message: 'the name of a MySQLCluster must be a DNS label that begins with
            a letter (a-z, 0-9 and ''-''): Services are named after it'
          rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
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
          MySQLCluster is a replicated MySQL cluster: one primary that accepts writes, and replicas that acknowledge each
          of them before the client hears OK. Version v1 of the same object has every setting.

          The rule on status keeps a client that writes the status from taking away what failover rests on.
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
            description: spec is what the cluster should be.
            properties:
              backup:
                description: |-
                  backup is when the cluster is to be backed up, and where to. It is kept with the cluster and not acted on yet: backups come
                  with a later release.
                properties:
                  retentionDays:
                    description: retentionDays is for how many days a backup is kept.
                    format: int32
                    maximum: 365
                    minimum: 1
                    type: integer
                  schedule:
                    description: schedule in the five fields of cron, for example
                      "0 2 * * *" for two o'clock each night.
                    maxLength: 128
                    type: string
                  storagePath:
                    description: storagePath is where backups go, for example s3://bucket/folder.
                    maxLength: 1024
                    type: string
                type: object
              replicas:
                default: 3
                description: |-
                  replicas is the number of instances, the primary included.
                  Three instances survive the loss of any two with nothing lost.
                  It can grow; removing instances is refused until a later release brings safe removal.
                format: int32
                maximum: 9
                minimum: 1
                type: integer
                x-kubernetes-validations:
                - message: 'replicas cannot be lowered yet: an instance would have
                    to leave the in-sync set first; keep the instances, or load a
                    dump into a cluster of another name'
                  rule: self >= oldSelf
              storageSize:
                anyOf:
                - type: integer
                - type: string
                description: |-
                  storageSize is the size of each instance's volume, for example 10Gi. It can grow where the StorageClass allows expansion; it
                  cannot shrink.
                pattern: ^(\+|-)?(([0-9]{1,32}(\.[0-9]{0,32})?)|(\.[0-9]{1,32}))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$
                x-kubernetes-int-or-string: true
                x-kubernetes-validations:
                - message: storage size must be between 512Mi and 1Pi, for example
                    10Gi
                  rule: '!string(self).matches(''[eE][+-]?[0-9]{3}'') && quantity(string(self)).compareTo(quantity(''512Mi''))
                    >= 0 && quantity(string(self)).compareTo(quantity(''1Pi'')) <=
                    0'
                - message: 'storage size cannot shrink: a volume only grows; create
                    a new cluster with the smaller size and load a dump into it'
                  rule: string(self).matches('[eE][+-]?[0-9]{3}') || quantity(string(self)).compareTo(quantity(string(oldSelf)))
                    >= 0
              version:
                description: |-
                  version is the MySQL version, of series 8.4 or 9.7, for example 9.7.4. It means the image
                  docker.io/library/mysql:<version> unless the operator was started with another repository.
                  A living cluster stays within its series. It is absent only where version v1 of the object names an image instead; setting it
                  takes the place of that image.
                maxLength: 16
                type: string
                x-kubernetes-validations:
                - message: 'MySQL 8.0 is at its end of life and not supported: use
                    a version of series 8.4 or 9.7'
                  rule: '!self.startsWith(''8.0.'') && self != ''8.0'''
                - message: version must be a full version of a supported series, 8.4.x
                    or 9.7.x, for example 9.7.4
                  rule: self.startsWith('8.0') || self.matches('^(8[.]4|9[.]7)[.][0-9]+$')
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
              message: 'a living cluster stays within its MySQL series: changing between
                8.4 and 9.7 is not supported yet; create a new cluster of that series
                and load a dump into it'
              messageExpression: '''%s: a living cluster stays within its MySQL series:
                changing between 8.4 and 9.7 is not supported yet; create a new cluster
                of that series and load a dump into it''.format([self.version])'
              rule: '!has(self.version) || !has(oldSelf.version) || self.version.substring(0,
                3) == oldSelf.version.substring(0, 3)'
          status:
            description: status is what the operator observed.
            properties:
              conditions:
                description: conditions of the cluster, as in version v1.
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
                description: 'masterNode is the instance that is the primary: the
                  name of its pod.'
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
                  v1 holds what this version cannot say, as version v1 has it. Failover rests on it. It is here and not in an annotation, because
                  the API server lets nobody change the status who writes the spec.
                type: object
                x-kubernetes-preserve-unknown-fields: true
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: 'the name of a MySQLCluster may have at most 40 characters: names
            of pods, volumes and Services are made from it'
          rule: size(self.metadata.name) <= 40
        - message: 'the name of a MySQLCluster must be a DNS label that begins with
            a letter (a-z, 0-9 and ''-''): Services are named after it'
          rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
        - message: 'nobody converts this version while the operator is not installed
            or is being upgraded: write the object in version v1'
          rule: has(oldSelf.status) && has(oldSelf.status.v1)
        - message: 'status.v1 may not be removed: failover rests on it; write the
            status in version v1'
          rule: '!has(oldSelf.status) || !has(oldSelf.status.v1) || (has(self.status)
            && has(self.status.v1))'
    served: true
    storage: false
    subresources:
      status: {}
