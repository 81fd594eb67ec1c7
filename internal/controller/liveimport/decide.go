// SPDX-License-Identifier: Apache-2.0

package liveimport

import (
	"cmp"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/control"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

const (
	// updateInterval limits the writes of progress, which compete with those of a failover.
	updateInterval = 10 * time.Second
	// maxFindings and maxText are the limits of the API fields.
	maxFindings, maxText = 32, 1024
)

// Facts are what a step is decided from.
type Facts struct {
	Now time.Time
	// Job is nil while no Job should run.
	Job *taskpod.Observation
	// Feed is the answer of the feed's pod, or says why there is none.
	Feed control.Report
	// Troubled is how long Feed has had a problem.
	Troubled time.Duration
}

// transition changes a copy of a cluster.
type transition struct {
	Facts
	cluster *mysqlv1.MySQLCluster
	status  *mysqlv1.ImportStatus
	ha      mysqlv1.HAStatus
}

// Advance returns the status that follows from the facts.
func Advance(before *mysqlv1.MySQLCluster, f Facts) mysqlv1.MySQLClusterStatus {
	c := before.DeepCopy()
	// An import that an earlier release has begun may depend on a source without TLS (ADR 0095).
	c.Status.Import = cmp.Or(c.Status.Import, &mysqlv1.ImportStatus{DefaultTLSMode: mysqlv1.TLSRequired})
	t := transition{Facts: f, cluster: c, status: c.Status.Import, ha: ptr.Deref(c.Status.HA, mysqlv1.HAStatus{})}
	if c.Spec.Import == nil {
		t.withoutSource()
		c.Status.Import = before.Status.Import
		return c.Status
	}
	t.step()
	if old := before.Status.Import; old != nil && f.Now.Sub(old.UpdateTime.Time) < updateInterval &&
		equality.Semantic.DeepEqual(withoutProgress(before.Status), withoutProgress(c.Status)) {
		return before.Status
	}
	if !equality.Semantic.DeepEqual(before.Status, c.Status) {
		t.status.UpdateTime = metav1.NewTime(f.Now)
	}
	return c.Status
}

// withoutProgress returns the part of a status whose changes are stored at once.
func withoutProgress(status mysqlv1.MySQLClusterStatus) []any {
	s, c := status.Import.DeepCopy(), conditionOf(status)
	s.Progress, s.LagSeconds, s.Checkpoints = nil, nil, nil
	if v := s.Verification; v != nil {
		v.Tables, v.Compared, v.LastTable, v.Position, v.Pending = 0, 0, "", "", nil
	}
	return []any{s, c.Reason, c.ObservedGeneration}
}

func conditionOf(status mysqlv1.MySQLClusterStatus) metav1.Condition {
	return ptr.Deref(meta.FindStatusCondition(status.Conditions, string(mysqlv1.ConditionImported)), metav1.Condition{})
}

func (t transition) step() {
	switch t.status.Step {
	case mysqlv1.ImportFollowing:
		t.follow()
	case mysqlv1.ImportFencing:
		t.fence()
	case mysqlv1.ImportAborting:
		t.abort()
	case mysqlv1.ImportOpening:
		t.open()
	case mysqlv1.ImportDone:
		t.watch()
	case "", mysqlv1.ImportChecking, mysqlv1.ImportChecked, mysqlv1.ImportCopying:
		t.prepare()
	}
}

func (t transition) withoutSource() {
	switch {
	case isCutOver(t.status) && !t.ha.Following:
		t.say(mysqlv1.ReasonImportCompleted, completed)
	case t.status.Step == mysqlv1.ImportDone, t.ha.Bootstrapped && !t.ha.Following, t.cluster.Status.Restore != nil, t.cluster.Spec.Sites != nil:
		meta.RemoveStatusCondition(&t.cluster.Status.Conditions, string(mysqlv1.ConditionImported))
	default:
		t.say(mysqlv1.ReasonImportStalled, "bootstrap.recovery.import needs a source unless the PVCs hold a finished import; set spec.import")
	}
}

func isCutOver(s *mysqlv1.ImportStatus) bool {
	return s != nil && s.Cutover != nil && s.Cutover.FinalGTIDSet != nil
}

func (t transition) enter(step mysqlv1.ImportStep) {
	t.status.Step, t.status.StepTime, t.status.Progress = step, metav1.NewTime(t.Now), nil
}

func (t transition) elapsed() time.Duration { return t.Now.Sub(t.status.StepTime.Time) }

func (t transition) reason() mysqlv1.Reason {
	return mysqlv1.Reason(conditionOf(t.cluster.Status).Reason)
}

// say keeps the order of the conditions, so that a status without changes stays equal.
func (t transition) say(reason mysqlv1.Reason, message string) {
	c := metav1.Condition{
		Type: string(mysqlv1.ConditionImported), Status: metav1.ConditionFalse, Reason: string(reason),
		Message: kube.Truncate(message, maxText), ObservedGeneration: t.cluster.Generation, LastTransitionTime: metav1.NewTime(t.Now),
	}
	if reason == mysqlv1.ReasonImportCompleted || reason == mysqlv1.ReasonSourceWritten {
		c.Status = metav1.ConditionTrue
	}
	meta.SetStatusCondition(&t.cluster.Status.Conditions, c)
}

// bounded fits findings into an API field.
func bounded(findings []string) (list []string) {
	for i, text := range findings {
		if i == maxFindings-1 && len(findings) > maxFindings {
			return append(list, fmt.Sprintf("%d further findings are not shown", len(findings)-i))
		}
		list = append(list, kube.Truncate(text, maxText))
	}
	return list
}
