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
)

// Conditions of a MySQLUser in addition to Ready.
const (
	// ConditionDatabaseMissing is present on a MySQLUser while one of its grants names a database that does not exist. It
	// does not affect Ready, because the application may create the database.
	//   - True: the message names the databases. Reason UnknownDatabase.
	ConditionDatabaseMissing ConditionType = "DatabaseMissing"
)

// Reasons of the condition DatabaseMissing.
const (
	// ReasonUnknownDatabase means that a client that selects the database gets error 1049. Correct its name in
	// spec.grants, or create it.
	ReasonUnknownDatabase Reason = "UnknownDatabase"
)
