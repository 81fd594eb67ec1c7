// SPDX-License-Identifier: Apache-2.0

package v1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// AutopilotSpec configures automatic scaling and tuning. A job acts only if mode is Auto and its block is present;
// otherwise it recommends. The rest of the spec is the lower bound and is never written.
type AutopilotSpec struct {
	// mode is Recommend (the default), which only reports recommendations, Auto, which lets the configured jobs act, or
	// Off. Leaving Auto keeps the applied values. Removing a job's block returns them to the spec.
	// +optional
	Mode AutopilotMode `json:"mode,omitempty"`

	// window is the period over which a signal must hold, from 10s to 1h. The default is 5m. Verification periods and
	// cooldowns are multiples of it.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('10s') && duration(self) <= duration('1h')",message="window must be between 10s and 1h, for example 5m"
	// +optional
	Window *metav1.Duration `json:"window,omitempty"`

	// reads permits adding read replicas to spec.readReplicas, and removing them again.
	// +optional
	Reads *AutopilotReads `json:"reads,omitzero"`

	// resources permits resizing the instances in place, between spec.resources and a maximum.
	// +optional
	Resources *AutopilotResources `json:"resources,omitzero"`

	// tuning permits changing innodb_redo_log_capacity, unless spec.mysql sets it.
	// +optional
	Tuning *AutopilotTuning `json:"tuning,omitempty"`

	// placement permits a switchover away from a primary whose disk is slow.
	// +optional
	Placement *AutopilotPlacement `json:"placement,omitempty"`

	// guard permits canceling long queries and closing idle transactions that block others.
	// +optional
	Guard *AutopilotGuard `json:"guard,omitzero"`

	// indexes permits Jobs that restore the latest backup and measure indexes on that copy.
	// +optional
	Indexes *AutopilotIndexes `json:"indexes,omitzero"`
}

// AutopilotMode determines whether the autopilot acts.
//
// +kubebuilder:validation:Enum="Off";Recommend;Auto
type AutopilotMode string

const (
	// AutopilotOff neither acts nor recommends.
	AutopilotOff AutopilotMode = "Off"
	// AutopilotRecommend reports recommendations and changes nothing.
	AutopilotRecommend AutopilotMode = "Recommend"
	// AutopilotAuto lets the configured jobs act.
	AutopilotAuto AutopilotMode = "Auto"
)

// AutopilotReads bounds the number of read replicas.
type AutopilotReads struct {
	// maxReplicas is the largest number of read replicas, from 1 to 8. It must be at least spec.readReplicas.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=8
	// +required
	MaxReplicas int32 `json:"maxReplicas,omitempty"`
}

// AutopilotResources bounds the size of the instances.
type AutopilotResources struct {
	// max is the largest size of the mysql container. It bounds the limit, or the request if there is no limit. A
	// resource that it does not name is not resized.
	// +required
	Max AutopilotResourceBounds `json:"max,omitzero"`
}

// AutopilotResourceBounds is the largest size of the mysql container.
//
// +kubebuilder:validation:MinProperties=1
type AutopilotResourceBounds struct {
	// cpu is the most CPU, for example 4. spec.resources must have a CPU request or limit that does not exceed it.
	// +optional
	CPU *resource.Quantity `json:"cpu,omitempty"`

	// memory is the most memory, for example 8Gi. spec.resources must have a memory request or limit that does not
	// exceed it.
	// +optional
	Memory *resource.Quantity `json:"memory,omitempty"`
}

// AutopilotTuning permits tuning InnoDB. It has no settings.
type AutopilotTuning struct{}

// AutopilotPlacement permits a switchover away from a slow disk.
type AutopilotPlacement struct {
	// fasterStorageClass permits replacing every volume with one of this class once all disks have been slow for six
	// windows. Removing or changing the field returns the cluster to spec.storage.storageClassName.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=128
	// +optional
	FasterStorageClass string `json:"fasterStorageClass,omitempty"`
}

