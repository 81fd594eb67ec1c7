// SPDX-License-Identifier: Apache-2.0

package autopilot

import (
	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/rules"
)

// AnnounceKills announces kills as one reconcile does.
func (r *Reconciler) AnnounceKills(c *mysqlv1.MySQLCluster, kills []mysqlv1.AutopilotRecord) {
	r.announceActions(&scope{cluster: c}, rules.Decision{}, kills, nil)
}
