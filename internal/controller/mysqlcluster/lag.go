// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"fmt"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/events"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// maxLag is the default of spec.replication.maxLag.
const maxLag = 10 * time.Second

func maxLagOf(cluster *mysqlv1.MySQLCluster) time.Duration {
	if d := cluster.Spec.Replication.MaxLag; d != nil {
		return d.Duration
	}
	return maxLag
}

// rejoinLag is how far behind a replica may be to serve reads again.
func rejoinLag(cluster *mysqlv1.MySQLCluster) time.Duration { return maxLagOf(cluster) / 2 }

// lagOf returns how old the newest is that a replica shows its readers; it is not known while its applier does not run. One
// that does not hear an open primary has applied all it has received, and grows old all the same. Without an open primary, or
// before it was up, there was nothing newer to show.
func lagOf(replica, primary *wire.Snapshot) (lag time.Duration, known bool) {
	server, source := replica.GetServer(), primary.GetServer()
	lag = milliseconds(server.GetLagMilliseconds())
	if source.GetOpen() {
		lag = max(lag, milliseconds(min(server.GetReceiverDownMilliseconds(), source.GetUpMilliseconds())))
	}
	return lag, server.GetLagMilliseconds() >= 0
}

// lags tells that a replica is too far behind to serve reads through -ro. One that was taken off must have caught up by half
// before it returns: at the limit it would come and go, and each time connections end.
func (s *scope) lags(name string) bool {
	limit := maxLagOf(s.cluster)
	if s.pods[name].Labels[naming.LabelTraffic] == "" {
		limit = rejoinLag(s.cluster)
	}
	lag, known := lagOf(s.observations[name].Snapshot, s.observations[s.ha().Primary].Snapshot)
	return !known || lag > limit
}

// whyNoReads says why a replica that runs serves no reads; empty when it does, or when it is not one. It holds no number that
// grows: the status would be written with every second.
func (s *scope) whyNoReads(name string) string {
	if s.pods[name] == nil || s.changesPrimary() || !isReplica(s.observations[name].Snapshot) || !s.lags(name) {
		return ""
	}
	return fmt.Sprintf("lags, and serves reads through %s once it is less than %s behind", naming.ServiceRO(s.cluster.Name), rejoinLag(s.cluster))
}

// recordLagEvent remembers for the report that a replica was taken off the reads because it lags.
func (s *scope) recordLagEvent(name string, labels map[string]string) {
	served := s.pods[name].Labels[naming.LabelTraffic] != ""
	if served && labels[naming.LabelTraffic] == "" && s.whyNoReads(name) != "" {
		s.found.events = append(s.found.events, events.ReplicaLagging(name, naming.ServiceRO(s.cluster.Name), rejoinLag(s.cluster)))
	}
}

// watchLag looks again while a replica has something left to apply: a lag that only grows is no event.
func (s *scope) watchLag() kube.Outcome {
	for _, i := range s.view.Instances {
		report, _ := i.Report.Get()
		if sets, known := report.GTID.Get(); known && isReplica(s.observations[i.Name].Snapshot) && !sets.Executed.Contains(sets.Received) {
			return kube.Wait(kube.LagInterval, events.ReasonReplicaLagging)
		}
	}
	return kube.Done()
}

func milliseconds(n int64) time.Duration { return time.Duration(n) * time.Millisecond }
