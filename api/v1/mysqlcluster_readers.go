// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ReadReplicaState is the state of a read replica.
//
// +kubebuilder:validation:MaxLength=32
type ReadReplicaState string

const (
	// ReadReplicaPending means that it waits for its pod, for a clone donor or for mysqld to start.
	ReadReplicaPending ReadReplicaState = "Pending"
	// ReadReplicaCloning means that it is receiving a copy of the data.
	ReadReplicaCloning ReadReplicaState = "Cloning"
	// ReadReplicaCatchingUp means that it runs, but is not within replication.maxLag of the primary.
	ReadReplicaCatchingUp ReadReplicaState = "CatchingUp"
	// ReadReplicaServing means that it serves reads.
	ReadReplicaServing ReadReplicaState = "Serving"
	// ReadReplicaUpdating means that it is being restarted or changed for a rolling update.
	ReadReplicaUpdating ReadReplicaState = "Updating"
	// ReadReplicaDiverged means that its data cannot be used, and that it must be re-cloned.
	ReadReplicaDiverged ReadReplicaState = "Diverged"
	// ReadReplicaUnreachable means that the operator cannot reach it.
	ReadReplicaUnreachable ReadReplicaState = "Unreachable"
	// ReadReplicaDraining means that it is being removed, and keeps its existing connections until the deadline.
	ReadReplicaDraining ReadReplicaState = "Draining"
	// ReadReplicaRemoving means that its pod and its PVC are being deleted.
	ReadReplicaRemoving ReadReplicaState = "Removing"
	// ReadReplicaStopped means that the cluster is hibernating or being restored.
	ReadReplicaStopped ReadReplicaState = "Stopped"
)

// ReadReplicaStatus is the state of one read replica.
type ReadReplicaStatus struct {
	// name is the name of the read replica and of its pod.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	// +required
	Name string `json:"name,omitempty"`

	// state is Pending, Cloning, CatchingUp, Serving, Updating, Diverged, Unreachable, Draining, Removing or Stopped.
	// +optional
	State ReadReplicaState `json:"state,omitempty"`

	// serving is true if the read replica is selected by the Service <name>-ro.
	// +optional
	Serving bool `json:"serving"`

	// message explains the state.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`

	// revision is the revision of the spec that the pod runs.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Revision string `json:"revision,omitempty"`

	// deadline is when the state Draining or Updating ends at the latest.
	// +optional
	Deadline *metav1.Time `json:"deadline,omitempty"`
}
