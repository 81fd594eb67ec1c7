// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// This file holds the preconditions for stopping the instances. They are checked when an in-place restore is requested,
// and again in each step until the data is replaced.

// Member is what a restore needs to know about an instance.
type Member struct {
	Name string
	// Surplus is true if the instance is beyond spec.replicas.
	Surplus bool
	// Fenced is true if the user has taken the instance out of service.
	Fenced bool
	// CannotStart is why a new pod of the instance may not start. CannotStop is why its pod must not or cannot be
	// deleted, with the remedy.
	CannotStart, CannotStop string
}

// Obstacle is what keeps a restore from stopping the instances. The zero value is none.
type Obstacle struct {
	Message string
	// Final is true if waiting does not help.
	Final bool
	// Advancing is true if the obstacle is an operation that makes progress and has deadlines of its own.
	Advancing bool
}

// WhyNotStart returns why a restore that is requested now could not stop and restart the instances, or "". The pods are
// not judged while another operation replaces one of them.
func WhyNotStart(c *mysqlv1.MySQLCluster, members []Member, now time.Time) string {
	if operation.Of(c, now).Ask(operation.PodCheck).Blocks() {
		return whyFrozen(c)
	}
	return cmp.Or(whyFrozen(c), whyMembersFail(c, members))
}

// CutoverObstacle returns what is in the way of a restore that has not replaced the data yet.
func CutoverObstacle(c *mysqlv1.MySQLCluster, members []Member, backups spec.Backups, now time.Time) Obstacle {
	step := c.Status.Restore.Step
	running, awaited := otherOperations(c, now), awaitedBackup(backups)
	if step == mysqlv1.RestorePreparing && awaited != nil { // later, the closed primary could not serve it
		running = running.WithBackup(awaited.Name)
	}
	switch answer, frozen := running.Ask(operation.Cutover), whyFrozen(c); {
	case answer.Verdict == operation.Refuse:
		return Obstacle{Message: answer.Message, Final: true}
	case changedSeries(c):
		return Obstacle{Message: "the primary role has moved to an instance of another MySQL series, which cannot load the restored data", Final: true}
	case frozen != "":
		return Obstacle{Message: frozen, Final: step != mysqlv1.RestorePreparing}
	case step == mysqlv1.RestoreStopping:
		return Obstacle{}
	case answer.By == operation.Backup && isBlocked(awaited):
		return Obstacle{Message: fmt.Sprintf("MySQLBackup %s cannot start (%s); fix that, or delete it to restore without it",
			awaited.Name, spec.Complete(awaited).Message)}
	case answer.By == operation.Backup:
		return Obstacle{Message: answer.Message + "; delete it to restore without it", Advancing: true}
	case answer.Blocks():
		return Obstacle{Message: answer.Message, Advancing: true}
	}
	return Obstacle{Message: whyMembersFail(c, members)}
}

// changedSeries reports whether the primary's series has changed in the current step, which a failover can cause.
func changedSeries(c *mysqlv1.MySQLCluster) bool {
	m := c.Status.MySQL
	return m != nil && m.UpgradeTime != nil && !m.UpgradeTime.Before(&c.Status.Restore.StepTime)
}

// requestedTogether is how long before a restore a backup may have failed and still be meant to precede it.
const requestedTogether = 5 * time.Minute

// FailedBackupObstacle holds a restore back if the backup that the user requested with it has failed, because the data
// would be replaced without a copy.
func FailedBackupObstacle(backups spec.Backups, requested time.Time) Obstacle {
	last := backups.TriggeredBy("").Where(func(b *mysqlv1.MySQLBackup) bool { return b.DeletionTimestamp == nil }).LastFinished()
	if last == nil || last.Status.Phase != mysqlv1.OperationFailed ||
		spec.TimeOf(last.Status.CompletionTime).Before(requested.Add(-requestedTogether)) {
		return Obstacle{}
	}
	return Obstacle{Message: fmt.Sprintf("MySQLBackup %s has failed (%s); take another backup, or delete it to restore without it",
		last.Name, spec.Complete(last).Message)}
}

