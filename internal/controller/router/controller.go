// SPDX-License-Identifier: Apache-2.0

package router

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
)

const (
	concurrency = 4
	// resendInterval is the delay before an unreachable instance is told again whether it serves reads.
	resendInterval = 2 * time.Second
	// errorInterval is the delay after a failed write. The queue's backoff would grow to minutes, and delay resending.
	errorInterval = 10 * time.Second
)

// Reconciler reconciles the routers of clusters.
type Reconciler struct {
	Client    *kube.Client
	Platform  resources.Platform
	Instances ReadsSetter
	Clock     clock.PassiveClock
	Metrics   *metrics.Operator

	// delivered maps the key of a cluster to its selection.
	delivered sync.Map
}

// SetupWithManager registers the reconciler with the manager.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	b := ctrl.NewControllerManagedBy(mgr).
		Named("router").
		For(&mysqlv1.MySQLCluster{}, builder.WithPredicates(kube.ClusterChanged())).
		Watches(&corev1.Pod{}, kube.ToCluster(), builder.WithPredicates(predicate.Funcs{UpdateFunc: podChanged}))
	for _, kind := range []client.Object{
		&appsv1.Deployment{},
		&autoscalingv2.HorizontalPodAutoscaler{},
		&corev1.ConfigMap{},
		&corev1.Service{},
		&networkingv1.NetworkPolicy{},
		&policyv1.PodDisruptionBudget{},
	} {
		b = b.Owns(kind, builder.WithPredicates(kube.Changed()))
	}
	b = b.Watches(&networkingv1.NetworkPolicy{}, kube.ToClustersOfNamespace(mgr.GetClient(), resources.IsOwnPolicy), builder.WithPredicates(kube.Changed()))
	leader.Of(mgr).OnChange(r.delivered.Clear) // another leader may have sent another selection
	options := controller.Options{MaxConcurrentReconciles: concurrency, ReconciliationTimeout: kube.ReconcileTimeout}
	return leader.Complete(mgr, b, options, r)
}

// podChanged also compares the UID, because a pod that was recreated while a watch was down appears as an update.
func podChanged(e event.UpdateEvent) bool {
	before, after := e.ObjectOld, e.ObjectNew
	return servesReads(before) != servesReads(after) || isPrimary(before) != isPrimary(after) || before.GetUID() != after.GetUID()
}

// Reconcile reconciles the router of one cluster.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	cluster := &mysqlv1.MySQLCluster{}
	err := r.Client.Get(ctx, request.NamespacedName, cluster)
	switch {
	case client.IgnoreNotFound(err) != nil:
		return ctrl.Result{}, fmt.Errorf("get MySQLCluster: %w", err)
	case err == nil && cluster.Spec.Router != nil:
		return r.reconcileRouter(ctx, cluster)
	}
	r.delivered.Delete(request.NamespacedName)
	r.Metrics.ForgetRouter(metrics.Cluster(request.NamespacedName))
	if apierrors.IsNotFound(err) || !mayChange(cluster) {
		return ctrl.Result{}, nil
	}
	return kube.From(errors.Join(r.removeObjects(ctx, cluster), r.report(ctx, cluster, nil))).Result()
}

func (r *Reconciler) reconcileRouter(ctx context.Context, cluster *mysqlv1.MySQLCluster) (ctrl.Result, error) {
	var pods corev1.PodList
	err := r.Client.List(ctx, &pods, client.InNamespace(cluster.Namespace), client.MatchingLabels(resources.Selector(cluster)))
	if err != nil {
		return ctrl.Result{}, fmt.Errorf("list instance pods: %w", err)
	}
	var result ctrl.Result
	if !r.sendSelection(ctx, cluster, pods.Items) {
		result.RequeueAfter = resendInterval
	}
	f := facts{cluster: cluster, platform: r.Platform, instances: pods.Items}
	if f.deployment, err = r.findDeployment(ctx, cluster); err != nil {
		return ctrl.Result{}, err
	}
	if mayChange(cluster) {
		f.failed = r.applyObjects(ctx, f)
	}
	if err := errors.Join(f.failed, r.report(ctx, cluster, new(f.condition()))); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Failed to reconcile the router")
		if result.IsZero() {
			result.RequeueAfter = errorInterval
		}
	}
	r.export(f)
	return result, nil
}

func (r *Reconciler) export(f facts) {
	name := metrics.Cluster(client.ObjectKeyFromObject(f.cluster))
	if hibernates(f.cluster) {
		r.Metrics.ForgetRouter(name)
		return
	}
	r.Metrics.ObserveRouter(name, f.deployment.Status.AvailableReplicas)
}

// mayChange reports whether the router's objects may be written, by the same rule as for the other child objects.
func mayChange(cluster *mysqlv1.MySQLCluster) bool {
	return cluster.DeletionTimestamp == nil && cluster.Annotations[naming.AnnotationPaused] != "true" &&
		len(validation.Validate(cluster)) == 0
}
