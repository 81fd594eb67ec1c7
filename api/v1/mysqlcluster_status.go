// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// MySQLClusterStatus is the observed state of a cluster and the operator's decisions.
type MySQLClusterStatus struct {
	// observedGeneration is the generation of the spec that this status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// phase summarizes the conditions for display: Pending, Initializing, Running, Degraded, Unavailable, Hibernating,
	// Hibernated, Waking or Deleting. Use the conditions for automation.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Phase",order=1,xDescriptors={"urn:alm:descriptor:io.kubernetes.phase"}
	Phase string `json:"phase,omitempty"`

	// replicas is the number of instances that exist (for /scale).
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Instances",order=4,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	Replicas int32 `json:"replicas"`

	// readyReplicas is the number of instances that are Ready.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Ready instances",order=3,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	ReadyReplicas int32 `json:"readyReplicas"`

	// selector selects the instances' pods (for /scale).
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Selector string `json:"selector,omitempty"`

	// primary is the name of the primary instance, copied from ha.primary. It can follow a change two seconds
	// later, because reopening the cluster comes first.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Primary",order=2,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	Primary string `json:"primary,omitempty"`

	// instances is the state of each instance, by ordinal.
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	// +optional
	Instances []InstanceStatus `json:"instances,omitempty"`

	// readReplicas is the state of each read replica, by ordinal. Do not edit it.
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=8
	// +optional
	ReadReplicas []ReadReplicaStatus `json:"readReplicas,omitempty"`

	// ha is the stored state on which all high-availability decisions are based. The operator writes it only by
	// compare-and-swap. Do not edit it.
	// +optional
	HA *HAStatus `json:"ha,omitempty"`

	// decisions are the last ten decisions that changed ha, oldest first. Each is written together with its change.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=10
	// +optional
	Decisions []DecisionStatus `json:"decisions,omitempty"`

	// rollout is the progress of the latest change to the instances' version, settings or pods. Do not edit it.
	// +optional
	Rollout *RolloutStatus `json:"rollout,omitempty"`

	// scaling is the progress of scale-in, volume replacement and hibernation. Do not edit it.
	// +optional
	Scaling *ScalingStatus `json:"scaling,omitempty"`

	// autopilot is what the autopilot has applied, is doing and recommends. Do not edit it.
	// +optional
	Autopilot *AutopilotStatus `json:"autopilot,omitempty"`

	// verification is the result of comparing the replicas with the primary. Do not edit it.
	// +optional
	Verification *VerificationStatus `json:"verification,omitempty"`

	// mysql is the version of the cluster's data. It is unset until the primary has started.
	// +optional
	MySQL *MySQLStatus `json:"mysql,omitempty"`

	// rehearsal is the latest rehearsal of an upgrade. Do not edit it.
	// +optional
	Rehearsal *RehearsalStatus `json:"rehearsal,omitempty"`

	// backup summarizes the backups and the recoverable range.
	// +optional
	Backup *ClusterBackupStatus `json:"backup,omitempty"`

	// restore is the progress of the most recent restore.
	// +optional
	Restore *ClusterRestoreStatus `json:"restore,omitempty"`

	// appliedRestores names the last 100 MySQLRestores that have replaced the data, oldest first. A new MySQLRestore with
	// one of these names fails, so that a manifest that is applied again removes no later writes.
	// +kubebuilder:validation:MaxItems=100
	// +kubebuilder:validation:items:MaxLength=253
	// +listType=atomic
	// +optional
	AppliedRestores []string `json:"appliedRestores,omitempty"`

	// sites is the state of spec.sites.
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Sites"
	Sites *SitesStatus `json:"sites,omitempty"`

	// import is the progress of spec.import. Do not edit it.
	// +optional
	Import *ImportStatus `json:"import,omitempty"`

	// origin describes the restore that the current data came from.
	// +optional
	Origin *OriginStatus `json:"origin,omitempty"`

	// conditions are the cluster's conditions: Ready, Available, Durable, Progressing, UpToDate and others. See
	// docs/reference/conditions.md.
	// +listType=map
	// +listMapKey=type
	// +optional
	// +kubebuilder:validation:MaxItems=32
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Conditions",order=5,xDescriptors={"urn:alm:descriptor:io.kubernetes.conditions"}
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// DecisionStatus is one decision and its evidence.
type DecisionStatus struct {
	// time is when the decision was made.
	// +optional
	Time metav1.MicroTime `json:"time,omitzero"`

	// reason identifies the decision, with the same values as in the conditions.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Reason string `json:"reason,omitempty"`

	// because lists the evidence for the decision.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=512
	// +optional
	Because []string `json:"because,omitempty"`

	// epoch is the epoch after the decision.
	// +optional
	Epoch int64 `json:"epoch,omitempty"`

	// primary is the primary after the decision.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Primary string `json:"primary,omitempty"`

	// instances is the state of each instance at the time, and why it was not chosen.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +optional
	Instances []DecisionInstanceStatus `json:"instances,omitempty"`
}

// DecisionInstanceStatus is the state of one instance at the time of a decision.
type DecisionInstanceStatus struct {
	// name is the name of the instance.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Name string `json:"name,omitempty"`

	// said is the reported state and GTIDs. The primary's set is shown in full. For the others it shows the missing
	// ("-<set>") and extra ("+<set>") transactions, or "=" if the sets are equal.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Said string `json:"said,omitempty"`

	// refused explains why the instance was not chosen.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Refused string `json:"refused,omitempty"`
}

// InstanceStatus is the observed state of one instance.
type InstanceStatus struct {
	// name is the name of the instance and its pod.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Name string `json:"name,omitempty"`

	// role is primary or replica, or empty if the instance has no role yet.
	// +kubebuilder:validation:MaxLength=16
	// +optional
	Role string `json:"role,omitempty"`

	// inSync is true if the instance holds every acknowledged write.
	// +optional
	InSync bool `json:"inSync,omitempty"`

	// ready is true if the instance's pod is Ready.
	// +optional
	Ready bool `json:"ready,omitempty"`

	// state is the state that the instance manager reports, for example Running, Cloning or Offline. It is Unreachable if
	// the manager does not respond.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	State string `json:"state,omitempty"`

	// version is the version of the instance's mysqld.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Version string `json:"version,omitempty"`

	// managerVersion is the operator release that the instance manager belongs to. It changes when the pod is recreated.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	ManagerVersion string `json:"managerVersion,omitempty"`

	// node is the node on which the instance runs or, if it has no pod, last ran.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Node string `json:"node,omitempty"`

	// gtid is the executed GTID set for the primary. For a replica it shows the missing ("-<set>") and extra ("+<set>")
	// transactions, or "=" if the sets are equal. It is truncated at 512 characters, and updated only when another status
	// field changes.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	GTID string `json:"gtid,omitempty"`

	// why describes the instance's problem, if it has one.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Why string `json:"why,omitempty"`

	// reasons lists problems of the instance in machine-readable form: SeriesRefused if its image has another MySQL
	// series than its data, VolumeClaimDeleted if its PVC will be removed with its pod, and VolumeAlmostFull.
	// ChangeInProgress means that the instance is being added, restarted or removed on request.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:items:MaxLength=64
	// +optional
	Reasons []string `json:"reasons,omitempty"`
}

// MemberStatus is one member of the in-sync set.
type MemberStatus struct {
	// name is the name of the instance.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Name string `json:"name,omitempty"`

	// incarnation is the random ID of the instance's data. An instance with the same name and another incarnation is not a
	// member.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Incarnation string `json:"incarnation,omitempty"`
}

// HAStatus is the stored state of the high-availability protocol. Each write increments revision.
type HAStatus struct {
	// clusterUID is a random ID that is generated at bootstrap and stored with each instance's data.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	ClusterUID string `json:"clusterUID,omitempty"`

	// bootstrapping is the instance that was chosen to initialize the data directory.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Bootstrapping string `json:"bootstrapping,omitempty"`

	// bootstrapped is true once any instance has data. The operator never initializes the cluster again after that.
	// +optional
	Bootstrapped bool `json:"bootstrapped,omitempty"`

	// epoch is incremented each time the primary may change.
	// +optional
	Epoch int64 `json:"epoch,omitempty"`

	// revision is incremented with every write of this structure.
	// +optional
	Revision int64 `json:"revision,omitempty"`

	// primary is the instance that the operator has chosen as the primary.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Primary string `json:"primary,omitempty"`

	// inSync is the in-sync set. Each member holds every acknowledged write.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +optional
	InSync []MemberStatus `json:"inSync,omitempty"`

	// joining lists the replicas that commits wait for but that are not in sync yet.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +optional
	Joining []MemberStatus `json:"joining,omitempty"`

	// minInSync is the minimum that applied when inSync was last written.
	// +optional
	MinInSync int32 `json:"minInSync,omitempty"`

	// opened is true once the primary of this epoch has been allowed to accept writes.
	// +optional
	Opened bool `json:"opened,omitempty"`

	// step is the multi-stage operation in progress, for example Switchover, or empty.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Step string `json:"step,omitempty"`

	// stepDeadline is when the step times out.
	// +optional
	StepDeadline *metav1.MicroTime `json:"stepDeadline,omitempty"`

	// target is the instance that the switchover in progress will promote.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Target string `json:"target,omitempty"`

	// restUntil is the end of a cooldown during which some primary changes are postponed. See restCause.
	// +optional
	RestUntil *metav1.MicroTime `json:"restUntil,omitempty"`

	// restCause is the event that started the cooldown ending at restUntil. It determines what is postponed:
	//   - Switchover: a switchover was aborted. Postpones those for an update, a cordoned node or a fence request.
	//   - Hang: a hung primary was replaced. Postpones the same switchovers, and gives the new primary a longer hang
	//     timeout.
	//   - Shutdown: a switchover from a terminating primary failed. Postpones all automatic switchovers.
	//   - Election: an election chose no primary. Postpones all automatic switchovers and the next election.
	//   - Isolation: the replicas could not reach a primary. The new primary is not replaced because of its backlog. If
	//     restUntil is set, it is replaced unless the replicas have connected by then.
	//
	// An empty value applies all of these restrictions.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	RestCause string `json:"restCause,omitempty"`

	// abortedSwitchovers counts the recent automatic switchovers that a long statement has prevented. Each one doubles
	// the cooldown.
	// +kubebuilder:validation:Minimum=0
	// +optional
	AbortedSwitchovers int32 `json:"abortedSwitchovers,omitempty"`

	// resting lists the replicas that were removed from the in-sync set for being slow and are in their rejoin cooldown.
	// +listType=map
	// +listMapKey=instance
	// +kubebuilder:validation:MaxItems=16
	// +optional
	Resting []RestStatus `json:"resting,omitempty"`

	// reprovision is the incarnation whose data is being replaced by a clone.
	// +optional
	Reprovision *MemberStatus `json:"reprovision,omitzero"`

	// discarded is the set of errant transactions that the operator has decided to remove from replicas. They are
	// unacknowledged transactions of a former primary, or transactions that were written directly to a replica.
	// +kubebuilder:validation:MaxLength=65536
	// +optional
	Discarded string `json:"discarded,omitempty"`

	// watermark is a GTID set that the open primary has executed. An instance that lacks any of it was restored from an
	// older copy.
	// +kubebuilder:validation:MaxLength=65536
	// +optional
	Watermark string `json:"watermark,omitempty"`

	// kept lists the instances that were bypassed when data loss was accepted. They may hold acknowledged writes that no
	// other instance has, so the operator never replaces their data automatically. The incarnation "*" matches any.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +optional
	Kept []MemberStatus `json:"kept,omitempty"`

	// answered is the ID of the last promote request that was executed or refused.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Answered string `json:"answered,omitempty"`

	// following is true while the primary applies the transactions of another server instead of accepting writes.
	// +optional
	Following bool `json:"following,omitempty"`
}

// RestStatus is a replica's rejoin cooldown.
type RestStatus struct {
	// instance is the name of the replica.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Instance string `json:"instance,omitempty"`

	// until is when the replica may rejoin the in-sync set.
	// +required
	Until metav1.MicroTime `json:"until,omitzero"`
}
