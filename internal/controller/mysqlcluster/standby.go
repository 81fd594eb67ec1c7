// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/source"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
)

// standby keeps streams to the instances while another operator is the leader, and writes nothing. If the leader fails
// together with a primary, the standby already knows how long the primary has been unreachable. Otherwise it would have
// to connect and then wait for the failure threshold.
type standby struct {
	*Reconciler
	role *leader.Role
}

// Reconcile maintains the streams to the instances of one cluster.
func (s *standby) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	if s.role.Leads() {
		return ctrl.Result{}, nil
	}
	// Otherwise a former leader would keep planning for the cluster's progress checks.
	s.triage.standBy(request.NamespacedName, s.Clock.Now())
	cluster := &mysqlv1.MySQLCluster{}
	switch err := s.Client.Get(ctx, request.NamespacedName, cluster); {
	case apierrors.IsNotFound(err):
		s.forget(request)
		return ctrl.Result{}, nil
	case err != nil:
		return ctrl.Result{}, fmt.Errorf("get MySQLCluster: %w", err)
	}
	if err := s.listen(ctx, &scope{cluster: cluster, now: s.Clock.Now()}); err != nil {
		return ctrl.Result{}, err
	}
	return kube.Wait(kube.StandbyInterval, "").Result()
}

// listen connects to the instances with the current certificates.
func (s *standby) listen(ctx context.Context, one *scope) error {
	if err := s.observe(ctx, one); err != nil {
		return err
	}
	if err := s.loadCA(ctx, one).Err(); err != nil {
		return err
	}
	return s.connect(one)
}

// roleChanges requests every cluster whenever the replica has become the leader or the standby. A new leader must
// announce itself to the instances, and a new standby must keep its client certificates current.
func (r *Reconciler) roleChanges(mgr ctrl.Manager) source.Source {
	return source.Func(func(ctx context.Context, queue requestQueue) error {
		changed := make(chan struct{}, 1)
		leader.Of(mgr).OnChange(func() {
			select {
			case changed <- struct{}{}:
			default:
			}
		})
		go func() {
			for {
				select {
				case <-ctx.Done():
					return
				case <-changed:
					r.requestAll(ctx, mgr.GetCache(), queue)
				}
			}
		}()
		return nil
	})
}

func (r *Reconciler) requestAll(ctx context.Context, cache client.Reader, queue requestQueue) {
	clusters := &mysqlv1.MySQLClusterList{}
	if err := cache.List(ctx, clusters, client.UnsafeDisableDeepCopy); err != nil && ctx.Err() == nil {
		ctrl.LoggerFrom(ctx).Error(err, "Failed to list the clusters after a change of leader")
	}
	for i := range clusters.Items {
		wakeup{client.ObjectKeyFromObject(&clusters.Items[i]), r.takeoverPriority(&clusters.Items[i])}.addTo(queue)
	}
}

// takeoverPriority puts a cluster first if its clients may be waiting for a decision.
func (r *Reconciler) takeoverPriority(cluster *mysqlv1.MySQLCluster) int {
	if state := (&clusterstate.State{Cluster: cluster}); state.HA().Bootstrapped && state.ChangesPrimary() {
		return priorityBlocked
	}
	priority := 0
	for _, m := range clusterstate.HAOf(cluster).InSync {
		key := instances.Key{Namespace: cluster.Namespace, Cluster: cluster.Name, Instance: m.Name}
		priority = max(priority, priorityOf(r.Instances.Observe(key), r.Clock.Now()))
	}
	if priority == 0 {
		return handler.LowPriority
	}
	return max(priority, priorityUrgent)
}

// setup registers the standby controller with the manager.
func (s *standby) setup(mgr ctrl.Manager, options Options) error {
	err := ctrl.NewControllerManagedBy(mgr).Named("standby").
		For(&mysqlv1.MySQLCluster{}, builder.WithPredicates(kube.ClusterChanged())).
		Watches(&corev1.Pod{}, kube.ToCluster(), builder.WithPredicates(kube.Changed())).
		Watches(&corev1.Secret{}, kube.ToCluster(), builder.WithPredicates(kube.Changed())).
		WatchesRawSource(s.roleChanges(mgr)).
		WithOptions(controller.Options{ReconciliationTimeout: kube.ReconcileTimeout, SkipNameValidation: new(options.SkipNameValidation)}).
		Complete(s)
	if err != nil {
		return fmt.Errorf("build controller standby: %w", err)
	}
	return nil
}
