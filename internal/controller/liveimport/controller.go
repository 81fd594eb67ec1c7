// SPDX-License-Identifier: Apache-2.0

package liveimport

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

const (
	// cutoverInterval is short, because nothing accepts writes meanwhile.
	cutoverInterval = 200 * time.Millisecond
	watchInterval   = 10 * time.Second
)

// Reconciler reconciles the import of one cluster at a time.
type Reconciler struct {
	Tasks    taskpod.Runner
	Platform resources.Platform
	Events   *events.Recorder
	Metrics  *metrics.Imports
	Clock    clock.PassiveClock

	// troubledSince maps the key of a cluster to the time since which its feed has had a problem.
	troubledSince sync.Map
}

// SetupWithManager registers the reconciler.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	const concurrency = 16 // a cutover must not wait for the unreachable sources of other imports
	b := ctrl.NewControllerManagedBy(mgr).Named("import").For(&mysqlv1.MySQLCluster{}, builder.WithPredicates(kube.ClusterChanged()))
	return leader.Complete(mgr, b, controller.Options{
		MaxConcurrentReconciles: concurrency, ReconciliationTimeout: kube.ReconcileTimeout, SkipNameValidation: new(true),
	}, r)
}

// Reconcile advances the import of a cluster. It decides from an uncached object, because a stale step must never reach
// the feed; the cache only shows whether there is anything to do.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	cluster, name := &mysqlv1.MySQLCluster{}, metrics.Cluster{Namespace: request.Namespace, Name: request.Name}
	err := r.Tasks.Client.Get(ctx, request.NamespacedName, cluster)
	if err == nil && cluster.Spec.IsImported() {
		cluster = &mysqlv1.MySQLCluster{}
		if err = r.Tasks.Uncached.Get(ctx, request.NamespacedName, cluster); err == nil {
			err = r.advance(ctx, cluster)
		}
	}
	if apierrors.IsConflict(err) {
		return ctrl.Result{RequeueAfter: time.Millisecond}, nil
	}
	status := cluster.Status.Import
	if cluster.Spec.Import == nil || status == nil {
		r.Metrics.Forget(name)
		r.troubledSince.Delete(request.NamespacedName)
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	r.Metrics.Observe(name, metrics.ImportState{
		Step: string(status.Step), Reason: conditionOf(cluster.Status).Reason, LagSeconds: status.LagSeconds,
		Mismatches: len(cmp.Or(status.Verification, &mysqlv1.ImportVerification{}).Mismatches),
	})
	if err != nil { // the work queue's backoff could leave the source fenced for minutes
		logr.FromContextOrDiscard(ctx).Error(err, "Failed to advance the import")
	}
	return ctrl.Result{RequeueAfter: interval(cluster.Status)}, nil
}

func interval(status mysqlv1.MySQLClusterStatus) time.Duration {
	switch reason := mysqlv1.Reason(conditionOf(status).Reason); {
	case reason == mysqlv1.ReasonCuttingOver || reason == mysqlv1.ReasonCutoverWaiting:
		return cutoverInterval
	case status.Import.Step == mysqlv1.ImportDone || status.Import.Step == mysqlv1.ImportChecked:
		return watchInterval
	}
	return taskpod.PollInterval
}

func (r *Reconciler) advance(ctx context.Context, cluster *mysqlv1.MySQLCluster) error {
	f, err := r.observe(ctx, cluster)
	if err == nil {
		err = r.store(ctx, cluster, Advance(cluster, f))
	}
	if err != nil {
		return err
	}
	return errors.Join(r.deleteOldJobs(ctx, cluster), r.deleteUnusedFeed(ctx, cluster))
}

func (r *Reconciler) observe(ctx context.Context, cluster *mysqlv1.MySQLCluster) (f Facts, err error) {
	if kind := wantedJob(cluster, r.Clock.Now()); kind != "" {
		f.Job = new(taskpod.Observation)
		*f.Job, err = r.runJob(ctx, cluster, kind)
	}
	if needsFeed(cluster) && (cluster.Status.ImportStep() != mysqlv1.ImportFencing || fenceCanceled(cluster) == "") {
		f.Feed = r.runFeed(ctx, cluster)
	}
	f.Now = r.Clock.Now()
	// The deadlines of the step Opening begin when the cluster accepts writes.
	closed := cluster.Status.ImportStep() == mysqlv1.ImportOpening && !acceptsWrites(cluster)
	if key := client.ObjectKeyFromObject(cluster); f.Feed.Problem == "" || closed {
		r.troubledSince.Delete(key)
	} else {
		r.troubledSince.LoadOrStore(key, f.Now)
	}
	f.Troubled = r.troubled(cluster)
	return f, err
}

func (r *Reconciler) troubled(cluster *mysqlv1.MySQLCluster) time.Duration {
	value, _ := r.troubledSince.Load(client.ObjectKeyFromObject(cluster))
	if since, ok := value.(time.Time); ok {
		return r.Clock.Since(since)
	}
	return 0
}

// store writes by compare-and-swap, so that no cutover passes its point of no return after the spec has canceled it.
func (r *Reconciler) store(ctx context.Context, cluster *mysqlv1.MySQLCluster, status mysqlv1.MySQLClusterStatus) error {
	updated := cluster.DeepCopy()
	updated.Status = status
	if err := kube.StoreStatus(ctx, r.Tasks.Client, naming.OwnerImport, cluster, updated); err != nil {
		return err
	}
	if now := conditionOf(status); now.Reason != "" && (now.Reason != conditionOf(cluster.Status).Reason || status.ImportStep() != cluster.Status.ImportStep()) {
		logr.FromContextOrDiscard(ctx).Info("Import advanced", "step", status.ImportStep(), "reason", now.Reason, "message", now.Message)
		r.Events.Publish(updated, []events.Event{events.Import(mysqlv1.Reason(now.Reason), now.Message)})
	}
	*cluster = *updated
	return nil
}
