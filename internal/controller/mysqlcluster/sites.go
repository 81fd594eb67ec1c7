// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/planner"
	"github.com/keelson-dev/mysql-operator/internal/site"
)

// This file carries out the role that package sites stores in status.sites.

// withSite lets the role decide whether the cluster follows. A site becomes Primary only with the whole outside history.
func withSite(v planner.View, cluster *mysqlv1.MySQLCluster) planner.View {
	switch v.Standby = site.MustFollow(cluster); {
	case v.Standby:
		v.Final = planner.Known[gtid.Set]{}
	case cluster.Status.Sites != nil:
		v.Final = planner.Of(gtid.Set{})
	}
	return v
}

// feedService returns the name of the Service that a following primary replicates from.
func feedService(cluster *mysqlv1.MySQLCluster) string {
	if cluster.Spec.Sites != nil {
		return naming.SiteAgent(cluster.Name)
	}
	return naming.ServiceFeed(cluster.Name)
}

// mayAct reports whether the planner's decisions are carried out. A pause does not keep a site from closing, because
// the other site may already accept writes.
func (s *scope) mayAct() bool {
	ha := s.ha()
	return !s.paused || site.MustFollow(s.cluster) && ha.Bootstrapped && (!ha.Following || s.observations[ha.Primary].Snapshot.GetMarker().GetOpen())
}
