// SPDX-License-Identifier: Apache-2.0

package rollout

// Action is the kind of a Step.
type Action string

const (
	// ActionNone means that there is nothing to do.
	ActionNone Action = ""
	// ActionRecreate deletes a pod that cannot recover where it is, so that the StatefulSet recreates it.
	ActionRecreate Action = "Recreate"
	// ActionRestart deletes the pod that the request names.
	ActionRestart Action = "Restart"
	// ActionStore stores the progress of an update.
	ActionStore Action = "Store"
	// ActionUpdate deletes a pod, so that it is recreated with the goal of the update.
	ActionUpdate Action = "Update"
	// ActionApply applies the goal of the update to a running instance.
	ActionApply Action = "Apply"
	// ActionComplete removes a request that has been executed or stored.
	ActionComplete Action = "Complete"
	// ActionRefuse removes a request without executing it.
	ActionRefuse Action = "Refuse"
)

// Reason explains a Step.
type Reason string

// Reasons for deleting a pod.
const (
	// ReasonCannotStart means that the pod is outdated and cannot start, so the current template may fix it.
	ReasonCannotStart Reason = "CannotStart"
	// ReasonNodeNotReady means that the pod is down on a node that starts no containers.
	ReasonNodeNotReady Reason = "NodeNotReady"
	// ReasonWayBack means that the instance of a way back needs a pod of another series.
	ReasonWayBack Reason = "WayBack"
	// ReasonRequested means that the user requested the restart.
	ReasonRequested Reason = "Requested"
	// ReasonUpdate means that the instance is the current one of a rolling update.
	ReasonUpdate Reason = "Update"
)

// Reasons for refusing a request.
const (
	// ReasonInvalidRequest means that the request names an unknown instance or no pod UID.
	ReasonInvalidRequest Reason = "InvalidRequest"
	// ReasonExpired means that the request has no time, or that its time is not within RequestLifetime.
	ReasonExpired Reason = "Expired"
	// ReasonFenced means that the instance is fenced, and would stay fenced in a new pod.
	ReasonFenced Reason = "Fenced"
	// ReasonNoReplicaInSync means that the instance is the primary and no replica could take over.
	ReasonNoReplicaInSync Reason = "NoReplicaInSync"
	// ReasonOtherFenced means that another instance is fenced.
	ReasonOtherFenced Reason = "OtherFenced"
	// ReasonOtherUnavailable means that another instance is not Ready or not in sync.
	ReasonOtherUnavailable Reason = "OtherUnavailable"
	// ReasonNoPod means that the instance has no pod, or that its pod is already terminating.
	ReasonNoPod Reason = "NoPod"
	// ReasonBusy means that the state of the cluster, for example another operation, does not allow a restart.
	ReasonBusy Reason = "Busy"
)

// Step is the next thing to do. The zero value does nothing.
type Step struct {
	Action   Action
	Instance string
	Reason   Reason
	// Blocker is the instance that causes a refusal, which may be Instance itself.
	Blocker string
	// Message explains a refusal to the user.
	Message string
	// Progress is what ActionStore stores.
	Progress *Progress
}

// Next returns the next step. It affects at most one pod.
func Next(v View) Step {
	if v.Paused {
		return Step{}
	}
	switch step := nextUpdate(v); {
	case step.Action != ActionNone:
		return step
	case v.Request.All:
		return answerRestartAll(v)
	case v.Request.ID != "":
		return nextRequested(v)
	}
	return nextRecreate(v)
}
