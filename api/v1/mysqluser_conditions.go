// SPDX-License-Identifier: Apache-2.0

package v1

// Reasons of the Ready condition of a MySQLUser or MySQLDatabase. These kinds also use WaitingForCluster,
// RestartRequired, SecretMissing, InvalidSpec and Deleting.
const (
	// ReasonApplied means that the account or database in MySQL matches the spec.
	ReasonApplied Reason = "Applied"
	// ReasonAlreadyClaimed means that an older object manages the same account or database. The message names it. Delete
	// one of the two; nothing is dropped.
	ReasonAlreadyClaimed Reason = "AlreadyClaimed"
	// ReasonSecretConflict means that the name of a Secret that the operator must write for a MySQLUser belongs to
	// something else. Recreate the MySQLUser under another metadata.name, and set spec.name.
	ReasonSecretConflict Reason = "SecretConflict"
	// ReasonPasswordInvalid means that the password of a MySQLUser is too long or contains a line break or a NUL byte.
	// The account keeps its current password. Correct the Secret.
	ReasonPasswordInvalid Reason = "PasswordInvalid"
	// ReasonPasswordChangePending means that a new password waits until the grace period of the previous change has
	// ended, because MySQL holds at most two passwords. Shorten spec.passwordGracePeriod to apply it sooner.
	ReasonPasswordChangePending Reason = "PasswordChangePending"
	// ReasonStatementFailed means that MySQL refused a statement, for example a grant on a table that does not exist yet.
	// The message has the error. The operator retries.
	ReasonStatementFailed Reason = "StatementFailed"
	// ReasonNamespaceNotAllowed means that the cluster, which is in another namespace, does not exist or does not select
	// the namespace of the object. Ask its owner to add the namespace to spec.allowedNamespaces.
	ReasonNamespaceNotAllowed Reason = "NamespaceNotAllowed"
	// ReasonNameTaken means that the name of the account or database belongs to another namespace, or to something that
	// the namespace of the object did not create. Recreate the object with another spec.name.
	ReasonNameTaken Reason = "NameTaken"
	// ReasonGrantNotAllowed means that a MySQLUser asks for privileges outside the databases that its namespace created.
	// Its other grants work. Create the MySQLDatabase, or ask the cluster's owner to extend allowedGrants.
	ReasonGrantNotAllowed Reason = "GrantNotAllowed"
	// ReasonReplicationRevoked means that a client of a MySQLUser acknowledged commits as a semi-sync replica, so the
	// account has lost REPLICATION SLAVE. Turn semi-sync off in that client, and then make any change to the spec.
	ReasonReplicationRevoked Reason = "ReplicationRevoked"
	// ReasonExpired means that spec.expiryTime of a MySQLUser has passed, so its account is locked. Set a later time, or
	// delete the object.
	ReasonExpired Reason = "Expired"
)

// Conditions of a MySQLUser in addition to Ready.
const (
	// ConditionDatabaseMissing is present on a MySQLUser while one of its grants names a database that does not exist. It
	// does not affect Ready, because the application may create the database.
	//   - True: the message names the databases. Reason UnknownDatabase.
	ConditionDatabaseMissing ConditionType = "DatabaseMissing"
	// ConditionDatabaseShared is present on a MySQLUser while it may write to a database of a tenant other than its own
	// namespace. It does not affect Ready, because that may be intended.
	//   - True: the message names up to ten databases. Reason OwnedByTenant.
	ConditionDatabaseShared ConditionType = "DatabaseShared"
	// ConditionBinlogSafe is present on a MySQLUser while it has REPLICATION SLAVE. It does not affect Ready.
	//   - True: it can read only transactions that no failover can discard. Reason BinlogServiceOnly.
	//   - False: it can also read others. Reason AnyService.
	ConditionBinlogSafe ConditionType = "BinlogSafe"
)

// Reasons of the condition BinlogSafe.
const (
	// ReasonBinlogServiceOnly means that the user can read the binlog only through the Service <name>-binlog. Other
	// Services refuse that with error 1227.
	ReasonBinlogServiceOnly Reason = "BinlogServiceOnly"
	// ReasonAnyService means that the user can read the binlog through Services that send transactions before they are
	// committed. Move its consumer to <name>-binlog, as the message says.
	ReasonAnyService Reason = "AnyService"
)

// Reasons of the condition DatabaseMissing.
const (
	// ReasonUnknownDatabase means that a client that selects the database gets error 1049. Correct its name in
	// spec.grants, or create it.
	ReasonUnknownDatabase Reason = "UnknownDatabase"
)

// Reasons of the condition DatabaseShared.
const (
	// ReasonOwnedByTenant means that another namespace can read what the user writes to the database. Narrow spec.grants
	// unless that is intended.
	ReasonOwnedByTenant Reason = "OwnedByTenant"
)
