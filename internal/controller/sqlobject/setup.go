// SPDX-License-Identifier: Apache-2.0

package sqlobject

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/accounts/tenancy"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
)

// concurrency keeps a few unresponsive primaries from delaying the other clusters. Each primary serializes its own
// statements.
const concurrency = 8

// Cache indexes.
const (
	byCluster = "cluster"
	byClaim   = "claim"
)

// Builder returns the reconciler's controller, to which the caller may add watches before it calls Complete.
func (r *Reconciler[T]) Builder(ctx context.Context, mgr ctrl.Manager) (*builder.Builder, error) {
	index := func(name string, key func(T) string) error {
		return mgr.GetFieldIndexer().IndexField(ctx, r.Kind.New(), name, func(object client.Object) []string {
			typed, _ := object.(T)
			return []string{key(typed)}
		})
	}
	if err := errors.Join(index(byCluster, r.clusterKey), index(byClaim, r.claimKey)); err != nil {
		return nil, fmt.Errorf("index %T: %w", r.Kind.New(), err)
	}
	ofCluster := func(ctx context.Context, cluster client.Object) []ctrl.Request {
		return r.Requests(ctx, metav1.NamespaceAll, client.MatchingFields{byCluster: client.ObjectKeyFromObject(cluster).String()})
	}
	withSameClaim := func(ctx context.Context, object client.Object) []ctrl.Request {
		typed, _ := object.(T)
		return r.Requests(ctx, object.GetNamespace(), client.MatchingFields{byClaim: r.claimKey(typed)})
	}
	return ctrl.NewControllerManagedBy(mgr).
		For(r.Kind.New(), builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		Watches(r.Kind.New(), handler.EnqueueRequestsFromMapFunc(withSameClaim), builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		Watches(&mysqlv1.MySQLCluster{}, handler.EnqueueRequestsFromMapFunc(ofCluster), builder.WithPredicates(PrimaryChanged())), nil
}

// Complete adds the controller that Builder returned to the manager.
func (r *Reconciler[T]) Complete(mgr ctrl.Manager, b *builder.Builder) error {
	return leader.Complete(mgr, b, controller.Options{MaxConcurrentReconciles: concurrency, ReconciliationTimeout: kube.ReconcileTimeout}, r)
}

// Requests returns a request for each object that matches an index. After an error, the periodic check finds them.
func (r *Reconciler[T]) Requests(ctx context.Context, namespace string, fields client.MatchingFields) []ctrl.Request {
	objects, err := r.list(ctx, client.InNamespace(namespace), fields, client.DisableReadYourWritesConsistency)
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Failed to find the objects that an event affects")
	}
	var requests []ctrl.Request
	for _, object := range objects {
		requests = append(requests, ctrl.Request{NamespacedName: client.ObjectKeyFromObject(object)})
	}
	return requests
}

func (r *Reconciler[T]) list(ctx context.Context, options ...client.ListOption) (objects []T, err error) {
	list := r.Kind.NewList()
	if err := r.Client.List(ctx, list, options...); err != nil {
		return nil, fmt.Errorf("list %T: %w", list, err)
	}
	err = meta.EachListItem(list, func(item runtime.Object) error {
		if object, ok := item.(T); ok {
			objects = append(objects, object)
		}
		return nil
	})
	return objects, err
}

func (r *Reconciler[T]) clusterKey(object T) string {
	return tenancy.Cluster(r.Kind.Describe(object).Cluster, object.GetNamespace()).String()
}

// claimKey is compared only within a namespace. Between namespaces, the primary decides.
func (r *Reconciler[T]) claimKey(object T) string {
	return r.clusterKey(object) + "/" + r.Kind.Describe(object).Identity
}

// PrimaryChanged passes the changes of a cluster's spec, of its primary, and of whether that accepts requests.
func PrimaryChanged() predicate.Predicate { return predicate.Funcs{UpdateFunc: primaryChanged} }

func primaryChanged(e event.UpdateEvent) bool {
	state := func(object client.Object) string {
		cluster, ok := object.(*mysqlv1.MySQLCluster)
		if !ok {
			return ""
		}
		ha := ptr.Deref(cluster.Status.HA, mysqlv1.HAStatus{})
		// A promoted site stays Available, and only the reason shows when it has opened.
		available := ptr.Deref(meta.FindStatusCondition(cluster.Status.Conditions, string(mysqlv1.ConditionAvailable)), metav1.Condition{})
		return fmt.Sprintln(unavailable(cluster.Name, cluster), available.Reason == string(mysqlv1.ReasonFollowing), cluster.Generation, ha.ClusterUID, ha.Epoch, ha.Primary)
	}
	return state(e.ObjectOld) != state(e.ObjectNew)
}
