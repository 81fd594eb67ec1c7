// SPDX-License-Identifier: Apache-2.0

package events

import mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"

// Reasons of the events of read replicas.
const (
	ReasonReadReplicaCloning  mysqlv1.Reason = "ReadReplicaCloning"
	ReasonReadReplicaDiverged mysqlv1.Reason = "ReadReplicaDiverged"
	ReasonReadReplicaRemoved  mysqlv1.Reason = "ReadReplicaRemoved"
)

// ReadReplicaCloning is recorded when a read replica begins to receive a copy of the data.
func ReadReplicaCloning(instance, donor string) Event {
	return normal(ReasonReadReplicaCloning, "Clone", "Cloning read replica %s from %s", instance, donor)
}

// ReadReplicaDiverged is recorded when the data of a read replica is found to be unusable.
func ReadReplicaDiverged(instance, why string) Event {
	return warning(ReasonReadReplicaDiverged, "Observe", "Read replica %s serves no reads: %s", instance, why)
}

// ReadReplicaRemoved is recorded when a read replica has drained, and its pod is about to be deleted.
func ReadReplicaRemoved(instance string) Event {
	return normal(ReasonReadReplicaRemoved, "ScaleIn", "Removing read replica %s", instance)
}
