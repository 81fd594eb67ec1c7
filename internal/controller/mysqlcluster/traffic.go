// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// reconcileTraffic points the selector of the -rw Service at the primary. That takes one write and one kube-proxy
// update. Moving a label between pods would take two updates, which kube-proxy spaces one second apart (ADR 0015).
//
// A new primary is selected as soon as it rejects clients (offline_mode), so that the route is ready when it opens. It
// is not selected earlier, because clients could read from it before it has applied all acknowledged writes. Until then
// the Service selects the old primary, which is closed or closing and acknowledges nothing. A following primary is
// never selected.
func (r *Reconciler) reconcileTraffic(ctx context.Context, s *scope) kube.Outcome {
	if ha := s.ha(); ha.Following && s.cluster.Spec.Sites != nil {
		// No instance has that name. Without a selector, the Service would keep its endpoints.
		s.found.routeErr = pointService(ctx, r, s, naming.ServiceRW, "none")
	} else if !ha.Following && (ha.Opened || s.isClosedNewPrimary(ha.Primary)) {
		s.found.routeErr = pointService(ctx, r, s, naming.ServiceRW, ha.Primary)
	}
	return kube.From(s.found.routeErr)
}

// routeConsumers points the -binlog Service at the primary once it is open, so that it delays no writer. With a label,
// the Service would have no endpoint for a moment, and a connection that begins then can hang for minutes.
func routeConsumers(r *Reconciler) func(context.Context, *scope) kube.Outcome {
	return func(ctx context.Context, s *scope) kube.Outcome {
		ha, key := s.ha(), client.ObjectKey{Namespace: s.cluster.Namespace, Name: naming.ServiceBinlog(s.cluster.Name)}
		if !ha.Opened || !s.observations[ha.Primary].Snapshot.GetReady() {
			return kube.Done()
		} else if err := r.Client.Get(ctx, key, &corev1.Service{}); err != nil { // a paused cluster of release 0.5.0 has none
			return kube.From(client.IgnoreNotFound(err))
		}
		return kube.From(pointService(ctx, r, s, naming.ServiceBinlog, ha.Primary))
	}
}

func pointService(ctx context.Context, r *Reconciler, s *scope, name func(cluster string) string, instance string) error {
	want := corev1ac.Service(name(s.cluster.Name), s.cluster.Namespace).
		WithSpec(corev1ac.ServiceSpec().WithSelector(resources.InstanceSelector(s.cluster, instance)))
	_, _, err := kube.Apply(ctx, r.Client, naming.OwnerRole, kube.Services(), want)
	return err
}

// isClosedNewPrimary reports whether an instance has accepted the primary role for the current epoch of a bootstrapped
// cluster and still rejects clients.
func (s *scope) isClosedNewPrimary(name string) bool {
	reported, ha := s.observations[name].Snapshot, s.ha()
	marker := reported.GetMarker()
	return ha.Bootstrapped && marker.GetRole() == wire.Role_ROLE_PRIMARY && marker.GetEpoch() == ha.Epoch && reported.GetServer().GetOfflineMode()
}

// checkEndpoints checks the endpoints of the -rw Service while the primary accepts writes. After an outage of the API
// server, they can follow the selector a minute late.
func checkEndpoints(ctx context.Context, r *Reconciler, s *scope) (err error) {
	key := client.ObjectKeyFromObject(s.cluster)
	if available, _ := s.found.decision.Available.Get(); !available || s.ha().Following {
		r.endpoints.Forget(key)
		return nil
	}
	s.found.endpoints, err = r.endpoints.Check(ctx, r.Client, key, s.pods[s.ha().Primary], s.now)
	return err
}

// recheckEndpoints requeues a cluster for the time at which its endpoints are overdue, which no event marks.
func recheckEndpoints(s *scope) kube.Outcome {
	if wait := s.found.endpoints.Wait; wait > 0 {
		return kube.Wait(wait, mysqlv1.ReasonEndpointsOutdated)
	}
	return kube.Done()
}

// isDecided is false if the planner did not run, or only the endpoints are missing and not yet overdue. Available must
// not become True then, although nothing has failed.
func isDecided(s *scope) bool {
	return s.found.planned && (s.found.endpoints.Wait == 0 || writesBlocked(s).Reason != "")
}
