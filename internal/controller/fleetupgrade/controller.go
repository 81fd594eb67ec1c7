// SPDX-License-Identifier: Apache-2.0

package fleetupgrade

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/fleet"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// recheckInterval is the requeue delay while an update is unfinished, because no event marks the end of an admission.
const recheckInterval = fleet.Lifetime / 8

// Reconciler admits clusters to the update after an operator upgrade. It has one worker, and runs only on the leader.
type Reconciler struct {
	// Client reads from the cache.
	Client client.Client
	Clock  clock.PassiveClock
	// Image is the operator's image.
	Image string
	// Limit is the number of clusters that are updated at a time.
	Limit int

	// replaced holds the resource versions that the last decision has overwritten, by cluster. A cache that still has one
	// of them lacks an admission, and a decision from it could exceed the limit.
	replaced map[string]string
}

// SetupWithManager registers the reconciler with the manager.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	// An update event maps the old object too, so the end of an update is noticed.
	unfinished := func(_ context.Context, object client.Object) []ctrl.Request {
		if c, ok := object.(*mysqlv1.MySQLCluster); ok && clusterstate.OperatorUpgrade(c, r.Image) != nil {
			return []ctrl.Request{{}}
		}
		return nil
	}
	b := ctrl.NewControllerManagedBy(mgr).Named("fleetupgrade").
		Watches(&mysqlv1.MySQLCluster{}, handler.EnqueueRequestsFromMapFunc(unfinished))
	return leader.Complete(mgr, b, controller.Options{ReconciliationTimeout: kube.ReconcileTimeout}, r)
}

// Reconcile evaluates all clusters. The request is empty.
func (r *Reconciler) Reconcile(ctx context.Context, _ ctrl.Request) (ctrl.Result, error) {
	list := &mysqlv1.MySQLClusterList{}
	if err := r.Client.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
		return kube.Retry(fmt.Errorf("list clusters: %w", err)).Result()
	}
	now, recheck := r.Clock.Now(), kube.Wait(recheckInterval, mysqlv1.ReasonRestartPending)
	var clusters []fleet.Cluster
	objects := map[string]*mysqlv1.MySQLCluster{}
	for i := range list.Items {
		c := &list.Items[i]
		upgrade := clusterstate.OperatorUpgrade(c, r.Image)
		if upgrade == nil || c.DeletionTimestamp != nil {
			continue
		}
		name := client.ObjectKeyFromObject(c).String()
		if r.replaced[name] == c.ResourceVersion {
			return recheck.Result()
		}
		admission := fleet.Admission{Until: upgrade.AdmittedUntil.Time, StoppedBy: upgrade.StoppedBy}
		objects[name], clusters = c, append(clusters, fleet.Cluster{Name: name, State: stateOf(c, now), Admission: admission})
	}
	if len(clusters) == 0 {
		return kube.Done().Result()
	}
	if err := r.store(ctx, objects, fleet.Decide(now, r.Limit, clusters)); err != nil {
		// A backoff because of one cluster would let the admissions of the others expire.
		ctrl.LoggerFrom(ctx).Error(err, "Failed to admit clusters to the update after the operator upgrade")
	}
	return recheck.Result()
}

// +kubebuilder:rbac:groups=mysql.keelson.dev,resources=mysqlclusters/status,verbs=patch

// store writes the admissions of the clusters that have not changed since they were read.
func (r *Reconciler) store(ctx context.Context, objects map[string]*mysqlv1.MySQLCluster, changes map[string]fleet.Admission) error {
	var failed error
	r.replaced = map[string]string{}
	for name, admission := range changes {
		before, after := objects[name], objects[name].DeepCopy()
		upgrade := after.Status.Rollout.OperatorUpgrade
		upgrade.AdmittedUntil, upgrade.StoppedBy = metav1.NewTime(admission.Until), admission.StoppedBy
		if err := kube.StoreStatus(ctx, r.Client, naming.OwnerStatus, before, after); err != nil {
			failed = errors.Join(failed, kube.Retry(err).Err())
		} else if after.ResourceVersion != before.ResourceVersion {
			r.replaced[name] = before.ResourceVersion
		}
	}
	return failed
}

func stateOf(c *mysqlv1.MySQLCluster, now time.Time) fleet.State {
	switch r := c.Status.Rollout; {
	case r.OperatorUpgrade.Failure != "":
		return fleet.Failed
	case r.Stalled || isHeld(c, now):
	case r.WaitingFor == mysqlv1.WaitingForFleet:
		return fleet.Queued
	case r.Instance != "":
		return fleet.Updating
	}
	return fleet.Blocked
}

// isHeld reports whether the stored step of a cluster neither advances nor times out.
func isHeld(c *mysqlv1.MySQLCluster, now time.Time) bool {
	upToDate := meta.FindStatusCondition(c.Status.Conditions, string(mysqlv1.ConditionUpToDate))
	if c.Annotations[naming.AnnotationPaused] == "true" || upToDate != nil && upToDate.Reason == string(mysqlv1.ReasonInvalidSpec) {
		return true
	}
	available := meta.FindStatusCondition(c.Status.Conditions, string(mysqlv1.ConditionAvailable))
	return available != nil && available.Status != metav1.ConditionTrue &&
		now.Sub(available.LastTransitionTime.Time) > clusterstate.UpdateStrategy(c.Spec.UpdateStrategy, now).Timeout
}
