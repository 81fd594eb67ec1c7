// SPDX-License-Identifier: Apache-2.0

package scaling

import (
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// Action is the kind of a Step.
type Action string

const (
	// ActionNone means that there is nothing to do now.
	ActionNone Action = ""
	// ActionStore stores Step.State and Step.HA by compare-and-swap.
	ActionStore Action = "Store"
	// ActionDeleteVolume deletes the PVC State.VolumeUID.
	ActionDeleteVolume Action = "DeleteVolume"
	// ActionRetainVolume marks the PVC State.VolumeUID as retained.
	ActionRetainVolume Action = "RetainVolume"
	// ActionReplaceVolume deletes the PVC State.VolumeUID and its pod, and creates a new PVC.
	ActionReplaceVolume Action = "ReplaceVolume"
)

// Reason says what is in progress. The values are reasons of conditions.
type Reason string

// The reasons; see api/v1.
const (
	ReasonScalingIn            Reason = "ScalingIn"
	ReasonReplacingVolumes     Reason = "ReplacingVolumes"
	ReasonStorageChangeRefused Reason = "StorageChangeRefused"
	ReasonHibernating          Reason = "Hibernating"
	ReasonHibernationBlocked   Reason = "HibernationBlocked"
	ReasonHibernated           Reason = "Hibernated"
	ReasonWaking               Reason = "Waking"
)

// Step is the next thing to do. The zero value means that the cluster has its desired instances and volumes.
type Step struct {
	Action Action
	State  State
	// HA, if set, is stored in the same write as State, with the next revision. A planner decision that was made without
	// the new State, such as one that adds the instance to the in-sync set again, can then no longer be stored.
	HA      *planner.HA
	Reason  Reason
	Message string
}

func wait(reason Reason, message string) Step { return Step{Reason: reason, Message: message} }

func store(state State) Step { return Step{Action: ActionStore, State: state} }

// commit stores a state together with a new revision of the HA state. A re-clone of the state's instance is ended,
// because the planner would otherwise wait for it forever.
func (v View) commit(state State) Step {
	step := store(state)
	if !v.Cluster.HA.Bootstrapped {
		return step
	}
	ha := v.Cluster.HA.Clone()
	if state.Instance != "" && ha.Reprovision.Name == state.Instance {
		ha.Reprovision = planner.Member{}
		if ha.Step == stepReprovision {
			ha.Step, ha.StepDeadline = "", time.Time{}
		}
	}
	step.HA = &ha
	return step
}

// Next returns the next step.
func Next(v View) Step {
	step := next(v)
	if step.Action == ActionStore && v.Cluster.HA.ChangeEndsSoon(v.Cluster.Now) {
		// The write would make the planner's compare-and-swap fail while clients are waiting.
		return v.describe()
	}
	if step.Action == ActionStore {
		after := v
		after.State = step.State
		described := after.describe()
		step.Reason, step.Message = described.Reason, described.Message
	}
	return step
}

func next(v View) Step {
	if storage := v.storage(); storage != v.State.Storage && !v.SpecInvalid {
		state := v.State
		state.Storage = storage
		return store(state)
	}
	switch v.State.Phase {
	case Removing:
		return v.remove()
	case Replacing:
		return v.replace()
	case Closing, Stopping, Hibernated, Waking:
		return v.hibernation()
	case Idle, Evacuating, Fencing:
	}
	if v.Hibernate {
		return v.beginHibernation()
	}
	return v.evacuate()
}

// describe returns what is in progress, without an action. It is used while a write is pending.
func (v View) describe() Step {
	if step := next(v); step.Action != ActionStore {
		return wait(step.Reason, step.Message)
	}
	switch {
	case v.State.Phase == Waking:
		return wait(ReasonWaking, "starting the instances")
	case v.State.Hibernates():
		return wait(ReasonHibernating, "stopping the instances")
	case v.count() > v.target() || v.State.Phase == Removing:
		return wait(ReasonScalingIn, "removing instances")
	case v.State.Phase != Idle || v.State.Surge || len(v.toReplace()) > 0:
		return wait(ReasonReplacingVolumes, "replacing volumes")
	}
	return Step{}
}

// Adjust returns the view that the planner must decide on.
func Adjust(v View) planner.View {
	out := v.Cluster
	out.Spec.Replicas, out.Spec.MinInSync = v.count(), v.minInSync()
	if v.State.Phase == Waking {
		return withStartupGrace(out)
	}
	if v.State.Phase == Idle && v.count() == v.target() {
		return out
	}
	return v.withRemovals(out)
}

// withRemovals marks the instances that the planner must fence or move the primary role away from.
func (v View) withRemovals(out planner.View) planner.View {
	stop := v.toStop()
	enough := v.needsNoSurplus()
	out.Instances = slices.Clone(out.Instances)
	for n, i := range out.Instances {
		r, _ := live(i)
		surplus := i.Ordinal >= v.target()
		// An empty instance that is about to be removed is not cloned first, unless the cluster needs it.
		out.Instances[n].FenceWanted = i.FenceWanted || i.Name == stop || surplus && enough && r.State == planner.StateEmpty
		// The primary role must not move to an instance that is removed next.
		out.Instances[n].Leaving = i.Leaving || surplus && stop == v.Cluster.HA.Primary && stop != ""
	}
	return out
}

// needsNoSurplus is false while the scale-in waits for an operation or an update, which may need every instance.
func (v View) needsNoSurplus() bool {
	remaining := v.below(v.target())
	_, enough := v.others(remaining, "")
	return enough && v.Waits.ScaleIn == "" && hasSuccessor(remaining, planner.Instance{})
}

// toStop returns the instance that the planner must fence now, or "". The conditions are checked on every pass, so an
// instance returns to service as soon as another one fails.
func (v View) toStop() string {
	switch v.State.Phase {
	case Removing, Replacing:
		return v.State.Instance
	case Evacuating, Fencing:
		if choice := v.choose(); choice.instance == v.State.Instance {
			return choice.instance
		}
	case Idle, Closing, Stopping, Hibernated, Waking:
	}
	return ""
}

// minInSync returns the minimum that applies now. The default falls from 2 to 1 with the last replica, but not before
// the instance that remains is in sync: a scale-in that cannot proceed must not reduce durability.
func (v View) minInSync() int {
	spec, ha := v.Cluster.Spec, v.Cluster.HA
	waits := slices.ContainsFunc(v.below(spec.Replicas), func(i planner.Instance) bool { return !hasName(ha.InSync, i.Name) })
	if v.DefaultMinInSync && ha.Bootstrapped && v.count() > spec.Replicas && waits {
		const byDefault = 2
		return max(spec.MinInSync, min(ha.MinInSync, byDefault))
	}
	return spec.MinInSync
}
