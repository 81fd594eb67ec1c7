// SPDX-License-Identifier: Apache-2.0

package leader

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

func TestQueueHoldsRequestsInOrderUntilNextTerm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		role := NewRole()
		q := newQueue(role, priorityqueue.New[reconcile.Request](""))
		handed := make(chan string, 2)
		go func() {
			defer close(handed)
			for {
				request, _, shutdown := q.GetWithPriority()
				if shutdown {
					return
				}
				handed <- request.Name
				q.Done(request)
			}
		}()
		role.Begin()
		synctest.Wait() // the worker now waits for a request
		role.End()
		for priority, name := range []string{"routine", "failover"} {
			q.AddWithOpts(priorityqueue.AddOpts{Priority: &priority}, reconcile.Request{Name: name})
		}
		if synctest.Wait(); len(handed) > 0 {
			t.Fatalf("a standby reconciles %s", <-handed)
		}
		role.Begin()
		if diff := cmp.Diff([]string{"failover", "routine"}, []string{<-handed, <-handed}); diff != "" {
			t.Errorf("requests mismatch (-want +got):\n%s", diff)
		}
		role.End()
		q.ShutDown()
		if name, open := <-handed; open {
			t.Errorf("got %s after the shutdown", name)
		}
	})
}

func TestEndOfTermCancelsReconcileAndRequeuesIt(t *testing.T) {
	role := NewRole()
	role.Begin()
	calls := 0
	r := role.reconciler(reconcile.Func(func(ctx context.Context, _ reconcile.Request) (reconcile.Result, error) {
		calls++
		role.End()
		<-ctx.Done()
		return reconcile.Result{}, ctx.Err()
	}))
	for _, when := range []string{"during the term", "after the term"} {
		if result, err := r.Reconcile(t.Context(), reconcile.Request{}); err != nil || result.RequeueAfter <= 0 || calls != 1 {
			t.Errorf("%s: got %+v and %v after %d calls, want a requeue without an error after one call", when, result, err, calls)
		}
	}
}

func TestRunnableRunsInEachTermUntilItFinishes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		role, events := NewRole(), make(chan string, 4)
		finish := make(chan struct{})
		task := role.Runnable(manager.RunnableFunc(func(ctx context.Context) error {
			events <- "started"
			select {
			case <-ctx.Done():
				events <- "canceled"
			case <-finish:
			}
			return nil
		}))
		ended := make(chan error)
		go func() { ended <- task.Start(t.Context()) }()
		for i, step := range []func(){role.Begin, role.End, role.Begin} {
			if synctest.Wait(); len(events) != i {
				t.Fatalf("%d events after %d changes of role", len(events), i)
			}
			step()
		}
		synctest.Wait()
		close(finish)
		if err := <-ended; err != nil {
			t.Error(err)
		}
		if diff := cmp.Diff([]string{"started", "canceled", "started"}, []string{<-events, <-events, <-events}); diff != "" {
			t.Errorf("events mismatch (-want +got):\n%s", diff)
		}
	})
}

func TestOnlyLeaderExportsGauges(t *testing.T) {
	role, registry := NewRole(), prometheus.NewRegistry()
	role.Registerer(registry).MustRegister(
		prometheus.NewGauge(prometheus.GaugeOpts{Name: "state", Help: "State."}),
		prometheus.NewCounter(prometheus.CounterOpts{Name: "work_total", Help: "Work."}))
	for _, step := range []struct {
		change func()
		want   []string
	}{{role.Begin, []string{"state", "work_total"}}, {role.End, []string{"work_total"}}} {
		step.change()
		families, err := registry.Gather()
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, family := range families {
			got = append(got, family.GetName())
		}
		if diff := cmp.Diff(step.want, got); diff != "" {
			t.Errorf("metrics mismatch while Leads is %t (-want +got):\n%s", role.Leads(), diff)
		}
	}
}
