// SPDX-License-Identifier: Apache-2.0

package events

import mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"

// Restoring is recorded when a restore begins a step.
func Restoring(step, message string) Event {
	return normal(mysqlv1.ReasonRestoring, "Restore", "Restore step %s: %s", step, message)
}

// RestoreCompleted is recorded when the first instance holds the restored data.
func RestoreCompleted() Event {
	return normal(mysqlv1.ReasonRestoreCompleted, "Restore", "The data has been restored")
}

// RestoreFailed is recorded when a restore fails or is canceled before it has replaced any data.
func RestoreFailed(cause string) Event {
	return warning(mysqlv1.ReasonRestoreFailed, "Restore", "The restore failed: %s", cause)
}

// AcceptanceRequired is recorded when verified data may differ from the source's, and a restore waits for the user.
func AcceptanceRequired(request string) Event {
	return warning(mysqlv1.ReasonAcceptanceRequired, "Restore", "The restore waits: %s", request)
}
