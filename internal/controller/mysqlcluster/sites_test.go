// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

func TestAdoptionOfAStandbysVolumesOutdatesAPrimarySite(t *testing.T) {
	c := &mysqlv1.MySQLCluster{Status: mysqlv1.MySQLClusterStatus{HA: &mysqlv1.HAStatus{Epoch: 1}, Sites: &mysqlv1.SitesStatus{Role: mysqlv1.SitePrimary}}}
	for ha, want := range map[*planner.HA]bool{
		{Step: "Adopt", Epoch: 101, Following: true}: true,
		{Step: "Adopt", Epoch: 101}:                  false,
		{Step: "Elect", Epoch: 2, Following: true}:   false,
	} {
		if got := outdatesSite(c, planner.Decision{Persist: ha}); got != want {
			t.Errorf("%+v: got %t, want %t", ha, got, want)
		}
	}
}
