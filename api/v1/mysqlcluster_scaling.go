// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ScalingStatus is the stored progress of scale-in, volume replacement and hibernation.
type ScalingStatus struct {
	// step is the step in progress, or empty. An instance leaves the in-sync set (Evacuating), is stopped (Fencing), and
	// then is removed (Removing) or gets a new PVC (Replacing). Hibernation has the steps Closing, Stopping, Hibernated
	// and Waking.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Step ScalingStep `json:"step,omitempty"`

	// stepTime is when the step began.
	// +optional
	StepTime *metav1.Time `json:"stepTime,omitempty"`

	// replicas is the number of instances during a scale-in or hibernation. It is unset if spec.replicas applies.
	// +optional
	Replicas int32 `json:"replicas,omitempty"`

	// surge is true while a temporary additional instance keeps the cluster writable during a volume replacement.
	// +optional
	Surge bool `json:"surge,omitempty"`

	// instance is the instance that the step applies to.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Instance string `json:"instance,omitempty"`

	// volumeUID is the UID of the instance's PVC. The step deletes no other PVC.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	VolumeUID string `json:"volumeUID,omitempty"`

	// retain is the reason why the PVC of the removed instance is retained. If it is empty, the PVC is deleted.
	// +kubebuilder:validation:MaxLength=256
	// +optional
	Retain string `json:"retain,omitempty"`

	// closedGTIDSet is the executed GTID set of the primary after it was closed for hibernation.
	// +kubebuilder:validation:MaxLength=65536
	// +optional
	ClosedGTIDSet *string `json:"closedGTIDSet,omitempty"`

	// storage is what the operator has seen of spec.storage. Volumes are replaced only after a change to it.
	// +optional
	Storage *ScalingStorageStatus `json:"storage,omitempty"`
}

// ScalingStorageStatus records changes to spec.storage that need new volumes.
type ScalingStorageStatus struct {
	// sizeBytes is the last value of spec.storage.size.
	// +optional
	SizeBytes int64 `json:"sizeBytes,omitempty"`

	// storageClassName is the last value of spec.storage.storageClassName.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	StorageClassName string `json:"storageClassName,omitempty"`

	// shrinkFromBytes is the size before it was lowered. It is set until all larger volumes have been replaced.
	// +optional
	ShrinkFromBytes int64 `json:"shrinkFromBytes,omitempty"`

	// classChanged is true if storageClassName has changed since the cluster was created.
	// +optional
	ClassChanged bool `json:"classChanged,omitempty"`

	// generation is the generation of the MySQLCluster that last lowered the size or changed the StorageClass.
	// +optional
	Generation int64 `json:"generation,omitempty"`
}

// ScalingStep is a step of scale-in, volume replacement or hibernation.
type ScalingStep string

// The steps of hibernation.
const (
	// ScalingClosing closes the primary to writes and waits for the binlog archive.
	ScalingClosing ScalingStep = "Closing"
	// ScalingStopping waits for the pods to stop.
	ScalingStopping ScalingStep = "Stopping"
	// ScalingHibernated lasts until spec.hibernate is false.
	ScalingHibernated ScalingStep = "Hibernated"
	// ScalingWaking starts the instances and postpones failover.
	ScalingWaking ScalingStep = "Waking"
)

// ScalingStep returns the stored step of scale-in, volume replacement or hibernation, or "".
func (s *MySQLClusterStatus) ScalingStep() ScalingStep {
	if s.Scaling == nil {
		return ""
	}
	return s.Scaling.Step
}

// Hibernates reports whether the step is one of those that stop the instances or keep them stopped.
func (s ScalingStep) Hibernates() bool {
	return s == ScalingClosing || s == ScalingStopping || s == ScalingHibernated
}
