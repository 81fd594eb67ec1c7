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
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
)

// Condition is the condition that OLM reads.
type Condition interface {
	// Get returns the condition, or the zero value if it was never set.
	Get(ctx context.Context) metav1.Condition
	// Set writes status, reason and message.
	Set(ctx context.Context, want metav1.Condition) error
}

// Reconciler derives the condition from the state of all clusters. It runs only on the leader.
type Reconciler struct {
	// Client reads from the cache.
	Client    client.Reader
	Condition Condition
	Clock     clock.PassiveClock
}

// Release unblocks an upgrade that has been blocked for too long. It is called early at each start, because an operator
// that crashes before it becomes the leader would otherwise block the release that fixes it.
func (r *Reconciler) Release(ctx context.Context) error {
	if !isOverdue(r.Clock.Now(), r.Condition.Get(ctx)) {
		return nil
	}
	return r.Condition.Set(ctx, overdue())
}

// Reconcile evaluates all clusters. The request is empty.
func (r *Reconciler) Reconcile(ctx context.Context, _ ctrl.Request) (ctrl.Result, error) {
	clusters := &mysqlv1.MySQLClusterList{}
	// There may be many clusters, and they are only read.
	if err := r.Client.List(ctx, clusters, client.UnsafeDisableDeepCopy); err != nil {
		return kube.Retry(fmt.Errorf("list clusters: %w", err)).Result()
	}
	is := r.Condition.Get(ctx)
	want, requeueAfter := decide(r.Clock.Now(), is, clusters.Items)
	if !same(want, is) {
		log.FromContext(ctx).Info("Updating the Upgradeable condition", "upgradeable", want.Status, "reason", want.Reason, "message", want.Message)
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
	// Reconcile once at startup, so that the condition is set even if there are no clusters.
	first := source.Func(func(_ context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
		queue.Add(reconcile.Request{})
		return nil
	})
	b := ctrl.NewControllerManagedBy(mgr).
		Named("upgradeable").
		Watches(&mysqlv1.MySQLCluster{}, handler.EnqueueRequestsFromMapFunc(one), builder.WithPredicates(blockingChanged())).
		WatchesRawSource(first)
	return leader.Complete(mgr, b, controller.Options{}, r)
}

// blockingChanged passes the cluster changes that affect whether an upgrade is blocked.
func blockingChanged() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, ok := e.ObjectOld.(*mysqlv1.MySQLCluster)
		after, also := e.ObjectNew.(*mysqlv1.MySQLCluster)
		return ok && also && (blockingOperation(before) != blockingOperation(after) || versionSkew(before) != versionSkew(after))
	}}
}
