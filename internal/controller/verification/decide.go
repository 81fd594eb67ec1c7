// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/finding"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

const (
	// endedKept lets a backup be marked that was still uploading when its donor was repaired.
	endedKept = 24 * time.Hour
	// The limits of the status.
	maxDifferences, maxText = 48, 512
	findingKind             = "replicas"
	// backgroundPercent is the step in which the progress of a pass is written.
	backgroundPercent = 10
)

// decision is the next status. A nil value is removed.
type decision struct {
	status    *mysqlv1.VerificationStatus
	condition *kube.Condition
	events    []events.Event
}

// decide takes a view whose primary has the current order, or a manager that cannot compare.
func decide(v view) (d decision) {
	if !v.applies() {
		return d
	}
	status, report := v.stored(), v.primary.GetVerification()
	if report == nil {
		if id := v.request().ID; id != "" {
			status.Answered, status.Incomplete = id, whyOldManager
		}
	} else {
		d.events = slices.Concat(v.endDifferences(&status), v.addDifferences(&status))
		d.events = append(d.events, v.decideRepairs(&status)...)
		v.noteProgress(&status)
	}
	if !equality.Semantic.DeepEqual(status, mysqlv1.VerificationStatus{}) {
		d.status = &status
	}
	if len(v.cluster.Status.Instances)+len(v.cluster.Status.ReadReplicas) > 1 || len(v.replicas()) > 0 {
		d.condition = new(v.condition(status))
	}
	return d
}

func (v view) replicas() []*wire.ReplicaVerification {
	return v.primary.GetVerification().GetReplicas()
}

// replica returns nil if the primary does not report on that data.
func (v view) replica(m mysqlv1.MemberStatus) *wire.ReplicaVerification {
	for _, r := range v.replicas() {
		if memberOf(r) == m {
			return r
		}
	}
	return nil
}

func memberOf(r *wire.ReplicaVerification) mysqlv1.MemberStatus {
	return mysqlv1.MemberStatus{Name: r.GetInstance().GetName(), Incarnation: r.GetInstance().GetIncarnation()}
}

func timeOf(seconds int64) *metav1.Time {
	if seconds == 0 {
		return nil
	}
	return new(metav1.Unix(seconds, 0))
}

func (v view) endDifferences(status *mysqlv1.VerificationStatus) (list []events.Event) {
	for i, d := range status.Differences {
		if cause := v.whyEnded(d); d.EndTime == nil && cause != "" {
			status.Differences[i].EndTime = timeOf(v.now.Unix())
			list = append(list, events.DifferenceEnded(d.Name, cause))
		}
	}
	status.Differences = slices.DeleteFunc(status.Differences, func(d mysqlv1.ReplicaDifference) bool {
		return d.EndTime != nil && v.now.Sub(d.EndTime.Time) > endedKept
	})
	return list
}

func (v view) whyEnded(d mysqlv1.ReplicaDifference) string {
	at := slices.IndexFunc(v.instances, func(m *wire.Member) bool { return m.GetName() == d.Name })
	switch r := v.replica(d.MemberStatus); {
	case at < 0:
		return "it was removed"
	case cmp.Or(v.instances[at].GetIncarnation(), d.Incarnation) != d.Incarnation:
		return "it was re-cloned"
	case d.Name == naming.StandbySite && r == nil:
		return "it was rebuilt, or is no longer compared"
	case d.Name == v.ha.Primary:
		return "it became the primary; the other instances are now compared with its data"
	case r != nil && len(r.GetDifferences()) == 0:
		return "its data equals the primary's"
	}
	return ""
}

func (v view) addDifferences(status *mysqlv1.VerificationStatus) (list []events.Event) {
	for _, r := range v.replicas() {
		if len(r.GetDifferences()) == 0 {
			continue
		}
		at := slices.IndexFunc(status.Differences, func(d mysqlv1.ReplicaDifference) bool { return d.EndTime == nil && d.MemberStatus == memberOf(r) })
		if at < 0 {
			at = len(status.Differences)
			status.Differences = append(status.Differences, mysqlv1.ReplicaDifference{MemberStatus: memberOf(r), CleanTime: timeOf(r.GetCleanAt())})
		}
		if added := v.update(&status.Differences[at], r); len(added) > 0 {
			list = append(list, events.ReplicaDiffers(memberOf(r).Name, strings.Join(added, "; ")))
		}
	}
	for excess := len(status.Differences) - maxDifferences; excess > 0; excess-- { // a cluster has fewer instances
		oldest := slices.IndexFunc(status.Differences, func(d mysqlv1.ReplicaDifference) bool { return d.EndTime != nil })
		status.Differences = slices.Delete(status.Differences, oldest, oldest+1)
	}
	return list
}

