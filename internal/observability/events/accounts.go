// SPDX-License-Identifier: Apache-2.0

package events

import (
	"strings"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// Reasons of the events of MySQLUsers and MySQLDatabases.
const (
	ReasonPasswordChanged mysqlv1.Reason = "PasswordChanged"
	ReasonDropped         mysqlv1.Reason = "Dropped"
	ReasonNotDropped      mysqlv1.Reason = "NotDropped"
	ReasonDropPostponed   mysqlv1.Reason = "DropPostponed"
)

// Reasons of the events of a cluster that other namespaces use.
const (
	ReasonTenantRestricted     mysqlv1.Reason = "TenantRestricted"
	ReasonTenantNotRestricted  mysqlv1.Reason = "TenantNotRestricted"
	ReasonTenantDatabaseShared mysqlv1.Reason = "TenantDatabaseShared"
)

// SQLApplied is recorded when the spec of a MySQLUser or MySQLDatabase has been applied to MySQL.
func SQLApplied(changes []string) Event {
	return normal(mysqlv1.ReasonApplied, "Apply", "Applied the spec: %s", strings.Join(changes, "; "))
}

// SQLDriftReverted is recorded when an account or a database no longer matched its MySQLUser or MySQLDatabase.
func SQLDriftReverted(changes []string) Event {
	return warning(ReasonDriftReverted, "Revert", "MySQL differed from the spec and was corrected: %s", strings.Join(changes, "; "))
}

// PasswordChanged is recorded when a MySQLUser gets a new password, and when its previous password is discarded.
func PasswordChanged(step string) Event {
	return normal(ReasonPasswordChanged, "ChangePassword", "The operator %s", step)
}

// UserExpired is recorded when the account of a MySQLUser has been locked at its spec.expiryTime.
func UserExpired(name string) Event {
	return normal(mysqlv1.ReasonExpired, "Lock", "Locked %s, because spec.expiryTime has passed", name)
}

// Dropped is recorded when the account or database of a deleted MySQLUser or MySQLDatabase has been dropped.
func Dropped(name string) Event {
	return normal(ReasonDropped, "Drop", "Dropped %s", name)
}

// NotDropped is recorded when a MySQLUser or MySQLDatabase is deleted and its deletionPolicy Delete is not carried out.
func NotDropped(name, cause string) Event {
	return warning(ReasonNotDropped, "Drop", "Did not drop %s: %s", name, cause)
}

// DropPostponed is recorded when the account of a deleted MySQLUser cannot be dropped yet. The operator drops it later.
func DropPostponed(name, cause string) Event {
	return warning(ReasonDropPostponed, "Drop", "The account %s will be dropped as soon as a primary accepts the statement: %s", name, cause)
}

// TenantRestricted is recorded when accounts of another namespace are locked or lose privileges.
func TenantRestricted(changes []string) Event {
	return normal(ReasonTenantRestricted, "Restrict", "Applied spec.allowedNamespaces: %s", strings.Join(changes, "; "))
}

// TenantNotRestricted is recorded when the accounts or sessions of other namespaces cannot be checked for two minutes.
func TenantNotRestricted(cause string) Event {
	return warning(ReasonTenantNotRestricted, "Restrict", "Cannot apply spec.allowedNamespaces, so a withdrawn permission may still work: %s", cause)
}

// TenantDatabaseShared is recorded while a pattern lets an account write to a database of another namespace.
func TenantDatabaseShared(overlaps []string) Event {
	return warning(ReasonTenantDatabaseShared, "Restrict", "Patterns let accounts write to databases that a tenant can read; "+
		"narrow these grants unless that is intended: %s", strings.Join(overlaps, "; "))
}

// ReplicationRevoked is recorded when a MySQLUser loses REPLICATION SLAVE because its client acknowledged commits.
func ReplicationRevoked(message string) Event {
	return warning(mysqlv1.ReasonReplicationRevoked, "Revoke", "The account cannot read the binlog: %s", message)
}
