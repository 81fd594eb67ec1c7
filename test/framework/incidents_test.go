// SPDX-License-Identifier: Apache-2.0

package framework

import (
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func TestEachOOMKillIsOneIncident(t *testing.T) {
	seen := map[Incident]bool{}
	for _, why := range []string{
		"container mysql ran out of memory at 14:42 UTC: raise the limit",
		"waiting for the primary; container mysql ran out of memory at 14:42 UTC: raise the limit",
		"container mysql ran out of memory at 14:43 UTC: raise the limit",
		"waiting for the primary",
	} {
		var c mysqlv1.MySQLCluster
		c.Status.Instances = []mysqlv1.InstanceStatus{{Name: "db-0", Why: why}}
		for _, i := range clusterIncidents([]mysqlv1.MySQLCluster{c}) {
			seen[i] = true
		}
	}
	if len(seen) != 2 {
		t.Errorf("got the incidents %v, want one for each of the two kills", seen)
	}
}
