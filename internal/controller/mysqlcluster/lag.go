// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"fmt"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

// rejoinLag is the lag below which a replica serves reads again.
func rejoinLag(cluster *mysqlv1.MySQLCluster) time.Duration {
	return clusterstate.MaxLagOf(cluster) / 2
}

// lags reports whether a replica is too far behind to be in the -ro Service. A replica that was removed returns at half
// the limit. Without this hysteresis it would flap at the limit and drop connections each time.
func (s *scope) lags(name string) bool {
	limit := clusterstate.MaxLagOf(s.cluster)
	if s.pods[name].Labels[naming.LabelTraffic] == "" {
		limit = rejoinLag(s.cluster)
	}
	lag, known := clusterstate.LagOf(s.observations[name].Snapshot, s.observations[s.ha().Primary].Snapshot)
	return !known || lag > limit
}

// whyNoReads explains why a running replica serves no reads, or returns "". The message omits the current lag, which
// would cause a status write every second.
func (s *scope) whyNoReads(name string) string {
	if why := s.state().WhyDistrusted(name); why != "" {
		return why
	}
	if s.pods[name] == nil || s.changesPrimary() || !isReplica(s.observations[name].Snapshot) || !s.lags(name) {
		return ""
	}
	because := ""
	if cause := s.observations[name].Snapshot.GetCatchUp().GetCause(); cause != "" {
		because = " because it " + cause
	}
	return fmt.Sprintf("lagging%s; will serve reads through %s when it is less than %s behind", because, naming.ServiceRO(s.cluster.Name), rejoinLag(s.cluster))
}

// recordLagEvent adds an event if a replica was just removed from the -ro Service because of lag. That is
// expected of a donor, which stops its applier for a clone or a backup.
func (s *scope) recordLagEvent(name string, labels map[string]string) {
	if s.observations[name].Snapshot.GetLending() || s.state().WhyDistrusted(name) != "" {
		return
	}
	served := s.pods[name].Labels[naming.LabelTraffic] != ""
	if served && labels[naming.LabelTraffic] == "" && s.whyNoReads(name) != "" && !requestedChange(s).Affects(name) {
		s.found.events = append(s.found.events, events.ReplicaLagging(name, naming.ServiceRO(s.cluster.Name), rejoinLag(s.cluster)))
	}
}

// watchLag requeues while a replica has transactions to apply, because growing lag does not trigger a reconcile.
func (s *scope) watchLag() kube.Outcome {
	for _, i := range s.view.Instances {
		report, _ := i.Report.Get()
		if sets, known := report.GTID.Get(); known && isReplica(s.observations[i.Name].Snapshot) && !sets.Executed.Contains(sets.Received) {
			return kube.Wait(kube.LagInterval, events.ReasonReplicaLagging)
		}
	}
	return kube.Done()
}
