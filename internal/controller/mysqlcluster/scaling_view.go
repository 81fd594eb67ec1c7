// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/scaling"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	"github.com/keelson-dev/mysql-operator/internal/follow/site"
)

func (s *scope) scalingState() scaling.State { return s.state().ScalingState() }

func (s *scope) instanceCount() int { return s.state().InstanceCount() }

// setReplicas returns the replica count of the StatefulSet.
func (s *scope) setReplicas() *int32 {
	if s.scalingState().Stopped() {
		return new(int32(0))
	}
	return new(int32(s.instanceCount())) //nolint:gosec // at most 9
}

// scalingView builds the input of internal/cluster/scaling from the planner's unadjusted view.
func scalingView(s *scope, cluster planner.View) scaling.View {
	spec := s.cluster.Spec
	view := scaling.View{
		Cluster: cluster, State: s.scalingState(),
		DefaultMinInSync: spec.Replication.MinInSync == nil,
		Hibernate:        spec.Hibernate,
		SitePending:      site.SuspensionPending(s.cluster),
		Storage:          s.state().Storage(),
		Existing:         s.state().ExistingInstances(),
		Volumes:          s.state().Volumes(), StuckPods: map[string]bool{},
		SpecInvalid:    s.invalid != nil,
		Waits:          convert.ScalingWaits(s.operations()),
		ArchivePending: isArchivePending(s.cluster),
	}
	view.SetScaledIn = clusterstate.IsStatusCurrent(s.set) && int(ptr.Deref(s.set.Spec.Replicas, 1)) <= view.State.Replicas
	for name, pod := range s.pods {
		view.StuckPods[name] = pod.DeletionTimestamp != nil && s.now.Sub(pod.DeletionTimestamp.Time) > rollout.StuckAfter
	}
	return view
}

// isArchivePending reports whether the backup controller has yet to confirm that the archive has the last transaction
// of the closed primary.
func isArchivePending(cluster *mysqlv1.MySQLCluster) bool {
	archived := meta.FindStatusCondition(cluster.Status.Conditions, string(mysqlv1.ConditionBinlogsArchived))
	return archived != nil && archived.Reason != string(mysqlv1.ReasonHibernated)
}
