// SPDX-License-Identifier: Apache-2.0

package naming

import "strings"

// MaxReadReplicas is the API's maximum for spec.readReplicas.
const MaxReadReplicas = 8

// LabelReadReplica is "true" on the pods of read replicas, and absent on those of members.
const LabelReadReplica = Group + "/read-replica"

// RoleReadReplica is the value of LabelRole on the pod of a read replica.
const RoleReadReplica = "read-replica"

// OwnerReadReplicas is the field owner of status.readReplicas.
const OwnerReadReplicas = "mysql-operator/read-replicas"

// ReadReplicaSet returns the name of the read replicas' StatefulSet and PodDisruptionBudget. The API rejects a cluster
// name with this suffix, so the name cannot be that of another cluster's objects.
func ReadReplicaSet(cluster string) string { return cluster + "--read" }

// IsReadReplicaName reports whether the name of an instance of any cluster is that of a read replica.
func IsReadReplicaName(name string) bool {
	return strings.HasSuffix(strings.TrimRight(name, "0123456789"), ReadReplicaSet("")+"-")
}

// ReadReplica returns the name of a read replica, used for its pod, its certificate and in logs.
func ReadReplica(cluster string, ordinal int) string {
	return Instance(ReadReplicaSet(cluster), ordinal)
}

// ReadReplicaOrdinal returns the ordinal of a read replica of that cluster; ok is false for any other name. Ordinal
// rejects these names, so no code that handles members can take a read replica for one.
func ReadReplicaOrdinal(cluster, instance string) (ordinal int, ok bool) {
	ordinal, ok = Ordinal(ReadReplicaSet(cluster), instance)
	return ordinal, ok && ordinal < MaxReadReplicas
}

// IsReadReplica reports whether a name is that of a read replica of the cluster.
func IsReadReplica(cluster, instance string) bool {
	_, ok := ReadReplicaOrdinal(cluster, instance)
	return ok
}

// IsInstance reports whether a name is that of a member or a read replica of the cluster.
func IsInstance(cluster, instance string) bool {
	_, member := Ordinal(cluster, instance)
	return member || IsReadReplica(cluster, instance)
}