// awaitedBackup returns an unfinished backup that must save the current data first, or nil. One that makes progress is
// preferred. Backups that the operator created are not waited for while they cannot start, because the restore may be
// the remedy.
func awaitedBackup(backups spec.Backups) *mysqlv1.MySQLBackup {
	unfinished := backups.Unfinished()
	slices.SortFunc(unfinished, func(a, b *mysqlv1.MySQLBackup) int { return cmp.Compare(a.Name, b.Name) })
	blocked := unfinished.Where(isBlocked)
	working := unfinished.Where(func(b *mysqlv1.MySQLBackup) bool {
		return !isBlocked(b) && spec.Complete(b).Reason != string(mysqlv1.ReasonWaitingForBackup)
	})
	switch {
	case len(working) > 0:
		return working[0]
	case len(blocked) > 0 && len(unfinished.TriggeredBy("")) == 0, len(unfinished) == 0:
		return nil
	}
	return slices.Concat(blocked.TriggeredBy(""), blocked, unfinished)[0]
}

// isBlocked reports whether a backup waits for something other than its Job or another backup.
func isBlocked(b *mysqlv1.MySQLBackup) bool {
	reason := mysqlv1.Reason(spec.Complete(b).Reason)
	return reason != "" && reason != mysqlv1.ReasonBackupRunning && reason != mysqlv1.ReasonWaitingForBackup
}

// whyFrozen returns why the cluster controller does not write the StatefulSet, or "".
func whyFrozen(c *mysqlv1.MySQLCluster) string {
	if c.Annotations[naming.AnnotationPaused] == "true" {
		return fmt.Sprintf("%s is paused; remove the annotation %s", c.Name, naming.AnnotationPaused)
	}
	if condition(c, mysqlv1.ConditionUpToDate).Reason == string(mysqlv1.ReasonInvalidSpec) {
		return fmt.Sprintf("the spec of %s is invalid; correct what its condition UpToDate reports", c.Name)
	}
	return ""
}

// whyMembersFail returns why the instances might not stop or not return, or "". While the cluster serves, one pod that
// cannot start is enough, because the cause may keep the new pods of the other instances from starting too.
func whyMembersFail(c *mysqlv1.MySQLCluster, members []Member) string {
	usable, problem := 0, ""
	for _, m := range members {
		switch {
		case m.CannotStop != "":
			return m.CannotStop
		case m.Surplus || m.Fenced:
		case m.CannotStart == "":
			usable++
		case problem == "":
			problem = m.Name + " could not be restarted, because " + m.CannotStart
		}
	}
	switch required := requiredCopies(c); {
	case usable < required:
		return fmt.Sprintf("the restored cluster needs %d running instances and would have %d (%s); fix that, or lower "+
			"replication.minInSync", required, usable, cmp.Or(problem, "the others are fenced"))
	case problem != "" && !lacksPrimary(c):
		return problem + "; fix that, or fence it with kubectl mysql fence to restore without it"
	}
	return ""
}

func requiredCopies(c *mysqlv1.MySQLCluster) int {
	if c.Spec.Replication.DataDurability == mysqlv1.DurabilityPreferred {
		return 1
	}
	return int(resources.MinInSync(c))
}

// lacksPrimary reports whether the cluster does not accept writes for a reason other than a restore or its
// endpoints. A restore would otherwise give up the last writes of an open primary.
func lacksPrimary(c *mysqlv1.MySQLCluster) bool {
	available := condition(c, mysqlv1.ConditionAvailable)
	return available.Status != metav1.ConditionTrue && available.Reason != string(mysqlv1.ReasonRestoring) &&
		available.Reason != string(mysqlv1.ReasonEndpointsOutdated)
}

func condition(c *mysqlv1.MySQLCluster, t mysqlv1.ConditionType) metav1.Condition {
	return *cmp.Or(meta.FindStatusCondition(c.Status.Conditions, string(t)), &metav1.Condition{})
}
