// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"errors"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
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
	e.r.triage.wake = func(w wakeup) { woken = append(woken, w.priority) }
	expect := func(what string, want ...int) {
		t.Helper()
		if !slices.Equal(woken, want) {
			t.Errorf("%s: reconciles have the priorities %v, want %v", what, woken, want)
		}
		woken = nil
	}
	key := instances.Key{Namespace: e.key.Namespace, Cluster: e.key.Name, Instance: "c-0"}
	progress := instances.Change{Key: key, Progress: true}

	e.r.route(progress)
	e.r.checkProgress(t.Context(), e.key)
	e.r.route(progress)
	expect("progress")
	if want := []time.Duration{0, checkInterval}; !slices.Equal(checks.delays, want) {
		t.Errorf("checks are due after %v, want %v", checks.delays, want)
	}
	e.r.route(instances.Change{Key: key})
	expect("a change of state", 0)

	e.r.Plan = func(view planner.View) planner.Decision {
		e.r.route(progress)
		return planner.Plan(view)
	}
	checks.delays = nil
	e.must(e.reconcile())
	e.r.Plan = planner.Plan
	if expect("progress during a reconcile"); len(checks.delays) != 1 {
		t.Errorf("progress during a reconcile led to the checks %v, want one", checks.delays)
	}

	e.clock.SetTime(e.clock.Now().Add(2 * steadyInterval))
	e.r.route(progress)
	expect("progress long after the last reconcile", 0)
	e.mustSettle()

	e.sim.lag = map[string]time.Duration{"c-1": time.Minute}
	e.r.checkProgress(t.Context(), e.key)
	e.r.route(progress)
	expect("a lagging replica", 0, 0)
	e.sim.lag = nil
	e.mustSettle()

	e.sim.kill("c-0")
	e.r.route(instances.Change{Key: key})
	e.r.checkProgress(t.Context(), e.key)
	expect("a failed primary", priorityBlocked, priorityBlocked)
	e.must(e.reconcile())
	if got := e.r.triage.priority(e.key); got != priorityBlocked {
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

func TestFailingInstanceIsRecognized(t *testing.T) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for name, test := range map[string]struct {
		change func(*Observation)
		want   int
	}{
		"healthy":          {func(*Observation) {}, 0},
		"connecting":       {func(o *Observation) { *o = Observation{} }, 0},
		"cloning":          {func(o *Observation) { o.Snapshot = &wire.Snapshot{State: wire.State_STATE_CLONING} }, 0},
		"broken stream":    {func(o *Observation) { o.Err = errors.New("reset") }, prioritySuspect},
		"missed heartbeat": {func(o *Observation) { o.Received = now.Add(-2 * time.Second) }, prioritySuspect},
		"down":             {func(o *Observation) { o.Snapshot.State = wire.State_STATE_DOWN }, priorityUrgent},
		"terminating":      {func(o *Observation) { o.Snapshot.StopRequested = true }, priorityUrgent},
		"hanging":          {func(o *Observation) { o.Snapshot.Hang = &wire.Hang{} }, priorityUrgent},
		"lost its source":  {func(o *Observation) { o.Snapshot.Server.ReceiverDownMilliseconds = 1 }, priorityBlocked},
		"blocked commit":   {func(o *Observation) { o.Snapshot.Server.OldestWaitMilliseconds = 1000 }, priorityUrgent},
	} {
		o := Observation{Received: now, Snapshot: &wire.Snapshot{
			State: wire.State_STATE_RUNNING, Marker: &wire.Marker{Initialized: true}, Server: &wire.Server{},
		}}
		if test.change(&o); priorityOf(o, now) != test.want {
			t.Errorf("%s: the priority is %d, want %d", name, priorityOf(o, now), test.want)
		}
	}
}
