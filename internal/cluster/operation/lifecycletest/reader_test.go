// SPDX-License-Identifier: Apache-2.0

package lifecycletest

import (
	"slices"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/readreplica"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
)

// This file drives package readreplica for the one read replica that a cluster may have.

func (w *world) readerRollout() readreplica.Rollout {
	p := w.progress()
	automatic := w.cluster.Spec.UpdateStrategy.Mode != mysqlv1.UpdateManual || p.Requested
	return readreplica.Rollout{
		Progress: p, Replicas: w.cluster.Status.ReadReplicas,
		PrimaryIsCanary: w.wantedReaders > 0 && w.count() == 1 && automatic && revision.ChangesImage(w.cluster),
	}
}

func (w *world) membersAreHealthy() bool {
	return w.ha().Opened && !slices.ContainsFunc(w.existing(), func(i *instance) bool { return !w.ready(i) || !w.inSync(i) })
}

func (w *world) readerView() readreplica.View {
	i, primary, target := w.reader, w.primary(), w.readerRollout().Target()
	running := w.seenBy(w.operations(), operation.ReadReplicaUpdate)
	view := readreplica.View{
		Now: w.now, Desired: w.wantedReaders, MaxLag: time.Minute, Open: w.serving(), Stopped: running.WhyStopped(),
		Primary: readreplica.Member{Name: primary.name, MayDonate: w.ready(primary)},
		Update: readreplica.Update{
			Target: target, TemplateReady: w.readerSet.revision == target, MayRestart: true, Timeout: updateTimeout,
			MayBegin: w.membersAreHealthy() && !running.Ask(operation.ReadReplicaUpdate).Blocks(),
		},
	}
	for _, m := range w.members {
		if m == primary && m.pod != nil {
			view.Primary.Version = m.pod.server
		} else if w.runs(m) && w.inSync(m) {
			view.Members = append(view.Members, readreplica.Member{Name: m.name, Version: m.pod.server, MayDonate: true})
		}
	}
	r := readreplica.Replica{Name: i.name, PVC: i.volume != nil, PVCTerminating: i.volume != nil && i.volume.terminating}
	if stored := w.cluster.Status.ReadReplicas; len(stored) > 0 {
		r.Stored = stored[0]
	}
	if i.pod != nil {
		r.Pod = readreplica.Pod{Exists: true, Scheduled: true, Terminating: i.pod.terminating, Selected: r.Stored.Serving, Revision: i.pod.revision}
	}
	if state := w.state(i); state != "" {
		r.Report = &readreplica.Report{
			Server: i.pod.server, Empty: state == planner.StateEmpty, Cloning: state == planner.StateCloning,
			Down: state == planner.StateDown || state == planner.StateQuarantined, Ready: w.ready(i),
			Ordered: true, Source: primary.name,
		}
		if d := i.volume.data; d != nil {
			r.Report.Initialized, r.Report.Data = true, d.version
			if d.timeline != w.ha().ClusterUID {
				r.Report.Unusable = "its data predates a restore"
			}
		}
	}
	view.Replicas = []readreplica.Replica{r}
	return view
}

func (w *world) reconcileReader() {
	if w.wantedReaders == 0 {
		return
	}
	view, i := w.readerView(), w.reader
	decided := readreplica.Next(view)
	w.storeReaders(decided.Statuses())
	w.readerSet = statefulSet{replicas: int(decided.Pods), revision: view.Update.Target, replaces: w.set.replaces}
	switch d := decided.Decisions[0]; d.Action {
	case readreplica.ActionClone:
		w.beginClone(i, w.member(d.From), *w.member(d.From).volume.data)
	case readreplica.ActionUpgrade:
		w.checkReaderUpgrade()
		i.volume.data.version = i.pod.server
	case readreplica.ActionDiscard:
		i.volume.data = nil
	case readreplica.ActionDeletePod:
		w.notef("%s: deletion of its pod", i.name)
		// One that does not work is recreated out of turn.
		if i.disturbed = false; d.State == mysqlv1.ReadReplicaUpdating && w.ready(i) {
			w.disturb(i, "the update of a read replica")
		}
		i.pod.terminating = true
	case readreplica.ActionDeletePVC:
		i.volume.terminating = true
	case readreplica.ActionNone, readreplica.ActionCreatePVC, readreplica.ActionFollow, readreplica.ActionApply:
	}
}

func (w *world) storeReaders(next []mysqlv1.ReadReplicaStatus) {
	if readreplica.Updating(w.cluster.Status.ReadReplicas, w.now) == "" && readreplica.Updating(next, w.now) != "" && w.ready(w.reader) {
		w.checkNoCutover(operation.ReadReplicaUpdate)
	}
	w.cluster.Status.ReadReplicas = next
}
