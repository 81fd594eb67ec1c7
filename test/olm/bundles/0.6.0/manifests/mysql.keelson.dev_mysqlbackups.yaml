apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    controller-gen.kubebuilder.io/version: v0.23.0
    kustomize.toolkit.fluxcd.io/prune: disabled
  name: mysqlbackups.mysql.keelson.dev
spec:
  group: mysql.keelson.dev
  names:
    categories:
    - mysql
    kind: MySQLBackup
    listKind: MySQLBackupList
    plural: mysqlbackups
    shortNames:
    - myb
    - mb
    singular: mysqlbackup
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - jsonPath: .spec.mysqlClusterRef.name
      name: Cluster
      type: string
    - jsonPath: .spec.backupType
      name: Type
      type: string
    - jsonPath: .status.phase
      name: Phase
      type: string
    - jsonPath: .status.size
      name: Size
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
        description: MySQLBackup is one backup of a MySQLCluster. By default, deleting
          the object does not delete the stored data.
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
            description: spec describes the backup. After completion, only deletionPolicy
              can be changed.
            properties:
              additionalPaths:
                description: additionalPaths are the locations of further copies.
                  All paths of one scheme use the same Secret.
                items:
                  description: |-
                    StoragePath is a backup location: s3://BUCKET/PREFIX, azure://CONTAINER/PREFIX, gs://BUCKET/PREFIX,
                    local://PVC/PATH or nfs://SERVER/PATH.
                  maxLength: 1024
                  minLength: 1
                  type: string
                maxItems: 4
                type: array
                x-kubernetes-list-type: atomic
              backupPath:
                description: |-
                  backupPath is where the backup is stored: s3://BUCKET/PREFIX, azure://CONTAINER/PREFIX, gs://BUCKET/PREFIX,
                  local://PVC/PATH or nfs://SERVER/PATH.
                maxLength: 1024
                minLength: 1
                type: string
              backupType:
                default: full
                description: backupType is full, or incremental for the binlogs since
                  the newest backup in the same path.
                enum:
                - full
                - incremental
                type: string
              deletionPolicy:
                default: Retain
                description: |-
                  deletionPolicy Delete deletes the stored data with this object. It is ignored while the namespace or the CRD is
                  being deleted, for the last full backup, and for the parent of an incremental backup.
                enum:
                - Retain
                - Delete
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
                description: method of a full backup.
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
                x-kubernetes-validations:
                - message: mysqlClusterRef is immutable; create another MySQLBackup
                    for the other cluster
                  rule: self == oldSelf
              replicas:
                description: |-
                  replicas is the number of copies: the first in backupPath, the others in additionalPaths, in order. The default
                  is one copy for each path.
                format: int32
                maximum: 5
                minimum: 1
                type: integer
              retentionDays:
                default: 7
                description: |-
                  retentionDays is how long the backup is kept. It is kept longer while it is the last full backup, or while
                  an incremental backup or the recoverable range depends on it.
                format: int32
                maximum: 365
                minimum: 1
                type: integer
              retries:
                default: 3
                description: retries is how often a failed attempt is repeated, after
                  5 s, 10 s, 20 s and so on.
                format: int32
                maximum: 10
                minimum: 0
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
              serviceAccountName:
                description: |-
                  serviceAccountName enables workload identity: backup pods run with this ServiceAccount and use its cloud
                  identity. The Secret then needs no key, and only an azure:// path needs the Secret, for the account's name.
                maxLength: 253
                type: string
              volumeSnapshotClassName:
                description: volumeSnapshotClassName is the class for the method VolumeSnapshot.
                  The default is the cluster's.
                maxLength: 253
                type: string
            required:
            - mysqlClusterRef
            type: object
            x-kubernetes-validations:
            - fieldPath: .replicas
              message: replicas is the number of copies, and each copy after the first
                needs an entry in additionalPaths
              rule: '!has(self.replicas) || self.replicas <= 1 + (has(self.additionalPaths)
                ? size(self.additionalPaths) : 0)'
            - fieldPath: .additionalPaths
              message: each copy needs a different path; remove the duplicate
              rule: '!has(self.additionalPaths) || self.additionalPaths.all(p, (!has(self.backupPath)
                || p != self.backupPath) && self.additionalPaths.exists_one(q, p ==
                q))'
          status:
            description: status is the observed state of the backup.
            properties:
              access:
                description: |-
                  access holds the credentials that the backup was written with. A restore uses them, also after the cluster has
                  been deleted.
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
                type: object
              attempts:
                description: attempts is the number of attempts that were started.
                format: int32
                type: integer
              backupPath:
                description: backupPath is the storage path of the first copy.
                maxLength: 1024
                minLength: 1
                type: string
              completedReplicas:
                description: completedReplicas is the number of complete copies.
                format: int32
                type: integer
              completionTime:
                description: completionTime is when the backup completed or failed.
                format: date-time
                type: string
              conditions:
                description: conditions are Complete, Expired once the data is no
                  longer stored, and Suspect if its donor has differed.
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
              donor:
                description: donor is the instance that a full backup was taken from.
                maxLength: 64
                type: string
              gtidSet:
                description: gtidSet is the set of transactions in the backup. A very
                  long set is truncated here; the manifest has all of it.
                maxLength: 4096
                type: string
              labelSelector:
                description: labelSelector selects the pods of the backup (for /scale).
                maxLength: 512
                type: string
              mysqlVersion:
                description: mysqlVersion is the version of MySQL that the backup
                  is of. Give it to a cluster that restores the backup.
                maxLength: 64
                type: string
              observedGeneration:
                description: observedGeneration is the generation of the spec that
                  this status describes.
                format: int64
                type: integer
              phase:
                description: phase is Pending, Running, Completed or Failed.
                enum:
                - Pending
                - Running
                - Completed
                - Failed
                type: string
              progress:
                description: progress of the running attempt.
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
              recoverableFrom:
                description: recoverableFrom is the start of the recoverable range
                  of backupPath when the backup completed.
                format: date-time
                type: string
              recoverableTo:
                description: recoverableTo is the end of the recoverable range of
                  backupPath when the backup completed.
                format: date-time
                type: string
              retryTime:
                description: retryTime is when the next attempt starts. It is set
                  only between attempts.
                format: date-time
                type: string
              size:
                description: size is the stored size of one copy, for example 312Mi.
                  For a snapshot, it is the size of the volume.
                maxLength: 32
                type: string
              snapshotID:
                description: snapshotID identifies the backup within its timeline.
                maxLength: 128
                type: string
              startTime:
                description: startTime is when the first attempt started.
                format: date-time
                type: string
              timeline:
                description: |-
                  timeline identifies the history that the backup belongs to. It is status.ha.clusterUID of the cluster when
                  the backup was requested. The backup fails if that data is replaced first.
                maxLength: 64
                type: string
              volumeSnapshot:
                description: volumeSnapshot is the name of the VolumeSnapshot that
                  holds the data, for the method VolumeSnapshot.
                maxLength: 253
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - fieldPath: .spec
          message: only deletionPolicy can be changed after a backup has completed;
            create another MySQLBackup
          rule: '!has(oldSelf.status) || !has(oldSelf.status.phase) || oldSelf.status.phase
            != ''Completed'' || ((has(self.spec.backupType) ? has(oldSelf.spec.backupType)
            && self.spec.backupType == oldSelf.spec.backupType : !has(oldSelf.spec.backupType))
            && (has(self.spec.method) ? has(oldSelf.spec.method) && self.spec.method
            == oldSelf.spec.method : !has(oldSelf.spec.method)) && (has(self.spec.retentionDays)
            ? has(oldSelf.spec.retentionDays) && self.spec.retentionDays == oldSelf.spec.retentionDays
            : !has(oldSelf.spec.retentionDays)) && (has(self.spec.backupPath) ? has(oldSelf.spec.backupPath)
            && self.spec.backupPath == oldSelf.spec.backupPath : !has(oldSelf.spec.backupPath))
            && (has(self.spec.replicas) ? has(oldSelf.spec.replicas) && self.spec.replicas
            == oldSelf.spec.replicas : !has(oldSelf.spec.replicas)) && (has(self.spec.additionalPaths)
            ? has(oldSelf.spec.additionalPaths) && self.spec.additionalPaths == oldSelf.spec.additionalPaths
            : !has(oldSelf.spec.additionalPaths)) && (has(self.spec.retries) ? has(oldSelf.spec.retries)
            && self.spec.retries == oldSelf.spec.retries : !has(oldSelf.spec.retries))
            && (has(self.spec.s3SecretRef) ? has(oldSelf.spec.s3SecretRef) && self.spec.s3SecretRef
            == oldSelf.spec.s3SecretRef : !has(oldSelf.spec.s3SecretRef)) && (has(self.spec.encryptionSecretRef)
            ? has(oldSelf.spec.encryptionSecretRef) && self.spec.encryptionSecretRef
            == oldSelf.spec.encryptionSecretRef : !has(oldSelf.spec.encryptionSecretRef))
            && (has(self.spec.serviceAccountName) ? has(oldSelf.spec.serviceAccountName)
            && self.spec.serviceAccountName == oldSelf.spec.serviceAccountName : !has(oldSelf.spec.serviceAccountName)))'
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: .status.labelSelector
        specReplicasPath: .spec.replicas
        statusReplicasPath: .status.completedReplicas
      status: {}
