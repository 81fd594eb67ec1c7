// SPDX-License-Identifier: Apache-2.0

package site

import (
	"cmp"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// This file tells a standby what the comparison at the primary site has found.

func standbyDifference(c *mysqlv1.MySQLCluster) *mysqlv1.ReplicaDifference {
	for _, d := range c.Status.Differences() {
		if d.Name == naming.StandbySite {
			return &mysqlv1.ReplicaDifference{MemberStatus: d.MemberStatus, CleanTime: d.CleanTime}
		}
	}
	return nil
}

func differs(standby, primary State) bool {
	return primary.Differs != nil && primary.Differs.Incarnation == standby.Timeline
}

// recordDifference keeps the last result while the primary site does not report. A promotion makes this site's data the
// right one, and a rebuild replaces it.
func (t *transition) recordDifference() {
	switch self := t.self(); {
	case self.Leads():
		t.status.DiffersSince = nil
	case !t.inContact() || !t.peer.Leads():
	case differs(self, *t.peer):
		t.status.DiffersSince = cmp.Or(t.peer.Differs.CleanTime, &t.cluster.CreationTimestamp).DeepCopy()
	default:
		t.status.DiffersSince = nil
	}
}

func describeDifference(standby, primary State) finding {
	return finding{mysqlv1.ReasonSiteDiverged, "site " + standby.Name + " has other data than site " + primary.Name + ", where the condition " +
		"ReplicasVerified names it, and serves no reads; " + remedyRebuild + cancelFirst(primary, standby)}
}
