// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

const uuid = "11111111-1111-1111-1111-111111111111"

var began = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

func serving() Facts {
	job := taskpod.Observation{PodIP: "127.0.0.1"}
	job.Status.Stage, job.Status.Restore = task.StageServing, &task.RestoreResult{Timeline: "old", GTIDSet: uuid + ":1-5", DataBytes: 10}
	return Facts{
		Now: began, Job: job, VolumeBytes: 1 << 30, Pods: []string{"pod/db-0"},
		Archive: &task.ArchiveStatus{Timeline: "old", GTIDSet: uuid + ":1-8"},
	}
}

func inPlace(step mysqlv1.RestoreStep) mysqlv1.MySQLClusterStatus {
	return mysqlv1.MySQLClusterStatus{
		HA: &mysqlv1.HAStatus{ClusterUID: "old", Bootstrapped: step != mysqlv1.RestoreLoading, Epoch: 3, Revision: 20, Primary: "db-0"},
		Restore: &mysqlv1.ClusterRestoreStatus{
			Name: "undo", Step: step, StepTime: metav1.NewTime(began), Point: &mysqlv1.RestorePoint{Timeline: "old"},
		},
	}
}

func TestInPlaceRestoreSteps(t *testing.T) {
	const preparing, closing, stopping = mysqlv1.RestorePreparing, mysqlv1.RestoreClosing, mysqlv1.RestoreStopping
	const loading, failed = mysqlv1.RestoreLoading, mysqlv1.RestoreFailed
	permanent := taskpod.Failed("wrong key")
	permanent.Status.Permanent = true
	for name, test := range map[string]struct {
		from, want mysqlv1.RestoreStep
		closed     string
		change     func(*Facts)
		message    string
	}{
		"verified data closes the primary":        {preparing, closing, "", func(*Facts) {}, ""},
		"a failover is waited for":                {closing, closing, "", func(f *Facts) { f.PrimaryLost = true }, ""},
		"a lost primary is not":                   {closing, stopping, "", func(f *Facts) { f.PrimaryLost, f.Now = true, began.Add(time.Hour) }, "are lost"},
		"data larger than the volume":             {preparing, failed, "", func(f *Facts) { f.VolumeBytes = cloneOverhead }, "spec.storage.size"},
		"a transient failure is retried":          {preparing, preparing, "", func(f *Facts) { f.Job = taskpod.Failed("reset") }, "retrying"},
		"a permanent failure is not":              {preparing, failed, "", func(f *Facts) { f.Job = permanent }, "wrong key"},
		"an obstacle is waited for":               {preparing, preparing, "", func(f *Facts) { f.Obstacle.Message = "db-2" }, "db-2"},
		"a final obstacle is not":                 {stopping, failed, "", func(f *Facts) { f.Obstacle, f.Pods = Obstacle{Message: "paused", Final: true}, nil }, "paused"},
		"a new obstacle holds the closed primary": {closing, closing, ":1-8", func(f *Facts) { f.Obstacle.Message = "db-2" }, ""},
		"but not for long":                        {closing, failed, ":1-8", func(f *Facts) { f.Obstacle.Message, f.Now = "db-2", began.Add(time.Hour) }, "db-2"},
		"an open primary is waited for":           {closing, closing, "", func(*Facts) {}, ""},
		"the archive is behind":                   {closing, closing, ":1-9", func(*Facts) {}, ""},
		"the archive has everything":              {closing, stopping, ":1-8", func(*Facts) {}, ""},
		"the archive never catches up":            {closing, failed, ":1-9", func(f *Facts) { f.Now = began.Add(time.Hour) }, "not archived"},
		"a pod is waited for":                     {stopping, stopping, "", func(*Facts) {}, ""},
		"a pod never stops":                       {stopping, failed, "", func(f *Facts) { f.Now = began.Add(time.Hour) }, "pod/db-0"},
		"the Job is lost before the switch":       {stopping, failed, "", func(f *Facts) { f.Job, f.Pods = taskpod.Failed("evicted"), nil }, "not changed"},
		"canceled before the switch":              {stopping, failed, "", func(f *Facts) { f.Canceled, f.Pods = true, nil }, "not changed"},
		"canceled after the switch":               {loading, loading, "", func(f *Facts) { f.Canceled = true }, ""},
		"the Job is lost after the switch":        {loading, loading, "", func(f *Facts) { f.Job = permanent }, "retrying"},
	} {
		before, f := inPlace(test.from), serving()
		if test.closed != "" {
			before.Restore.ClosedGTIDSet = new(uuid + test.closed)
		}
		test.change(&f)
		got := Advance(before, f)
		if got.Restore.Step != test.want || !strings.Contains(got.Restore.Message, test.message) {
			t.Errorf("%s: step %s, %q; want %s, %q", name, got.Restore.Step, got.Restore.Message, test.want, test.message)
		}
		if got.HA.ClusterUID != "old" || got.Origin != nil {
			t.Errorf("%s: the HA state was reset", name)
		}
	}
}

