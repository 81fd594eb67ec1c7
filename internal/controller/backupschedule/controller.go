// SPDX-License-Identifier: Apache-2.0

package backupschedule

import (
	"context"
	"errors"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// +kubebuilder:rbac:groups=mysql.keelson.dev,resources=mysqlbackupschedules,verbs=get;list;watch
// +kubebuilder:rbac:groups=mysql.keelson.dev,resources=mysqlbackupschedules/status,verbs=update
// +kubebuilder:rbac:groups=mysql.keelson.dev,resources=mysqlbackups,verbs=create;delete;list;watch

const concurrency = 2

// Reconciler runs MySQLBackupSchedules.
type Reconciler struct {
	taskpod.Runner

	Platform resources.Platform
	Events   *events.Recorder
	Metrics  *metrics.Backups
	Clock    clock.PassiveClock
}

// SetupWithManager registers the reconciler with the manager.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	b := ctrl.NewControllerManagedBy(mgr).
		For(&mysqlv1.MySQLBackupSchedule{}, builder.WithPredicates(
			predicate.Or[client.Object](predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{}))).
		Owns(&batchv1.Job{}).
		Watches(&mysqlv1.MySQLBackup{}, handler.EnqueueRequestsFromMapFunc(scheduleOfBackup))
	return leader.Complete(mgr, b, controller.Options{MaxConcurrentReconciles: concurrency, ReconciliationTimeout: kube.ReconcileTimeout}, r)
}

func scheduleOfBackup(_ context.Context, backup client.Object) []ctrl.Request {
	name := backup.GetAnnotations()[naming.AnnotationSchedule]
	if name == "" {
		return nil
	}
	return []ctrl.Request{{Namespace: backup.GetNamespace(), Name: name}}
}

// Reconcile observes the current run of a schedule and starts the next when it is due.
func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	source := metrics.BackupSource{Namespace: request.Namespace, Schedule: request.Name}
	stored := &mysqlv1.MySQLBackupSchedule{}
	err := r.Client.Get(ctx, request.NamespacedName, stored)
	if apierrors.IsNotFound(err) || stored.DeletionTimestamp != nil {
		r.Metrics.Forget(source)
		return ctrl.Result{}, nil
	} else if err != nil {
		return ctrl.Result{}, fmt.Errorf("get MySQLBackupSchedule: %w", err)
	}
	s := newState(stored.DeepCopy(), r.Clock.Now())
	if stored.Spec.MySQLClusterRef != nil {
		err = r.reconcileCluster(ctx, s)
	} else {
		err = r.reconcileExternal(ctx, s)
	}
	s.finish()
	r.Metrics.Observe(source, exported(s.object.Status))
	if writeErr := kube.StoreStatus(ctx, r.Client, naming.OwnerBackup, stored, s.object); writeErr != nil {
		return kube.Retry(errors.Join(err, writeErr)).Result()
	}
	r.Events.Publish(stored, s.events)
	if !s.hasActiveAttempt() {
		err = errors.Join(err, r.Release(ctx, s.lastAttempt()))
	}
	if err != nil {
		return ctrl.Result{}, err
	}
	return ctrl.Result{RequeueAfter: s.wait}, nil
}

func exported(status mysqlv1.MySQLBackupScheduleStatus) metrics.BackupState {
	out := metrics.BackupState{LastSuccess: spec.TimeOf(status.LastBackupTime)}
	for _, c := range status.Conditions {
		out.Conditions = append(out.Conditions, metrics.BackupCondition{Type: c.Type, Status: string(c.Status), Reason: c.Reason})
	}
	return out
}
