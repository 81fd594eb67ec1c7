// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/kube"
)

// Limits of a journal entry, which must match the API's validation markers. If the API server rejected the entry, the
// decision itself would not be stored.
const (
	maxFacts = 16
	maxFact  = 512
)

// journalEntry describes a decision and the instance states that it was based on.
func journalEntry(v planner.View, d planner.Decision) mysqlv1.DecisionStatus {
	entry := mysqlv1.DecisionStatus{
		Time: metav1.NewMicroTime(v.Now), Reason: string(d.Reason), Epoch: d.Persist.Epoch, Primary: d.Persist.Primary,
	}
	for _, fact := range d.Because[:min(len(d.Because), maxFacts)] {
		entry.Because = append(entry.Because, kube.Truncate(fact, maxFact))
	}
	for _, i := range v.Instances {
		if len(entry.Instances) == maxFacts {
			break
		}
		entry.Instances = append(entry.Instances, mysqlv1.DecisionInstanceStatus{
			Name: i.Name, Said: kube.Truncate(summarizeInstance(v, i), maxFact), Refused: kube.Truncate(d.Refused[i.Name], maxFact),
		})
	}
	return entry
}

// summarizeInstance describes an instance's reported state in one line.
func summarizeInstance(v planner.View, i planner.Instance) string {
	report, known := i.Report.Get()
	switch {
	case !i.Pod:
		return "no pod"
	case !known:
		return "has not reported"
	}
	text := string(report.State)
	if marker, ok := report.Marker.Get(); ok && marker.Role != planner.RoleNone {
		if string(marker.Role) == text {
			text += fmt.Sprintf(" in epoch %d", marker.Epoch)
		} else {
			text += fmt.Sprintf(" as %s of epoch %d", marker.Role, marker.Epoch)
		}
	}
	if i.Silence > planner.FailureThreshold {
		text += ", unreachable for " + i.Silence.Round(time.Second).String()
	}
	if report.Hang.Kind != planner.HangNone {
		text += ", hung"
	}
	if sets, ok := report.GTID.Get(); ok {
		text += ", GTIDs " + summarizeGTIDs(v, i.Name, sets)
	}
	return text
}

// summarizeGTIDs compares an instance's GTIDs with those last reported by the recorded primary.
func summarizeGTIDs(v planner.View, name string, sets planner.GTIDs) string {
	for _, i := range v.Instances {
		report, _ := i.Report.Get()
		if theirs, known := report.GTID.Get(); known && i.Name == v.HA.Primary && name != i.Name {
			return describeDifference(theirs.Held(), sets.Held(), true)
		}
	}
	return sets.Held().String()
}
