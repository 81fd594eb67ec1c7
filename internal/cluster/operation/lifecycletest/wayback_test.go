// SPDX-License-Identifier: Apache-2.0

package lifecycletest

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/upgrade"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/wayback"
)

// This file has the scenarios that begin with a way back, and the invariant L9.

// harmlessActions must not end a way back, except by a return.
var harmlessActions = []action{
	{"drain a node", func(w *world) { w.anyMember().draining = true }},
	{"the primary fails", func(w *world) {
		if i := w.primary(); i.pod != nil {
			i.pod.crashedUntil, i.disturbed, w.lastFault, w.approved = w.now.Add(3*tick), false, w.now.Add(1), true
		}
	}},
	{"return", func(w *world) {
		if w.cluster.Status.WayBack().Series != "" { // admission requires it
			w.edit(func(s *mysqlv1.MySQLClusterSpec) { s.Version = oldVersion })
		}
	}},
}

var endingActions = []action{
	{"end the way back", func(w *world) {
		w.edit(func(s *mysqlv1.MySQLClusterSpec) { s.UpdateStrategy.WayBack = &metav1.Duration{} })
	}},
	{"shorten the way back", func(w *world) {
		w.edit(func(s *mysqlv1.MySQLClusterSpec) {
			s.UpdateStrategy.WayBack = &metav1.Duration{Duration: 10 * time.Minute}
		})
	}},
	{"use a new feature", func(w *world) {
		for _, i := range w.members {
			if w.runs(i) && w.serving() && w.primary().pod.server.Upgrades(i.pod.server) {
				i.volume.data.broken, w.lastFault = true, w.now.Add(1)
			}
		}
	}},
}

// newUpgradedWorld returns a cluster whose primary has just been upgraded. For even seeds, its way back must last.
func newUpgradedWorld(seed uint64, planted bug) *world {
	w := newWorld(seed, planted)
	w.edit(func(s *mysqlv1.MySQLClusterSpec) { s.Replicas = new(3 + w.rng.Int32N(2)) })
	w.runUntil(time.Hour, func() bool { return w.membersAreHealthy() && len(w.ha().InSync) == int(*w.cluster.Spec.Replicas) })
	w.edit(func(s *mysqlv1.MySQLClusterSpec) { s.Version = newVersion })
	if !w.runUntil(time.Hour, func() bool { w.followAdvice(); return w.progress().WayBack.Exists() }) {
		w.failf("L9: the upgrade leaves no way back: %+v", w.progress())
	}
	w.only = slices.Concat(harmlessActions, harmlessActions, faults, userActions)
	if w.keepsWayBack = seed%2 == 0; w.keepsWayBack {
		ending := []string{"restore the oldest point", "restore the latest point", "scale", "change the StorageClass", "re-clone"}
		w.only = slices.DeleteFunc(w.only, func(a action) bool { return slices.Contains(ending, a.name) })
	} else {
		w.only = append(w.only, endingActions...)
	}
	return w
}

func (w *world) wayBackView() wayback.View {
	v := wayback.View{Cluster: w.cluster, Progress: w.progress(), Versions: w.observedVersions(), Now: w.now}
	if pod := w.primary().pod; pod != nil {
		v.PrimaryRevision = pod.revision
	}
	return v
}

func (w *world) versionView() upgrade.View {
	if w.bug == upgradeIgnoresWayBack {
		return w.observedVersions()
	}
	return wayback.Protect(w.wayBackView())
}

// evict plays kubectl drain and the PodDisruptionBudget.
func (w *world) evict() {
	for _, i := range w.members {
		if i.draining = i.draining && i.pod != nil; i.draining && i != w.primary() && w.membersAreHealthy() {
			w.notef("%s is evicted", i.name)
			i.pod.terminating, i.draining, w.lastFault = true, false, w.now.Add(1)
		}
	}
}

// checkWayBack runs before a change of the progress is stored.
func (w *world) checkWayBack(next rollout.WayBack) {
	if was := w.progress().WayBack; w.keepsWayBack && was.Exists() && !next.Exists() && !next.Returned {
		w.failf("L9: the way back ends, because %s", next.Ended)
	}
}

// checkOffer runs when the status is written.
func (w *world) checkOffer() {
	reason, _ := wayback.Describe(w.wayBackView())
	if i := w.member(w.progress().WayBack.Instance); reason == mysqlv1.ReasonWayBackKept && w.serving() &&
		(i.volume.data.version.String() != oldVersion || !i.volume.data.executed.Equal(w.primary().volume.data.executed)) {
		w.failf("L9: the way back is offered, but %s has %+v", i.name, i.volume.data)
	}
}

// checkReturn runs when the primary role moves to another instance.
func (w *world) checkReturn(to *instance) {
	old := w.primary()
	if to.name == w.progress().WayBack.Instance && w.lastResort(to) && w.runs(old) && w.cluster.Spec.Version != oldVersion {
		w.failf("L9: a switchover to %s undoes the upgrade unasked", to.name)
	}
}

// returnsTo reports whether a promotion request names an instance, which the planner grants also on a cordoned node.
func (w *world) returnsTo(i *instance) bool {
	return wayback.IsRequested(w.cluster) && i.name == w.progress().WayBack.Instance
}
