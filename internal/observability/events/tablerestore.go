// SPDX-License-Identifier: Apache-2.0

package events

import mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"

// Reasons of the events of a MySQLTableRestore.
const (
	ReasonTablesRestored      mysqlv1.Reason = "TablesRestored"
	ReasonTableRestoreFailed  mysqlv1.Reason = "TableRestoreFailed"
	ReasonStagingDataRetained mysqlv1.Reason = "StagingDataRetained"
)

// TablesRestored is recorded when a MySQLTableRestore completed.
func TablesRestored(message string) Event {
	return normal(ReasonTablesRestored, "Restore", "The table restore completed: %s", message)
}

// TableRestoreFailed is recorded when a MySQLTableRestore failed and will not be retried.
func TableRestoreFailed(cause string) Event {
	return warning(ReasonTableRestoreFailed, "Restore", "The table restore failed: %s", cause)
}

// StagingDataRetained is recorded when the staging databases of a MySQLTableRestore could not be dropped.
func StagingDataRetained(prefix, cause string) Event {
	return warning(ReasonStagingDataRetained, "Delete", "The databases whose names begin with %s were not dropped: %s", prefix, cause)
}
