// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/lanes"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
)

// Options configures the controller's concurrency and retries.
type Options struct {
	// Concurrency is the number of clusters that are reconciled at once. Urgent clusters have as many workers again.
	Concurrency int
	// RateLimiter provides the retry backoff; nil selects the controller-runtime default.
	RateLimiter workqueue.TypedRateLimiter[reconcile.Request]
	// SkipNameValidation lets a test run several managers in one process.
	SkipNameValidation bool
}

// watched returns an empty object of each kind that the controller watches besides MySQLClusters, Nodes and
// EndpointSlices.
func watched() []client.Object {
	return []client.Object{
		&appsv1.StatefulSet{},
		&corev1.Pod{},
		&corev1.PersistentVolumeClaim{},
		&corev1.Secret{},
		&corev1.ConfigMap{},
		&corev1.Service{},
		&corev1.ServiceAccount{},
		&policyv1.PodDisruptionBudget{},
		&networkingv1.NetworkPolicy{},
	}
}

// SetupWithManager registers the reconciler with the manager.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager, options Options) error {
	b := ctrl.NewControllerManagedBy(mgr).
		For(&mysqlv1.MySQLCluster{}, builder.WithPredicates(kube.ClusterChanged())).
		WatchesRawSource(r.roleChanges(mgr))
	for _, kind := range watched() {
		b = b.Watches(kind, kube.ToCluster(), builder.WithPredicates(kube.Changed()))
	}
	b = b.Watches(&networkingv1.NetworkPolicy{}, kube.ToClustersOfNamespace(mgr.GetClient(), resources.IsOwnPolicy), builder.WithPredicates(kube.Changed()))
	b = b.Watches(&discoveryv1.EndpointSlice{}, kube.ToCluster(), builder.WithPredicates(kube.Changed(), predicate.NewPredicateFuncs(kube.IsOfServiceRW)))
	b = b.Watches(&corev1.Node{}, r.toClustersOn(), builder.WithPredicates(nodeChanged()))
	b = b.Watches(&corev1.Pod{}, expediteFailingPrimary())
	b = b.WatchesRawSource(r.forwardChanges(leader.Of(mgr)))
	workers := max(1, options.Concurrency)
	newQueue := func(name string, limiter workqueue.TypedRateLimiter[reconcile.Request]) requestQueue {
		return lanes.New(lanes.Options{
			Routine: leader.NewQueue(mgr, name, limiter), Urgent: leader.NewQueue(mgr, name+"-urgent", limiter),
			Workers: workers, Throttle: &r.rightOfWay.throttle,
			Priority: func(request reconcile.Request) int { return r.triage.priority(request.NamespacedName) },
		})
	}
	err := leader.Complete(mgr, b, controller.Options{
		MaxConcurrentReconciles: 2 * workers,
		NewQueue:                newQueue,
		RateLimiter:             options.RateLimiter,
		ReconciliationTimeout:   kube.ReconcileTimeout,
		SkipNameValidation:      new(options.SkipNameValidation),
	}, r)
	if err != nil {
		return fmt.Errorf("build controller mysqlcluster: %w", err)
	}
	return (&standby{r, leader.Of(mgr)}).setup(mgr, options)
}
