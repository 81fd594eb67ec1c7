// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// ClusterChanged passes changes to a MySQLCluster's spec, annotations, deletion timestamp and stored progress. Other
// status changes are the reconciler's own writes.
func ClusterChanged() predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, ok := e.ObjectOld.(*mysqlv1.MySQLCluster)
		after, also := e.ObjectNew.(*mysqlv1.MySQLCluster)
		if !ok || !also {
			return false
		}
		return before.ResourceVersion == after.ResourceVersion || // the periodic resync
			before.Generation != after.Generation ||
			!before.DeletionTimestamp.Equal(after.DeletionTimestamp) ||
			!equality.Semantic.DeepEqual(before.Annotations, after.Annotations) ||
			!equality.Semantic.DeepEqual(statusOfOthers(before), statusOfOthers(after)) ||
			!equality.Semantic.DeepEqual(before.Status.Rollout, after.Status.Rollout) ||
			!equality.Semantic.DeepEqual(before.Status.Scaling, after.Status.Scaling) ||
			!equality.Semantic.DeepEqual(before.Status.ReadReplicas, after.Status.ReadReplicas) ||
			!equality.Semantic.DeepEqual(before.Status.HA, after.Status.HA)
	}}
}

// statusOfOthers returns what other controllers report and the cluster controller depends on.
func statusOfOthers(cluster *mysqlv1.MySQLCluster) []any {
	return []any{
		restoreState(cluster), importState(cluster), siteState(cluster), cluster.Status.Differences(), cluster.Status.Rehearsal,
		meta.FindStatusCondition(cluster.Status.Conditions, string(mysqlv1.ConditionInitialSQLApplied)),
	}
}

// siteState omits the figures.
func siteState(cluster *mysqlv1.MySQLCluster) []any {
	status := cluster.Status.Sites
	if status == nil {
		return nil
	}
	return []any{status.Role, status.PeerTicket, status.DiffersSince, meta.FindStatusCondition(cluster.Status.Conditions, string(mysqlv1.ConditionSitesReady))}
}

// importState omits what changes all the time while the cluster follows its source.
func importState(cluster *mysqlv1.MySQLCluster) []any {
	status := cluster.Status.Import
	if status == nil || status.Job == nil {
		return []any{cluster.Status.ImportStep()}
	}
	return []any{status.Step, status.Job, meta.FindStatusCondition(cluster.Status.Conditions, string(mysqlv1.ConditionImported))}
}

// restoreState omits the progress. It differs each time it is read, so reacting to it would make the restore controller
// loop on its own writes.
func restoreState(cluster *mysqlv1.MySQLCluster) *mysqlv1.ClusterRestoreStatus {
	restore := cluster.Status.Restore.DeepCopy()
	if restore != nil {
		restore.Progress = nil
	}
	return restore
}

// Changed passes every event except the periodic resync, which the MySQLCluster's own resync covers.
func Changed() predicate.Predicate {
	return predicate.ResourceVersionChangedPredicate{}
}

// ToCluster maps an object to the MySQLCluster named in its label. Owner references cannot be used: pods belong to the
// StatefulSet, and PVCs and retained Secrets have no owner.
func ToCluster() handler.EventHandler {
	return handler.EnqueueRequestsFromMapFunc(func(_ context.Context, object client.Object) []reconcile.Request {
		name, ok := object.GetLabels()[naming.LabelCluster]
		if !ok {
			return nil
		}
		return []reconcile.Request{{Namespace: object.GetNamespace(), Name: name}}
	})
}
