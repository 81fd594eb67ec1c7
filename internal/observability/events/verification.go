// SPDX-License-Identifier: Apache-2.0

package events

import mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"

// Reasons of the events of the comparison of replicas.
const (
	ReasonRepairDecided   mysqlv1.Reason = "RepairDecided"
	ReasonDifferenceEnded mysqlv1.Reason = "DifferenceEnded"
)

// ReplicaDiffers is recorded when an object of a replica is found to differ from the primary's.
func ReplicaDiffers(instance, objects string) Event {
	return warning(mysqlv1.ReasonReplicaDiffers, "Verify", "The data of %s differs from the primary in %s", instance, objects)
}

// RepairDecided is recorded when a replica that differs is to be re-cloned from the primary.
func RepairDecided(instance, primary, cause string) Event {
	return normal(ReasonRepairDecided, "Verify", "Replica %s will be re-cloned from %s, because %s", instance, primary, cause)
}

// DifferenceEnded is recorded when a replica that differed has been re-cloned, removed, promoted or found equal.
func DifferenceEnded(instance, cause string) Event {
	return normal(ReasonDifferenceEnded, "Verify", "The difference of %s has ended, because %s", instance, cause)
}
