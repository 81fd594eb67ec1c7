// SPDX-License-Identifier: Apache-2.0

package events

import (
	"strings"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// Reasons that are used only by events.
const (
	ReasonDriftReverted mysqlv1.Reason = "DriftReverted"
	ReasonRestartNeeded mysqlv1.Reason = "RestartNeeded"
)

// DriftReverted is recorded when an instance has reverted a manual `SET GLOBAL` or `SET PERSIST`.
func DriftReverted(instance string, variables []string) Event {
	return warning(ReasonDriftReverted, "Observe", "%s reverted a manual change; set the variable in spec.mysql.config to keep it: %s",
		instance, strings.Join(variables, ", "))
}

// RestartNeeded is recorded when a change cannot be applied to a running instance, which is restarted instead.
func RestartNeeded(instance, cause string) Event {
	return normal(ReasonRestartNeeded, "Update", "%s needs a restart for the change: %s", instance, cause)
}
