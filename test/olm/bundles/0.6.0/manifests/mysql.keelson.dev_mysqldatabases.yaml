apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.23.0
    kustomize.toolkit.fluxcd.io/prune: disabled
  name: mysqldatabases.mysql.keelson.dev
spec:
  group: mysql.keelson.dev
  names:
    categories:
    - mysql
    kind: MySQLDatabase
    listKind: MySQLDatabaseList
    plural: mysqldatabases
    shortNames:
    - mydb
    singular: mysqldatabase
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.mysqlClusterRef.name
      name: Cluster
      type: string
    - jsonPath: .status.name
      name: Database
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - jsonPath: .status.collation
      name: Collation
      priority: 1
      type: string
    - jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1
    schema:
      openAPIV3Schema:
        description: |-
          MySQLDatabase is a database in a MySQLCluster. A database that already exists is adopted with its data if the
          cluster is in the same namespace.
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
            description: spec describes the database.
            properties:
              characterSet:
                description: |-
                  characterSet is the default character set of new tables, for example utf8mb4. A change does not convert existing
                  tables. If neither it nor collation is set, a new database gets the server's default.
                maxLength: 32
                pattern: ^[a-z0-9]+$
                type: string
              collation:
                description: collation is the default collation of new tables, for
                  example utf8mb4_bin. It must belong to characterSet.
                maxLength: 64
                pattern: ^[a-z0-9_]+$
                type: string
              deletionPolicy:
                description: deletionPolicy determines whether deleting this object
                  drops the database and its data. The default is Retain.
                enum:
                - Retain
                - Delete
                type: string
              initialSQL:
                description: initialSQL names SQL files that run once in the database,
                  if it is empty.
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
                - message: mysqlClusterRef is immutable; create another MySQLDatabase
                  rule: self.name == oldSelf.name
              name:
                description: |-
                  name of the database in MySQL. The default is the name of this object. It is immutable, and cannot be that of a
                  MySQL system schema.
                maxLength: 64
                minLength: 1
                pattern: ^[^\x00-\x1f]*[^\x00-\x20]$
                type: string
                x-kubernetes-validations:
                - message: '* is not a wildcard here; name one database'
                  rule: self != '*'
            required:
            - mysqlClusterRef
            type: object
          status:
            default:
              observedGeneration: -1
            description: status is the observed state of the database. observedGeneration
              is -1 until the operator has reconciled it.
            properties:
              appliedGeneration:
                description: appliedGeneration is the most recent generation of the
                  spec that was applied to MySQL.
                format: int64
                type: integer
              characterSet:
                description: characterSet is the default character set of the database.
                maxLength: 64
                type: string
              collation:
                description: collation is the default collation of the database.
                maxLength: 64
                type: string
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
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - message: a database name has at most 64 characters; set spec.name or shorten
            metadata.name
          rule: has(self.spec.name) || size(self.metadata.name) <= 64
        - message: the database name defaults to metadata.name, which is a MySQL system
            schema; set spec.name or rename the object
          rule: has(self.spec.name) || !(self.metadata.name in ['mysql', 'sys'])
        - message: spec.name is immutable; create another MySQLDatabase
          rule: '(has(self.spec.name) ? self.spec.name : self.metadata.name) == (has(oldSelf.spec.name)
            ? oldSelf.spec.name : oldSelf.metadata.name)'
    served: true
    storage: true
    subresources:
      status: {}
