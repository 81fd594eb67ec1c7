// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// RolloutStatus is the progress of an update. A revision is a hash of the spec fields that are rolled out: version,
// image, imagePullSecrets, resources, mysql, podTemplate and placement.
type RolloutStatus struct {
	// revision is the revision of the spec.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Revision string `json:"revision,omitempty"`

	// lastGoodRevision is the revision that a rollback returns to. It is empty until the cluster has accepted writes.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	LastGoodRevision string `json:"lastGoodRevision,omitempty"`

	// failedRevision is set if revision was rolled back.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	FailedRevision string `json:"failedRevision,omitempty"`

	// failure is the cause of the rollback.
	// +kubebuilder:validation:MaxLength=2048
	// +optional
	Failure string `json:"failure,omitempty"`

	// warning is what the checks of revision found that may break applications, one finding on each line.
	// +kubebuilder:validation:MaxLength=2048
	// +optional
	Warning string `json:"warning,omitempty"`

	// adoptedRevision is not used.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	AdoptedRevision string `json:"adoptedRevision,omitempty"`

	// phase is Pending, PreflightFailed, Canary, Soaking, Updating, Complete, RollingBack or RolledBack.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Phase RolloutPhase `json:"phase,omitempty"`

	// waitingFor is what the current step waits for; see docs/updates.md.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	WaitingFor RolloutWait `json:"waitingFor,omitempty"`

	// stalled is true if the current step has failed or is overdue, and a rollback would not help.
	// +optional
	Stalled bool `json:"stalled,omitempty"`

	// message describes the current step.
	// +kubebuilder:validation:MaxLength=2048
	// +optional
	Message string `json:"message,omitempty"`

	// instance is the instance that is being updated.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Instance string `json:"instance,omitempty"`

	// podUID is the UID that the instance's pod had when the step began. No other pod is deleted.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	PodUID string `json:"podUID,omitempty"`

	// deadline is when the current step times out.
	// +optional
	Deadline metav1.Time `json:"deadline,omitzero"`

	// soakEnd is when the canary will have been healthy for long enough.
	// +optional
	SoakEnd metav1.Time `json:"soakEnd,omitzero"`

	// pendingInstances are the instances that have not been updated yet.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=64
	// +optional
	PendingInstances []string `json:"pendingInstances,omitempty"`

	// restartRequest is the ID of the last accepted request to restart all instances.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	RestartRequest string `json:"restartRequest,omitempty"`

	// requested is true while that request is being carried out.
	// +optional
	Requested bool `json:"requested,omitempty"`

	// restartPods are the UIDs of the pods that must be recreated whatever their revision.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=64
	// +optional
	RestartPods []string `json:"restartPods,omitempty"`

	// operatorUpgrade is set while the automatic update after an operator upgrade is unfinished or rolled back.
	// +optional
	OperatorUpgrade *OperatorUpgradeStatus `json:"operatorUpgrade,omitempty"`

	// wayBack is set from the switchover of an upgrade to another series until the spec changes after its end, for at
	// least a week.
	// +optional
	WayBack *WayBackStatus `json:"wayBack,omitempty"`

	// revisions holds the content of the revisions that this status or a pod refers to.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +optional
	Revisions []RevisionStatus `json:"revisions,omitempty"`
}

// OperatorUpgradeStatus is the progress of the update that gives the instances the manager of a new operator.
type OperatorUpgradeStatus struct {
	// image is the image of the new operator.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Image string `json:"image,omitempty"`

	// previousImage is the operator image that a rollback takes the instance manager from.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	PreviousImage string `json:"previousImage,omitempty"`

	// pods are the UIDs of the pods that the update or its rollback recreates.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=64
	// +optional
	Pods []string `json:"pods,omitempty"`

	// failure is the cause of the rollback. While it is set, no other cluster is updated automatically to image.
	// +kubebuilder:validation:MaxLength=2048
	// +optional
	Failure string `json:"failure,omitempty"`

	// admittedUntil is the time until which the cluster may begin restarts. It is extended while the update advances.
	// +optional
	AdmittedUntil metav1.Time `json:"admittedUntil,omitzero"`

	// stoppedBy is the namespace and name of the cluster whose rollback has stopped this update.
	// +kubebuilder:validation:MaxLength=320
	// +optional
	StoppedBy string `json:"stoppedBy,omitempty"`
}

// RevisionStatus is the content of one revision.
type RevisionStatus struct {
	// name is the hash of spec.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Name string `json:"name,omitempty"`

	// spec is the rolled-out fields of the cluster's spec, as JSON.
	// +kubebuilder:validation:MaxLength=1048576
	// +required
	Spec string `json:"spec,omitempty"`
}

// RolloutPhase is the phase of an update.
type RolloutPhase string

const (
	// RolloutPending means that no instance has been updated automatically yet.
	RolloutPending RolloutPhase = "Pending"
	// RolloutPreflightFailed means that a check rejected the revision.
	RolloutPreflightFailed RolloutPhase = "PreflightFailed"
	// RolloutCanary means that the first instance is being updated.
	RolloutCanary RolloutPhase = "Canary"
	// RolloutSoaking means that the first instance is updated and must stay healthy.
	RolloutSoaking RolloutPhase = "Soaking"
	// RolloutUpdating means that the other instances are being updated.
	RolloutUpdating RolloutPhase = "Updating"
	// RolloutComplete means that all instances run the revision.
	RolloutComplete RolloutPhase = "Complete"
	// RolloutRollingBack means that instances are returning to the last good revision.
	RolloutRollingBack RolloutPhase = "RollingBack"
	// RolloutRolledBack means that all instances run the last good revision.
	RolloutRolledBack RolloutPhase = "RolledBack"
)

// RolloutWait is what an update waits for.
type RolloutWait string

const (
	// WaitingForPreflight means that the revision or an upgraded replica is being checked, or that a check has failed.
	WaitingForPreflight RolloutWait = "Preflight"
	// WaitingForRestart means that the mode is Manual.
	WaitingForRestart RolloutWait = "Restart"
	// WaitingForWindow means that the maintenance window is closed.
	WaitingForWindow RolloutWait = "Window"
	// WaitingForFleet means that other clusters are being updated after an operator upgrade, or that one was rolled back.
	WaitingForFleet RolloutWait = "Fleet"
	// WaitingForCluster means that the cluster is not healthy.
	WaitingForCluster RolloutWait = "Cluster"
	// WaitingForOperation means that another operation, such as a backup or a restore, is in progress.
	WaitingForOperation RolloutWait = "Operation"
	// WaitingForPrerequisite means that only a prerequisite of the revision, such as a new backup, is missing.
	WaitingForPrerequisite RolloutWait = "Prerequisite"
	// WaitingForPromotion means that the user must promote a replica.
	WaitingForPromotion RolloutWait = "Promotion"
	// WaitingForSwitchover means that the primary role is being moved.
	WaitingForSwitchover RolloutWait = "Switchover"
	// WaitingForCatchUp means that the switchover waits for the replicas' backlog. Commits are delayed meanwhile.
	WaitingForCatchUp RolloutWait = "CatchUp"
	// WaitingForPod means that the instance's pod is being recreated.
	WaitingForPod RolloutWait = "Pod"
	// WaitingForApply means that the revision is being applied to the instance without a restart.
	WaitingForApply RolloutWait = "Apply"
	// WaitingForInstance means that the updated instance is not Ready and in sync yet.
	WaitingForInstance RolloutWait = "Instance"
	// WaitingForSoak means that the canary is healthy and must stay so.
	WaitingForSoak RolloutWait = "Soak"
)
