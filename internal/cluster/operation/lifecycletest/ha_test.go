// SPDX-License-Identifier: Apache-2.0

package lifecycletest

import (
	"cmp"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/wayback"
	"github.com/keelson-dev/mysql-operator/internal/cluster/scaling"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
)

// This file stands in for the planner. It keeps the in-sync set, moves the primary role and clones empty instances,
// each within one tick.

func (w *world) minInSync() int { return min(int(*w.cluster.Spec.Replicas), 2) }

// plannerView returns the view before the adjustments of scaling and of a restore.
func (w *world) plannerView() planner.View {
	v := planner.View{
		Now: w.now, HA: convert.HAToPlanner(*w.ha()), Instances: make([]planner.Instance, 0, maxMembers),
		Spec: planner.Spec{Replicas: int(*w.cluster.Spec.Replicas), MinInSync: w.minInSync()},
	}
	for _, i := range w.existing() {
		out := planner.Instance{Name: i.name, Ordinal: i.ordinal, PVC: i.volume != nil, Pod: i.pod != nil}
		out.Deleting, out.LastResort = i.pod != nil && i.pod.terminating, w.lastResort(i)
		out.Leaving, out.Withheld = i.draining, wayback.WhyWithheld(w.cluster, w.progress(), i.name)
		if state := w.state(i); state == "" {
			out.Silence = w.age(i)
		} else {
			out.Report = planner.Of(w.reportOf(i, state, v.HA))
		}
		v.Instances = append(v.Instances, out)
	}
	return v
}

// lastResort reports whether an instance has another version than the data of the primary.
func (w *world) lastResort(i *instance) bool {
	return i.pod != nil && w.revisions[i.pod.revision].Spec.Version != w.cluster.Status.MySQL.Version
}

// age returns how long the operator has seen the pod of an instance, or its absence.
func (w *world) age(i *instance) time.Duration {
	return min(w.now.Sub(i.changed), w.now.Sub(w.seenSince))
}

func (w *world) count() int {
	existing := max(w.set.replicas, int(resources.Instances(w.cluster)))
	return convert.ScalingToState(w.cluster.Status.Scaling).Count(int(*w.cluster.Spec.Replicas), existing)
}

// existing returns the members that should exist, and those that have a pod or a volume that is not retained.
func (w *world) existing() []*instance {
	count := w.count()
	return slices.DeleteFunc(slices.Clone(w.members[:]), func(i *instance) bool {
		return i.ordinal >= count && i.pod == nil && (i.volume == nil || i.volume.retained)
	})
}

func (w *world) reportOf(i *instance, state planner.State, ha planner.HA) planner.Report {
	r := planner.Report{State: state, Intact: true, BackupLease: w.lendsToBackup(i), Marker: planner.Of(planner.Marker{})}
	d := i.volume.data
	if d == nil {
		return r
	}
	m := planner.Marker{ClusterUID: d.timeline, Incarnation: d.incarnation, Initialized: true, Epoch: ha.Epoch}
	var server planner.Server
	if i.name == ha.Primary {
		m.Role, m.Members, m.WaitFor = planner.RolePrimary, ha.InSync, len(ha.InSync)-1
		m.Drain, m.Open = w.closed, !w.closed
		server.Open, server.Closed = w.serving(), w.closed
	}
	r.Marker, r.GTID = planner.Of(m), planner.Of(planner.GTIDs{Executed: d.executed})
	if state == planner.StateRunning {
		r.Server = planner.Of(server)
	}
	return r
}

// reconcileHA does what the cluster controller does before it writes the child objects.
func (w *world) reconcileHA() {
	view, restoring := w.scalingView(), w.restoreStatus()
	closing := restoring.Step == mysqlv1.RestoreClosing || view.State.Phase == scaling.Closing
	switch {
	case restoring.Step == mysqlv1.RestoreStopping:
		w.closed = true
		return
	case closing && w.ha().Opened && w.runs(w.primary()):
		if w.closed = true; restoring.Step == mysqlv1.RestoreClosing {
			w.cluster.Status.Restore.ClosedGTIDSet = new(w.primary().volume.data.executed.String())
		}
		return
	case view.HoldsPlanner():
		return
	}
	w.closed = false
	adjusted := scaling.Adjust(view)
	if !w.ha().Bootstrapped {
		w.bootstrap(adjusted)
		return
	}
	w.ha().Step, w.ha().MinInSync = "", int32(adjusted.Spec.MinInSync)
	w.choosePrimary(adjusted)
	for _, i := range adjusted.Instances {
		if v := w.member(i.Name).volume; v != nil {
			v.fenced = i.FenceWanted && i.Name != w.ha().Primary
		}
	}
	w.join()
}

