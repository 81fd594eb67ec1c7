// SPDX-License-Identifier: Apache-2.0

package scaling

import "fmt"

// chooseRemoval selects the instance with the highest ordinal, which is the only one that a StatefulSet can remove. If
// the primary is among the surplus instances, its role is moved first, so that the whole scale-in needs one switchover.
func (v View) chooseRemoval() choice {
	all, remaining := v.below(v.count()), v.below(v.target())
	prefix := fmt.Sprintf("scaling in to %d: ", v.target())
	if len(all) == 0 || !v.Cluster.HA.Bootstrapped {
		return choice{reason: ReasonScalingIn, message: prefix + "waiting for the cluster to initialize or adopt its data"}
	}
	last := all[len(all)-1]
	i, what := last, "removing "+last.Name
	if primary := v.instance(v.Cluster.HA.Primary); primary.Ordinal >= v.target() && hasName(v.Cluster.HA.InSync, last.Name) {
		i, what = primary, "moving the primary role from "+primary.Name
	}
	if why := v.whyNeeded(i, remaining); why != "" {
		return choice{reason: ReasonScalingIn, message: prefix + why}
	}
	return choice{instance: i.Name, reason: ReasonScalingIn, message: prefix + what}
}

// beginRemoval commits to removing a fenced instance. Until this write, raising spec.replicas returns it to service.
func (v View) beginRemoval(c choice) Step {
	retain, final := v.inspect(v.instance(c.instance))
	switch {
	case !v.released(c.instance):
		return wait(c.reason, c.message+": waiting for a writable primary that does not depend on it")
	case !final:
		return wait(c.reason, c.message+": "+retain)
	}
	state := v.enter(Removing, c.instance)
	state.Replicas, state.VolumeUID, state.Retain = v.count()-1, v.Volumes[c.instance].UID, retain
	return v.commit(state)
}

// remove waits for the StatefulSet controller to delete the pod, and then deletes or retains the PVC. The count cannot
// rise before that, so a new instance with the same ordinal never starts on a PVC that is about to be deleted.
func (v View) remove() Step {
	name := v.State.Instance
	volume := v.Volumes[name]
	prefix := fmt.Sprintf("scaling in to %d: removing %s: ", min(v.target(), v.State.Replicas), name)
	switch settled := v.volumeSettled(); {
	case !settled && v.mustCancelRemoval():
		state := v.enter(Idle, "")
		state.Replicas = v.State.Replicas + 1
		return store(state)
	case !v.SetScaledIn || v.instance(name).Pod && !v.StuckPods[name]:
		return wait(ReasonScalingIn, prefix+"waiting for its pod to stop")
	case settled:
		return store(v.enter(Idle, ""))
	case v.State.Retain != "" || volume.UID != v.State.VolumeUID:
		return Step{Action: ActionRetainVolume, Reason: ReasonScalingIn, Message: prefix + "retaining its PVC"}
	case !v.released(name):
		return wait(ReasonScalingIn, prefix+"its PVC is deleted when the primary accepts writes; raise spec.replicas to keep it")
	}
	return Step{Action: ActionDeleteVolume, Reason: ReasonScalingIn, Message: prefix + "deleting its PVC"}
}

// volumeSettled reports whether the PVC of the removed instance needs no further action.
func (v View) volumeSettled() bool {
	volume := v.Volumes[v.State.Instance]
	return volume.UID == "" || volume.Terminating || volume.Retained
}

// mustCancelRemoval reports whether the instance must return with its PVC: the HA state was replaced, or the cluster
// has no writable primary and the user wants the instance back or the cluster stopped.
func (v View) mustCancelRemoval() bool {
	wanted := v.target() > v.State.Replicas || v.Hibernate
	return !v.Cluster.HA.Bootstrapped || v.listed(v.State.Instance) || wanted && !v.serving()
}
