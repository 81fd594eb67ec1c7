// SPDX-License-Identifier: Apache-2.0

package scaling

import "time"

// Phase is the stored step. Its values are those of status.scaling.step.
type Phase string

const (
	// Idle means that no step is in progress.
	Idle Phase = ""
	// Evacuating waits for an instance to leave the primary role and the in-sync set.
	Evacuating Phase = "Evacuating"
	// Fencing waits for an instance that is not in sync to stop and report what it holds.
	Fencing Phase = "Fencing"
	// Removing deletes the pod of an instance, and deletes or retains its PVC.
	Removing Phase = "Removing"
	// Replacing deletes the pod and the PVC of an instance, and creates a new PVC.
	Replacing Phase = "Replacing"
	// Closing closes the primary and waits for the binlog archive.
	Closing Phase = "Closing"
	// Stopping waits for all pods to stop.
	Stopping Phase = "Stopping"
	// Hibernated lasts until the user wakes the cluster.
	Hibernated Phase = "Hibernated"
	// Waking waits for the instances to start and the primary to open.
	Waking Phase = "Waking"
)

// State is the stored progress. Its fields are those of status.scaling.
type State struct {
	Phase Phase
	Since time.Time
	// Replicas is the number of instances, or 0 if the spec determines it.
	Replicas int
	// Surge is true while the cluster has one instance more than its spec.
	Surge    bool
	Instance string
	// VolumeUID is the only PVC that the step may delete.
	VolumeUID string
	// Retain is why the PVC is not deleted, or empty.
	Retain string
	// Closed is true once ClosedGTIDs holds the executed set of the closed primary.
	Closed      bool
	ClosedGTIDs string
	Storage     Storage
}

// Count returns the number of instances that the cluster has now, which the StatefulSet must run unless it is Stopped.
// existing is the number that the StatefulSet and the in-sync set imply. The count follows a higher spec at once, but
// falls only through the step Removing; otherwise Kubernetes would delete the primary or a member of the in-sync set.
func (s State) Count(spec, existing int) int {
	if s.Phase == Removing || s.Hibernates() {
		return s.Replicas
	}
	return min(maxInstances, max(s.target(spec), s.Replicas, existing))
}

// maxInstances is the API's maximum for spec.replicas.
const maxInstances = 9

// target returns the number of instances that are to remain.
func (s State) target(spec int) int {
	if s.Surge {
		return min(spec+1, maxInstances)
	}
	return spec
}

// Hibernates reports whether the instances are being stopped or are stopped.
func (s State) Hibernates() bool { return s.Phase == Closing || s.Stopped() }

// Stopped reports whether the StatefulSet must run no pods.
func (s State) Stopped() bool { return s.Phase == Stopping || s.Phase == Hibernated }

// enter returns the state at the start of a phase.
func (v View) enter(phase Phase, instance string) State {
	next := State{Phase: phase, Instance: instance, Surge: v.State.Surge, Storage: v.State.Storage}
	if phase != Idle {
		next.Since = v.Cluster.Now
	}
	// The StatefulSet does not record the count while it is scaled to zero or missing.
	if count := v.count(); count > v.target() || next.Hibernates() || phase == Waking || v.Waits.Cutover {
		next.Replicas = count
	}
	return next
}

// elapsed returns the age of the current phase. A start time in the future counts as well, so that an operator whose
// clock is behind does not wait for the whole difference.
func (v View) elapsed() time.Duration { return v.Cluster.Now.Sub(v.State.Since).Abs() }
