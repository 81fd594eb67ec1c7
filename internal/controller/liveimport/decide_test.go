// SPDX-License-Identifier: Apache-2.0

package liveimport

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/control"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// world is a cluster and a clock.
type world struct {
	*mysqlv1.MySQLCluster
	t   *testing.T
	now time.Time
}

func newWorld(t *testing.T, phase mysqlv1.ImportPhase) *world {
	t.Helper()
	w := &world{MySQLCluster: &mysqlv1.MySQLCluster{}, t: t, now: time.Unix(1e9, 0)}
	w.Spec.Import = &mysqlv1.ImportSpec{Phase: phase}
	w.expect(Facts{}, mysqlv1.ImportChecking, mysqlv1.ReasonCheckingSource)
	return w
}

func following(t *testing.T) *world {
	t.Helper()
	w := newWorld(t, mysqlv1.ImportCutover)
	w.Status.HA = &mysqlv1.HAStatus{Bootstrapped: true, Following: true, Opened: true}
	w.Status.Conditions = append(w.Status.Conditions, metav1.Condition{Type: string(mysqlv1.ConditionAvailable), Status: metav1.ConditionTrue})
	w.expect(Facts{}, mysqlv1.ImportFollowing, mysqlv1.ReasonBehindSource)
	return w
}

func (w *world) expect(f Facts, step mysqlv1.ImportStep, reason mysqlv1.Reason) {
	w.t.Helper()
	f.Now = w.now
	if w.Status = Advance(w.MySQLCluster, f); w.Status.ImportStep() != step || conditionOf(w.Status).Reason != string(reason) {
		w.t.Fatalf("the step is %s with %+v, want %s and %s", w.Status.ImportStep(), conditionOf(w.Status), step, reason)
	}
}

func (w *world) setPhase(phase mysqlv1.ImportPhase) {
	w.Spec.Import.Phase = phase
	w.Generation++
}

func served(blockers ...string) Facts {
	status := task.Status{Stage: task.StageServing, Import: &task.ImportFindings{Blockers: blockers}}
	return Facts{Job: &taskpod.Observation{PodIP: "10.0.0.1", Status: status}}
}

func verified() Facts {
	return Facts{Feed: control.Report{
		LagSeconds: new(int64(0)), Source: &control.Source{UUID: "a", MayFence: true},
		Verification: &mysqlv1.ImportVerification{SourceUUID: "a", CompletionTime: &metav1.Time{}},
	}}
}

func done() Facts { return Facts{Feed: control.Report{Done: true}} }

func silent() Facts { return Facts{Feed: control.Report{Problem: "no answer", Temporary: true}} }

func TestCopyWaitsForTheCheckThePhaseAndEmptyVolumes(t *testing.T) {
	w := newWorld(t, mysqlv1.ImportCheck)
	w.expect(served("wrong password"), mysqlv1.ImportChecking, mysqlv1.ReasonSourceRefused)
	if wantedJob(w.MySQLCluster, w.now) != "" || wantedJob(w.MySQLCluster, w.now.Add(time.Minute)) != task.KindImportCheck {
		t.Error("the check is not repeated after a delay")
	}
	w.expect(served(), mysqlv1.ImportChecked, mysqlv1.ReasonSourceChecked)
	w.setPhase(mysqlv1.ImportFollow)
	w.expect(Facts{}, mysqlv1.ImportChecking, mysqlv1.ReasonCheckingSource)
	w.expect(served(), mysqlv1.ImportCopying, mysqlv1.ReasonCopyingSource)
	if kind := wantedJob(w.MySQLCluster, w.now); kind != "" {
		t.Errorf("%s runs before the volumes are known to be empty", kind)
	}
	offer := served()
	offer.Job.Status.Restore = &task.RestoreResult{}
	w.setPhase(mysqlv1.ImportCutover)
	w.expect(offer, mysqlv1.ImportCopying, mysqlv1.ReasonCopyingSource)
	w.expect(Facts{Job: new(taskpod.Failed("evicted"))}, mysqlv1.ImportCopying, mysqlv1.ReasonCopyFailed)
	if w.Status.Import.Job.Host != "" {
		t.Error("a lost Job is still offered")
	}
}

