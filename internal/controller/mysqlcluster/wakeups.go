// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"errors"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

type (
	// checkQueue holds the steady clusters that are due for a progress check.
	checkQueue   = workqueue.TypedDelayingInterface[types.NamespacedName]
	requestQueue = workqueue.TypedRateLimitingInterface[reconcile.Request]
)

// wakeup is a request to reconcile a cluster.
type wakeup struct {
	cluster  types.NamespacedName
	priority int
}

func (w wakeup) addTo(queue requestQueue) {
	request := reconcile.Request{NamespacedName: w.cluster}
	if ordered, ok := queue.(priorityqueue.PriorityQueue[reconcile.Request]); ok {
		ordered.AddWithOpts(priorityqueue.AddOpts{Priority: &w.priority}, request)
		return
	}
	queue.Add(request)
}

// expediteFailingPrimary moves a cluster to the front of the queue if the pod of its primary is not Ready or is
// terminating. An operator that has just started has no other sign of which clusters need it first.
func expediteFailingPrimary() handler.EventHandler {
	expedite := func(object client.Object, queue requestQueue) {
		if pod, ok := object.(*corev1.Pod); ok && pod.Labels[naming.LabelRole] == naming.RolePrimary && !clusterstate.IsReady(pod) {
			wakeup{types.NamespacedName{Namespace: pod.Namespace, Name: pod.Labels[naming.LabelCluster]}, priorityUrgent}.addTo(queue)
		}
	}
	return handler.Funcs{
		CreateFunc: func(_ context.Context, e event.CreateEvent, queue requestQueue) { expedite(e.Object, queue) },
		UpdateFunc: func(_ context.Context, e event.UpdateEvent, queue requestQueue) { expedite(e.ObjectNew, queue) },
	}
}

// forwardChanges triggers a reconcile or a progress check of a cluster when one of its instances reports a change. A
// standby discards the changes: every past failure would otherwise still be urgent when it takes over.
func (r *Reconciler) forwardChanges(role *leader.Role) source.Source {
	return source.Func(func(ctx context.Context, queue requestQueue) error {
		r.triage.checks = workqueue.NewTypedDelayingQueue[types.NamespacedName]()
		r.triage.wake = func(w wakeup) { w.enqueue(queue, &r.triage, &r.rightOfWay) }
		go r.runChecks(ctx)
		go func() {
			defer r.triage.checks.ShutDown()
			for {
				select {
				case <-ctx.Done():
					return
				case change := <-r.Instances.Changes():
					if role.Leads() {
						r.route(change)
					}
				}
			}
		}()
		return nil
	})
}

// enqueue requests a reconcile, and makes other work give way to an urgent one.
func (w wakeup) enqueue(queue requestQueue, t *triage, way *rightOfWay) {
	if w.priority >= priorityUrgent {
		t.update(w.cluster, func(a *attention) { a.priority = max(a.priority, w.priority) })
		way.raise()
	}
	if w.priority == priorityBlocked {
		way.throttle.Hold()
	}
	w.addTo(queue)
}

// route passes a change to the reconciler, unless it is only the progress of a steady cluster.
func (r *Reconciler) route(change instances.Change) {
	if naming.IsReadReplica(change.Cluster, change.Instance) {
		return // their controller polls
	}
	key, now := types.NamespacedName{Namespace: change.Namespace, Name: change.Cluster}, r.Clock.Now()
	if r.triage.postpone(key, change) {
		return
	}
	a := r.triage.get(key)
	if change.Progress && now.Before(a.steadyUntil) {
		r.triage.checks.AddAfter(key, a.checkedAt.Add(checkInterval).Sub(now))
		return
	}
	reported := r.Instances.Observe(change.Key)
	priority := max(a.priority, priorityOf(reported, now))
	if reported.Err != nil && a.priority == 0 {
		priority = priorityUrgent // once, because the container may have exited
	}
	r.triage.wake(wakeup{key, priority})
}

// routePostponed routes the progress that was reported during a reconcile.
func (r *Reconciler) routePostponed(key types.NamespacedName) {
	if change := r.triage.end(key); change != nil {
		r.route(*change)
	}
}

func (r *Reconciler) runChecks(ctx context.Context) {
	for {
		key, stopped := r.triage.checks.Get()
		if stopped {
			return
		}
		r.checkProgress(ctx, key)
		r.triage.checks.Done(key)
	}
}

// checkProgress runs the planner without acting, and triggers a reconcile unless the cluster is still steady. A
// reconcile also builds and compares every child object, which is too costly to do every second for every cluster.
func (r *Reconciler) checkProgress(ctx context.Context, key types.NamespacedName) {
	if r.triage.postpone(key, instances.Change{Namespace: key.Namespace, Cluster: key.Name, Progress: true}) {
		return
	}
	s, err := r.planReadOnly(ctx, key)
	if err == nil && s.now.Before(r.triage.get(key).steadyUntil) && s.isSteady() {
		r.triage.update(key, func(a *attention) { a.checkedAt = s.now })
		if wait := s.found.decision.Wait; wait > 0 {
			r.triage.checks.AddAfter(key, min(wait, checkInterval))
		} else if s.watchLag() != kube.Done() {
			r.triage.checks.AddAfter(key, kube.LagInterval)
		}
		return
	}
	r.triage.unsettle(key)
	priority := r.triage.priority(key)
	if err == nil { // the reconcile reports an error
		priority = max(priority, s.priority())
	}
	r.triage.wake(wakeup{key, priority})
}

// planReadOnly returns a scope with the planner's decision. Its objects are shared with the cache. It does not wait for
// pending writes, because the checks of all other clusters would wait too.
func (r *Reconciler) planReadOnly(ctx context.Context, key types.NamespacedName) (*scope, error) {
	cached := &client.GetOptions{UnsafeDisableDeepCopy: new(true), DisableReadYourWritesConsistency: true}
	cluster, set := &mysqlv1.MySQLCluster{}, &appsv1.StatefulSet{}
	if err := errors.Join(r.Client.Get(ctx, key, cluster, cached),
		r.Client.Get(ctx, client.ObjectKey{Namespace: key.Namespace, Name: naming.StatefulSet(key.Name)}, set, cached)); err != nil {
		return nil, err
	}
	s := &scope{
		cluster: cluster, set: set, in: resources.Input{Cluster: cluster, Platform: r.Platform},
		readOnly: true, observations: map[string]Observation{},
	}
	if err := errors.Join(r.observePods(ctx, s), r.observeClaims(ctx, s), r.observeNodes(ctx, s)); err != nil {
		return nil, err
	}
	s.now = r.Clock.Now()
	for name := range s.pods {
		s.observations[name] = r.Instances.Observe(s.state().Key(name))
	}
	s.view = buildView(s)
	s.found.decision, s.found.planned = r.Plan(s.view), true
	return s, nil
}

// followLag arranges to look at a cluster again while a replica has transactions to apply. On a busy cluster that is
// most of the time, so a progress check is used if possible.
func (r *Reconciler) followLag(s *scope) kube.Outcome {
	out := s.watchLag()
	if out == kube.Done() || r.triage.checks == nil || !s.isSteady() {
		return out
	}
	r.triage.checks.AddAfter(client.ObjectKeyFromObject(s.cluster), kube.LagInterval)
	return kube.Done()
}
