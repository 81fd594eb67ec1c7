// SPDX-License-Identifier: Apache-2.0

package sites

import (
	"context"
	"crypto/rand"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/follow/site"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/call"
)

func delay(c *mysqlv1.MySQLCluster) time.Duration {
	return ptr.Deref(c.Spec.Sites.Delay, metav1.Duration{}).Duration
}

func isPaused(c *mysqlv1.MySQLCluster) bool { return c.Annotations[naming.AnnotationPaused] == "true" }

// observe asks a running agent even if other calls fail, because the site may have to close.
func (r *Reconciler) observe(ctx context.Context, cluster *mysqlv1.MySQLCluster, m *memory) site.Facts {
	f := site.Facts{Now: r.Clock.Now(), Random: rand.Text()[:12]}
	if !site.HasOwnStatus(cluster) {
		return f
	}
	r.refresh(ctx, cluster, m)
	ha := clusterstate.HAOf(cluster)
	snapshot := func(name string) *wire.Snapshot {
		if o := r.Observe(instances.Key{Namespace: cluster.Namespace, Cluster: cluster.Name, Instance: name}); o.IsLive(f.Now) {
			return o.Snapshot
		}
		return nil
	}
	f.Closed, f.Passwords = isClosed(ha, snapshot(ha.Primary)), m.passwords
	// A list from the cache, or from before the primary closed, could miss a table restore that has written.
	running, err := site.Operations(cluster, f.Now, func() ([]mysqlv1.MySQLTableRestore, error) {
		var list mysqlv1.MySQLTableRestoreList
		err := r.Tasks.Uncached.List(ctx, &list, client.InNamespace(cluster.Namespace))
		return list.Items, err
	})
	f.Obstacle, f.Staging = obstacle(cluster, snapshot, running), running.Has(operation.TableRestore)
	if err != nil {
		f.Obstacle = "the operator cannot list MySQLTableRestores: " + err.Error()
	}
	f.Backup = r.rebuildBackup(ctx, cluster)
	request := site.Request{
		State: site.StateOf(cluster), Primary: ha.Primary, Epoch: ha.Epoch, Members: equalMembers(cluster), Unfinished: cluster.Status.Sites.Unfinished,
		Delay: delay(cluster), StopBefore: site.StopBefore(cluster), Urgent: r.isUrgent(cluster.Status, m),
	}
	request.Diverged, request.Incarnations = cluster.Status.Sites.DivergedGTIDSet != "", incarnations(cluster, snapshot)
	request.State.Obstacle, request.State.Passwords = f.Obstacle, f.Passwords
	address, config, err := r.Tasks.Agent(ctx, cluster, naming.SiteAgent(cluster.Name), task.KindSite, r.Clock.Now)
	if err == nil {
		f.Report, err = call.Send[site.Report](ctx, address, config, request)
	}
	if err != nil {
		f.Report = site.Report{Silence: "waiting for this site's agent: " + err.Error()}
	}
	if m.unwritten != nil && f.Report.Silence != "" {
		f.Report.Silence += "; " + m.unwritten.Error()
	}
	f.Now = r.Clock.Now()
	return f
}

// incarnations includes a former primary that has not rejoined, whose no-ops would otherwise count as diverged data.
func incarnations(c *mysqlv1.MySQLCluster, snapshot func(instance string) *wire.Snapshot) (all []string) {
	for _, m := range clusterstate.HAOf(c).InSync {
		all = append(all, m.Incarnation)
	}
	for _, i := range c.Status.Instances {
		if one := snapshot(i.Name).GetMarker().GetIncarnation(); one != "" && !slices.Contains(all, one) {
			all = append(all, one)
		}
	}
	return all
}

// isClosed reports whether the cluster can acknowledge no more writes. With an older revision, a command to open could
// still be on its way.
func isClosed(ha mysqlv1.HAStatus, primary *wire.Snapshot) bool {
	return ha.Following && ha.Opened && primary.GetAppliedEpoch() == ha.Epoch && primary.GetAppliedRevision() == ha.Revision &&
		primary.GetMarker().GetFollowing() && primary.GetServer().GetOpen() && primary.GetServer().GetSuperReadOnly()
}

// obstacle returns why a site cannot take part in a switchover now, or "".
func obstacle(c *mysqlv1.MySQLCluster, snapshot func(instance string) *wire.Snapshot, running operation.Set) string {
	ha := clusterstate.HAOf(c)
	switch answer := running.Ask(operation.SiteSwitchover); {
	case isPaused(c):
		return "the cluster is paused; remove the annotation " + naming.AnnotationPaused
	case answer.Blocks():
		return answer.Message
	case !ha.Opened || ha.Step != "" || !snapshot(ha.Primary).GetServer().GetOpen():
		return "the cluster has no open primary"
	}
	if differs, _ := c.Status.Differs(naming.StandbySite, ""); differs && c.Status.Sites.Role == mysqlv1.SitePrimary {
		return "the standby has other data; see the condition ReplicasVerified"
	}
	for _, m := range ha.InSync {
		if marker := snapshot(m.Name).GetMarker(); marker == nil {
			return m.Name + " does not report"
		} else if marker.GetSiteGroup() == "" {
			return m.Name + " does not know of the sites; if it runs the instance manager of an earlier release, run kubectl mysql restart"
		}
	}
	return ""
}

// equalMembers omits the replicas that differ from the primary, because the other site copies one of the members.
func equalMembers(cluster *mysqlv1.MySQLCluster) []mysqlv1.MemberStatus {
	return slices.DeleteFunc(slices.Clone(clusterstate.HAOf(cluster).InSync), func(m mysqlv1.MemberStatus) bool {
		differs, _ := cluster.Status.Differs(m.Name, m.Incarnation)
		return differs
	})
}
