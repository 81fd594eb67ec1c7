// SPDX-License-Identifier: Apache-2.0

package flowcontrol

import (
	"context"
	"fmt"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	concurrency = 4
	// checkInterval is the time between two checks of a cluster. A check reads only the operator's memory.
	checkInterval = 2 * time.Second
	// deliveryInterval replaces it while there is no condition to report and every instance has its bound. A recreated pod
	// starts without one, but that usually changes the in-sync set, which also causes a check.
	deliveryInterval = 30 * time.Second
)

// BoundSetter delivers the bound to an instance. instances.Pool implements it.
type BoundSetter interface {
	SetBound(ctx context.Context, key instances.Key, request *wire.SetBoundRequest) error
}

// Reconciler reconciles spec.failover.maxCatchUpTime.
type Reconciler struct {
	Client    *kube.Client
	Observe   func(instances.Key) clusterstate.Observation
	Instances BoundSetter
	Clock     clock.PassiveClock

	// doubted maps the key of a cluster whose condition is True to the time since which that has not been confirmed.
	doubted sync.Map
}

// SetupWithManager registers the reconciler with the manager.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	b := ctrl.NewControllerManagedBy(mgr).Named("flowcontrol").For(&mysqlv1.MySQLCluster{}, builder.WithPredicates(kube.ClusterChanged()))
	leader.Of(mgr).OnChange(r.doubted.Clear)
	options := controller.Options{MaxConcurrentReconciles: concurrency, ReconciliationTimeout: kube.ReconcileTimeout}
	return leader.Complete(mgr, b, options, r)
}

// Reconcile checks one cluster.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	cluster := &mysqlv1.MySQLCluster{}
	if err := r.Client.Get(ctx, request.NamespacedName, cluster); err != nil {
		r.doubted.Delete(request.NamespacedName)
		return ctrl.Result{}, client.IgnoreNotFound(fmt.Errorf("get MySQLCluster: %w", err))
	}
	reports, complete, err := r.observe(ctx, cluster)
	if err != nil {
		return ctrl.Result{}, err
	}
	delivered := r.deliver(ctx, cluster, reports)
	if err := r.report(ctx, cluster, reports); err != nil {
		// The queue's backoff would grow to minutes, and delay the delivery to a new pod.
		ctrl.LoggerFrom(ctx).Error(err, "Failed to report whether the catch-up time is bounded")
	} else if cluster.Spec.Failover.MaxCatchUpTime == nil && wantedBound(cluster) != updateBound && complete && delivered {
		return ctrl.Result{RequeueAfter: kube.Jitter(deliveryInterval)}, nil
	}
	return ctrl.Result{RequeueAfter: kube.Jitter(checkInterval)}, nil
}

// observe returns the current snapshots of the members. complete is false if a running pod has none.
func (r *Reconciler) observe(ctx context.Context, cluster *mysqlv1.MySQLCluster) (reports map[string]*wire.Snapshot, complete bool, err error) {
	var pods corev1.PodList
	err = r.Client.List(ctx, &pods, client.InNamespace(cluster.Namespace), client.MatchingLabels(resources.Selector(cluster)), client.UnsafeDisableDeepCopy)
	if err != nil {
		return nil, false, fmt.Errorf("list instance pods: %w", err)
	}
	reports, complete = map[string]*wire.Snapshot{}, true
	for i := range pods.Items {
		pod := &pods.Items[i]
		if pod.Status.PodIP == "" || naming.IsReadReplica(cluster.Name, pod.Name) {
			continue
		}
		if o := r.Observe(keyOf(cluster, pod.Name)); o.IsLive(r.Clock.Now()) {
			reports[pod.Name] = o.Snapshot
		} else {
			complete = false
		}
	}
	return reports, complete, nil
}

func keyOf(cluster *mysqlv1.MySQLCluster, instance string) instances.Key {
	return instances.Key{Namespace: cluster.Namespace, Cluster: cluster.Name, Instance: instance}
}

// deliver sends the bound to every member, so that a new primary has it at once. It reports whether all had it already.
func (r *Reconciler) deliver(ctx context.Context, cluster *mysqlv1.MySQLCluster, reports map[string]*wire.Snapshot) (delivered bool) {
	request := requestFor(cluster)
	delivered = true
	var wg sync.WaitGroup
	defer wg.Wait()
	for name, s := range reports {
		if s.MaxCatchUpMilliseconds == nil {
			delivered = false // a manager that has just started has not read its bound yet
			continue
		}
		if enforces(s, request) {
			continue
		}
		// A paused update must not keep slowing the writers.
		if delivered = false; !mayChange(cluster) && s.GetMaxCatchUpMilliseconds() != updateBound.Milliseconds() {
			continue
		}
		wg.Go(func() {
			if err := r.Instances.SetBound(ctx, keyOf(cluster, name), request); err != nil {
				ctrl.LoggerFrom(ctx).Info("Failed to deliver maxCatchUpTime", naming.LogInstance, name, naming.LogReason, err.Error())
			}
		})
	}
	return delivered
}

// mayChange applies the same rule as for the child objects of a cluster.
func mayChange(cluster *mysqlv1.MySQLCluster) bool {
	return cluster.Annotations[naming.AnnotationPaused] != "true" && len(validation.Validate(cluster)) == 0
}

// report writes the condition. A True one stays for a moment when the replicas fall slightly behind or stop reporting,
// as they do while a new leader connects to them.
func (r *Reconciler) report(ctx context.Context, cluster *mysqlv1.MySQLCluster, reports map[string]*wire.Snapshot) error {
	key, now := client.ObjectKeyFromObject(cluster), r.Clock.Now()
	stored := meta.FindStatusCondition(cluster.Status.Conditions, string(mysqlv1.ConditionCatchUpBounded))
	var next *metav1.Condition
	if cluster.Spec.Failover.MaxCatchUpTime != nil {
		c := conditionOf(cluster, reports)
		if mayPass(c, cluster, reports) && stored != nil && stored.Status == metav1.ConditionTrue {
			first, _ := r.doubted.LoadOrStore(key, now)
			if since, _ := first.(time.Time); now.Sub(since) < tolerance {
				return nil
			}
		}
		next = meta.FindStatusCondition(kube.SetCondition(cluster.Status.Conditions, c, cluster.Generation, now), string(c.Type))
	}
	r.doubted.Delete(key)
	return kube.StatusReport{Client: r.Client, Owner: naming.OwnerFlowControl}.WriteCondition(ctx, cluster, stored, next)
}
