// SPDX-License-Identifier: Apache-2.0

package rollout

// Action is the kind of a Step.
type Action string

const (
	// ActionNone means that there is nothing to do.
	ActionNone Action = ""
	// ActionRecreate deletes a pod that cannot recover where it is, so that the StatefulSet recreates it.
	ActionRecreate Action = "Recreate"
)

// Reason explains a Step.
type Reason string

const (
	// ReasonCannotStart means that the pod is outdated and cannot start, so the current template may fix it.
	ReasonCannotStart Reason = "CannotStart"
	// ReasonNodeNotReady means that the pod is down on a node that starts no containers.
	ReasonNodeNotReady Reason = "NodeNotReady"
)

// Step is the next thing to do. The zero value does nothing.
type Step struct {
	Action   Action
	Instance string
	Reason   Reason
}

// Next returns the next step. It affects at most one pod.
func Next(v View) Step {
	if v.Paused {
		return Step{}
	}
	return nextRecreate(v)
}