// update returns the objects that are new.
func (v view) update(d *mysqlv1.ReplicaDifference, r *wire.ReplicaVerification) (added []string) {
	var objects []string
	for _, object := range r.GetDifferences() {
		if objects = append(objects, kube.Truncate(object, maxText)); !slices.Contains(d.Objects, objects[len(objects)-1]) {
			added = append(added, object)
		}
	}
	// An acceptance does not cover what is found later, nor the data of another primary.
	if d.Objects = objects; len(added) > 0 || d.RepairFrom != v.ha.Primary || !d.Accepted && v.obstacle(r) != "" {
		d.RepairFrom, d.Accepted = "", false
	}
	return added
}

// isKept reports whether an instance of this cluster differs, and its repair is undecided.
func isKept(d mysqlv1.ReplicaDifference) bool {
	return d.EndTime == nil && d.RepairFrom == "" && d.Name != naming.StandbySite
}

// finding is what the user must accept for the replicas whose data is kept. Its ID changes with the primary.
func (v view) finding(status mysqlv1.VerificationStatus) finding.Finding {
	var facts []string
	for _, d := range status.Differences {
		if isKept(d) {
			facts = append(append(facts, d.Name, d.Incarnation), d.Objects...)
		}
	}
	if facts == nil {
		return finding.Finding{}
	}
	return finding.New(findingKind, "", append(facts, v.ha.Primary)...)
}

func (v view) decideRepairs(status *mysqlv1.VerificationStatus) (list []events.Event) {
	accepted := !v.finding(*status).Blocks(v.cluster.Annotations)
	for i, d := range status.Differences {
		r, cause := v.replica(d.MemberStatus), "another instance agrees with the primary"
		if !isKept(d) || r == nil || !accepted && v.obstacle(r) != "" {
			continue
		}
		if accepted {
			cause = "the user has accepted the primary's data"
		}
		status.Differences[i].RepairFrom, status.Differences[i].Accepted = v.ha.Primary, accepted
		list = append(list, events.RepairDecided(d.Name, v.ha.Primary, cause))
	}
	return list
}

// obstacle returns why a replica that differs is not repaired unasked, or "".
func (v view) obstacle(r *wire.ReplicaVerification) string {
	if v.cluster.Spec.Replication.ErrantPolicy == mysqlv1.ErrantManual {
		return "errantPolicy is Manual"
	}
	return r.GetObstacle()
}

func (v view) noteProgress(status *mysqlv1.VerificationStatus) {
	report, pending := v.primary.GetVerification(), v.request().ID
	if pending != "" && report.GetAnswered() == pending {
		status.Answered, status.Incomplete = pending, kube.Truncate(report.GetIncomplete(), maxText)
	}
	switch percent := report.GetPercent(); {
	case report.Percent == nil || pending == "" && percent < backgroundPercent:
		status.Percent = nil
	case pending == "":
		status.Percent = new(percent / backgroundPercent * backgroundPercent)
	default:
		status.Percent = &percent
	}
	if len(v.replicas()) == 0 {
		return
	}
	if v.whyUnverified() == "" && len(v.current(*status)) == 0 {
		oldest := slices.MinFunc(v.replicas(), func(a, b *wire.ReplicaVerification) int { return cmp.Compare(a.GetPassedAt(), b.GetPassedAt()) })
		status.VerifiedTime = timeOf(oldest.GetPassedAt())
	} else if !slices.ContainsFunc(v.replicas(), func(r *wire.ReplicaVerification) bool { return r.GetCleanAt() != 0 }) {
		status.VerifiedTime = nil // it is about the data before a restore
	}
}

func (v view) current(status mysqlv1.VerificationStatus) []mysqlv1.ReplicaDifference {
	return (&mysqlv1.MySQLClusterStatus{Verification: &status, HA: &v.ha}).Differences()
}
