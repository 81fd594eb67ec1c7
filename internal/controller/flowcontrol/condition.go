// SPDX-License-Identifier: Apache-2.0

package flowcontrol

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
)

// The bound may be exceeded for tolerance, up to toleratedFactor times, before the condition changes. The primary needs
// a few seconds to adapt to a rise of the load, and each change of the condition is a status write.
const (
	tolerance       = 5 * time.Second
	toleratedFactor = 2
)

// conditionOf returns CatchUpBounded for the instances' current snapshots. Its message has no figures, which would
// cause a status write at each check.
func conditionOf(cluster *mysqlv1.MySQLCluster, reports map[string]*wire.Snapshot) kube.Condition {
	c := kube.Condition{Type: mysqlv1.ConditionCatchUpBounded, Status: metav1.ConditionFalse}
	ha := ptr.Deref(cluster.Status.HA, mysqlv1.HAStatus{})
	bound := boundOf(cluster)
	replicas := measuredReplicas(ha, reports)
	switch errs := validation.ValidateFlowControl(&cluster.Spec); {
	case len(errs) > 0:
		c.Reason, c.Message = mysqlv1.ReasonInvalidSpec, errs.ToAggregate().Error()
	case len(replicas) == 0:
		c.Status, c.Reason, c.Message = metav1.ConditionUnknown, mysqlv1.ReasonNotMeasured, "no in-sync replica reports its catch-up time"
	case slices.ContainsFunc(replicas, func(s *wire.Snapshot) bool { return !isBroken(s) && s.GetCatchUp().Time() <= bound }):
		c.Status, c.Reason = metav1.ConditionTrue, mysqlv1.ReasonWithinBound
		c.Message = fmt.Sprintf("an in-sync replica can catch up within %s", bound)
	default:
		var why string
		c.Reason, why = whyBehind(replicas)
		c.Message = fmt.Sprintf("no in-sync replica can catch up within %s: %s", bound, why)
	}
	return c
}

// measuredReplicas returns the in-sync replicas that have an estimate, lowest first.
func measuredReplicas(ha mysqlv1.HAStatus, reports map[string]*wire.Snapshot) (replicas []*wire.Snapshot) {
	for _, m := range ha.InSync {
		if s := reports[m.Name]; m.Name != ha.Primary && s.GetCatchUp() != nil && clusterstate.IsMember(ha.InSync, m.Name, s) {
			replicas = append(replicas, s)
		}
	}
	slices.SortStableFunc(replicas, func(a, b *wire.Snapshot) int { return cmp.Compare(a.GetCatchUp().Time(), b.GetCatchUp().Time()) })
	return replicas
}

// isBroken reports whether a replica cannot take over, however small its backlog is.
func isBroken(s *wire.Snapshot) bool {
	return s.GetServer().GetNeedsClone() || s.GetServer().GetApplierError() != "" && !s.GetServer().GetApplierRunning()
}

// whyBehind describes the replica that the primary steers by. It does not name it, because equal ones take turns.
func whyBehind(replicas []*wire.Snapshot) (mysqlv1.Reason, string) {
	at := slices.IndexFunc(replicas, func(s *wire.Snapshot) bool { return !isBroken(s) && !s.GetCatchUp().GetApplierStopped() })
	if at < 0 {
		return mysqlv1.ReasonApplierStopped, "their appliers are stopped for a backup or a clone, or by an error; delaying commits would not help"
	}
	best := replicas[at].GetCatchUp()
	if best.InLongTransaction() {
		return mysqlv1.ReasonLongTransaction, "the best one " + cmp.Or(best.GetCause(), "applies a long transaction") + "; delaying commits would not help"
	}
	return mysqlv1.ReasonReplicasBehind, "the best one " + cmp.Or(best.GetCause(), "applies many transactions")
}

// mayPass reports whether a condition is due to a missing measurement or a small excess.
func mayPass(c kube.Condition, cluster *mysqlv1.MySQLCluster, reports map[string]*wire.Snapshot) bool {
	if !slices.Contains([]mysqlv1.Reason{mysqlv1.ReasonReplicasBehind, mysqlv1.ReasonLongTransaction, mysqlv1.ReasonApplierStopped}, c.Reason) {
		return c.Status == metav1.ConditionUnknown
	}
	return measuredReplicas(*cluster.Status.HA, reports)[0].GetCatchUp().Time() <= toleratedFactor*boundOf(cluster)
}
