// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/planner"
	"github.com/keelson-dev/mysql-operator/internal/resources"
	"github.com/keelson-dev/mysql-operator/internal/rollout"
	"github.com/keelson-dev/mysql-operator/internal/scaling"
)

func (s *scope) scalingState() scaling.State { return convert.ScalingToState(s.cluster.Status.Scaling) }

// instanceCount returns the number of instances that the cluster has now. It exceeds spec.replicas until a scale-in is
// complete, and includes hibernated instances.
func (s *scope) instanceCount() int {
	return s.scalingState().Count(int(resources.Replicas(s.cluster)), s.existingInstances())
}

func (s *scope) existingInstances() int {
	n := resources.Instances(s.cluster)
	if s.set != nil {
		n = max(n, ptr.Deref(s.set.Spec.Replicas, 0))
	}
	return int(n)
}

// setReplicas returns the replica count of the StatefulSet.
func (s *scope) setReplicas() *int32 {
	if s.scalingState().Stopped() {
		return new(int32(0))
	}
	return new(int32(s.instanceCount())) //nolint:gosec // at most 9
}

// isRetained reports whether only a PVC that a scale-in has retained is left of an instance. It is not part of the
// cluster, except for an adoption, which must not overlook any data.
func (s *scope) isRetained(name string) bool {
	adopts := !s.ha().Bootstrapped && restoreOf(s.cluster).Step != mysqlv1.RestoreLoading
	return s.claims[name].Annotations[naming.AnnotationRetained] != "" && !adopts
}

// scalingView builds the input of internal/scaling from the planner's unadjusted view.
func scalingView(s *scope, cluster planner.View) scaling.View {
	spec := s.cluster.Spec
	view := scaling.View{
		Cluster: cluster, State: s.scalingState(),
		DefaultMinInSync: spec.Replication.MinInSync == nil,
		Hibernate:        spec.Hibernate,
		Storage: scaling.Storage{
			Size: spec.Storage.Size.Value(), Class: ptr.Deref(spec.Storage.StorageClassName, ""), Generation: s.cluster.Generation,
		},
		Existing: s.existingInstances(),
		Volumes:  map[string]scaling.Volume{}, StuckPods: map[string]bool{},
		SpecInvalid:    s.invalid != nil,
		Waits:          convert.ScalingWaits(s.operations()),
		ArchivePending: isArchivePending(s.cluster),
	}
	view.SetScaledIn = isStatusCurrent(s.set) && int(ptr.Deref(s.set.Spec.Replicas, 1)) <= view.State.Replicas
	for name, claim := range s.claims {
		view.Volumes[name] = scalingVolume(claim, s.observations[name])
	}
	for name, pod := range s.pods {
		view.StuckPods[name] = pod.DeletionTimestamp != nil && s.now.Sub(pod.DeletionTimestamp.Time) > rollout.StuckAfter
	}
	return view
}

func scalingVolume(claim *corev1.PersistentVolumeClaim, reported Observation) scaling.Volume {
	generation, _ := strconv.ParseInt(claim.Annotations[naming.AnnotationStorageGeneration], 10, 64) // 0 if it is unset
	return scaling.Volume{
		UID: string(claim.UID), Terminating: claim.DeletionTimestamp != nil,
		Class: ptr.Deref(claim.Spec.StorageClassName, ""), Size: claim.Spec.Resources.Requests.Storage().Value(),
		Used: reported.Snapshot.GetVolume().GetUsedBytes(), Generation: generation,
		Reclone:  claim.Annotations[naming.AnnotationReclone] == "true",
		Retained: claim.Annotations[naming.AnnotationRetained] != "",
	}
}

// isArchivePending reports whether the backup controller has yet to confirm that the archive has the last transaction
// of the closed primary.
func isArchivePending(cluster *mysqlv1.MySQLCluster) bool {
	archived := meta.FindStatusCondition(cluster.Status.Conditions, string(mysqlv1.ConditionBinlogsArchived))
	return archived != nil && archived.Reason != string(mysqlv1.ReasonHibernated)
}