func TestInPlaceRestoreResetsHAOnceNoPodIsLeft(t *testing.T) {
	f := serving()
	f.Pods = nil
	got := Advance(inPlace(mysqlv1.RestoreStopping), f)
	if diff := cmp.Diff(&mysqlv1.HAStatus{Revision: 21}, got.HA); diff != "" {
		t.Errorf("status.ha (-want +got):\n%s", diff)
	}
	if got.Restore.Step != mysqlv1.RestoreLoading || got.Origin.ReplacedClusterUID != "old" || got.Origin.Timeline != "old" {
		t.Errorf("restore = %+v, origin = %+v", got.Restore, got.Origin)
	}
	got.HA.Bootstrapped = true
	if got = Advance(got, f); got.Restore.Step != mysqlv1.RestoreDone || active(got.Restore) {
		t.Errorf("after the bootstrap: %+v", got.Restore)
	}
}

func TestVerifiedDataWaitsOnlyWhileItsObstacleAdvances(t *testing.T) {
	for advancing, want := range map[bool]mysqlv1.RestoreStep{true: mysqlv1.RestorePreparing, false: mysqlv1.RestoreFailed} {
		f := serving()
		f.Now, f.Obstacle = began.Add(time.Hour), Obstacle{Message: "a backup", Advancing: advancing}
		status := Advance(inPlace(mysqlv1.RestorePreparing), f)
		f.Now = f.Now.Add(obstacleTimeout)
		if status = Advance(status, f); status.Restore.Step != mysqlv1.RestorePreparing {
			t.Errorf("the time of preparing counts as waiting: %+v", status.Restore)
		}
		f.Now = f.Now.Add(time.Second)
		if status = Advance(status, f); status.Restore.Step != want {
			t.Errorf("advancing = %t: %+v, want step %s", advancing, status.Restore, want)
		}
	}
}

func TestUnacceptedRestoreEndsInSpiteOfAnUnreachableJob(t *testing.T) {
	f := serving()
	f.Unaccepted.ID, f.Unaccepted.Message = "tables-1", "t may differ"
	status := Advance(inPlace(mysqlv1.RestorePreparing), f)
	status = Advance(status, Facts{Now: began.Add(time.Hour), Job: taskpod.Observation{Unreachable: "timeout"}})
	f.Now = began.Add(25 * time.Hour)
	got := Advance(status, f).Restore
	if got.Step != mysqlv1.RestoreFailed || got.Finding != "" || !strings.HasSuffix(got.Message, "t may differ; the cluster's data was not changed") {
		t.Errorf("got %+v", got)
	}
}

func TestAcceptanceOutlivesItsAnnotationOnceTheInstancesHaveStopped(t *testing.T) {
	f := serving()
	f.Job.Status.Restore.Finding.ID = "tables-1"
	status := inPlace(mysqlv1.RestoreLoading)
	status.Restore.Accepted = Advance(inPlace(mysqlv1.RestorePreparing), f).Restore.Accepted
	for id, waits := range map[string]bool{"tables-1": false, "tables-2": true} {
		f.Job.Status.Restore.Finding.ID, f.Unaccepted.ID = id, id
		if got := Advance(status, f).Restore; (got.Finding != "") != waits || (got.Source == "") != waits {
			t.Errorf("with the finding %s: %+v", id, got)
		}
	}
}

