// SPDX-License-Identifier: Apache-2.0

package clusterstate

import (
	"maps"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/cluster/scaling"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// State is one cluster at one time. The maps are keyed by instance name.
type State struct {
	Cluster *mysqlv1.MySQLCluster // from the cache; do not modify
	Now     time.Time

	Set          *appsv1.StatefulSet // of the members; nil if it does not exist
	Pods         map[string]*corev1.Pod
	Claims       map[string]*corev1.PersistentVolumeClaim // of the members
	Observations map[string]Observation
}

// HAOf returns status.ha, which is zero until it is first stored.
func HAOf(cluster *mysqlv1.MySQLCluster) mysqlv1.HAStatus {
	return ptr.Deref(cluster.Status.HA, mysqlv1.HAStatus{})
}

// HAQuietTime returns how long to leave a cluster alone after an HA decision. A write to the cluster's status would
// make the compare-and-swap of the next decision fail, which delays a failover.
func HAQuietTime(c *mysqlv1.MySQLCluster, now time.Time) time.Duration {
	const quiet = 2 * time.Second
	decisions := c.Status.Decisions
	if len(decisions) == 0 {
		return 0
	}
	if age := now.Sub(decisions[len(decisions)-1].Time.Time); age >= 0 && age < quiet {
		return quiet - age
	}
	return 0
}

// HA returns the stored HA state.
func (s *State) HA() mysqlv1.HAStatus { return HAOf(s.Cluster) }

// ChangesPrimary reports whether a failover or switchover is in progress.
func (s *State) ChangesPrimary() bool { return convert.HAToPlanner(s.HA()).ChangesPrimary() }

// ScalingState returns the stored progress of a scale-in, volume replacement or hibernation.
func (s *State) ScalingState() scaling.State { return convert.ScalingToState(s.Cluster.Status.Scaling) }

// InstanceCount returns the number of instances that the cluster has now. It exceeds spec.replicas until a scale-in is
// complete, and includes hibernated instances.
func (s *State) InstanceCount() int {
	return s.ScalingState().Count(int(resources.Replicas(s.Cluster)), s.ExistingInstances())
}

// ExistingInstances returns the number of instances that the StatefulSet and the status imply.
func (s *State) ExistingInstances() int {
	n := resources.Instances(s.Cluster)
	if s.Set != nil {
		n = max(n, ptr.Deref(s.Set.Spec.Replicas, 0))
	}
	return int(n)
}

// isRetained reports whether only a PVC that a scale-in has retained is left of an instance. It is not part of the
// cluster, except for an adoption, which must not overlook any data.
func (s *State) isRetained(name string) bool {
	adopts := !s.HA().Bootstrapped && ptr.Deref(s.Cluster.Status.Restore, mysqlv1.ClusterRestoreStatus{}).Step != mysqlv1.RestoreLoading
	return s.Claims[name].Annotations[naming.AnnotationRetained] != "" && !adopts
}

// Names returns the instance names by ordinal: the desired instances, and any others that have a PVC or a pod.
func (s *State) Names() []string {
	ordinals := map[int]bool{}
	for i := range s.InstanceCount() {
		ordinals[i] = true
	}
	add := func(instance string) {
		if n, ok := naming.Ordinal(s.Cluster.Name, instance); ok {
			ordinals[n] = true
		}
	}
	for name := range s.Pods {
		add(name)
	}
	for name := range s.Claims {
		if !s.isRetained(name) {
			add(name)
		}
	}
	out := make([]string, 0, len(ordinals))
	for _, n := range slices.Sorted(maps.Keys(ordinals)) {
		out = append(out, naming.Instance(s.Cluster.Name, n))
	}
	return out
}

// Serves reports whether an instance's mysqld responds and has the data of a member of the in-sync set.
func (s *State) Serves(name string) bool {
	observed := s.Observations[name]
	reported := observed.Snapshot
	if !observed.IsLive(s.Now) || reported.GetState() != wire.State_STATE_RUNNING || reported.GetServer() == nil {
		return false
	}
	for _, m := range s.HA().InSync {
		if m.Name == name {
			return m.Incarnation == reported.GetMarker().GetIncarnation()
		}
	}
	return false
}

// Differs reports whether a replica has other data than the primary.
func (s *State) Differs(name string) bool {
	differs, _ := s.Cluster.Status.Differs(name, s.Observations[name].Snapshot.GetMarker().GetIncarnation())
	return differs
}

// WhyDistrusted explains why an instance serves no reads although it is up to date, or returns "".
func (s *State) WhyDistrusted(name string) string {
	switch {
	case s.Cluster.Status.SiteDiffers():
		return "this site's data differs from the primary site's, so it serves no reads; see the condition SitesReady"
	case s.Differs(name):
		return "its data differs from the primary's, so it serves no reads; see the condition ReplicasVerified"
	case name == s.Cluster.Status.InstanceBehind() && name != s.HA().Primary && s.othersServeReads(name):
		return "it has the earlier MySQL series, so it serves reads only if no other replica does; see the condition WayBack"
	}
	return ""
}

func (s *State) othersServeReads(name string) bool {
	for other, pod := range s.Pods {
		if other != name && pod.Labels[naming.LabelTraffic] == naming.TrafficRO && IsReady(pod) {
			return true
		}
	}
	return slices.ContainsFunc(s.Cluster.Status.ReadReplicas, func(r mysqlv1.ReadReplicaStatus) bool { return r.Serving })
}

// IsStalled reports whether an instance cannot store an order because its disk hangs, or has missed a heartbeat and may
// have failed together with the primary.
func (s *State) IsStalled(instance string) bool {
	reported := s.Observations[instance]
	return reported.Snapshot.GetHang().GetKind() == wire.HangKind_HANG_KIND_DISK || s.Now.Sub(reported.Received) > HeartbeatTimeout
}

// Addresses returns the pod IPs by instance, so that a replica can connect to its source without DNS.
func (s *State) Addresses() map[string]string {
	out := map[string]string{}
	for name, pod := range s.Pods {
		if pod != nil && pod.Status.PodIP != "" {
			out[name] = pod.Status.PodIP
		}
	}
	return out
}

// Host returns the DNS name of an instance.
func (s *State) Host(instance string) string {
	return naming.InstanceHost(s.Cluster.Namespace, s.Cluster.Name, instance)
}

// Key identifies an instance among those of all clusters.
func (s *State) Key(instance string) instances.Key {
	return instances.Key{Namespace: s.Cluster.Namespace, Cluster: s.Cluster.Name, Instance: instance}
}
