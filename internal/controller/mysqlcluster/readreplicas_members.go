// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/labels"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/readreplica"
	"github.com/keelson-dev/mysql-operator/internal/resources"
	"github.com/keelson-dev/mysql-operator/internal/rollout/revision"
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
	if s.readReplicaRollout().Precedes() && s.membersAreHealthy() && s.mayRestartReadReplicas() {
		return "updating the read replicas"
	}
	return ""
}

func (s *scope) readReplicaRollout() readreplica.Rollout {
	p := s.progress()
	automatic := s.cluster.Spec.UpdateStrategy.Mode != mysqlv1.UpdateManual || p.Requested
	return readreplica.Rollout{
		Progress: p, Replicas: s.cluster.Status.ReadReplicas,
		PrimaryIsCanary: s.instanceCount() == 1 && automatic && revision.ChangesImage(s.cluster),
	}
}

// membersAreHealthy reports whether every member is Ready and in sync, and no scaling operation is in progress.
func (s *scope) membersAreHealthy() bool {
	ha := s.ha()
	return ha.Opened && ha.Step == "" && s.cluster.Status.ScalingStep() == "" && !slices.ContainsFunc(s.names(), func(name string) bool {
		return !isReady(s.pods[name]) || !isMember(ha.InSync, name, nil)
	})
}

// mayRestartReadReplicas applies the maintenance window, which does not hold back a rollback or a requested update.
func (s *scope) mayRestartReadReplicas() bool {
	p := s.progress()
	return p.Requested || p.Failed != "" || windowOpens(s.cluster.Spec.UpdateStrategy.Window, s.now).IsZero()
}
