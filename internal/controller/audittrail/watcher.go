// SPDX-License-Identifier: Apache-2.0

package audittrail

import (
	"context"
	"fmt"
	"strconv"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
	"github.com/keelson-dev/mysql-operator/internal/observability/audit"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
)

// Watcher records what the informers see. It runs on every replica, so that a change of leader leaves no gap; the
// replicas give a change the same ID. It is not a reconciler, because a work queue would merge changes.
type Watcher struct {
	Recorder *audit.Recorder
	Metrics  *metrics.Audit
	// Role is the replica's role. Only the leader counts changes.
	Role *leader.Role
}

// Watch adds the event handlers. Call it before the cache starts, so that it sees each object before a controller has
// updated its observedGeneration.
func (w *Watcher) Watch(ctx context.Context, informers cache.Informers) error {
	for kind, object := range map[string]client.Object{
		audit.KindCluster: &mysqlv1.MySQLCluster{}, audit.KindBackup: &mysqlv1.MySQLBackup{},
		"MySQLBackupSchedule": &mysqlv1.MySQLBackupSchedule{}, "MySQLRestore": &mysqlv1.MySQLRestore{},
		"MySQLDatabase": &mysqlv1.MySQLDatabase{}, "MySQLUser": &mysqlv1.MySQLUser{},
		"MySQLTableRestore": &mysqlv1.MySQLTableRestore{},
	} {
		informer, err := informers.GetInformer(ctx, object)
		if err == nil {
			_, err = informer.AddEventHandler(handler{w, kind})
		}
		if err != nil {
			return fmt.Errorf("watch %s for the audit trail: %w", kind, err)
		}
	}
	return nil
}

// handler handles the events of one kind.
type handler struct {
	*Watcher
	kind string
}

// OnAdd records a creation. At startup it records only the objects that have changed while no operator was running.
func (h handler) OnAdd(added any, atStartup bool) {
	after := h.content(added)
	record := audit.Describe(h.kind, nil, after)
	if h.kind == audit.KindCluster {
		h.Metrics.Track(clusterOf(record))
	}
	switch {
	case atStartup && isObserved(after, record.Generation):
	case record.Generation > 1:
		h.record(audit.OperationUpdate, record)
	default:
		h.record(audit.OperationCreate, record)
	}
}

// isObserved reports whether a controller has seen a generation. A MySQLRestore has no observedGeneration.
func isObserved(object map[string]any, generation int64) bool {
	if observed, found, _ := unstructured.NestedInt64(object, "status", "observedGeneration"); found {
		return observed >= generation
	}
	_, found := object["status"]
	return found
}

// OnUpdate records a new generation, and the automatic actions that the status of a cluster shows.
func (h handler) OnUpdate(old, updated any) {
	before, ok := old.(client.Object)
	after, also := updated.(client.Object)
	if !ok || !also {
		return
	}
	if before.GetUID() != after.GetUID() { // it was recreated while the watch was interrupted
		h.OnDelete(old)
		h.OnAdd(updated, false)
		return
	}
	if before.GetGeneration() != after.GetGeneration() {
		h.record(audit.OperationUpdate, audit.Describe(h.kind, h.content(before), h.content(after)))
	}
	was, ok := old.(*mysqlv1.MySQLCluster)
	is, also := updated.(*mysqlv1.MySQLCluster)
	if ok && also {
		for _, action := range actions(was.Status, is.Status, is.Generation) {
			h.Recorder.Action(is, action)
		}
	}
}

// OnDelete records that an object is gone.
func (h handler) OnDelete(deleted any) {
	if tombstone, ok := deleted.(toolscache.DeletedFinalStateUnknown); ok {
		deleted = tombstone.Obj
	}
	record := audit.Describe(h.kind, h.content(deleted), nil)
	h.record(audit.OperationDelete, record)
	if h.kind == audit.KindCluster {
		h.Metrics.Forget(clusterOf(record))
	}
}

func (h handler) content(object any) map[string]any {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		h.Recorder.Log.Error(err, "Failed to read an object for its audit record", "kind", h.kind)
	}
	return content
}

func (h handler) record(operation string, record audit.Record) {
	key := strconv.FormatInt(record.Generation, 10)
	if operation == audit.OperationDelete {
		key = operation
	}
	record.ID, record.Stage, record.Operation = audit.ID(record.UID, string(audit.StageStored), key), audit.StageStored, operation
	h.Recorder.Record(record)
	if h.Role.Leads() {
		for _, change := range countedChanges(record) {
			h.Metrics.Count(clusterOf(record), change)
		}
	}
}

func clusterOf(record audit.Record) metrics.Cluster {
	return metrics.Cluster{Namespace: record.Namespace, Name: record.Cluster}
}

// countedChanges returns the counters that a stored change increments.
func countedChanges(r audit.Record) []metrics.Change {
	if r.Kind == audit.KindBackup && r.Operation == audit.OperationDelete {
		return []metrics.Change{metrics.BackupDeletion}
	}
	if r.Kind != audit.KindCluster || len(r.Changed) == 0 {
		return nil
	}
	var out []metrics.Change
	if r.Old.Version != r.New.Version || r.Old.Image != r.New.Image {
		out = append(out, metrics.VersionChange)
	}
	decreased := func(from, to *int64) bool { return ptr.Deref(to, 0) < ptr.Deref(from, 0) }
	if decreased(r.Old.Replicas, r.New.Replicas) || decreased(r.Old.ReadReplicas, r.New.ReadReplicas) {
		out = append(out, metrics.ScaleIn)
	}
	return out
}
