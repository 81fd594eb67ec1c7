// SPDX-License-Identifier: Apache-2.0

package v1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// MySQLClusterStatus is what the operator observed and decided.
type MySQLClusterStatus struct {
	// observedGeneration is the generation of the spec this status speaks of.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// phase is a summary of the conditions for people: Pending, Initializing, Running, Degraded, Unavailable or
	// Deleting. Nothing decides from it.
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

	// primary is a copy of ha.primary for people.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Primary",order=2,xDescriptors={"urn:alm:descriptor:com.tectonic.ui:text"}
	Primary string `json:"primary,omitempty"`

	// instances is what each instance says of itself, in order of their numbers.
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=16
	// +optional
	Instances []InstanceStatus `json:"instances,omitempty"`

	// ha is the one thing high-availability decisions are made from. It is written by compare-and-swap only.
	// +optional
	HA *HAStatus `json:"ha,omitempty"`

	// decisions are the last ones that changed ha, the newest at the end. Each is written together with its change.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=10
	// +optional
	Decisions []DecisionStatus `json:"decisions,omitempty"`

	// backup summarizes the backups and the recoverable range.
	// +optional
	Backup *ClusterBackupStatus `json:"backup,omitempty"`

	// restore is the progress of the most recent restore.
	// +optional
	Restore *ClusterRestoreStatus `json:"restore,omitempty"`

	// origin describes the restore that the current data came from.
	// +optional
	Origin *OriginStatus `json:"origin,omitempty"`

	// conditions of the cluster; their contracts are the comments of the ConditionType constants.
	// +listType=map
	// +listMapKey=type
	// +optional
	// +kubebuilder:validation:MaxItems=32
	// +operator-sdk:csv:customresourcedefinitions:type=status,displayName="Conditions",order=5,xDescriptors={"urn:alm:descriptor:io.kubernetes.conditions"}
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// DecisionStatus is one decision, and what it was made from.
type DecisionStatus struct {
	// time of the decision.
	// +optional
	Time metav1.MicroTime `json:"time,omitzero"`

	// reason in one word, as in the conditions.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Reason string `json:"reason,omitempty"`

	// because are the facts that led to it.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=512
	// +optional
	Because []string `json:"because,omitempty"`

	// epoch from then on.
	// +optional
	Epoch int64 `json:"epoch,omitempty"`

	// primary of record from then on.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Primary string `json:"primary,omitempty"`

	// instances are what each of them had said, and why one was not chosen.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +optional
	Instances []DecisionInstanceStatus `json:"instances,omitempty"`
}

// DecisionInstanceStatus is what one instance was to a decision.
type DecisionInstanceStatus struct {
	// name of the instance.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Name string `json:"name,omitempty"`

	// said is its state, and the GTIDs that it held: all of them for the primary of record, and for the others what they
	// lacked ("-<set>") and what only they had ("+<set>"), or "=" for the same.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Said string `json:"said,omitempty"`

	// refused says why it was not used.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	Refused string `json:"refused,omitempty"`
}

// InstanceStatus is what is known of one instance.
type InstanceStatus struct {
	// name of the instance and its pod.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Name string `json:"name,omitempty"`

	// role is primary, replica or empty while it has none.
	// +kubebuilder:validation:MaxLength=16
	// +optional
	Role string `json:"role,omitempty"`

	// inSync says that every acknowledged write is on this instance.
	// +optional
	InSync bool `json:"inSync,omitempty"`

	// ready is the readiness of its pod.
	// +optional
	Ready bool `json:"ready,omitempty"`

	// state is what the instance manager reports, for example Running, Cloning or Offline; Unreachable when it
	// does not answer.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	State string `json:"state,omitempty"`

	// version of mysqld that runs there.
	// +kubebuilder:validation:MaxLength=32
	// +optional
	Version string `json:"version,omitempty"`

	// node it runs on; while it has no pod, the one on which it ran last.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Node string `json:"node,omitempty"`

	// gtid is the executed GTID set of the primary, and for a replica what it lacks ("-<set>") and what only it
	// has ("+<set>"), or "=" for the same; cut at 512 characters. Updated when something else changes.
	// +kubebuilder:validation:MaxLength=512
	// +optional
	GTID string `json:"gtid,omitempty"`

	// why it is not as it should be, in one sentence.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Why string `json:"why,omitempty"`

	// reasons lists problems of the instance in machine-readable form: SeriesRefused if its image has another MySQL
	// series than its data, and VolumeClaimDeleted if its PVC will be removed with its pod.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:items:MaxLength=64
	// +optional
	Reasons []string `json:"reasons,omitempty"`
}

// MemberStatus is one member of the in-sync set.
type MemberStatus struct {
	// name of the instance.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Name string `json:"name,omitempty"`

	// incarnation is the random id of its data; another incarnation of the same name is not a member.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Incarnation string `json:"incarnation,omitempty"`
}

// HAStatus is the persisted state of the high-availability protocol. Each write raises revision.
type HAStatus struct {
	// clusterUID is random, made at bootstrap, and stored with the data of each instance.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	ClusterUID string `json:"clusterUID,omitempty"`

	// bootstrapping is the instance that was told to make the first datadir.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Bootstrapping string `json:"bootstrapping,omitempty"`

	// bootstrapped is true once data exists anywhere: from then on nothing is initialised from scratch again.
	// +optional
	Bootstrapped bool `json:"bootstrapped,omitempty"`

	// epoch rises by one each time the primary may change.
	// +optional
	Epoch int64 `json:"epoch,omitempty"`

	// revision rises by one with every write of this structure.
	// +optional
	Revision int64 `json:"revision,omitempty"`

	// primary of record.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Primary string `json:"primary,omitempty"`

	// inSync is the set of which every member holds every acknowledged write.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +optional
	InSync []MemberStatus `json:"inSync,omitempty"`

	// joining are replicas that commits wait for and that do not count as in sync yet.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +optional
	Joining []MemberStatus `json:"joining,omitempty"`

	// minInSync is the bound that was in force when inSync was last written.
	// +optional
	MinInSync int32 `json:"minInSync,omitempty"`

	// opened is true once the primary of this epoch was let open.
	// +optional
	Opened bool `json:"opened,omitempty"`

	// step is the orchestrated step under way, empty when there is none.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Step string `json:"step,omitempty"`

	// stepDeadline is when the step is given up.
	// +optional
	StepDeadline *metav1.MicroTime `json:"stepDeadline,omitempty"`

	// target is the instance that a switchover under way makes the primary.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Target string `json:"target,omitempty"`

	// restUntil is until when some changes of the primary are not begun.
	// +optional
	RestUntil *metav1.MicroTime `json:"restUntil,omitempty"`

	// restCause says what waits until restUntil. Switchover (one was given up): the relief of a primary that is cordoned or to be fenced.
	// Hang (a primary was replaced for one): the same, and the next primary may hang for longer. Shutdown (a primary whose pod is to end could not
	// be relieved): every relief. Election (one came to nothing): every relief, and the next election. Empty counts as all of them.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	RestCause string `json:"restCause,omitempty"`

	// resting are instances that were left out for being slow, and do not join before a time.
	// +listType=map
	// +listMapKey=instance
	// +kubebuilder:validation:MaxItems=16
	// +optional
	Resting []RestStatus `json:"resting,omitempty"`

	// reprovision is the incarnation that may be replaced by a clone, while that is under way.
	// +optional
	Reprovision *MemberStatus `json:"reprovision,omitzero"`

	// discarded are GTIDs that were never acknowledged and were cut.
	// +kubebuilder:validation:MaxLength=65536
	// +optional
	Discarded string `json:"discarded,omitempty"`

	// watermark are GTIDs that the open primary had executed: an instance that lacks some was restored from an older copy.
	// +kubebuilder:validation:MaxLength=65536
	// +optional
	Watermark string `json:"watermark,omitempty"`

	// kept are instances that were passed over when a loss of data was accepted. They may hold acknowledged writes that nobody else
	// has, so only a person may replace their data. Incarnation "*" is any: it was not known.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +optional
	Kept []MemberStatus `json:"kept,omitempty"`

	// answered is the ID of the last request that was carried out or refused.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Answered string `json:"answered,omitempty"`
}

// RestStatus keeps an instance out of the in-sync set for a while.
type RestStatus struct {
	// instance that rests.
	// +kubebuilder:validation:MaxLength=64
	// +required
	Instance string `json:"instance,omitempty"`

	// until is when it may join again.
	// +required
	Until metav1.MicroTime `json:"until,omitzero"`
}
