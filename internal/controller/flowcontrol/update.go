// SPDX-License-Identifier: Apache-2.0

package flowcontrol

import (
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
)

// updateBound applies while the switchover of a rolling update waits for a backlog, which never ends under writers that
// outrun the replicas. It is just below the lowest maxCatchUpTime, so that a reported bound shows which one it is.
const updateBound = 1900 * time.Millisecond

// wantedBound returns the bound that the instances must enforce, or 0.
func wantedBound(cluster *mysqlv1.MySQLCluster) time.Duration {
	r := cluster.Status.Rollout
	if r != nil && r.WaitingFor == mysqlv1.WaitingForCatchUp && mayChange(cluster) && !validation.SetsCommitDelay(&cluster.Spec) {
		return updateBound
	}
	return boundOf(cluster)
}
