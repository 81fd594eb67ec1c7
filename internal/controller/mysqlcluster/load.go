// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
)

// +kubebuilder:rbac:groups=mysql.keelson.dev,resources=mysqlclusters,verbs=get;list;patch;watch
// +kubebuilder:rbac:groups=mysql.keelson.dev,resources=mysqlclusters/finalizers,verbs=update

// load reads the cluster and adds the finalizer. It returns a nil scope if there is nothing to do.
func (r *Reconciler) load(ctx context.Context, request ctrl.Request) (*scope, error) {
	cluster := &mysqlv1.MySQLCluster{}
	switch err := r.Client.Get(ctx, request.NamespacedName, cluster); {
	case apierrors.IsNotFound(err):
		r.forget(request)
		return nil, nil //nolint:nilnil // the cluster was deleted
	case err != nil:
		return nil, fmt.Errorf("get MySQLCluster: %w", err)
	}
	hasFinalizer := controllerutil.ContainsFinalizer(cluster, naming.Finalizer)
	if cluster.DeletionTimestamp != nil && !hasFinalizer {
		r.forget(request)
		return nil, nil //nolint:nilnil // only another controller's finalizer is left
	}
	if !hasFinalizer {
		guarded := cluster.DeepCopy()
		controllerutil.AddFinalizer(guarded, naming.Finalizer)
		if err := kube.PatchExact(ctx, r.Client, cluster, guarded, naming.OwnerCluster); err != nil {
			return nil, err
		}
		cluster = guarded
	}
	now := r.Clock.Now()
	cluster, storedAt := r.haCache.newest(cluster, now)
	return &scope{
		cluster:  cluster,
		in:       resources.Input{Cluster: cluster, Platform: r.Platform},
		now:      now,
		storedAt: storedAt,
		alarm:    r.rightOfWay.next(),
		// A pause takes effect only after a primary change has finished; otherwise the cluster would have no primary.
		paused:  cluster.Annotations[naming.AnnotationPaused] == "true" && !convert.HAToPlanner(clusterstate.HAOf(cluster)).ChangeEndsSoon(now),
		invalid: validation.Validate(cluster).ToAggregate(),
	}, nil
}

// forget drops the in-memory state of a deleted cluster.
func (r *Reconciler) forget(request ctrl.Request) {
	r.Instances.Forget(request.Namespace, request.Name, nil)
	r.credentials.forget(request.NamespacedName)
	r.triage.forget(request.NamespacedName)
	r.userSecrets.Forget(request.NamespacedName)
	r.Switchovers.Forget(request.NamespacedName)
	r.haCache.forget(request.NamespacedName)
	r.firstSeen.forget(request.NamespacedName)
	r.endpoints.Forget(request.NamespacedName)
	r.Metrics.Forget(metrics.Cluster{Namespace: request.Namespace, Name: request.Name})
}
