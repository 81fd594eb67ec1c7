// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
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

// withoutDeadline keeps a slow API server from failing a progress check, which normally reads from the cache.
type withoutDeadline struct{ client.Client }

func (c withoutDeadline) Get(ctx context.Context, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
	return c.Client.Get(context.WithoutCancel(ctx), key, object, options...)
}

func (c withoutDeadline) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	return c.Client.List(context.WithoutCancel(ctx), list, options...)
}

func TestProgressIsReconciledOnlyIfNeeded(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	checks := &recordedChecks{}
	e.r.triage.checks, e.r.Client.Client = checks, withoutDeadline{e.r.Client.Client}
	var woken []int
	wake := func(w wakeup) { woken = append(woken, w.priority) }
	expect := func(what string, want ...int) {
		t.Helper()
		if !slices.Equal(woken, want) {
			t.Errorf("%s: reconciles have the priorities %v, want %v", what, woken, want)
		}
		woken = nil
	}
	key := instances.Key{Namespace: e.key.Namespace, Cluster: e.key.Name, Instance: "c-0"}
	progress := instances.Change{Key: key, Progress: true}

	e.r.route(progress, wake)
	e.r.checkProgress(t.Context(), e.key, wake)
	e.r.route(progress, wake)
	expect("progress")
	if want := []time.Duration{0, checkInterval}; !slices.Equal(checks.delays, want) {
		t.Errorf("checks are due after %v, want %v", checks.delays, want)
	}
	e.r.route(instances.Change{Key: key}, wake)
	expect("a change of state", 0)

	e.clock.SetTime(e.clock.Now().Add(2 * steadyInterval))
	e.r.route(progress, wake)
	expect("progress long after the last reconcile", 0)
	e.mustSettle()

	e.sim.lag = map[string]time.Duration{"c-1": time.Minute}
	e.r.checkProgress(t.Context(), e.key, wake)
	e.r.route(progress, wake)
	expect("a lagging replica", 0, 0)
	e.sim.lag = nil
	e.mustSettle()

	e.sim.kill("c-0")
	e.r.route(instances.Change{Key: key}, wake)
	e.r.checkProgress(t.Context(), e.key, wake)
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

func TestFailingInstanceIsRecognized(t *testing.T) {
	now := time.Now()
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
		if test.change(&o); o.isFailing(now) != test.want {
			t.Errorf("%s: isFailing() = %t", name, !test.want)
		}
	}
}
