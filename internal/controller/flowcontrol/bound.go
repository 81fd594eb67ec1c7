// SPDX-License-Identifier: Apache-2.0

package flowcontrol

import (
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/wayback"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// updateBound applies while the switchover of a rolling update waits for a backlog, which writers can maintain
// under a higher bound. It is just below the lowest maxCatchUpTime, so that a reported bound shows which one it is.
const updateBound = 1900 * time.Millisecond

// boundOf returns the bound of the spec or its default, or 0 if there is none.
func boundOf(cluster *mysqlv1.MySQLCluster) time.Duration {
	switch {
	case cluster.Spec.Failover.MaxCatchUpTime == nil:
		return validation.DefaultCatchUpTime(&cluster.Spec)
	case validation.SetsCommitDelay(&cluster.Spec):
		return 0
	}
	return cluster.Spec.Failover.MaxCatchUpTime.Duration
}

// wantedBound returns the bound that the instances must enforce, or 0.
func wantedBound(cluster *mysqlv1.MySQLCluster) time.Duration {
	r := cluster.Status.Rollout
	if r != nil && r.WaitingFor == mysqlv1.WaitingForCatchUp && mayChange(cluster) && !validation.SetsCommitDelay(&cluster.Spec) {
		return updateBound
	}
	return boundOf(cluster)
}

// requestFor makes the default bound lenient, because the user has not chosen it over throughput.
func requestFor(cluster *mysqlv1.MySQLCluster) *wire.SetBoundRequest {
	bound := wantedBound(cluster)
	return &wire.SetBoundRequest{
		Milliseconds: bound.Milliseconds(), Ignored: withheld(cluster),
		Lenient: cluster.Spec.Failover.MaxCatchUpTime == nil && bound > updateBound,
	}
}

// enforces reports whether an instance is known to have received a request. No snapshot lists the ignored replicas.
func enforces(s *wire.Snapshot, request *wire.SetBoundRequest) bool {
	return s.GetMaxCatchUpMilliseconds() == request.GetMilliseconds() && len(request.GetIgnored()) == 0 &&
		(s.LenientBound == nil || s.GetLenientBound() == request.GetLenient())
}

// withheld returns the replicas whose progress does not help the switchover that an update waits for.
func withheld(cluster *mysqlv1.MySQLCluster) (names []string) {
	for _, i := range cluster.Status.Instances {
		if wantedBound(cluster) == updateBound && wayback.WhyWithheld(cluster, clusterstate.ProgressOf(cluster), i.Name) != "" {
			names = append(names, i.Name)
		}
	}
	return names
}