// AutopilotGuard configures the query guard.
//
// +kubebuilder:validation:XValidation:rule="has(self.maxQueryTime) || has(self.maxIdleInTransaction)",message="set maxQueryTime, maxIdleInTransaction or both"
type AutopilotGuard struct {
	// users lists up to 32 MySQL user names whose sessions the guard may interrupt.
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=32
	// +kubebuilder:validation:XValidation:rule="self.all(u, !u.startsWith('keelson') && !u.startsWith('mysql.') && u != 'system user' && u != 'event_scheduler')",message="users may not name an account of the operator or of the server"
	// +listType=set
	// +required
	Users []string `json:"users,omitempty"`

	// maxQueryTime is how long a SELECT may run before it is canceled, from 1s to 24h. If it is unset, none is canceled.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s') && duration(self) <= duration('24h')",message="maxQueryTime must be between 1s and 24h, for example 60s"
	// +optional
	MaxQueryTime *metav1.Duration `json:"maxQueryTime,omitempty"`

	// maxIdleInTransaction is how long a transaction that blocks others may be idle before its connection is closed, from
	// 1s to 24h. If it is unset, none is closed.
	// +kubebuilder:validation:XValidation:rule="duration(self) >= duration('1s') && duration(self) <= duration('24h')",message="maxIdleInTransaction must be between 1s and 24h, for example 5m"
	// +optional
	MaxIdleInTransaction *metav1.Duration `json:"maxIdleInTransaction,omitempty"`
}

// AutopilotStatus is what the autopilot has applied, is doing and recommends.
type AutopilotStatus struct {
	// applied holds the values that replace those of the spec.
	// +optional
	Applied AutopilotValues `json:"applied,omitzero"`

	// basis holds the values of the spec that the applied values replace. If the spec no longer matches one, the applied
	// value is dropped.
	// +optional
	Basis AutopilotValues `json:"basis,omitzero"`

	// action is the change that is being applied, verified or reverted.
	// +optional
	Action *AutopilotAction `json:"action,omitempty"`

	// cooldownUntil is the time before which a job starts no action, by job.
	// +kubebuilder:validation:MaxProperties=8
	// +optional
	CooldownUntil map[string]metav1.Time `json:"cooldownUntil,omitempty"`

	// lastActionTime is when each job last finished an action. A job ignores older signals, so that none is acted on
	// twice.
	// +kubebuilder:validation:MaxProperties=8
	// +optional
	LastActionTime map[string]metav1.MicroTime `json:"lastActionTime,omitempty"`

	// guardStopped is true while the query guard is stopped because it has interrupted too many sessions.
	// +optional
	GuardStopped bool `json:"guardStopped,omitempty"`

	// recommendations lists up to ten changes that the autopilot suggests but does not make.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=10
	// +optional
	Recommendations []AutopilotRecommendation `json:"recommendations,omitempty"`

	// history lists the last ten finished actions, oldest first.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=10
	// +optional
	History []AutopilotRecord `json:"history,omitempty"`

	// indexes is the state of the work that spec.autopilot.indexes permits.
	// +optional
	Indexes *IndexesStatus `json:"indexes,omitempty"`
}

// AutopilotValues are values that the autopilot can change. An unset field means that of the spec.
type AutopilotValues struct {
	// readReplicas is the number of read replicas.
	// +optional
	ReadReplicas *int32 `json:"readReplicas,omitempty"`

	// resources are the CPU and memory of the mysql container.
	// +optional
	Resources corev1.ResourceRequirements `json:"resources,omitzero"`

	// memoryHeadroom is the part of the memory that was added after out-of-memory kills. The buffer pool does not use it.
	// +optional
	MemoryHeadroom *resource.Quantity `json:"memoryHeadroom,omitempty"`

	// memoryOnTrial is the part of the memory that the buffer pool does without for a day, before the limit is lowered.
	// +optional
	MemoryOnTrial *resource.Quantity `json:"memoryOnTrial,omitempty"`

	// storageClassName is the StorageClass of the volumes.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	StorageClassName string `json:"storageClassName,omitempty"`

	// settings are MySQL system variables.
	// +kubebuilder:validation:MaxProperties=8
	// +optional
	Settings map[string]string `json:"settings,omitempty"`
}

// AutopilotJob names a job of the autopilot.
//
// +kubebuilder:validation:MaxLength=32
type AutopilotJob string

// The jobs of the autopilot.
const (
	JobReadReplicas AutopilotJob = "ReadReplicas"
	JobCPU          AutopilotJob = "CPU"
	JobMemory       AutopilotJob = "Memory"
	JobTuning       AutopilotJob = "Tuning"
	JobPlacement    AutopilotJob = "Placement"
	JobGuard        AutopilotJob = "Guard"
	JobIndexes      AutopilotJob = "Indexes"
	JobStorage      AutopilotJob = "Storage"
	JobAdvice       AutopilotJob = "Advice"
)

