// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/follow/site"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// This file carries out the role that package sites stores in status.sites.

// withSite lets the role decide whether the cluster follows. A site is Primary only with the whole outside history.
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

// mayAct reports whether the planner's decisions are carried out. A pause does not keep a site from taking its role, or
// both sites or neither would accept writes.
func (s *scope) mayAct() bool {
	ha := s.ha()
	if !s.paused || s.cluster.Status.Sites == nil || !ha.Bootstrapped {
		return !s.paused
	}
	follows, marker := site.MustFollow(s.cluster), s.observations[ha.Primary].Snapshot.GetMarker()
	return ha.Following != follows || marker != nil && marker.GetFollowing() != follows
}

// outdatesSite reports whether an adoption has found the volumes of a standby under the status of a primary site, as
// after a restore of etcd.
func outdatesSite(cluster *mysqlv1.MySQLCluster, d planner.Decision) bool {
	s := cluster.Status.Sites
	return s != nil && (site.State{Role: s.Role}).Leads() && d.Persist.Following && d.Persist.Adopts(clusterstate.HAOf(cluster).Epoch)
}