func TestOnlyNewImportsNeedTLSByDefault(t *testing.T) {
	w := following(t)
	expect := func(want string) {
		t.Helper()
		w.Status = Advance(w.MySQLCluster, Facts{Now: w.now})
		for _, kind := range []task.Kind{task.KindImportCheck, task.KindImportCopy, task.KindFeed} {
			if got := backuppod.ForImport(resources.Input{Cluster: w.MySQLCluster}, "pod", kind).Task.External.SSLMode; got != want {
				t.Errorf("%s has the mode %s, want %s", kind, got, want)
			}
		}
	}
	expect("REQUIRED")
	w.Spec.Import.Source.TLS = &mysqlv1.ExternalTLS{Mode: mysqlv1.TLSDisabled}
	expect("DISABLED")
	w.Spec.Import.Source.TLS, w.Status.Import = nil, &mysqlv1.ImportStatus{Step: mysqlv1.ImportFollowing} // of release 0.5.0
	expect("PREFERRED")
}

func TestAdoptedDataIsNotReportedAsImported(t *testing.T) {
	w := newWorld(t, mysqlv1.ImportCutover)
	w.Status.HA = &mysqlv1.HAStatus{Bootstrapped: true}
	if w.expect(Facts{}, mysqlv1.ImportDone, mysqlv1.ReasonImportStalled); needsFeed(w.MySQLCluster) {
		t.Error("the feed runs")
	}
	w.Spec.Import = nil
	w.expect(Facts{}, mysqlv1.ImportDone, "")
}

func TestSourceIsNotFencedUnlessTheCutoverCanSucceed(t *testing.T) {
	for _, c := range []struct {
		reason mysqlv1.Reason
		change func(*world, *control.Report)
	}{
		{mysqlv1.ReasonReadyForCutover, func(w *world, _ *control.Report) { w.setPhase("") }},
		{mysqlv1.ReasonBehindSource, func(_ *world, r *control.Report) { r.LagSeconds = nil }},
		{mysqlv1.ReasonBehindSource, func(_ *world, r *control.Report) { *r.LagSeconds = control.MaxLag }},
		{mysqlv1.ReasonImportStalled, func(_ *world, r *control.Report) { r.Problem = "diverged" }},
		{mysqlv1.ReasonComparingTables, func(_ *world, r *control.Report) { r.Verification.CompletionTime = nil }},
		{mysqlv1.ReasonComparingTables, func(w *world, _ *control.Report) { w.Annotations[naming.AnnotationVerifyImport] = "again" }},
		{mysqlv1.ReasonTablesDiffer, func(_ *world, r *control.Report) { r.Verification.Mismatches = make([]mysqlv1.ImportMismatch, 1) }},
		{mysqlv1.ReasonCutoverWaiting, func(_ *world, r *control.Report) { r.Source.UUID = "b" }},
		{mysqlv1.ReasonCutoverWaiting, func(_ *world, r *control.Report) { r.Source.Replicates, r.Source.ReadOnly = true, true }},
		{mysqlv1.ReasonCutoverWaiting, func(_ *world, r *control.Report) { r.Source.MayFence = false }},
		{mysqlv1.ReasonCutoverWaiting, func(w *world, _ *control.Report) { w.Status.HA.Opened = false }},
		{mysqlv1.ReasonCutoverWaiting, func(w *world, _ *control.Report) { w.Annotations[naming.AnnotationPaused] = "true" }},
		{mysqlv1.ReasonCutoverWaiting, func(w *world, _ *control.Report) { w.Status.Rollout = &mysqlv1.RolloutStatus{Instance: "db-1"} }},
	} {
		w, f := following(t), verified()
		w.Annotations = map[string]string{}
		c.change(w, &f.Feed)
		w.expect(f, mysqlv1.ImportFollowing, c.reason)
	}
}

func TestAbortedCutoverIsRepeatedOnlyOnRequest(t *testing.T) {
	w := following(t)
	w.expect(verified(), mysqlv1.ImportFencing, mysqlv1.ReasonCuttingOver)
	w.expect(silent(), mysqlv1.ImportFencing, mysqlv1.ReasonCuttingOver)
	w.now = w.now.Add(time.Minute)
	w.expect(silent(), mysqlv1.ImportAborting, mysqlv1.ReasonCuttingOver)
	w.now = w.now.Add(time.Minute)
	w.expect(silent(), mysqlv1.ImportAborting, mysqlv1.ReasonImportStalled)
	w.expect(done(), mysqlv1.ImportFollowing, mysqlv1.ReasonCutoverAborted)
	w.expect(verified(), mysqlv1.ImportFollowing, mysqlv1.ReasonCutoverAborted)
	w.setPhase(mysqlv1.ImportFollow)
	w.expect(verified(), mysqlv1.ImportFollowing, mysqlv1.ReasonReadyForCutover)
	w.setPhase(mysqlv1.ImportCutover)
	w.expect(verified(), mysqlv1.ImportFencing, mysqlv1.ReasonCuttingOver)
	w.DeletionTimestamp = &metav1.Time{}
	w.expect(done(), mysqlv1.ImportAborting, mysqlv1.ReasonCuttingOver)
}

