// SPDX-License-Identifier: Apache-2.0

package initialsql

import (
	"context"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/controller/sqlobject"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	concurrency = 4
	// The primary is asked every progressInterval while a result is expected, and otherwise every checkInterval.
	progressInterval = 2 * time.Second
	checkInterval    = 30 * time.Second
)

// +kubebuilder:rbac:groups=mysql.keelson.dev,resources=mysqlclusters/status,verbs=patch

// Setup adds the controller for the initial SQL of clusters to the manager.
func Setup(mgr ctrl.Manager, shared sqlobject.Dependencies) error {
	b := ctrl.NewControllerManagedBy(mgr).Named("initialsql").For(&mysqlv1.MySQLCluster{}, builder.WithPredicates(kube.ClusterChanged()))
	options := controller.Options{MaxConcurrentReconciles: concurrency, ReconciliationTimeout: kube.ReconcileTimeout}
	return leader.Complete(mgr, b, options, reconciler{shared})
}

type reconciler struct{ sqlobject.Dependencies }

// Reconcile reconciles the initial SQL of one cluster.
func (r reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	cluster := &mysqlv1.MySQLCluster{}
	if err := r.Client.Get(ctx, request.NamespacedName, cluster); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(fmt.Errorf("get MySQLCluster: %w", err))
	}
	if cluster.Spec.InitialSQL == nil {
		return ctrl.Result{}, r.report(ctx, cluster, nil)
	}
	next, changes := Apply(ctx, r.Dependencies, Target{
		Object: cluster, Spec: cluster.Spec.InitialSQL, Conditions: cluster.Status.Conditions,
		Cluster: cluster, Database: resources.InitDB(cluster).Database,
	})
	conditions := kube.SetCondition(cluster.Status.Conditions, next, cluster.Generation, r.Clock.Now())
	if err := r.report(ctx, cluster, findCondition(conditions)); err != nil {
		return ctrl.Result{}, err
	}
	r.Events.Publish(cluster, changes)
	if next.Reason == mysqlv1.ReasonInitialSQLPending || next.Reason == mysqlv1.ReasonInitialSQLRunning {
		return ctrl.Result{RequeueAfter: progressInterval}, nil
	}
	return ctrl.Result{RequeueAfter: kube.Jitter(checkInterval)}, nil
}

// report writes the condition if it has changed, or removes it if next is nil.
func (r reconciler) report(ctx context.Context, cluster *mysqlv1.MySQLCluster, next *metav1.Condition) error {
	return kube.StatusReport{Client: r.Client, Owner: naming.OwnerInitialSQL}.WriteCondition(ctx, cluster, findCondition(cluster.Status.Conditions), next)
}
