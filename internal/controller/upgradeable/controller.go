// SPDX-License-Identifier: Apache-2.0

package upgradeable

import (
	"context"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
)

// Condition is the condition that OLM reads.
type Condition interface {
	// Get returns the condition; the zero value while it was never set.
	Get(ctx context.Context) metav1.Condition
	// Set writes status, reason and message.
	Set(ctx context.Context, want metav1.Condition) error
}

// Reconciler keeps the condition true to what all clusters do. Only the leader runs it.
type Reconciler struct {
	// Client reads from the cache.
	Client    client.Reader
	Condition Condition
	Clock     clock.PassiveClock
}

// Release ends a wait that has lasted too long. It is called at each start, before what else may fail: an operator that dies
// again and again before it leads would otherwise keep out the release that mends it, if OLM had found it ready once.
func (r *Reconciler) Release(ctx context.Context) error {
	if !isOverdue(r.Clock.Now(), r.Condition.Get(ctx)) {
		return nil
	}
	return r.Condition.Set(ctx, overdue())
}

// Reconcile looks at all clusters; the request names none.
func (r *Reconciler) Reconcile(ctx context.Context, _ ctrl.Request) (ctrl.Result, error) {
	clusters := &mysqlv1.MySQLClusterList{}
	// They are only read, and may be a thousand.
	if err := r.Client.List(ctx, clusters, client.UnsafeDisableDeepCopy); err != nil {
		return kube.Retry(fmt.Errorf("list clusters: %w", err)).Result()
	}
	is := r.Condition.Get(ctx)
	want, requeueAfter := decide(r.Clock.Now(), is, clusters.Items)
	if !same(want, is) {
		log.FromContext(ctx).Info("Telling OLM whether to upgrade the operator", "upgradeable", want.Status, "reason", want.Reason, "message", want.Message)
		if err := r.Condition.Set(ctx, want); err != nil {
			return kube.Retry(err).Result()
		}
	}
	if requeueAfter == 0 {
		return kube.Done().Result()
	}
	return kube.Wait(requeueAfter, mysqlv1.Reason(want.Reason)).Result()
}

// SetupWithManager registers the reconciler with the manager.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	one := func(context.Context, client.Object) []reconcile.Request { return []reconcile.Request{{}} }
	// Without any cluster nothing would ever happen, and OLM hear nothing.
	first := source.Func(func(_ context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
		queue.Add(reconcile.Request{})
		return nil
	})
	err := ctrl.NewControllerManagedBy(mgr).
		Named("upgradeable").
		Watches(&mysqlv1.MySQLCluster{}, handler.EnqueueRequestsFromMapFunc(one), builder.WithPredicates(blockingChanged())).
		WatchesRawSource(first).
		Complete(r)
	if err != nil {
		return fmt.Errorf("build controller upgradeable: %w", err)
	}
	return nil
}

// blockingChanged lets through the changes of a cluster that make a difference to an upgrade.
func blockingChanged() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, ok := e.ObjectOld.(*mysqlv1.MySQLCluster)
		after, also := e.ObjectNew.(*mysqlv1.MySQLCluster)
		return ok && also && blockingOperation(before) != blockingOperation(after)
	}}
}
