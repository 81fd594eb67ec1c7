// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/lanes"
)

const (
	// priorityBlocked is the queue priority of a cluster whose primary fails or changes. Routine work has 0 or less.
	priorityBlocked = priorityUrgent + 1
	// priorityUrgent is that of a cluster whose replica fails, stops or joins.
	priorityUrgent = lanes.Urgent
	// prioritySuspect is that of a cluster with a member that stays silent. The planner acts only when another member
	// reports the effect, which raises the priority.
	prioritySuspect = 2
	// priorityResumed lets a reconcile that has yielded continue before the backlog. It also applies to the first
	// one, because the operator sees no failure until it has connected to the instances.
	priorityResumed = 1
	// checkInterval is the shortest time between two progress checks of a cluster. It is short enough for a missed
	// heartbeat to be noticed before the failure threshold.
	checkInterval = time.Second
	// steadyInterval is the longest time for which progress checks replace the reconciles of a cluster.
	steadyInterval = time.Minute
)

// triage remembers from the last reconcile of each cluster how much attention it needs (ADR 0057).
type triage struct {
	mu       sync.Mutex
	clusters map[types.NamespacedName]attention
	// checks is nil unless the reconciler runs in a manager.
	checks checkQueue
	// wake requests a reconcile. It is set together with checks.
	wake func(wakeup)
}

type attention struct {
	// priority is 0, or at least prioritySuspect.
	priority int
	// running is true during a reconcile, and postponed holds the progress that was reported meanwhile.
	running   bool
	postponed *instances.Change
	// yields counts the consecutive reconciles that have yielded.
	yields int
	// steadyUntil is zero if every change must be reconciled.
	steadyUntil time.Time
	checkedAt   time.Time
}

// isNew reports whether the operator has not begun to connect to the cluster's instances.
func (a attention) isNew() bool { return a.checkedAt.IsZero() }

func (t *triage) get(key types.NamespacedName) attention {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.clusters[key]
}

// update changes the entry of a cluster, if it has one.
func (t *triage) update(key types.NamespacedName, change func(*attention)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if a, ok := t.clusters[key]; ok {
		change(&a)
		t.clusters[key] = a
	}
}

// unsettle makes every change of a cluster trigger a reconcile, until one finds the cluster steady.
func (t *triage) unsettle(key types.NamespacedName) {
	t.update(key, func(a *attention) { a.steadyUntil = time.Time{} })
}

// begin notes the start of a reconcile.
func (t *triage) begin(key types.NamespacedName) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.clusters == nil {
		t.clusters = map[types.NamespacedName]attention{}
	}
	a := t.clusters[key]
	a.running, a.steadyUntil = true, time.Time{}
	t.clusters[key] = a
}

// postpone holds back progress until the running reconcile has shown whether the cluster is steady. Otherwise a slow
// reconcile of a busy cluster would always trigger the next one, and an overloaded operator would never recover.
func (t *triage) postpone(key types.NamespacedName, change instances.Change) (postponed bool) {
	t.update(key, func(a *attention) {
		if postponed = a.running && change.Progress; postponed {
			a.postponed = &change
		}
	})
	return postponed
}

// end notes the end of a reconcile, and returns the postponed progress, if any.
func (t *triage) end(key types.NamespacedName) (postponed *instances.Change) {
	t.update(key, func(a *attention) { postponed, a.postponed, a.running = a.postponed, nil, false })
	return postponed
}

// record stores the result of a reconcile.
func (t *triage) record(s *scope, out kube.Outcome) {
	// The planner also asks for a requeue if a heartbeat is a millisecond late.
	done := out.Name() == kube.Done().Name() || out.Err() == nil && out.Reason() == mysqlv1.Reason(planner.ReasonHealthy)
	priority, steady := s.priority(), done && !s.found.fastPath && s.isSteady()
	t.update(client.ObjectKeyFromObject(s.cluster), func(a *attention) {
		a.priority, a.checkedAt = priority, s.now
		if steady {
			a.steadyUntil = s.now.Add(kube.Jitter(steadyInterval))
		}
		if a.yields++; !s.found.yielded {
			a.yields = 0
		}
	})
}

// standBy notes that a standby watches the cluster, and drops what it knew as the leader.
func (t *triage) standBy(key types.NamespacedName, now time.Time) {
	t.begin(key)
	t.update(key, func(a *attention) { *a = attention{checkedAt: now} })
}

func (t *triage) forget(key types.NamespacedName) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.clusters, key)
}

// priority returns the queue priority of a cluster.
func (t *triage) priority(key types.NamespacedName) int {
	a := t.get(key)
	if a.yields > 0 || a.isNew() {
		return max(a.priority, priorityResumed)
	}
	return a.priority
}

// priority rates whether clients may be waiting for the next decision.
func (s *scope) priority() (priority int) {
	switch {
	case !s.ha().Bootstrapped:
		return 0
	case s.changesPrimary():
		return priorityBlocked
	case s.found.fastPath && !s.found.yielded:
		priority = priorityUrgent
	}
	for _, m := range s.ha().InSync {
		priority = max(priority, priorityOf(s.observations[m.Name], s.now))
	}
	return priority
}

// priorityOf returns the priority that one instance gives its cluster.
func priorityOf(o Observation, now time.Time) int {
	aboutPrimary := o.Snapshot.GetMarker().GetRole() == wire.Role_ROLE_PRIMARY || o.Snapshot.GetServer().GetReceiverDownMilliseconds() > 0
	switch {
	case o.ReportsFailure() && aboutPrimary:
		return priorityBlocked
	case o.ReportsFailure():
		return priorityUrgent
	case o.IsFailing(now):
		return prioritySuspect
	}
	return 0
}

// isSteady reports whether the planner has nothing to do, and all instances are well and keep up.
func (s *scope) isSteady() bool {
	d := s.found.decision
	if !s.found.planned || d.Reason != planner.ReasonHealthy || d.Persist != nil || len(d.Orders) > 0 {
		return false
	}
	return !slices.ContainsFunc(s.names(), func(name string) bool {
		o := s.observations[name]
		return s.pods[name] == nil || !o.Snapshot.GetReady() || o.IsFailing(s.now) || isReplica(o.Snapshot) && s.lags(name)
	})
}
