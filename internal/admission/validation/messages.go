// SPDX-License-Identifier: Apache-2.0

package validation

// Messages that the CEL rules in api/v1 also use.
const (
	messageNameLength       = "the name of a MySQLCluster may have at most 40 characters, because pod, PVC and Service names are derived from it"
	messageName             = "the name of a MySQLCluster must be a DNS label that begins with a letter (a-z, 0-9 and '-'), because Service names are derived from it"
	messageNoVersion        = "set spec.version (for example 9.7.4, which means docker.io/library/mysql:9.7.4) or spec.image"
	messageMinInSync        = "replication.minInSync may not be greater than replicas: the primary would never accept writes"
	messageStorageSize      = "storage size must be between 512Mi and 1Pi, for example 10Gi"
	messageMaxSizeTooLarge  = "storage.maxSize must be at most 1Pi, for example 100Gi"
	messageMaxSizeBelowSize = "storage.maxSize may not be smaller than storage.size: it is the limit for automatic expansion"
	messageDatabase         = "database may not be a MySQL system schema"
	messageOwner            = "owner may not be root or begin with 'keelson' or 'mysql': those accounts are reserved"
	messageLabels           = "the label prefix mysql.keelson.dev/ and the labels app.kubernetes.io/name, component and managed-by are reserved for the operator"
	messageAnnotations      = "the annotation prefix mysql.keelson.dev/ is reserved for the operator"

	messageMaxAckDelay       = "maxAckDelay must be between 2s and 1h, for example 5s"
	messageVerifyInterval    = "verifyInterval must be between 0s and 8760h, in the units h, m or s, for example 168h"
	messageMaxLag            = "maxLag must be between 1s and 24h, for example 30s"
	messageFailoverDelay     = "delay must be between 0s and 1h, for example 10s"
	messageMaxCatchUpTime    = "maxCatchUpTime must be between 2s and 10m, for example 5s"
	messageSwitchoverTimeout = "timeout must be between 1s and 10m, for example 5s"

	messageSeriesChange    = "the MySQL series of a running cluster can be raised one step at a time (8.0, 8.4, 9.7) from the version in status.mysql, and cannot be lowered below it unless the condition WayBack offers that"
	messageBootstrapChange = "bootstrap cannot be changed after the cluster is created; create databases and users with SQL"
)

// Messages that only this package uses.
const (
	messageImageSeries       = "this MySQL series is not supported: use an image of series 8.0, 8.4 or 9.7"
	messageCount             = "must be between 1 and 9"
	messageConfigCount       = "mysql.config may have at most 128 keys"
	messageIdentifier        = "must begin with a letter and contain only letters, digits and '_'"
	messageMemory            = "mysqld and its manager need at least 512Mi of memory; with a lower limit they would be OOM-killed"
	messageNegative          = "must not be negative"
	messageAboveLimit        = "must not be greater than the limit"
	messagePullSecret        = "must be the name of a Secret in the same namespace"
	messageImage             = "an image name must not contain spaces, for example docker.io/library/mysql:9.7.4"
	messagePolicy            = "must be Retain, Delete or BackupThenDelete"
	messageBadPodSpec        = "must be a PodSpec without patch directives"
	messageOversizedQuantity = "contains a quantity with too many digits or too large an exponent, such as 1e-1000: use a plain value, for example 100Mi"
	messageNoName            = "every container and volume needs a name, which is its merge key"
	messageRoot              = "mysqld does not run as root: choose another user or omit the field"
	messageRestricted        = messageOperatorPart + ": instances use the restricted Pod Security Standard and a read-only root file system"
	messageSidecarVolume     = messageOperatorPart + ": an added container may not access the instance's files, passwords or keys; give it its own volume"
	messageSecret            = messageOperatorPart + ": with this Secret a container could impersonate the operator or an instance; applications use the Secret <name>-app"
	messageOperatorPart      = "managed by the operator"
)
