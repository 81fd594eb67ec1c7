// SPDX-License-Identifier: Apache-2.0

package events

import (
	"slices"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// Import is recorded when the reason of the condition Imported changes.
func Import(reason mysqlv1.Reason, message string) Event {
	if slices.Contains([]mysqlv1.Reason{
		mysqlv1.ReasonSourceRefused, mysqlv1.ReasonCopyFailed, mysqlv1.ReasonImportStalled, mysqlv1.ReasonTablesDiffer,
		mysqlv1.ReasonCutoverAborted, mysqlv1.ReasonSourceWritten,
	}, reason) {
		return warning(reason, "Import", "Import: %s", message)
	}
	return normal(reason, "Import", "Import: %s", message)
}
