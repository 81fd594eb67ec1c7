// SPDX-License-Identifier: Apache-2.0

package lifecycletest

import (
	"slices"
	"strings"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
)

// bug plants a fault in the code around the decisions, to show that the simulator finds it.
type bug string

const (
	retentionPrunesItsParent   bug = "retention prunes the timeline that was restored from"
	retentionNeedsABackup      bug = "retention runs only after a backup"
	backupsIgnoreRestores      bug = "backups and restores ignore each other"
	restoreIgnoresPods         bug = "a restore ignores pods that cannot start"
	hibernationIgnoresUpgrades bug = "hibernation ignores upgrades"
	upgradeIgnoresWayBack      bug = "every instance is upgraded"
	restoreHasNoPin            bug = "a restore pins nothing"

	handoverIgnoresTableRestores bug = "a site looks for table restores only before it closes"
)

// permissive is the bug that a cell of the table says Proceed.
func permissive(request, running operation.Kind) bug { return bug(request + " ignores " + running) }

// seenBy hides the operation of a permissive cell from the requests that share a view.
func (w *world) seenBy(running operation.Set, requests ...operation.Kind) operation.Set {
	if request, kind, _ := strings.Cut(string(w.bug), " ignores "); slices.Contains(requests, operation.Kind(request)) {
		return running.Without(operation.Kind(kind))
	}
	return running
}

// action is something that a user does, or a fault.
type action struct {
	name string
	do   func(*world)
}

func setting(key string) func(*world) {
	return func(w *world) {
		w.edit(func(s *mysqlv1.MySQLClusterSpec) { s.MySQL.Config = map[string]string{key: w.id("")} })
	}
}

var userActions = []action{
	{"restore the oldest point", func(w *world) { w.requestRestore(w.own.advertised.From) }},
	{"upgrade", func(w *world) { w.edit(func(s *mysqlv1.MySQLClusterSpec) { s.Version = newVersion }) }},
	{"back up", func(w *world) { w.createBackup(w.id("user-"), "") }},
	{"back up without a Secret", func(w *world) { w.createBackup(w.id("user-"), "").needsSecret = true }},
	{"restore the latest point", func(w *world) { w.requestRestore(time.Time{}) }},
	{"cancel the restore", func(w *world) { w.restore = nil }},
	{"change a setting", setting("good")},
	{"break a setting", setting("bad")},
	{"revert the version", func(w *world) {
		w.edit(func(s *mysqlv1.MySQLClusterSpec) { s.Version = w.cluster.Status.MySQL.Version })
	}},
	{"promote", func(w *world) { w.promote = w.anyMember().name }},
	{"scale", func(w *world) { w.edit(func(s *mysqlv1.MySQLClusterSpec) { s.Replicas = new(1 + w.rng.Int32N(4)) }) }},
	{"change the StorageClass", func(w *world) {
		w.edit(func(s *mysqlv1.MySQLClusterSpec) { s.Storage.StorageClassName = new(w.id("class")) })
	}},
	{"re-clone", func(w *world) {
		if v := w.anyMember().volume; v != nil {
			v.reclone = true
		}
	}},
	{"hibernate", func(w *world) { w.edit(func(s *mysqlv1.MySQLClusterSpec) { s.Hibernate = true }) }},
	{"wake", func(w *world) { w.edit(func(s *mysqlv1.MySQLClusterSpec) { s.Hibernate = false }) }},
	{"restart one", func(w *world) {
		if i := w.anyMember(); i.pod != nil {
			w.restart = rollout.Request{ID: w.id("r"), Instance: i.name, PodUID: i.pod.uid}
		}
	}},
	{"restart all", func(w *world) { w.restart = rollout.Request{ID: w.id("r"), All: true} }},
	{"restore at another site", (*world).openOtherSite},
}

var faults = []action{
	{"a pod is evicted", instanceFault(func(_ *world, i *instance) { i.pod.terminating = true })},
	{"mysqld crashes", instanceFault(func(w *world, i *instance) { i.pod.crashedUntil = w.now.Add(3 * tick) })},
	{"a node is lost", instanceFault(func(_ *world, i *instance) { i.pod.terminating, i.unschedulable = true, true })},
	{"the operator is down", func(w *world) { w.operatorDownUntil = w.now.Add(time.Duration(1+w.rng.IntN(12)) * tick) }},
	{"the Jobs are lost", func(w *world) {
		for _, b := range w.backups {
			if b.job != nil {
				b.job.lost = true
			}
		}
		if w.restoreJob != nil {
			w.restoreJob.failure = "evicted"
		}
	}},
}

func instanceFault(hit func(*world, *instance)) func(*world) {
	return func(w *world) {
		if i := w.anyMember(); i.pod != nil {
			w.notef("it hits %s", i.name)
			hit(w, i)
			w.lastFault, i.disturbed = w.now.Add(1), false
			w.approved = w.approved || i == w.primary() // a failover needs no approval
		}
	}
}

func (w *world) anyMember() *instance { return w.members[w.rng.IntN(w.count())] }

