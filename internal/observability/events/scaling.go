// SPDX-License-Identifier: Apache-2.0

package events

import mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"

// Reasons of the events of scale-in and volume replacement.
const (
	ReasonInstanceRemoved mysqlv1.Reason = "InstanceRemoved"
	ReasonVolumeRetained  mysqlv1.Reason = "VolumeRetained"
	ReasonVolumeReplaced  mysqlv1.Reason = "VolumeReplaced"
)

// InstanceRemoved is recorded when a scale-in deletes the pod of an instance that has left the in-sync set.
func InstanceRemoved(instance string) Event {
	return normal(ReasonInstanceRemoved, "ScaleIn", "Removing instance %s", instance)
}

// VolumeRetained is recorded when a scale-in keeps the PVC of a removed instance, because it may hold data that no
// other instance has.
func VolumeRetained(instance, claim, why string) Event {
	return warning(ReasonVolumeRetained, "ScaleIn",
		"Retained PVC %s of the removed instance %s: %s. Delete the PVC if you do not need its data", claim, instance, why)
}

// VolumeReplaced is recorded when the PVC of an instance is deleted, so that the instance is re-cloned onto a new one.
func VolumeReplaced(instance string) Event {
	return normal(ReasonVolumeReplaced, "ReplaceVolume", "Re-cloning %s onto a new PVC", instance)
}

// Hibernating is recorded when the primary begins to close for hibernation.
func Hibernating() Event {
	return normal(mysqlv1.ReasonHibernating, "Hibernate", "Closing the primary and stopping all instances")
}

// Hibernated is recorded when all pods of a hibernating cluster have stopped.
func Hibernated() Event {
	return normal(mysqlv1.ReasonHibernated, "Hibernate", "All instances have stopped; their PVCs are retained")
}

// Waking is recorded when the instances of a hibernated cluster are started.
func Waking() Event { return normal(mysqlv1.ReasonWaking, "Wake", "Starting all instances") }
