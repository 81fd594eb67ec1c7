apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.23.0
    kustomize.toolkit.fluxcd.io/prune: disabled
  name: mysqlrestores.mysql.keelson.dev
spec:
  group: mysql.keelson.dev
  names:
    categories:
    - mysql
    kind: MySQLRestore
    listKind: MySQLRestoreList
    plural: mysqlrestores
    shortNames:
    - myr
    singular: mysqlrestore
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.mysqlClusterRef.name
      name: Cluster
      type: string
    - jsonPath: .status.phase
      name: Phase
      type: string
    - jsonPath: .status.progress.stage
      name: Stage
      type: string
    - jsonPath: .status.conditions[?(@.type=="Complete")].message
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
          MySQLRestore replaces the data of an existing MySQLCluster with an earlier state. The cluster keeps running until
          the restored data has been verified in a temporary volume. Deleting the object before then cancels the restore.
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
            description: spec describes the restore. It is immutable.
            properties:
              backupRef:
                description: |-
                  backupRef names a completed MySQLBackup to start from. By default, the newest backup in the cluster's storage
                  path that fits the target is used.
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
              mysqlClusterRef:
                description: mysqlClusterRef names the cluster whose data is replaced.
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
              target:
                description: target is the point to restore. The default is the end
                  of backupRef, or the latest point of the storage path.
                properties:
                  beforeGTID:
                    description: beforeGTID restores up to, but not including, this
                      transaction.
                    maxLength: 96
                    type: string
                    x-kubernetes-validations:
                    - message: beforeGTID must be one transaction, written as UUID:NUMBER,
                        not a set or a range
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
                  rule: '(has(self.time) ? 1 : 0) + (has(self.gtid) ? 1 : 0) + (has(self.beforeGTID)
                    ? 1 : 0) <= 1'
            required:
            - mysqlClusterRef
            type: object
            x-kubernetes-validations:
            - message: the spec of a MySQLRestore is immutable; delete it and create
                another
              rule: self == oldSelf
          status:
            description: status is the observed state of the restore.
            properties:
              completionTime:
                description: completionTime is when the restore completed or failed.
                format: date-time
                type: string
              conditions:
                description: conditions has the condition Complete.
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
              gtidSet:
                description: gtidSet is the set of transactions in the restored data.
                maxLength: 65536
                type: string
              phase:
                description: phase is Pending, Running, Completed or Failed.
                enum:
                - Pending
                - Running
                - Completed
                - Failed
                type: string
              progress:
                description: progress of the running restore.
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
                    description: secondsLeft is the estimated time until this stage
                      ends.
                    format: int64
                    type: integer
                  stage:
                    description: stage is the current step, for example Cloning, Uploading,
                      Downloading or Replaying.
                    maxLength: 32
                    type: string
                  totalBytes:
                    description: totalBytes of this stage. It is absent if unknown,
                      and an estimate for a logical backup.
                    format: int64
                    type: integer
                type: object
              startTime:
                description: startTime is when the restore started.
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
