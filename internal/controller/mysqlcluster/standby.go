// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/controller"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
)

// standby keeps streams to the instances while another operator is the leader, and writes nothing. If the leader fails
// together with a primary, the standby already knows how long the primary has been unreachable. Otherwise it would have
// to connect and then wait for the failure threshold.
type standby struct {
	*Reconciler
	elected <-chan struct{}
}

// Reconcile maintains the streams to the instances of one cluster.
func (s *standby) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	select {
	case <-s.elected:
		return ctrl.Result{}, nil
	default:
	}
	cluster := &mysqlv1.MySQLCluster{}
	switch err := s.Client.Get(ctx, request.NamespacedName, cluster); {
	case apierrors.IsNotFound(err):
		s.forget(request)
		return ctrl.Result{}, nil
	case err != nil:
		return ctrl.Result{}, fmt.Errorf("get MySQLCluster: %w", err)
	}
	if err := s.listen(ctx, &scope{cluster: cluster, now: s.Clock.Now(), standby: true}); err != nil {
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

// setup registers the standby controller with the manager.
func (s *standby) setup(mgr ctrl.Manager, options Options) error {
	err := ctrl.NewControllerManagedBy(mgr).Named("standby").
		For(&mysqlv1.MySQLCluster{}, builder.WithPredicates(kube.ClusterChanged())).
		Watches(&corev1.Pod{}, kube.ToCluster(), builder.WithPredicates(kube.Changed())).
		Watches(&corev1.Secret{}, kube.ToCluster(), builder.WithPredicates(kube.Changed())).
		WithOptions(controller.Options{NeedLeaderElection: new(false), SkipNameValidation: new(options.SkipNameValidation)}).
		Complete(s)
	if err != nil {
		return fmt.Errorf("build controller standby: %w", err)
	}
	return nil
}
