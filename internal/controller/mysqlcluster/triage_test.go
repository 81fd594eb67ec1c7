// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/planner"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// recordedChecks records the delay of each progress check.
type recordedChecks struct {
	checkQueue

	delays []time.Duration
}

func (r *recordedChecks) AddAfter(_ types.NamespacedName, delay time.Duration) {
	r.delays = append(r.delays, delay)
}

func TestProgressIsReconciledOnlyIfNeeded(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	checks := &recordedChecks{}
	e.r.triage.checks = checks
	var woken []int
	e.r.triage.wake = func(_ context.Context, w wakeup) { woken = append(woken, w.priority) }
	expect := func(what string, want ...int) {
		t.Helper()
		if !slices.Equal(woken, want) {
			t.Errorf("%s: reconciles have the priorities %v, want %v", what, woken, want)
		}
		woken = nil
	}
	key := instances.Key{Namespace: e.key.Namespace, Cluster: e.key.Name, Instance: "c-0"}
	progress := instances.Change{Key: key, Progress: true}

	e.r.route(t.Context(), progress)
	e.r.checkProgress(t.Context(), e.key)
	e.r.route(t.Context(), progress)
	expect("progress")
	if want := []time.Duration{0, checkInterval}; !slices.Equal(checks.delays, want) {
		t.Errorf("checks are due after %v, want %v", checks.delays, want)
	}
	e.r.route(t.Context(), instances.Change{Key: key})
	expect("a change of state", 0)

	e.r.Plan = func(view planner.View) planner.Decision {
		e.r.route(t.Context(), progress)
		return planner.Plan(view)
	}
	checks.delays = nil
	e.must(e.reconcile())
	e.r.Plan = planner.Plan
	if expect("progress during a reconcile"); len(checks.delays) != 1 {
		t.Errorf("progress during a reconcile led to the checks %v, want one", checks.delays)
	}

	e.clock.SetTime(e.clock.Now().Add(2 * steadyInterval))
	e.r.route(t.Context(), progress)
	expect("progress long after the last reconcile", 0)
	e.mustSettle()

	e.sim.lag = map[string]time.Duration{"c-1": time.Minute}
	e.r.checkProgress(t.Context(), e.key)
	e.r.route(t.Context(), progress)
	expect("a lagging replica", 0, 0)
	e.sim.lag = nil
	e.mustSettle()

	e.sim.kill("c-0")
	e.r.route(t.Context(), instances.Change{Key: key})
	e.r.checkProgress(t.Context(), e.key)
	expect("a failed primary", priorityUrgent, priorityUrgent)
	e.must(e.reconcile())
	if got := e.r.triage.priority(e.key); got != priorityUrgent {
		t.Errorf("during the failover the priority is %d", got)
	}
	e.mustSettle()
	if got := e.r.triage.priority(e.key); got != 0 {
		t.Errorf("after the failover the priority is %d", got)
	}
}

func TestChildWritesYieldToUrgentClusters(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	e.r.Plan = func(view planner.View) planner.Decision {
		e.r.rightOfWay.raise() // another cluster fails during every reconcile
		return planner.Plan(view)
	}
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.TLS.ExtraDNSNames = []string{"db.example.com"} })
	before := e.transport.effective()
	for range maxYields {
		e.must(e.reconcile())
	}
	if writes, priority := e.transport.effective()-before, e.r.triage.priority(e.key); writes != 0 || priority != priorityResumed {
		t.Errorf("the yielding reconciles made %d writes and left the priority %d", writes, priority)
	}
	if e.must(e.reconcile()); e.transport.effective() == before {
		t.Error("the child objects are never written")
	}
}

func TestTurnEndsByTimeoutOrAlarm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &rightOfWay{turns: make(chan struct{}, 1)}
		var now clock.RealClock // synctest replaces its time
		start, alarm := now.Now(), w.next()
		w.awaitTurn(alarm) // never released, as behind a hanging webhook
		if _, ok := w.awaitTurn(alarm); !ok || now.Since(start) != turnLength {
			t.Errorf("awaitTurn() = %t after %s, want a turn after %s", ok, now.Since(start), turnLength)
		}
		w.raise()
		if _, ok := w.awaitTurn(alarm); ok {
			t.Error("a reconcile kept waiting for its turn after an alarm")
		}
	})
}

func TestFailingInstanceIsRecognized(t *testing.T) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for name, test := range map[string]struct {
		change func(*Observation)
		want   bool
	}{
		"healthy":          {func(*Observation) {}, false},
		"connecting":       {func(o *Observation) { *o = Observation{} }, false},
		"cloning":          {func(o *Observation) { o.Snapshot = &wire.Snapshot{State: wire.State_STATE_CLONING} }, false},
		"broken stream":    {func(o *Observation) { o.Err = errors.New("reset") }, true},
		"missed heartbeat": {func(o *Observation) { o.Received = now.Add(-2 * time.Second) }, true},
		"down":             {func(o *Observation) { o.Snapshot.State = wire.State_STATE_DOWN }, true},
		"terminating":      {func(o *Observation) { o.Snapshot.StopRequested = true }, true},
		"hanging":          {func(o *Observation) { o.Snapshot.Hang = &wire.Hang{} }, true},
		"lost its source":  {func(o *Observation) { o.Snapshot.Server.ReceiverDownMilliseconds = 1 }, true},
		"blocked commit":   {func(o *Observation) { o.Snapshot.Server.OldestWaitMilliseconds = 1000 }, true},
	} {
		o := Observation{Received: now, Snapshot: &wire.Snapshot{
			State: wire.State_STATE_RUNNING, Marker: &wire.Marker{Initialized: true}, Server: &wire.Server{},
		}}
		if test.change(&o); o.IsFailing(now) != test.want {
			t.Errorf("%s: isFailing() = %t", name, !test.want)
		}
	}
}