// AutopilotPhase is the stage of an action: Applying, Verifying or Reverting.
//
// +kubebuilder:validation:MaxLength=32
type AutopilotPhase string

// The phases of an action.
const (
	AutopilotApplying  AutopilotPhase = "Applying"
	AutopilotVerifying AutopilotPhase = "Verifying"
	AutopilotReverting AutopilotPhase = "Reverting"
)

// AutopilotResult is the outcome of an action: Kept, Reverted, Inconclusive or Failed.
//
// +kubebuilder:validation:MaxLength=32
type AutopilotResult string

const (
	// AutopilotKept means that the change had the intended effect.
	AutopilotKept AutopilotResult = "Kept"
	// AutopilotReverted means that the change did not help or could not be applied, and was undone.
	AutopilotReverted AutopilotResult = "Reverted"
	// AutopilotInconclusive means that the effect could not be measured. The change stays.
	AutopilotInconclusive AutopilotResult = "Inconclusive"
	// AutopilotFailed means that the action did not succeed and was not undone.
	AutopilotFailed AutopilotResult = "Failed"
)

// AutopilotChange describes a change and why it was made.
type AutopilotChange struct {
	// job is ReadReplicas, CPU, Memory, Tuning, Placement, Guard, Indexes or Storage.
	// +optional
	Job AutopilotJob `json:"job,omitempty"`

	// reason names the rule that caused the change, for example BufferPoolMisses.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Reason string `json:"reason,omitempty"`

	// from is the value before the change: a count, a quantity or an instance name.
	// +kubebuilder:validation:MaxLength=128
	// +optional
	From string `json:"from,omitempty"`

	// to is the value after the change.
	// +kubebuilder:validation:MaxLength=128
	// +optional
	To string `json:"to,omitempty"`

	// evidence is the measurement that caused the change.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Evidence string `json:"evidence,omitempty"`

	// startTime is when the change was decided.
	// +optional
	StartTime metav1.Time `json:"startTime,omitzero"`

	// message is the result of the verification, or why the change was undone.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`
}

// AutopilotAction is a change in progress.
type AutopilotAction struct {
	AutopilotChange `json:",inline"`

	// phase is Applying, Verifying or Reverting.
	// +optional
	Phase AutopilotPhase `json:"phase,omitempty"`

	// before holds the measurements from before the change, with which the verification compares.
	// +kubebuilder:validation:MaxProperties=8
	// +optional
	Before map[string]string `json:"before,omitempty"`

	// deadline is when the phase ends at the latest.
	// +optional
	Deadline metav1.Time `json:"deadline,omitzero"`
}

// AutopilotRecord is a finished action.
type AutopilotRecord struct {
	AutopilotChange `json:",inline"`

	// result is Kept, Reverted, Inconclusive or Failed.
	// +optional
	Result AutopilotResult `json:"result,omitempty"`

	// time is when the action finished.
	// +optional
	Time metav1.Time `json:"time,omitzero"`
}

// AutopilotRecommendation is a change that the autopilot suggests.
type AutopilotRecommendation struct {
	// job is the job that made the recommendation, or Advice for queries and schemas.
	// +optional
	Job AutopilotJob `json:"job,omitempty"`

	// reason names the rule that applies, for example BufferPoolMisses.
	// +kubebuilder:validation:MaxLength=64
	// +optional
	Reason string `json:"reason,omitempty"`

	// subject is the query digest, table or index that the recommendation concerns, if any.
	// +kubebuilder:validation:MaxLength=256
	// +optional
	Subject string `json:"subject,omitempty"`

	// message says what to change.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Message string `json:"message,omitempty"`

	// evidence is the measurement at the time of the recommendation.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Evidence string `json:"evidence,omitempty"`

	// patch is a JSON merge patch for the MySQLCluster that applies the recommendation.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	Patch string `json:"patch,omitempty"`

	// sql is a statement that applies the recommendation.
	// +kubebuilder:validation:MaxLength=1024
	// +optional
	SQL string `json:"sql,omitempty"`

	// time is when the recommendation was first made.
	// +optional
	Time metav1.Time `json:"time,omitzero"`
}
