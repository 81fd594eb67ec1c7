// SPDX-License-Identifier: Apache-2.0

package flowcontrol

import (
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
)

// updateBound applies while a rolling update waits for its switchover, which could never begin under writers that
// outrun the replicas. It is just below the lowest maxCatchUpTime, so that a reported bound shows which one it is.
const updateBound = 1900 * time.Millisecond

// wantedBound returns the bound that the instances must enforce, or 0.
func wantedBound(cluster *mysqlv1.MySQLCluster) time.Duration {
	r := cluster.Status.Rollout
	if r != nil && string(r.WaitingFor) == string(rollout.WaitSwitchover) && mayChange(cluster) && !validation.SetsCommitDelay(&cluster.Spec) {
		return updateBound
	}
	return boundOf(cluster)
}
