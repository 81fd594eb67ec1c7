// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
)

const (
	concurrency = 4
	// A check reads only the operator's memory. It comes sooner while a result is open, or a user waits for it.
	checkInterval   = 10 * time.Second
	openInterval    = 2 * time.Second
	requestInterval = 500 * time.Millisecond
)

// Director delivers the order to the primary. instances.Pool implements it.
type Director interface {
	DirectVerification(ctx context.Context, key instances.Key, order *wire.VerificationOrder) error
}

// Reconciler reconciles spec.replication.verifyInterval and the verify requests.
type Reconciler struct {
	Client    *kube.Client
	Observe   func(instances.Key) clusterstate.Observation
	Instances Director
	Events    *events.Recorder
	Metrics   *metrics.Verification
	Clock     clock.PassiveClock
}

// SetupWithManager registers the reconciler with the manager.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	b := ctrl.NewControllerManagedBy(mgr).Named("verification").For(&mysqlv1.MySQLCluster{}, builder.WithPredicates(kube.ClusterChanged()))
	return leader.Complete(mgr, b, controller.Options{MaxConcurrentReconciles: concurrency, ReconciliationTimeout: kube.ReconcileTimeout}, r)
}

// Reconcile checks one cluster.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	cluster, name := &mysqlv1.MySQLCluster{}, metrics.Cluster{Namespace: request.Namespace, Name: request.Name}
	if err := r.Client.Get(ctx, request.NamespacedName, cluster); err != nil {
		r.Metrics.Forget(name)
		return ctrl.Result{}, client.IgnoreNotFound(fmt.Errorf("get MySQLCluster: %w", err))
	}
	r.Metrics.Observe(name, metrics.VerificationState{
		Verified:  spec.TimeOf(ptr.Deref(cluster.Status.Verification, mysqlv1.VerificationStatus{}).VerifiedTime),
		Differing: len(cluster.Status.Differences()),
	})
	now := r.Clock.Now()
	if wait := clusterstate.HAQuietTime(cluster, now); wait > 0 {
		return ctrl.Result{RequeueAfter: wait}, nil
	}
	v := r.view(cluster, now)
	wait, err := r.run(ctx, v)
	if err != nil { // the queue's backoff would grow to minutes, while a replica that differs serves reads
		ctrl.LoggerFrom(ctx).Info("Failed to reconcile the comparison of the replicas", naming.LogReason, err.Error())
		return ctrl.Result{RequeueAfter: openInterval}, nil
	}
	return ctrl.Result{RequeueAfter: kube.Jitter(wait)}, nil
}

func (r *Reconciler) view(cluster *mysqlv1.MySQLCluster, now time.Time) view {
	v := view{cluster: cluster, ha: clusterstate.HAOf(cluster), now: now}
	add := func(name string) {
		o := r.Observe(instances.Key{Namespace: cluster.Namespace, Cluster: cluster.Name, Instance: name})
		m := &wire.Member{Name: name}
		if marker := o.Snapshot.GetMarker(); marker.GetInitialized() && marker.GetClusterUid() == v.ha.ClusterUID {
			m.Incarnation = marker.GetIncarnation()
		}
		if v.instances = append(v.instances, m); name == v.ha.Primary && o.IsLive(now) {
			v.primary = o.Snapshot
		}
	}
	for _, i := range cluster.Status.Instances {
		add(i.Name)
	}
	for _, i := range cluster.Status.ReadReplicas {
		add(i.Name)
	}
	if streamsToStandby(cluster) {
		v.instances = append(v.instances, &wire.Member{Name: naming.StandbySite})
	}
	return v
}

// run returns the time until the next check.
func (r *Reconciler) run(ctx context.Context, v view) (time.Duration, error) {
	if !v.isObservable() {
		return checkInterval, nil
	}
	order, report := v.order(), v.primary.GetVerification()
	if report != nil && (report.GetOrder() != order.GetId() || report.GetEpoch() != v.ha.Epoch) && v.applies() {
		key := instances.Key{Namespace: v.cluster.Namespace, Cluster: v.cluster.Name, Instance: v.ha.Primary}
		return requestInterval, r.Instances.DirectVerification(ctx, key, order)
	}
	d := decide(v)
	return v.nextCheck(d), r.store(ctx, v, d)
}

func (v view) nextCheck(d decision) time.Duration {
	switch {
	case v.primary.GetVerification() == nil || !v.applies():
	case v.request().ID != "":
		return requestInterval
	case d.condition != nil && d.condition.Status != metav1.ConditionTrue:
		return openInterval
	}
	return checkInterval
}

func (r *Reconciler) store(ctx context.Context, v view, d decision) error {
	updated := v.cluster.DeepCopy()
	updated.Status.Verification = d.status
	if err := kube.StoreStatus(ctx, r.Client, naming.OwnerVerification, v.cluster, updated); err != nil {
		return err
	}
	r.Events.Publish(updated, d.events)
	stored := meta.FindStatusCondition(updated.Status.Conditions, string(mysqlv1.ConditionReplicasVerified))
	var next *metav1.Condition
	if d.condition != nil {
		next = meta.FindStatusCondition(kube.SetCondition(updated.Status.Conditions, *d.condition, updated.Generation, v.now), string(d.condition.Type))
	}
	return kube.StatusReport{Client: r.Client, Owner: naming.OwnerVerification}.WriteCondition(ctx, updated, stored, next)
}
