// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"context"
	"errors"
	"fmt"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/clock"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// +kubebuilder:rbac:groups=mysql.keelson.dev,resources=mysqlbackups,verbs=create;delete;get;list;watch
// +kubebuilder:rbac:groups=mysql.keelson.dev,resources=mysqlclusters/status,verbs=patch

const concurrency = 4

// Reconciler reconciles the backup settings of clusters.
type Reconciler struct {
	taskpod.Runner

	Platform resources.Platform
	Events   *events.Recorder
	Metrics  *metrics.Backups
	Clock    clock.PassiveClock
	// Instances receives the binlog hold. If it is nil, no hold is sent.
	Instances BinlogHolder
	// Reports may be nil.
	Reports Reports

	// rangeWritten maps the key of a cluster to the time at which its recoverable range was last written.
	rangeWritten sync.Map
	// holdsSent maps the key of a cluster to its sentHold.
	holdsSent sync.Map
}

// SetupWithManager registers the reconciler with the manager.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	noUpdates := predicate.Funcs{UpdateFunc: func(event.UpdateEvent) bool { return false }}
	changed := builder.WithPredicates(kube.Changed())
	b := ctrl.NewControllerManagedBy(mgr).
		Named("clusterbackup").
		For(&mysqlv1.MySQLCluster{}, builder.WithPredicates(
			predicate.Or[client.Object](kube.ClusterChanged(), predicate.Funcs{UpdateFunc: progressed}))).
		Owns(&appsv1.Deployment{}, changed).
		Owns(&corev1.Service{}, changed).
		Owns(&batchv1.Job{}, changed).
		Owns(&networkingv1.NetworkPolicy{}, changed).
		Watches(&corev1.Secret{}, kube.ToCluster(), changed).
		Watches(&corev1.Pod{}, kube.ToCluster(), builder.WithPredicates(noUpdates)).
		Watches(&mysqlv1.MySQLBackup{}, handler.EnqueueRequestsFromMapFunc(clusterOfBackup),
			builder.WithPredicates(predicate.Funcs{UpdateFunc: progressed}))
	leader.Of(mgr).OnChange(r.holdsSent.Clear) // another leader may have sent other holds
	return leader.Complete(mgr, b, controller.Options{MaxConcurrentReconciles: concurrency, ReconciliationTimeout: kube.ReconcileTimeout}, r)
}

// progressed reports whether the status of a cluster or a backup changed in a way that this controller acts on.
func progressed(e event.UpdateEvent) bool {
	digest := func(object client.Object) string {
		switch o := object.(type) {
		case *mysqlv1.MySQLCluster:
			return fmt.Sprint(operation.WaitForPrimary(operation.ScheduledBackup, o), o.Status.ReadyReplicas,
				ptr.Deref(o.Status.Restore, mysqlv1.ClusterRestoreStatus{}).Step, spec.SuspectIDs(o))
		case *mysqlv1.MySQLBackup:
			return fmt.Sprint(o.Generation, o.Status.Phase, spec.Expired(o))
		}
		return ""
	}
	return digest(e.ObjectOld) != digest(e.ObjectNew)
}

func clusterOfBackup(_ context.Context, object client.Object) []ctrl.Request {
	backup, ok := object.(*mysqlv1.MySQLBackup)
	if !ok {
		return nil
	}
	key := client.ObjectKey{Namespace: backup.Namespace, Name: backup.Spec.MySQLClusterRef.Name}
	return []ctrl.Request{{NamespacedName: key}}
}

