// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const whyOldManager = "the pods must restart to get the instance manager of this release; run kubectl mysql restart"

func (v view) condition(status mysqlv1.VerificationStatus) kube.Condition {
	c := kube.Condition{Type: mysqlv1.ConditionReplicasVerified}
	switch why := v.whyUnverified(); {
	case len(v.current(status)) > 0:
		c.Status, c.Reason, c.Message = metav1.ConditionFalse, mysqlv1.ReasonReplicaDiffers, v.describe(status)
	case why != "":
		c.Status, c.Reason, c.Message = metav1.ConditionUnknown, mysqlv1.ReasonNotVerifiedYet, why
	default:
		c.Status, c.Reason = metav1.ConditionTrue, mysqlv1.ReasonReplicasEqual
		var names []string
		for _, r := range v.replicas() {
			names = append(names, r.GetInstance().GetName())
		}
		c.Message = strings.Join(names, ", ") + " had the primary's data in the pass that began at " + status.VerifiedTime.UTC().Format(time.RFC3339)
	}
	return c
}

// whyUnverified returns "" if each replica has had a complete pass that has settled every object.
func (v view) whyUnverified() string {
	if v.primary.GetVerification() == nil {
		return whyOldManager
	}
	for _, m := range v.instances {
		at := slices.IndexFunc(v.replicas(), func(r *wire.ReplicaVerification) bool { return r.GetInstance().GetName() == m.GetName() })
		if m.GetName() == v.ha.Primary || m.GetName() == naming.StandbySite && at < 0 {
			continue
		} else if at < 0 {
			return m.GetName() + " has no data yet"
		}
		switch r := v.replicas()[at]; {
		case r.GetUnsettled() != "":
			return m.GetName() + ", " + r.GetUnsettled() + "; it is tried again"
		case r.GetPassedAt() != 0:
		case r.GetWaiting() != "":
			return "the pass of " + m.GetName() + " waits, because " + r.GetWaiting()
		case v.interval() == 0:
			return m.GetName() + " has not been compared, and verifyInterval is 0s; run kubectl mysql verify"
		default:
			return m.GetName() + " has had no complete pass of its current data"
		}
	}
	return ""
}

// describe names a few objects of each replica, so that the command at its end fits into a condition.
func (v view) describe(status mysqlv1.VerificationStatus) string {
	const shownReplicas, shownObjects, maxObjects, maxMessage = 2, 3, 200, 1000
	var parts []string
	current := v.current(status)
	for _, d := range current[:min(len(current), shownReplicas)] {
		objects := kube.Truncate(strings.Join(d.Objects[:min(len(d.Objects), shownObjects)], "; "), maxObjects)
		if more := len(d.Objects) - shownObjects; more > 0 {
			objects += fmt.Sprintf("; and %d more", more)
		}
		parts = append(parts, fmt.Sprintf("%s differs from the primary %s (%s)", d.Name, v.ha.Primary, objects))
	}
	if more := len(current) - shownReplicas; more > 0 {
		parts = append(parts, fmt.Sprintf("%d more are in status.verification", more))
	}
	remedy := v.remedy(status)
	return kube.Truncate(strings.Join(parts, ", and "), maxMessage-len(remedy)) + ". " + remedy
}

func (v view) remedy(status mysqlv1.VerificationStatus) string {
	current, c := v.current(status), v.cluster
	if at := slices.IndexFunc(current, isKept); at >= 0 {
		return v.choice(status, current[at])
	}
	if slices.ContainsFunc(current, func(d mysqlv1.ReplicaDifference) bool { return d.Name == naming.StandbySite }) {
		return "If this site's data is the right one, set spec.sites.rebuild at the standby"
	}
	isMember := func(d mysqlv1.ReplicaDifference) bool { return !naming.IsReadReplica(c.Name, d.Name) }
	if slices.ContainsFunc(current, isMember) && v.ha.MinInSync >= resources.Replicas(c) {
		return "The repair waits, because writes need every instance; add one, or lower replication.minInSync"
	}
	return "No action is needed: the operator re-clones one replica at a time, as soon as all other instances are in sync and have the same MySQL series"
}

// choice explains the two ways out for a replica whose data is kept.
func (v view) choice(status mysqlv1.VerificationStatus, kept mysqlv1.ReplicaDifference) string {
	c, id, why := v.cluster, v.finding(status).ID, "it has not been compared with this primary"
	if r := v.replica(kept.MemberStatus); r != nil {
		why = v.obstacle(r)
	}
	text := "The data is kept, and serves no reads, because " + why + ". "
	if given := c.Annotations[naming.AnnotationAccept]; strings.HasPrefix(given, findingKind+"-") {
		text += "The annotation's value is not for these differences. "
	}
	if !naming.IsReadReplica(c.Name, kept.Name) {
		text += "If " + kept.Name + " is right, promote it with --force. "
	}
	return text + fmt.Sprintf("If the primary is right, discard the replicas' data: kubectl annotate --overwrite -n %s mysqlcluster %s %s=%s",
		c.Namespace, c.Name, naming.AnnotationAccept, id)
}