// bootstrap runs the real planner, because a restore depends on what it waits for.
func (w *world) bootstrap(view planner.View) {
	if w.bug != restoreIgnoresPods {
		view = convert.WhileLoading(view, w.restoreStatus())
	}
	view.NewUID = w.id("t")
	d := planner.Plan(view)
	w.unavailable = metav1.Condition{Reason: string(d.Reason), Message: strings.Join(d.Because, "; ")}
	if d.Reason == planner.ReasonAdopting {
		w.failf("L4: the restore adopts data that it should replace: %s", d.Because)
	}
	if d.Persist != nil {
		w.cluster.Status.HA = new(convert.HAFromPlanner(*d.Persist))
	}
	for _, o := range d.Orders {
		i, job := w.member(o.Instance), w.restoreJob
		if w.restoreStatus().Source != "" && job.serves() && job.server.CloneGroup() == i.pod.server.CloneGroup() {
			w.beginClone(i, nil, data{timeline: w.ha().ClusterUID, version: job.server, executed: job.plan.Set})
		}
	}
}

func (w *world) choosePrimary(view planner.View) {
	old, progress := w.primary(), w.progress()
	var leaves bool
	var candidates []*instance
	for _, i := range view.Instances {
		switch member := w.member(i.Name); {
		case member == old:
			leaves = i.FenceWanted || i.Leaving || i.Deleting
		case w.runs(member) && w.inSync(member) && !i.FenceWanted && (!i.Leaving || w.returnsTo(member)) && (i.Withheld == "" || !w.runs(old)):
			candidates = append(candidates, member)
		}
	}
	candidates = append(slices.DeleteFunc(slices.Clone(candidates), w.lastResort), candidates...)
	if w.runs(old) {
		w.primaryDownSince = time.Time{}
	} else {
		w.primaryDownSince = cmp.Or(w.primaryDownSince, w.now)
	}
	promote := slices.IndexFunc(candidates, func(i *instance) bool { return i.name == w.promote })
	updates := progress.WaitingFor == rollout.WaitSwitchover && progress.Instance == old.name && progress.Revision == w.desired.Name
	failed := !w.runs(old) && w.now.Sub(w.primaryDownSince) >= view.Spec.FailoverDelay
	switch w.promote = ""; {
	case promote >= 0 && w.serving():
		w.approved = w.approved || w.lastResort(candidates[promote])
		w.setPrimary(candidates[promote])
	case len(candidates) > 0 && (failed || leaves || updates && w.serving()):
		w.setPrimary(candidates[0])
	}
}

func (w *world) setPrimary(i *instance) {
	w.notef("%s becomes the primary", i.name)
	w.checkApproval(i.volume.data.version)
	w.checkReturn(i)
	ha := w.ha()
	ha.Primary, ha.Opened, w.primaryDownSince = i.name, false, time.Time{}
	ha.Epoch++
}

// join makes the running instances the in-sync set, and clones the empty ones.
func (w *world) join() {
	ha, primary := w.ha(), w.primary()
	if !w.runs(primary) {
		return
	}
	before := ha.InSync
	ha.InSync = nil
	for _, i := range w.members {
		if w.runs(i) {
			i.volume.data.executed = primary.volume.data.executed
			ha.InSync = append(ha.InSync, mysqlv1.MemberStatus{Name: i.name, Incarnation: i.volume.data.incarnation})
		}
	}
	ha.Opened = ha.Opened || len(ha.InSync) >= int(ha.MinInSync)
	// Commits wait for a member that is down if too few would remain without it.
	for _, m := range before {
		i := w.member(m.Name)
		if len(ha.InSync) < int(ha.MinInSync) && !w.runs(i) && i.volume != nil && i.volume.data != nil && !i.volume.fenced {
			ha.InSync = append(ha.InSync, m)
		}
	}
	for _, i := range w.members {
		if w.state(i) != planner.StateEmpty || i.volume.fenced {
			continue
		}
		compatible := func(o *instance) bool { return w.runs(o) && o.pod.server.CloneGroup() == i.pod.server.CloneGroup() }
		if at := slices.IndexFunc(w.members[:], compatible); at >= 0 {
			w.beginClone(i, w.members[at], *w.members[at].volume.data)
		}
	}
}