// Reconcile reconciles the backups of one cluster.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	cluster := &mysqlv1.MySQLCluster{}
	if err := r.Client.Get(ctx, request.NamespacedName, cluster); apierrors.IsNotFound(err) {
		r.rangeWritten.Delete(request.NamespacedName)
		r.holdsSent.Delete(request.NamespacedName)
		r.Metrics.Forget(metrics.BackupSource{Namespace: request.Namespace, Cluster: request.Name})
		return ctrl.Result{}, nil
	} else if err != nil {
		return ctrl.Result{}, fmt.Errorf("get MySQLCluster: %w", err)
	}
	s := newState(cluster, r.Clock.Now())
	err := r.run(ctx, s)
	r.Events.Publish(cluster, s.events)
	if err != nil && s.enabled {
		// The backoff for errors grows to minutes, which would delay scheduled backups and the status.
		ctrl.LoggerFrom(ctx).Error(err, "Reconciling backups")
		return ctrl.Result{RequeueAfter: min(s.wait, errorInterval)}, nil
	}
	if err != nil {
		return ctrl.Result{}, err
	}
	return ctrl.Result{RequeueAfter: s.wait}, nil
}

// run performs all steps, also after one of them has failed.
func (r *Reconciler) run(ctx context.Context, s *state) error {
	var list mysqlv1.MySQLBackupList
	if err := r.Client.List(ctx, &list, client.InNamespace(s.cluster.Namespace)); err != nil {
		return fmt.Errorf("list MySQLBackups: %w", err)
	}
	s.backups = spec.BackupsOf(&list, s.cluster.Name)
	if err := r.observePVC(ctx, s); err != nil {
		return err
	}
	if s.cluster.DeletionTimestamp != nil {
		// The final backup of deletionPolicy BackupThenDelete may be the first to need the PVC.
		return errors.Join(r.reconcilePVC(ctx, s), r.reportDuringFinalBackup(ctx, s))
	}
	err := r.reconcileSecret(ctx, s)
	if wait := clusterstate.HAQuietTime(s.cluster, s.now); wait > 0 {
		s.checkIn(wait)
		return err
	}
	if observeErr := r.observe(ctx, s); observeErr != nil {
		return errors.Join(err, observeErr)
	}
	if !s.paused {
		for _, step := range []func(context.Context, *state) error{
			r.reconcileNetworkPolicy, r.reconcileService, r.reconcilePVC, r.reconcileArchiver, r.reconcileMissing, r.markSuspect,
			r.reconcileBackups, r.startDrill, r.startInspection, r.tellArchiver, r.reconcileMetadata,
		} {
			err = errors.Join(err, step(ctx, s))
		}
		r.holdBinlogs(ctx, s)
	}
	if reportErr := r.report(ctx, s); reportErr != nil || s.drillRunning {
		return errors.Join(err, reportErr)
	}
	return errors.Join(err, r.Release(ctx, s.drill(spec.TimeOf(s.status.LastVerifyScheduleTime))))
}

// reportDuringFinalBackup keeps BinlogsArchived current, because BackupThenDelete relies on it.
func (r *Reconciler) reportDuringFinalBackup(ctx context.Context, s *state) error {
	if s.cluster.Spec.DeletionPolicy != mysqlv1.DeletionBackupThenDelete {
		return nil
	}
	if err := r.observe(ctx, s); err != nil {
		return err
	}
	return r.report(ctx, s)
}

// observe reads the user's Secrets, the archiver, the inspection and the drill.
func (r *Reconciler) observe(ctx context.Context, s *state) (err error) {
	if !s.enabled {
		return nil
	}
	// Without a cluster, the pod needs only the user's Secrets.
	secrets := backuppod.RequiredSecrets(backuppod.Pod{
		Paths: []mysqlv1.StoragePath{s.settings.StoragePath}, Access: s.settings.StorageAccess,
		Task: task.Task{Kind: task.KindArchive},
	})
	secrets = append(secrets, backuppod.EnvSecrets(s.settings.Pods)...)
	if s.missingSecrets, err = taskpod.MissingSecrets(ctx, r.Uncached, s.cluster.Namespace, secrets); err != nil {
		return err
	}
	if s.yieldsTo, err = r.jobWithoutRoom(ctx, s); err != nil {
		return err
	}
	err = errors.Join(r.observeArchiver(ctx, s), r.observeInspection(ctx, s), r.observeDrill(ctx, s))
	s.applyEvidence()
	r.observeNumbered(s)
	return err
}

func (r *Reconciler) input(s *state) resources.Input {
	return resources.Input{Cluster: s.cluster, Platform: r.Platform}
}