func TestLoadingSaysWhatItWaitsFor(t *testing.T) {
	status := inPlace(mysqlv1.RestoreLoading)
	status.HA.Bootstrapping = "db-0"
	status.Conditions = []metav1.Condition{{Type: string(mysqlv1.ConditionAvailable), Reason: "Bootstrapping", Message: "db-0 has no pod"}}
	if got := Advance(status, serving()).Restore.Message; strings.Contains(got, "is cloning") || !strings.Contains(got, "db-0 has no pod") {
		t.Errorf("without a pod the message is %q", got)
	}
	status.Instances = []mysqlv1.InstanceStatus{{Name: "db-0", State: "Initializing"}}
	if got := Advance(status, serving()).Restore.Message; !strings.Contains(got, "is cloning") {
		t.Errorf("during the clone the message is %q", got)
	}
}

func TestRecoveryIsRetriedAfterAPermanentFailure(t *testing.T) {
	status := mysqlv1.MySQLClusterStatus{Restore: &mysqlv1.ClusterRestoreStatus{Step: mysqlv1.RestorePreparing}}
	f := serving()
	f.Job = taskpod.Failed("no such bucket")
	f.Job.Status.Permanent = true
	status = Advance(status, f)
	if status.Restore.Step != mysqlv1.RestoreFailed || !active(status.Restore) || !waiting(status.Restore, began) {
		t.Fatalf("after the failure: %+v", status.Restore)
	}
	f = serving()
	f.Now = began.Add(slowRetry)
	if status = Advance(status, f); status.Restore.Step != mysqlv1.RestoreLoading || status.Restore.Source != "127.0.0.1:3306" {
		t.Errorf("after the next attempt: %+v", status.Restore)
	}
}

func TestMySQLRestoreThatCannotStartFails(t *testing.T) {
	restore := &mysqlv1.MySQLRestore{UID: "new"}
	upgrading := &mysqlv1.MySQLCluster{Spec: mysqlv1.MySQLClusterSpec{Version: "8.4.2"}}
	good := revision.Of(upgrading)
	upgrading.Spec.Version, upgrading.Status.HA = "9.7.4", &mysqlv1.HAStatus{Bootstrapped: true}
	upgrading.Status.Rollout = &mysqlv1.RolloutStatus{LastGoodRevision: good.Name, Revisions: []mysqlv1.RevisionStatus{good.Status()}}
	for want, cluster := range map[string]*mysqlv1.MySQLCluster{
		"is being changed":       upgrading,
		"does not exist":         nil,
		"has no data to replace": {},
		"is being restored":      {Status: inPlace(mysqlv1.RestoreClosing)},
	} {
		if got, _ := reportOf(restore, cluster, began); got.phase != mysqlv1.OperationFailed || !strings.Contains(got.message, want) {
			t.Errorf("got %+v; want a failure with %q", got, want)
		}
	}
	// A restore that has run must never run again, even if the cluster's status no longer has it.
	restore.Status.Phase = mysqlv1.OperationRunning
	if got, _ := reportOf(restore, &mysqlv1.MySQLCluster{Status: inPlace(mysqlv1.RestoreDone)}, began); got.phase != mysqlv1.OperationFailed {
		t.Errorf("got %+v; want a failure", got)
	}
}

func TestRestoreKeepsTheWarningOfItsJob(t *testing.T) {
	const warning = "backup b is unusable"
	f := serving()
	f.Job.Status.Restore.Warning = warning
	status := Advance(mysqlv1.MySQLClusterStatus{Restore: &mysqlv1.ClusterRestoreStatus{Step: mysqlv1.RestorePreparing}}, f)
	status.HA = &mysqlv1.HAStatus{Bootstrapped: true}
	status = Advance(status, Facts{Now: began})
	status.Conditions = []metav1.Condition{{Type: string(mysqlv1.ConditionAvailable), Status: metav1.ConditionTrue}}
	for _, message := range []string{status.Restore.Message, progressOf(status, nil).message} {
		if status.Restore.Step != mysqlv1.RestoreDone || !strings.HasSuffix(message, warning) {
			t.Errorf("step %s has the message %q", status.Restore.Step, message)
		}
	}
}

func TestRestoreCompletesIfTheClusterHibernatesBeforeItOpens(t *testing.T) {
	status := inPlace(mysqlv1.RestoreDone)
	status.Scaling = &mysqlv1.ScalingStatus{Step: mysqlv1.ScalingHibernated}
	if got := progressOf(status, operation.Of(&mysqlv1.MySQLCluster{Status: status}, time.Time{})); got.phase != mysqlv1.OperationCompleted {
		t.Errorf("got %+v", got)
	}
}
