// SPDX-License-Identifier: Apache-2.0

package status

import (
	"strings"
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
)

func TestVolumeAlmostFullNamesAStandbyThatHoldsBinlogs(t *testing.T) {
	for name, c := range map[string]struct {
		status  mysqlv1.SitesStatus
		archive *mysqlv1.SiteArchive
		named   bool
	}{
		"lost":                 {named: true},
		"far behind":           {status: mysqlv1.SitesStatus{Transport: "Stream", LagSeconds: new(int64(900))}, named: true},
		"current":              {status: mysqlv1.SitesStatus{Transport: "Stream", LagSeconds: new(int64(0))}},
		"lost with an archive": {archive: &mysqlv1.SiteArchive{}},
	} {
		cluster := &mysqlv1.MySQLCluster{}
		c.status.Role, c.status.PeerTicket = mysqlv1.SitePrimary, "uid/1"
		cluster.Spec.Sites, cluster.Status.Sites = &mysqlv1.SitesSpec{Peers: []mysqlv1.SitePeer{{Name: "west", Archive: c.archive}}}, &c.status
		got := WithSites([]kube.Condition{{Type: mysqlv1.ConditionDegraded, Reason: mysqlv1.ReasonVolumeAlmostFull}}, cluster)[0].Message
		if strings.Contains(got, "site west") != c.named {
			t.Errorf("%s: the message is %q", name, got)
		}
	}
}
