// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"maps"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// This file holds what the reconcile of the members does for read replicas. None of it calls a read replica.

// trackReadReplicas maintains a stream to each read replica, for all controllers that share the pool.
func (r *Reconciler) trackReadReplicas(s *scope, keep map[string]bool) error {
	for name, pod := range s.readPods {
		if pod.Status.PodIP == "" {
			continue
		}
		keep[name] = true
		if err := r.track(s, name, pod); err != nil {
			return err
		}
	}
	return nil
}

// certifiedNames returns the members and the read replicas that need a certificate.
func (s *scope) certifiedNames() []string {
	names := s.names()
	for ordinal := range naming.MaxReadReplicas {
		name := naming.ReadReplica(s.cluster.Name, ordinal)
		if ordinal < int(resources.ReadReplicas(s.cluster)) || s.readPods[name] != nil {
			names = append(names, name)
		}
	}
	return names
}

// scaleSelector returns status.selector. A HorizontalPodAutoscaler must not count the read replicas as members.
func (s *scope) scaleSelector() string {
	selector := labels.SelectorFromSet(resources.Selector(s.cluster)).String()
	if len(s.readPods) > 0 {
		selector += ",!" + naming.LabelReadReplica
	}
	return selector
}

// deleteReadReplicas deletes their StatefulSet, and makes the deletion of the cluster treat their pods and PVCs as it
// treats the members'.
func (r *Reconciler) deleteReadReplicas(ctx context.Context, s *scope) error {
	maps.Copy(s.pods, s.readPods)
	maps.Copy(s.claims, s.readClaims)
	return kube.DeleteOwned(ctx, r.Client, s.cluster, naming.ReadReplicaSet(s.cluster.Name), &appsv1.StatefulSet{})
}

// readReplicasFirst describes why the next member's update lets the read replicas go first, or returns "".
func readReplicasFirst(s *scope) string {
	// Without the last two conditions, each side could wait for the other.
	if s.state().ReadReplicaRollout().Precedes() && s.state().MembersAreHealthy() && s.state().MayRestartReadReplicas() {
		return "updating the read replicas"
	}
	return ""
}
