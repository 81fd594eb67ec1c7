apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.23.0
    kustomize.toolkit.fluxcd.io/prune: disabled
  name: mysqlusers.mysql.keelson.dev
spec:
  group: mysql.keelson.dev
  names:
    categories:
    - mysql
    kind: MySQLUser
    listKind: MySQLUserList
    plural: mysqlusers
    shortNames:
    - myuser
    singular: mysqluser
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.mysqlClusterRef.name
      name: Cluster
      type: string
    - jsonPath: .status.name
      name: User
      type: string
    - jsonPath: .status.host
      name: Host
      priority: 1
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1
    schema:
      openAPIV3Schema:
        description: |-
          MySQLUser is an account in a MySQLCluster. The operator writes its connection details to a Secret with the name of
          this object. An account that already exists is adopted if the cluster is in the same namespace: its password and
          privileges are replaced.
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
            description: spec describes the account.
            properties:
              deletionPolicy:
                description: |-
                  deletionPolicy determines whether deleting this object drops the account and deletes the Secrets that the operator
                  wrote for it. The default is Delete.
                enum:
                - Retain
                - Delete
                type: string
              expiryTime:
                description: |-
                  expiryTime is when the account is locked and its sessions end, in RFC 3339 format, for example
                  2027-03-01T18:00:00Z. A later time unlocks it again. By default the account does not expire.
                format: date-time
                maxLength: 40
                type: string
              grants:
                description: |-
                  grants are all privileges of the account. Any other privilege or role is revoked, except those that MySQL gives to
                  the creator of a routine. The connection Secret has the first application database that they name.
                items:
                  description: Grant gives privileges on a table, on a database, on
                    the databases that match a pattern, or on the server.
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
                      - message: '* is not a wildcard here; omit table to grant on
                          all tables'
                        rule: self != '*'
                  required:
                  - privileges
                  type: object
                  x-kubernetes-validations:
                  - message: table requires database
                    rule: has(self.database) || !has(self.table)
                maxItems: 128
                type: array
                x-kubernetes-list-type: atomic
              host:
                description: host is the host part of the account, for example 10.0.0.0/8
                  or 10.1.%. The default is %, any host. It is immutable.
                maxLength: 255
                minLength: 1
                pattern: ^[-a-z0-9%_.:/]+$
                type: string
              maxConnections:
                description: |-
                  maxConnections limits the simultaneous connections of the account on each instance. The default, 0, applies the
                  server's max_user_connections.
                format: int32
                maximum: 100000
                minimum: 0
                type: integer
              mysqlClusterRef:
                description: mysqlClusterRef names the cluster. It is immutable.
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
                x-kubernetes-validations:
                - message: mysqlClusterRef is immutable; create another MySQLUser
                  rule: self.name == oldSelf.name
              name:
                description: |-
                  name of the user in MySQL. The default is the name of this object. It is immutable, and cannot contain a colon or
                  whitespace. The application's account of the cluster is not allowed.
                maxLength: 32
                minLength: 1
                pattern: ^[^\x00-\x20:]+$
                type: string
                x-kubernetes-validations:
                - message: root, event_scheduler and names that begin with 'keelson'
                    or 'mysql.' are reserved; choose another name
                  rule: '!(self.lowerAscii() in [''root'', ''event_scheduler''] ||
                    self.lowerAscii().startsWith(''keelson'') || self.lowerAscii().startsWith(''mysql.''))'
              passwordGracePeriod:
                description: |-
                  passwordGracePeriod is how long the previous password stays valid after the connection Secret has received a new
                  one, from 0s to 720h. The default is 1h. A further password change waits until this period has ended.
                type: string
                x-kubernetes-validations:
                - message: passwordGracePeriod must be between 0s and 720h, for example
                    1h
                  rule: duration(self) >= duration('0s') && duration(self) <= duration('720h')
              passwordSecretRef:
                description: |-
                  passwordSecretRef selects the password. By default the operator generates one and stores it in the Secret
                  <name>-generated-password.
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
              secretTemplate:
                description: secretTemplate adds keys, labels and annotations to the
                  connection Secret.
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
            required:
            - mysqlClusterRef
            type: object
            x-kubernetes-validations:
            - message: host is immutable; create another MySQLUser
              rule: '(has(self.host) ? self.host : ''%'') == (has(oldSelf.host) ?
                oldSelf.host : ''%'')'
          status:
            default:
              observedGeneration: -1
            description: status is the observed state of the account. observedGeneration
              is -1 until the operator has reconciled it.
            properties:
              appliedGeneration:
                description: appliedGeneration is the most recent generation of the
                  spec that was applied to MySQL.
                format: int64
                type: integer
              conditions:
                description: conditions holds the condition Ready, and possibly DatabaseMissing,
                  DatabaseShared or InitialSQLApplied.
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
              host:
                description: host is the host part of the account.
                maxLength: 255
                type: string
              lastDrift:
                description: lastDrift describes what the operator changed at lastDriftTime.
                maxLength: 1024
                type: string
              lastDriftTime:
                description: lastDriftTime is when the operator last reverted a difference
                  between MySQL and an unchanged spec.
                format: date-time
                type: string
              name:
                description: name of the database or user in MySQL.
                maxLength: 64
                type: string
              observedGeneration:
                description: observedGeneration is the generation of the spec that
                  this status describes.
                format: int64
                type: integer
              oldPasswordExpiryTime:
                description: oldPasswordExpiryTime is when the previous password stops
                  working. It is absent if only one password is valid.
                format: date-time
                type: string
              secretName:
                description: secretName is the name of the connection Secret. It is
                  set once the Secret has been written.
                maxLength: 253
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: metadata.name has at most 63 characters, because it is used as
            a label value
          rule: size(self.metadata.name) <= 63
        - message: a MySQL user name has at most 32 characters; set spec.name or shorten
            metadata.name
          rule: has(self.spec.name) || size(self.metadata.name) <= 32
        - message: the user name defaults to metadata.name, and root and names that
            begin with 'keelson' or 'mysql.' are reserved; set spec.name or rename
            the object
          rule: has(self.spec.name) || !(self.metadata.name == 'root' || self.metadata.name.startsWith('keelson')
            || self.metadata.name.startsWith('mysql.'))
        - message: spec.name is immutable; create another MySQLUser
          rule: '(has(self.spec.name) ? self.spec.name : self.metadata.name) == (has(oldSelf.spec.name)
            ? oldSelf.spec.name : oldSelf.metadata.name)'
        - message: the operator writes the connection Secret under the name of this
            object; keep the password in a Secret with another name
          rule: '!has(self.spec.passwordSecretRef) || self.spec.passwordSecretRef.name
            != self.metadata.name'
    served: true
    storage: true
    subresources:
      status: {}
