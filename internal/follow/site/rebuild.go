// SPDX-License-Identifier: Apache-2.0

package site

import (
	"cmp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// CopySource returns where a standby gets its data.
func CopySource(sites *mysqlv1.SitesSpec) *mysqlv1.RecoverySpec {
	peer := sites.Peers[0]
	if peer.Stream != nil {
		return &mysqlv1.RecoverySpec{Standby: true}
	}
	return &mysqlv1.RecoverySpec{
		StoragePath: peer.Archive.StoragePath, SourceCluster: peer.Archive.SourceCluster, StorageAccess: peer.Archive.StorageAccess,
	}
}

// WantsRebuild reports whether a rebuild has begun and is still requested.
func WantsRebuild(c *mysqlv1.MySQLCluster) bool {
	want, s := c.Spec.Sites, c.Status.Sites
	return want != nil && s != nil && s.Role == mysqlv1.SiteRebuilding && want.Rebuild != nil && want.Rebuild.Term == s.RebuiltTerm
}

// RebuildRestore returns status.restore if it belongs to the last rebuild, and otherwise nil.
func RebuildRestore(c *mysqlv1.MySQLCluster) *mysqlv1.ClusterRestoreStatus {
	if r := c.Status.Restore; r != nil && r.Name == naming.RestoreRebuild && r.ID == c.Status.Sites.RebuildBackup {
		return r
	}
	return nil
}

// beginRebuild also accepts a peer with an unrelated history, for which a rebuild is the remedy.
func (t *transition) beginRebuild() {
	order, peer := t.spec.Rebuild, t.Report.Peer
	switch {
	case order == nil || order.Term == t.status.RebuiltTerm || t.status.Timeline == "":
	case t.Report.Silence != "" || t.peer == nil && t.refusal != messageUnrelated:
	case peer.Role == mysqlv1.SitePrimary && peer.Primary == t.spec.Primary && order.Term >= t.status.Primary.Term:
		t.status.RebuiltTerm = order.Term
		t.status.RebuildBackup = naming.WithSuffix(t.cluster.Name, "rebuild-"+naming.ShortHash(t.Random))
		t.enter(mysqlv1.SiteRebuilding)
	}
}

// rebuild keeps the role after a failure, which stays visible until the user withdraws the request.
func (t *transition) rebuild() {
	switch r := RebuildRestore(t.cluster); {
	case r != nil && r.Step == mysqlv1.RestoreDone:
		t.enter(mysqlv1.SiteStandby)
	case r != nil && r.Step != mysqlv1.RestoreFailed:
	case !WantsRebuild(t.cluster):
		t.enter(mysqlv1.SiteStandby)
	case r == nil && t.whyNoCopy() == "":
		from := CopySource(t.spec)
		from.Timeline = t.Report.Peer.Timeline
		t.cluster.Status.Restore = &mysqlv1.ClusterRestoreStatus{
			Name: naming.RestoreRebuild, ID: t.status.RebuildBackup, From: from,
			Step: mysqlv1.RestorePreparing, StepTime: metav1.NewTime(t.Now), Message: "starting the restore Job",
		}
	}
}

func (t *transition) whyNoCopy() string {
	switch backup := ptr.Deref(t.Backup, mysqlv1.MySQLBackup{}); {
	case backup.Status.Phase != mysqlv1.OperationCompleted:
		return "waiting for MySQLBackup " + t.status.RebuildBackup + " of this site's data: " + cmp.Or(spec.Complete(&backup).Message, "it has not started")
	case t.Report.Peer == nil || t.Report.Silence != "":
		return "the other site does not report: " + t.Report.Silence
	}
	return operation.Of(t.cluster, t.Now).Without(operation.Following).Ask(operation.Restore).Message
}

func (t *transition) describeRebuild() finding {
	const again = "; to try again, remove spec.sites.rebuild and add it again"
	switch r := RebuildRestore(t.cluster); {
	case r != nil && r.Step == mysqlv1.RestoreFailed:
		return finding{mysqlv1.ReasonStandbyStalled, "the rebuild failed: " + r.Message + again}
	case r != nil:
		return finding{mysqlv1.ReasonRebuildingSite, "copying the other site: " + r.Message}
	case t.Backup != nil && t.Backup.Status.Phase == mysqlv1.OperationFailed:
		return finding{mysqlv1.ReasonStandbyStalled, "the backup before the rebuild failed: " + spec.Complete(t.Backup).Message + again}
	}
	return finding{mysqlv1.ReasonRebuildingSite, t.whyNoCopy()}
}
