// SPDX-License-Identifier: Apache-2.0

package status

import (
	"cmp"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/follow/site"
	"github.com/keelson-dev/mysql-operator/internal/kube"
)

// WithSites keeps a read-only site that does not follow from being Ready. It is still Available for reads. It also
// names a standby for which binlogs fill a volume.
func WithSites(list []kube.Condition, cluster *mysqlv1.MySQLCluster) []kube.Condition {
	sites := site.Condition(cluster.Status)
	reason := cmp.Or(mysqlv1.Reason(sites.Reason), mysqlv1.ReasonSiteJoining)
	follows := reason == mysqlv1.ReasonStandbySite || reason == mysqlv1.ReasonSiteSwitchoverWaiting
	for i, c := range list {
		switch {
		case c.Reason == mysqlv1.ReasonVolumeAlmostFull:
			list[i].Message += site.DescribeHold(cluster)
		case cluster.Spec.Sites == nil || c.Reason != mysqlv1.ReasonFollowing || follows:
		case c.Type == mysqlv1.ConditionReady:
			list[i] = no(c.Type, reason, sites.Message)
		default:
			list[i].Message = "this site is read-only; the condition SitesReady says whether it follows"
		}
	}
	return list
}
