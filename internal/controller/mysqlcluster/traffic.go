// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"

	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/resources"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// reconcileTraffic leads writes to the primary: the selector of -rw names it. That is one write of one object, and one
// change of kube-proxy's rules. Two, as when a label moves from pod to pod, are a second apart: kube-proxy gathers what
// follows a change for so long (ADR 0015). A new primary is named as soon as it lets nobody in but replicas, so that the
// way there is ready when it opens. Before that the Service stays as it is: clients would read on it without all that was
// acknowledged, while whom it names is closed, or about to be, and acknowledges nothing.
func (r *Reconciler) reconcileTraffic(ctx context.Context, s *scope) kube.Outcome {
	ha := s.ha()
	if !ha.Opened && !s.isClosedNewPrimary(ha.Primary) {
		return kube.Done()
	}
	want := corev1ac.Service(naming.ServiceRW(s.cluster.Name), s.cluster.Namespace).
		WithSpec(corev1ac.ServiceSpec().WithSelector(resources.InstanceSelector(s.cluster, ha.Primary)))
	if _, _, err := kube.Apply(ctx, r.Client, naming.OwnerRole, kube.Services(), want); err != nil {
		return kube.Retry(err)
	}
	return kube.Done()
}

// isClosedNewPrimary tells that an instance has the order to be the primary of a cluster that had one before, and has not opened.
func (s *scope) isClosedNewPrimary(name string) bool {
	reported, ha := s.observations[name].Snapshot, s.ha()
	marker := reported.GetMarker()
	return ha.Bootstrapped && marker.GetRole() == wire.Role_ROLE_PRIMARY && marker.GetEpoch() == ha.Epoch && reported.GetServer().GetOfflineMode()
}
