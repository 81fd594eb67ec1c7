// SPDX-License-Identifier: Apache-2.0

package scaling

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// toReplace returns the instances that need a new volume, in order: those that are not in sync, the replicas from the
// highest ordinal down, and the primary. One that waits for the user does not hold up those that can do without it.
func (v View) toReplace() []planner.Instance {
	outdated := v.Outdated()
	list := slices.DeleteFunc(v.below(v.count()), func(i planner.Instance) bool {
		temporary := i.Ordinal >= v.Cluster.Spec.Replicas && !i.Unbound
		return temporary || !slices.Contains(outdated, i.Name) && !v.needsReclone(i)
	})
	rank := func(i planner.Instance) int {
		out, free := !hasName(v.Cluster.HA.InSync, i.Name), !v.keepsOnlyCopy(i)
		return slices.Index([]bool{
			i.Unbound, i.Name == v.State.Instance, out && free, out, i.Name != v.Cluster.HA.Primary && free, free, true,
		}, true)
	}
	slices.SortFunc(list, func(a, b planner.Instance) int { return cmp.Or(rank(a)-rank(b), b.Ordinal-a.Ordinal) })
	return list
}

// minimumCopies returns how many instances must stay in sync while a volume is replaced: enough to accept writes, and
// two if the cluster has two.
func (v View) minimumCopies() int {
	const redundant = 2
	return max(v.requiredCopies(), min(v.Cluster.Spec.Replicas, redundant))
}

// wantsSurge reports whether the cluster needs a temporary instance, because it cannot spare one of its own.
func (v View) wantsSurge() bool {
	list := slices.DeleteFunc(v.toReplace(), func(i planner.Instance) bool { return v.whyRefused(i) != "" })
	inSync := slices.ContainsFunc(list, func(i planner.Instance) bool { return hasName(v.Cluster.HA.InSync, i.Name) })
	if v.State.Surge {
		return len(list) > 0
	}
	return inSync && !v.SpecInvalid && v.Cluster.Spec.Replicas <= v.minimumCopies() && v.whyUsageUnknown() == ""
}

// whyRefused returns why an instance's volume cannot be replaced until the user acts, or "".
func (v View) whyRefused(i planner.Instance) string {
	switch {
	case v.ClassMissing:
		return fmt.Sprintf("StorageClass %s does not exist; create it or change storage.storageClassName", v.Storage.Class)
	case v.Cluster.Spec.Replicas == maxInstances && v.minimumCopies() == maxInstances:
		return "every instance is required for writes, and no instance can be added; lower replication.minInSync"
	case v.keepsOnlyCopy(i):
		return fmt.Sprintf("the volume of %s is not replaced: %s; copy what you need and delete the files to continue%s",
			i.Name, v.Volumes[i.Name].OnlyCopy, adviceReclone)
	case v.needsReclone(i):
		return ""
	}
	return v.whyTooSmall()
}

// keepsOnlyCopy reports whether a replacement would delete discarded transactions without the user's request. A restore
// is no such request: it replaces the data, and leaves lost+found alone.
func (v View) keepsOnlyCopy(i planner.Instance) bool {
	volume := v.Volumes[i.Name]
	return volume.OnlyCopy != "" && !volume.Reclone && !i.Unbound
}

// whyUsageUnknown returns what to wait for before it is known that the data fits, or "".
func (v View) whyUsageUnknown() string {
	if v.storage().ShrinkFrom > 0 && v.used() == 0 {
		return "waiting for the instances to report their disk usage"
	}
	return ""
}

// chooseReplacement selects the next instance that needs a new volume.
func (v View) chooseReplacement() choice {
	list := v.toReplace()
	if len(list) == 0 {
		return choice{}
	}
	i := list[0]
	if why := v.whyRefused(i); why != "" {
		return choice{reason: ReasonStorageChangeRefused, message: why}
	}
	c := choice{reason: ReasonReplacingVolumes, message: fmt.Sprintf("replacing the volume of %s (%d left)", i.Name, len(list))}
	if why := v.whyUnusable(i); why != "" {
		c.message += ", " + why
	}
	if why := v.whyNotReplaceable(i); why != "" && !i.Unbound {
		c.message += ": " + why
		return c
	}
	c.instance = i.Name
	return c
}

// whyNotReplaceable returns why an instance must keep its volume for now, or "".
func (v View) whyNotReplaceable(i planner.Instance) string {
	all := v.below(v.count())
	switch {
	case !v.Cluster.HA.Bootstrapped:
		return "waiting for the cluster to initialize or adopt its data"
	case i.FenceWanted:
		return "it is fenced; unfence it to continue"
	case hasName(v.Cluster.HA.InSync, i.Name) && len(all) <= v.minimumCopies():
		return cmp.Or(v.whyUsageUnknown(), "waiting for a temporary instance")
	}
	// An instance with errant transactions is not fenced, so that the planner can repair it.
	if r, reachable := live(i); reachable && !v.isDisposable(i) && r.State != planner.StateEmpty && r.State != planner.StateCloning {
		if why := v.whyIrreplaceable(i); why != "" {
			return why + adviceReclone
		}
	}
	return cmp.Or(v.whyUsageUnknown(), v.whyNeeded(i, all))
}

const adviceReclone = "; to discard its data, annotate its PVC with mysql.keelson.dev/reclone=true"

// beginReplacement commits to deleting the volume of a fenced instance. A requested re-clone does not wait for the
// instance to stop, because its mysqld or its pod may be unable to start.
func (v View) beginReplacement(c choice) Step {
	i := v.instance(c.instance)
	why, final := v.inspect(i)
	switch {
	case i.Unbound:
	case !v.released(i.Name):
		return wait(c.reason, c.message+": waiting for a writable primary that does not depend on it")
	case v.isDisposable(i) || why == "":
	case final:
		return wait(ReasonStorageChangeRefused, c.message+": "+why+adviceReclone)
	default:
		return wait(c.reason, c.message+": "+why)
	}
	state := v.enter(Replacing, i.Name)
	state.VolumeUID = v.Volumes[i.Name].UID
	return v.commit(state)
}

// replace exchanges the PVC. The planner then clones the empty instance, and the next volume is replaced only when it
// is in sync.
func (v View) replace() Step {
	name := v.State.Instance
	volume := v.Volumes[name]
	if volume.UID != "" && volume.UID != v.State.VolumeUID || !v.mayReplaceVolume() {
		return store(v.enter(Idle, ""))
	}
	message := "replacing the volume of " + name + ": waiting for its pod and its PVC to be deleted"
	if v.StuckPods[name] {
		message += "; the pod does not stop: check its node"
	}
	return Step{Action: ActionReplaceVolume, Reason: ReasonReplacingVolumes, Message: message}
}

// mayReplaceVolume reports whether the volume is already deleted, holds no data, or is still not needed. If the primary
// has failed since the decision, it may be the last copy.
func (v View) mayReplaceVolume() bool {
	name := v.State.Instance
	volume := v.Volumes[name]
	return volume.UID == "" || volume.Terminating || v.instance(name).Unbound || v.released(name)
}
