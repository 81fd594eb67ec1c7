// SPDX-License-Identifier: Apache-2.0

package events

import mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"

// ReasonInstanceUpdated is used only by events.
const ReasonInstanceUpdated mysqlv1.Reason = "InstanceUpdated"

// PodUpdated is recorded when a rolling update, a rolling restart or a rollback deletes a pod.
func PodUpdated(instance, revision string) Event {
	return normal(ReasonPodRestarted, "RestartPod", "Restarting %s with revision %s", instance, revision)
}

// InstanceUpdated is recorded when an instance has received a change without a restart.
func InstanceUpdated(instance, revision string) Event {
	return normal(ReasonInstanceUpdated, "Update", "Applied revision %s to %s without a restart", revision, instance)
}

// RestartAccepted is recorded when a request to restart all instances is accepted.
func RestartAccepted(id string) Event {
	return normal(ReasonRequestDone, "Answer", "Request %s: restarting the instances one at a time", id)
}
