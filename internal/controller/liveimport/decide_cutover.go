// SPDX-License-Identifier: Apache-2.0

package liveimport

import (
	"cmp"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

const (
	// stallTimeout is how long a temporary problem is expected to last.
	stallTimeout = 2 * time.Minute
	// fenceTimeout bounds the time without writes before a cutover is aborted.
	fenceTimeout = 30 * time.Second
	// sourceTimeout is how long an open cluster waits for the source's accounts and events, and openTimeout for the feed.
	sourceTimeout, openTimeout = 5 * time.Minute, 15 * time.Minute

	completed = "the cluster has replaced its source"
)

func (t transition) follow() {
	s, r := t.status, t.Feed
	s.LagSeconds, s.Progress, s.Verification = r.LagSeconds, taskpod.Progress(r.Progress), cmp.Or(r.Verification, s.Verification)
	s.Warnings = withWarnings(s.Warnings, r.Warnings)
	if len(r.Checkpoints) > 0 {
		s.Checkpoints = r.Checkpoints
	}
	if s.Cutover != nil && t.cluster.Spec.Import.Phase != mysqlv1.ImportCutover {
		s.Cutover.Failure = ""
	}
	switch reason, message := t.followingState(); {
	case hasFailedCutover(s) && reason != mysqlv1.ReasonImportStalled:
		t.sayAborted()
	case reason == mysqlv1.ReasonReadyForCutover && wantsCutover(t.cluster):
		t.beginCutover()
	default:
		t.say(reason, message)
	}
}

func hasFailedCutover(s *mysqlv1.ImportStatus) bool {
	return s.Cutover != nil && s.Cutover.Failure != ""
}

// wantsCutover is false after an abort. Otherwise the source's writes would be stopped again and again.
func wantsCutover(c *mysqlv1.MySQLCluster) bool {
	return c.Spec.Import.Phase == mysqlv1.ImportCutover && !hasFailedCutover(c.Status.Import)
}

func verifyRequest(c *mysqlv1.MySQLCluster) string {
	const limit = 64
	request := c.Annotations[naming.AnnotationVerifyImport]
	if len(request) > limit {
		return naming.ShortHash(request)
	}
	return request
}

func acceptsWrites(c *mysqlv1.MySQLCluster) bool {
	available := meta.FindStatusCondition(c.Status.Conditions, string(mysqlv1.ConditionAvailable))
	return available != nil && available.Reason == string(mysqlv1.ReasonPrimaryOpen)
}

func isPaused(c *mysqlv1.MySQLCluster) bool { return c.Annotations[naming.AnnotationPaused] == "true" }

// cutoverObstacle returns why the source must not be fenced now, or "".
func (t transition) cutoverObstacle() string {
	answer := operation.Of(t.cluster, t.Now).Ask(operation.ImportCutover)
	switch source := t.Feed.Source; {
	case answer.Blocks():
		return answer.Message
	case isPaused(t.cluster):
		return "the cluster is paused"
	case !t.ha.Opened || !meta.IsStatusConditionTrue(t.cluster.Status.Conditions, string(mysqlv1.ConditionAvailable)):
		return "waiting until the cluster is Available"
	case source == nil || source.UUID != t.status.Verification.SourceUUID:
		return "waiting for the state of the source"
	case source.Replicates:
		return "the source is a replica, and its primary would keep accepting writes; with GTIDs, set spec.import.source to the " +
			"primary; otherwise make the primary read-only, let the source catch up, and run RESET REPLICA ALL there"
	case !source.MayFence && !source.ReadOnly:
		return "the account cannot make the source read-only; stop its privileged clients and events, set read_only there, and the cutover continues"
	}
	return ""
}

func (t transition) beginCutover() {
	if obstacle := t.cutoverObstacle(); obstacle != "" {
		t.say(mysqlv1.ReasonCutoverWaiting, obstacle)
		return
	}
	next := &mysqlv1.ImportCutoverStatus{Number: cmp.Or(t.status.Cutover, &mysqlv1.ImportCutoverStatus{}).Number + 1}
	switch source := t.Feed.Source; {
	case !source.ReadOnly:
		next.Undo = "read_only"
	case source.MayFence && !source.SuperReadOnly:
		next.Undo = "super_read_only"
	}
	t.status.Cutover = next
	t.enter(mysqlv1.ImportFencing)
	t.say(mysqlv1.ReasonCuttingOver, "stopping the source's writes, and applying its last transactions")
}

// fenceCanceled returns why a cutover in the step Fencing must be aborted without asking the feed, or "".
func fenceCanceled(c *mysqlv1.MySQLCluster) string {
	switch {
	case c.DeletionTimestamp != nil:
		return "the cluster is being deleted"
	case isPaused(c):
		return "the cluster was paused"
	case c.Spec.Import.Phase != mysqlv1.ImportCutover:
		return "spec.import.phase was changed"
	}
	return ""
}

func (t transition) fence() {
	r, cutover := t.Feed, t.status.Cutover
	switch canceled := fenceCanceled(t.cluster); {
	case canceled != "":
		t.beginAbort(canceled)
	case r.Done:
		cutover.FinalGTIDSet, cutover.FinalPosition, cutover.LocalGTIDSet = &r.Final.GTIDSet, r.Final.Position, r.Final.Local
		t.status.LagSeconds, t.status.Warnings = nil, nil
		t.enter(mysqlv1.ImportOpening)
		t.say(mysqlv1.ReasonCuttingOver, "the cluster has all transactions of the source, and opens for writes")
	case !r.Temporary:
		t.beginAbort(r.Problem)
	case t.elapsed() > fenceTimeout:
		t.beginAbort(fmt.Sprintf("it did not finish within %s: %s", fenceTimeout, r.Problem))
	}
}

func (t transition) beginAbort(cause string) {
	t.status.Cutover.Failure = kube.Truncate(cmp.Or(cause, "the feed gave no result"), maxText)
	if t.status.Cutover.Undo == "" {
		t.enter(mysqlv1.ImportFollowing)
		t.sayAborted()
		return
	}
	t.enter(mysqlv1.ImportAborting)
	t.say(mysqlv1.ReasonCuttingOver, "aborting the cutover: "+cause)
}

func (t transition) abort() {
	switch {
	case t.Feed.Done:
		if len(t.Feed.Warnings) > 0 { // the fence was not undone
			t.status.Cutover.Undo, t.status.Cutover.Failure = "", t.Feed.Warnings[0]
		}
		t.enter(mysqlv1.ImportFollowing)
		t.sayAborted()
	case t.elapsed() > fenceTimeout:
		t.say(mysqlv1.ReasonImportStalled, fmt.Sprintf("the cutover was aborted, but the source may still be read-only; run "+
			"SET GLOBAL %s = OFF there: %s", t.status.Cutover.Undo, t.Feed.Problem))
	}
}

func (t transition) sayAborted() {
	state := "the source stays read-only until you change that"
	if t.status.Cutover.Undo == "read_only" {
		state = "the source accepts writes again"
	}
	t.say(mysqlv1.ReasonCutoverAborted, fmt.Sprintf("the cutover was aborted, and %s: %s; to retry, set spec.import.phase to Follow "+
		"and then to Cutover", state, t.status.Cutover.Failure))
}

func (t transition) open() {
	if len(t.Feed.Warnings) > 0 {
		t.status.Warnings = bounded(t.Feed.Warnings)
	}
	switch {
	case t.ha.Following:
		return // the planner opens the primary, and Available says what it waits for
	case t.Feed.Done:
	case t.Troubled > openTimeout:
		t.status.Warnings = bounded([]string{"enable the scheduled events, repeat the changes to accounts since the copy, and drop the account " +
			naming.AccountImporter + "; the cutover could not: " + t.Feed.Problem})
	default:
		t.say(mysqlv1.ReasonCuttingOver, "applying the last changes to accounts and events: "+t.Feed.Problem)
		return
	}
	t.status.Checkpoints = nil
	t.enter(mysqlv1.ImportDone)
	t.watch()
}

// watch keeps SourceWritten until spec.import is removed, because the binlog that shows the write expires.
func (t transition) watch() {
	message := completed
	if n := len(t.status.Warnings); n > 0 {
		message += fmt.Sprintf(", but status.import.warnings lists what is left to do (%d)", n)
	}
	switch {
	case !isCutOver(t.status):
		t.say(mysqlv1.ReasonImportStalled, "no import has begun, because the PVCs already hold writable data, possibly of an earlier "+
			"cutover; to use that data, remove spec.import; to import, create a cluster with another name")
	case t.reason() == mysqlv1.ReasonSourceWritten:
		t.say(t.reason(), conditionOf(t.cluster.Status).Message)
	case t.Feed.Written != "":
		t.say(mysqlv1.ReasonSourceWritten, "the source was changed after the cutover ("+t.Feed.Written+"), and the cluster lacks that "+
			"change; move the client, recover its writes from the source's binlog, and remove spec.import")
	case t.Troubled > stallTimeout:
		t.say(mysqlv1.ReasonImportCompleted, message+"; the source cannot be watched for late writes; if it is retired, remove spec.import")
	default:
		t.say(mysqlv1.ReasonImportCompleted, message+"; remove spec.import when the source is retired")
	}
}