func TestAbortKeepsTheUsersOwnFence(t *testing.T) {
	w, f := following(t), verified()
	f.Feed.Source = &control.Source{UUID: "a", ReadOnly: true}
	w.expect(f, mysqlv1.ImportFencing, mysqlv1.ReasonCuttingOver)
	w.expect(Facts{Feed: control.Report{Problem: "XA"}}, mysqlv1.ImportFollowing, mysqlv1.ReasonCutoverAborted)
	if message := conditionOf(w.Status).Message; !strings.Contains(message, "stays read-only") {
		t.Error(message)
	}
}

func TestCutoverCannotBeUndoneAfterItsPointOfNoReturn(t *testing.T) {
	w := following(t)
	w.expect(verified(), mysqlv1.ImportFencing, mysqlv1.ReasonCuttingOver)
	w.expect(done(), mysqlv1.ImportOpening, mysqlv1.ReasonCuttingOver)
	w.now = w.now.Add(time.Hour)
	w.setPhase(mysqlv1.ImportFollow)
	w.expect(Facts{Troubled: time.Hour}, mysqlv1.ImportOpening, mysqlv1.ReasonCuttingOver)
	w.Status.HA.Following = false
	w.expect(done(), mysqlv1.ImportDone, mysqlv1.ReasonImportCompleted)
	w.expect(Facts{Feed: control.Report{Written: "INSERT"}}, mysqlv1.ImportDone, mysqlv1.ReasonSourceWritten)
	w.expect(Facts{}, mysqlv1.ImportDone, mysqlv1.ReasonSourceWritten)
	w.Spec.Import = nil
	w.expect(Facts{}, mysqlv1.ImportDone, mysqlv1.ReasonImportCompleted)
}

func TestUpdateWaitsForACutoverUnlessItsAbortStalls(t *testing.T) {
	w := following(t)
	expect := func(f Facts, step mysqlv1.ImportStep, reason mysqlv1.Reason, waits bool) {
		t.Helper()
		w.expect(f, step, reason)
		if got := operation.Of(w.MySQLCluster, w.now).Ask(operation.Update); got.Blocks() != waits {
			t.Errorf("an update gets %+v in the step %s", got, step)
		}
		w.now = w.now.Add(time.Minute)
	}
	expect(verified(), mysqlv1.ImportFencing, mysqlv1.ReasonCuttingOver, true)
	expect(done(), mysqlv1.ImportOpening, mysqlv1.ReasonCuttingOver, true)
	w.Status.HA.Following = false
	expect(done(), mysqlv1.ImportDone, mysqlv1.ReasonImportCompleted, false)

	w = following(t)
	expect(verified(), mysqlv1.ImportFencing, mysqlv1.ReasonCuttingOver, true)
	expect(silent(), mysqlv1.ImportAborting, mysqlv1.ReasonCuttingOver, true)
	expect(silent(), mysqlv1.ImportAborting, mysqlv1.ReasonImportStalled, false)
}

func TestOnlyAFailedRepairNeedsTheUser(t *testing.T) {
	w, f := following(t), verified()
	f.Feed.Warnings = []string{"accepted"}
	f.Feed.Verification = &mysqlv1.ImportVerification{Mismatches: []mysqlv1.ImportMismatch{{Table: "t", Repairing: true}}}
	w.expect(f, mysqlv1.ImportFollowing, mysqlv1.ReasonComparingTables)
	f.Feed.Verification = &mysqlv1.ImportVerification{Mismatches: []mysqlv1.ImportMismatch{{Table: "t"}}}
	w.expect(f, mysqlv1.ImportFollowing, mysqlv1.ReasonTablesDiffer)
	if got := w.Status.Import.Warnings; len(got) != 1 {
		t.Errorf("the warnings are %q, want the feed's once", got)
	}
}

func TestRepairShowsTheLagThatDelaysIt(t *testing.T) {
	v := &mysqlv1.ImportVerification{Mismatches: []mysqlv1.ImportMismatch{{Table: "t", Repairing: true}}}
	if _, message := describeMismatches(v, new(int64(35))); !strings.Contains(message, "35s behind") {
		t.Errorf("the message is %q", message)
	}
}
