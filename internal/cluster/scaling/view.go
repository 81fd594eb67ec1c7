// SPDX-License-Identifier: Apache-2.0

package scaling

import (
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// View is the complete input of a decision.
type View struct {
	// Cluster is the planner's view before Adjust. Its Spec has the user's replicas and minInSync.
	Cluster planner.View
	State   State
	// DefaultMinInSync is true if the user has not set minInSync.
	DefaultMinInSync bool
	// Hibernate is spec.hibernate.
	Hibernate bool
	// SitePending is true while a waking site has yet to store that it must not accept writes.
	SitePending bool
	// Storage has the Size, Class and Generation of the spec.
	Storage Storage
	// ClassMissing is true if the StorageClass of the spec is known not to exist.
	ClassMissing bool

	// Existing is the argument of State.Count.
	Existing int
	// SetScaledIn is true if the StatefulSet controller has observed a replica count of at most State.Replicas.
	SetScaledIn bool
	// Volumes holds the PVCs by instance.
	Volumes map[string]Volume
	// StuckPods holds the instances whose pod is still terminating long after its grace period.
	StuckPods map[string]bool

	// SpecInvalid is true if the spec fails validation, so the StatefulSet is not written.
	SpecInvalid bool
	// Waits holds what other operations keep from beginning.
	Waits Waits
	// ArchivePending is true if the cluster has a binlog archive that is not known to contain State.ClosedGTIDs.
	ArchivePending bool
}

// Waits holds the answers of package operation. An empty message lets the step begin.
type Waits struct {
	ScaleIn, Replacement, Reclone, Hibernation string
	// Cutover is true while a restore stops the pods and resets the in-sync set.
	Cutover bool
}

// Volume is the PVC of an instance. The zero value means that there is none.
type Volume struct {
	UID         string
	Terminating bool
	Class       string
	// Size is the requested size, and Used the usage that the instance reports, or 0.
	Size, Used int64
	// Generation is the Storage.Generation for which the operator created the PVC, or 0.
	Generation int64
	// Reclone is true if a new volume was requested for the instance.
	Reclone bool
	// Retained is true if the PVC is marked as retained by a scale-in.
	Retained bool
	// Unconfirmed is true if the operator did not create the PVC and has not found the cluster's data on it.
	Unconfirmed bool
	// Superseded is true if it holds data that an earlier, completed in-place restore of this cluster has replaced.
	Superseded bool
	// UpgradeFailed is true if its data cannot be upgraded to the version that the primary already runs.
	UpgradeFailed bool
	// OnlyCopy is the instance's message about discarded transactions that only this volume holds, or "".
	OnlyCopy string
}

func (v View) count() int  { return v.State.Count(v.Cluster.Spec.Replicas, v.Existing) }
func (v View) target() int { return v.State.target(v.Cluster.Spec.Replicas) }

// requiredCopies returns how many instances must be in sync for the desired spec to accept writes.
func (v View) requiredCopies() int {
	if v.Cluster.Spec.Preferred {
		return 1
	}
	return max(1, v.Cluster.Spec.MinInSync)
}

// instance returns the named instance, or the zero value.
func (v View) instance(name string) planner.Instance {
	for _, i := range v.Cluster.Instances {
		if i.Name == name {
			return i
		}
	}
	return planner.Instance{}
}

// below returns the instances whose ordinal is less than n.
func (v View) below(n int) []planner.Instance {
	return slices.DeleteFunc(slices.Clone(v.Cluster.Instances), func(i planner.Instance) bool { return i.Ordinal >= n })
}

// live returns the instance's report. It is the zero value if the instance is unreachable.
func live(i planner.Instance) (planner.Report, bool) {
	if r, known := i.Report.Get(); known && i.Silence <= planner.FailureThreshold {
		return r, true
	}
	return planner.Report{}, false
}

// member returns the instance's name and the incarnation that it reports.
func member(i planner.Instance) planner.Member {
	r, _ := live(i)
	m, _ := r.Marker.Get()
	return planner.Member{Name: i.Name, Incarnation: m.Incarnation}
}

func hasName(list []planner.Member, name string) bool {
	return slices.ContainsFunc(list, func(m planner.Member) bool { return m.Name == name })
}

// listed reports whether the stored state makes commits wait for an instance.
func (v View) listed(name string) bool {
	return hasName(v.Cluster.HA.InSync, name) || hasName(v.Cluster.HA.Joining, name)
}

// healthy reports whether an instance holds every acknowledged write and is expected to keep it.
func (v View) healthy(i planner.Instance) bool {
	r, _ := live(i)
	s, _ := r.Server.Get()
	leaves := r.StopRequested || i.Deleting || i.FenceWanted || v.Volumes[i.Name].Terminating
	works := r.State == planner.StateRunning && r.Intact && r.Hang.Kind == planner.HangNone && s.ApplierError == ""
	return works && !leaves && !s.NeedsClone && slices.Contains(v.Cluster.HA.InSync, member(i))
}

// stepReprovision is the planner's step for a re-clone, during which the primary keeps serving.
const stepReprovision = "Reprovision"

// serving reports whether the primary of record accepts writes and no primary change is in progress.
func (v View) serving() bool {
	ha := v.Cluster.HA
	r, _ := live(v.instance(ha.Primary))
	s, _ := r.Server.Get()
	m, _ := r.Marker.Get()
	return ha.Opened && (ha.Step == "" || ha.Step == stepReprovision) && s.Open && m.Epoch == ha.Epoch &&
		r.Hang.Kind == planner.HangNone
}

// released reports whether the serving primary has stopped waiting for an instance. Until it has lowered its count,
// commits may still need the instance's acknowledgement.
func (v View) released(name string) bool {
	r, _ := live(v.instance(v.Cluster.HA.Primary))
	m, _ := r.Marker.Get()
	return v.serving() && !v.listed(name) && !hasName(m.Members, name) && m.WaitFor == len(m.Members)-1
}
