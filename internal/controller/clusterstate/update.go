// SPDX-License-Identifier: Apache-2.0

package clusterstate

import (
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/readreplica"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/wayback"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	"github.com/keelson-dev/mysql-operator/internal/support/schedule"
)

// Defaults of spec.updateStrategy.
const (
	defaultSoak          = 30 * time.Second
	defaultUpdateTimeout = 10 * time.Minute
)

// Progress returns the stored progress of the update.
func (s *State) Progress() rollout.Progress { return ProgressOf(s.Cluster) }

// ProgressOf returns status.rollout.
func ProgressOf(c *mysqlv1.MySQLCluster) rollout.Progress { return convert.Progress(c.Status.Rollout) }

// UpdateStrategy applies the defaults and evaluates the maintenance window.
func UpdateStrategy(spec mysqlv1.UpdateStrategySpec, now time.Time) rollout.Strategy {
	return rollout.Strategy{
		Manual:      spec.Mode == mysqlv1.UpdateManual,
		Supervised:  spec.Primary == mysqlv1.PrimarySupervised,
		Soak:        ptr.Deref(spec.Soak, metav1.Duration{Duration: defaultSoak}).Duration,
		Timeout:     cmp.Or(ptr.Deref(spec.Timeout, metav1.Duration{}).Duration, defaultUpdateTimeout),
		WindowOpens: windowOpens(spec.Window, now),
	}
}

// windowOpens returns the start of the next maintenance window, or the zero time if one is open or none is set.
func windowOpens(window *mysqlv1.MaintenanceWindow, now time.Time) time.Time {
	if window == nil {
		return time.Time{}
	}
	starts, err := schedule.Parse(window.Schedule, window.TimeZone)
	if err != nil {
		return time.Time{} // validation rejects the spec, so no update is made
	}
	if start := starts.Next(now.Add(-window.Duration.Duration)); start.After(now) {
		return start
	}
	return time.Time{}
}

// ReadReplicaRollout returns what decides whether the members or the read replicas are updated next.
func (s *State) ReadReplicaRollout() readreplica.Rollout {
	p := s.Progress()
	automatic := s.Cluster.Spec.UpdateStrategy.Mode != mysqlv1.UpdateManual || p.Requested
	return readreplica.Rollout{
		Progress: p, Replicas: s.Cluster.Status.ReadReplicas,
		PrimaryIsCanary: s.InstanceCount() == 1 && automatic && revision.ChangesImage(s.Cluster),
	}
}

// MembersAreHealthy reports whether every member is Ready, in sync and not crash-looping.
func (s *State) MembersAreHealthy() bool {
	ha := s.HA()
	return ha.Opened && ha.Step == "" && !slices.ContainsFunc(s.Names(), func(name string) bool {
		return !IsReady(s.Pods[name]) || !IsMember(ha.InSync, name, nil) || IsCrashLooping(s.Pods[name], s.Observations[name], s.Now)
	})
}

// MayRestartReadReplicas applies the maintenance window, which does not hold back a rollback, a return or a
// requested update.
func (s *State) MayRestartReadReplicas() bool {
	p := s.Progress()
	returns := func(r mysqlv1.ReadReplicaStatus) bool { return wayback.IsAhead(s.Cluster, p, r.Revision) }
	return p.Requested || p.Failed != "" || slices.ContainsFunc(s.Cluster.Status.ReadReplicas, returns) ||
		windowOpens(s.Cluster.Spec.UpdateStrategy.Window, s.Now).IsZero()
}