func (w *world) requestRestore(target time.Time) {
	if w.restore == nil {
		w.restore = &restoreRequest{id: w.id("restore-"), target: target}
	}
}

// overlap is an action that was taken while an operation was running.
type overlap struct {
	action string
	during operation.Kind
}

// play runs the scenario of a seed. It reports each overlap to seen.
func play(w *world, seen func(overlap)) {
	w.notef("%d instances, %d read replicas, %+v", w.count(), w.wantedReaders, w.cluster.Spec.UpdateStrategy)
	for n := range 3 + w.rng.IntN(6) {
		if !w.atOnce {
			w.awaitStep()
		}
		w.atOnce = false
		next := w.chooseAction(n == 0)
		for _, running := range w.operations() {
			seen(overlap{next.name, running.Kind})
		}
		if len(w.unfinishedBackups()) > 0 {
			seen(overlap{next.name, operation.Backup})
		}
		if len(w.tableRestores) > 0 {
			seen(overlap{next.name, operation.TableRestore})
		}
		w.notef("> %s", next.name)
		next.do(w)
	}
	seenAll := w.now.Add(2*time.Minute + 6*tick) // by then, the operator is back and has read the spec
	w.runUntil(40*time.Minute, func() bool { return w.now.After(seenAll) && w.unfinished() == "" && w.restore == nil })
	w.checkEnded()
	w.notef("> the faults end")
	w.converge()
}

// chooseAction often begins with one of the two operations that have the most steps.
func (w *world) chooseAction(first bool) action {
	switch {
	case len(w.only) > 0:
		return w.only[w.rng.IntN(len(w.only))]
	case w.remote != nil && w.rng.IntN(2) == 0:
		return connectedActions[w.rng.IntN(len(connectedActions))]
	case first && w.rng.IntN(2) == 0:
		return userActions[w.rng.IntN(2)]
	case w.rng.IntN(5) == 0:
		return faults[w.rng.IntN(len(faults))]
	}
	return userActions[w.rng.IntN(len(userActions))]
}

// awaitStep lets a random number of steps of the running operations pass, so that short steps are hit as often as long
// ones.
func (w *world) awaitStep() {
	position := func() [5]string {
		p := w.progress()
		return [...]string{
			string(w.restoreStatus().Step), string(w.cluster.Status.ScalingStep()), string(p.Phase), string(p.WaitingFor), w.connectedStep(),
		}
	}
	for range []int{0, 1, 1, 2, 3, 4, 6, 9, 14}[w.rng.IntN(9)] {
		before := position()
		if !w.runUntil(2*time.Minute, func() bool { return position() != before }) {
			return
		}
	}
}

func (w *world) runUntil(limit time.Duration, done func() bool) bool {
	for end := w.now.Add(limit); w.err == nil && w.now.Before(end); {
		if w.step(); done() {
			return true
		}
	}
	return false
}

// converge removes the faults. The user then takes only the steps that the status asks for.
func (w *world) converge() {
	for _, i := range w.members {
		i.unschedulable = false
	}
	for _, b := range w.backups {
		b.needsSecret = false
	}
	since := w.now
	w.edit(func(s *mysqlv1.MySQLClusterSpec) { s.Hibernate = false })
	w.own.scheduled = time.Time{}
	if !w.runUntil(90*time.Minute, func() bool { w.followAdvice(); return w.divergence(since) == "" }) {
		var states []string
		for _, i := range w.cluster.Status.Instances {
			states = append(states, i.State+" "+i.Version)
		}
		w.failf("L6: %s; update %q, scaling %q, instances %q", w.divergence(since), w.progress().Message, w.scalingMessage, states)
	}
	w.checkRange(w.own)
}

func (w *world) followAdvice() {
	if w.remote != nil {
		w.remote.cut = false
		w.bringWritesHere()
	}
	switch p := w.progress(); {
	case w.asksForDowngrade():
		w.edit(func(s *mysqlv1.MySQLClusterSpec) { s.Version = w.cluster.Status.MySQL.Version })
	case p.WaitingFor == rollout.WaitPromotion && w.count() > 1:
		w.promote = w.anyMember().name
	case p.WaitingFor == rollout.WaitRestart && w.desired.Spec.MySQL.Config["bad"] != "":
		setting("good")(w) // the mode Manual rolls nothing back
	case (p.WaitingFor == rollout.WaitPromotion || p.WaitingFor == rollout.WaitRestart) && w.rng.IntN(4) == 0:
		w.restart = rollout.Request{ID: w.id("r"), All: true}
	case p.Phase == rollout.PhasePreflightFailed:
		w.backups = slices.DeleteFunc(w.backups, func(b *backup) bool { return b.Status.Phase == mysqlv1.OperationFailed })
	}
	for _, i := range w.members {
		if w.ha().Bootstrapped && w.state(i) == planner.StateQuarantined && i.volume.data.timeline != w.ha().ClusterUID {
			i.volume.reclone = true
		}
	}
}
