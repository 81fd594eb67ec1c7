// SPDX-License-Identifier: Apache-2.0

package retained

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/finding"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// The records of clusters that ask for no particular data.
const (
	noRecovery      = "none"
	standbyRecovery = "standby"
)

// Record returns the value of naming.AnnotationRecovery for the PVCs of a cluster. It omits the credentials,
// which do not select the data. The text is compared across releases, so it must never change for the same spec.
func Record(cluster *mysqlv1.MySQLCluster) string {
	r := cmp.Or(cluster.Spec.Bootstrap, &mysqlv1.BootstrapSpec{}).Recovery
	switch {
	case r == nil:
		return noRecovery
	case r.Standby:
		return standbyRecovery
	case r.Import:
		return "import"
	}
	target := cmp.Or(r.Target, &mysqlv1.RecoveryTarget{})
	fields := []string{
		"backupRef=" + cmp.Or(r.BackupRef, &mysqlv1.ObjectReference{}).Name, "storagePath=" + string(r.StoragePath),
		"sourceCluster=" + r.SourceCluster, "timeline=" + r.Timeline, "snapshotID=" + r.SnapshotID,
		"time=" + target.Time, "gtid=" + target.GTID, "beforeGTID=" + target.BeforeGTID,
	}
	return strings.Join(slices.DeleteFunc(fields, func(f string) bool { return strings.IndexByte(f, '=') == len(f)-1 }), " ")
}

// Owns reports whether an instance's volume holds the cluster's data or is about to. An empty one is recorded
// before it gets data, so that a cluster that is deleted at any moment leaves no data without a record.
func Owns(s *clusterstate.State, instance string) bool {
	ha := clusterstate.HAOf(s.Cluster)
	empty := s.Observations[instance].Snapshot.GetState() == wire.State_STATE_EMPTY && s.Pods[instance] != nil
	return ha.Bootstrapped || ha.Bootstrapping != "" && empty
}

// isOfOtherRecovery reports whether a PVC that the cluster has not adopted is known to hold other data than the cluster
// asks for. A standby takes any data, because it follows the other site or is rebuilt from it.
func isOfOtherRecovery(s *clusterstate.State, claim *corev1.PersistentVolumeClaim) bool {
	if claim == nil || clusterstate.HAOf(s.Cluster).Bootstrapped {
		return false
	}
	record, wanted := claim.Annotations[naming.AnnotationRecovery], Record(s.Cluster)
	return record != "" && record != wanted && wanted != noRecovery && wanted != standbyRecovery
}

// Refuses reports whether a PVC of the cluster belongs to another recovery, whose data it must not delete.
func Refuses(s *clusterstate.State) bool {
	for _, claim := range s.Claims {
		if isOfOtherRecovery(s, claim) {
			return true
		}
	}
	return false
}

// otherRecovery returns the finding about the retained data that an adoption would open in place of a restore.
func otherRecovery(s *clusterstate.State) finding.Finding {
	for _, name := range s.Names() {
		marker, claim := s.Observations[name].Snapshot.GetMarker(), s.Claims[name]
		if !marker.GetInitialized() || marker.GetClusterUid() == clusterstate.HAOf(s.Cluster).ClusterUID || !isOfOtherRecovery(s, claim) {
			continue
		}
		const maxRecord = 256
		record := claim.Annotations[naming.AnnotationRecovery]
		origin := "another bootstrap.recovery (" + kube.Truncate(record, maxRecord) + ")"
		if record == noRecovery {
			origin = "no bootstrap.recovery"
		}
		return finding.New("retained-data", fmt.Sprintf("nothing was restored, because PVC %s holds the data of an earlier "+
			"cluster with %s. To restore, give this cluster another name, or delete it and its PVCs and create it again",
			claim.Name, origin), marker.GetClusterUid(), Record(s.Cluster))
	}
	return finding.Finding{}
}

// Hold replaces any decision while the volumes hold the data of another recovery.
func Hold(s *clusterstate.State, d planner.Decision) planner.Decision {
	found := otherRecovery(s)
	if !found.Blocks(s.Cluster.Annotations) || d.Reason == planner.ReasonMixedClusters {
		return d
	}
	return planner.Decision{
		Reason: planner.Reason(mysqlv1.ReasonAcceptanceRequired), Available: planner.Of(false),
		Because: []string{found.Request("MySQLCluster", s.Cluster.Namespace, s.Cluster.Name)},
	}
}
