// SPDX-License-Identifier: Apache-2.0

package leader

import (
	"context"
	"fmt"
	"sync"
	"time"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// Complete builds a controller that reconciles only on the leader. A standby collects the requests with their
// priorities, so that it starts with the most urgent ones when it takes over. An options.NewQueue must be built on
// NewQueue.
func Complete(mgr manager.Manager, b *builder.Builder, options controller.Options, r reconcile.Reconciler) error {
	gated := r
	if role := Of(mgr); role != nil {
		gated = role.reconciler(r)
		if options.NewQueue == nil {
			options.NewQueue = func(name string, limiter workqueue.TypedRateLimiter[reconcile.Request]) workqueue.TypedRateLimitingInterface[reconcile.Request] {
				return NewQueue(mgr, name, limiter)
			}
		}
	}
	if err := b.WithOptions(options).Complete(gated); err != nil {
		return fmt.Errorf("build the controller of %T: %w", r, err)
	}
	return nil
}

// NewQueue returns a queue that hands out requests only on the leader.
func NewQueue(mgr manager.Manager, name string, limiter workqueue.TypedRateLimiter[reconcile.Request]) priorityqueue.PriorityQueue[reconcile.Request] {
	inner := priorityqueue.New(name, func(o *priorityqueue.Opts[reconcile.Request]) {
		o.Log, o.RateLimiter = mgr.GetLogger().WithValues("controller", name), limiter
	})
	if role := Of(mgr); role != nil {
		return newQueue(role, inner)
	}
	return inner
}

// reconciler cancels a reconcile when the term ends, and repeats it in the next term without a backoff.
func (r *Role) reconciler(next reconcile.Reconciler) reconcile.Reconciler {
	return reconcile.Func(func(ctx context.Context, request reconcile.Request) (result reconcile.Result, err error) {
		if !r.during(ctx, func(ctx context.Context) { result, err = next.Reconcile(ctx, request) }) {
			return reconcile.Result{RequeueAfter: time.Nanosecond}, nil
		}
		return result, err
	})
}

// queue hands out requests only during a term.
type queue struct {
	priorityqueue.PriorityQueue[reconcile.Request]
	role    *Role
	stopped chan struct{}
	stop    func()
}

func newQueue(role *Role, inner priorityqueue.PriorityQueue[reconcile.Request]) *queue {
	stopped := make(chan struct{})
	return &queue{PriorityQueue: inner, role: role, stopped: stopped, stop: sync.OnceFunc(func() { close(stopped) })}
}

// GetWithPriority waits for a term and a request.
func (q *queue) GetWithPriority() (request reconcile.Request, priority int, shutdown bool) {
	for q.role.await(q.stopped) {
		request, priority, shutdown = q.PriorityQueue.GetWithPriority()
		if shutdown || q.role.Leads() {
			return request, priority, shutdown
		}
		// The term has ended while the worker waited.
		q.AddWithOpts(priorityqueue.AddOpts{Priority: new(priority)}, request)
		q.Done(request)
	}
	return reconcile.Request{}, 0, true
}

// ShutDown also releases the workers that wait for a term.
func (q *queue) ShutDown() {
	q.stop()
	q.PriorityQueue.ShutDown()
}

// Runnable returns a runnable that starts task on the leader, and again in each term until it has finished in one.
func (r *Role) Runnable(task manager.Runnable) manager.Runnable {
	if r == nil {
		return task
	}
	return manager.RunnableFunc(func(ctx context.Context) (err error) {
		for ctx.Err() == nil && r.await(ctx.Done()) {
			if r.during(ctx, func(ctx context.Context) { err = task.Start(ctx) }) {
				return err
			}
		}
		return nil
	})
}
