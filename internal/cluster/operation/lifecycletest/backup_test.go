// SPDX-License-Identifier: Apache-2.0

package lifecycletest

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/controller/restore"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// This file plays the backup and restore controllers and their Jobs.

// backup is a MySQLBackup.
type backup struct {
	*mysqlv1.MySQLBackup

	// requested is the timeline that was current when it was created.
	requested   string
	needsSecret bool
	job         *backupJob
}

type backupJob struct {
	timeline string
	donor    *instance
	end      time.Time
	lost     bool
}

func (w *world) createBackup(name, trigger string) *backup {
	b := &backup{MySQLBackup: spec.NewBackup("", name, "db", trigger), requested: spec.CurrentTimeline(w.cluster)}
	b.CreationTimestamp = metav1.NewTime(w.now.Add(-time.Second))
	if origin := w.cluster.Status.Origin; origin != nil && origin.Time.Time.Equal(w.now) {
		b.CreationTimestamp.Time = w.now // it follows the restore within this tick
	}
	w.backups = append(w.backups, b)
	return b
}

func (b *backup) set(phase mysqlv1.OperationPhase, reason mysqlv1.Reason, message string) {
	b.Status.Phase = phase
	b.Status.Conditions = []metav1.Condition{{Type: string(mysqlv1.ConditionComplete), Reason: string(reason), Message: message}}
}

func (w *world) unfinishedBackups() spec.Backups {
	var list spec.Backups
	for _, b := range w.backups {
		list = append(list, b.MySQLBackup)
	}
	return list.Unfinished()
}

func (w *world) lendsToBackup(i *instance) bool {
	return slices.ContainsFunc(w.backups, func(b *backup) bool { return b.job != nil && b.job.donor == i && w.now.Before(b.job.end) })
}

func (w *world) reconcileBackups() {
	due := w.now.Sub(w.own.scheduled) >= backupInterval || w.own.scheduled.Before(w.own.timeline.Created)
	if due && len(w.unfinishedBackups().TriggeredBy(naming.TriggerSchedule)) == 0 &&
		operation.WaitForPrimary(operation.ScheduledBackup, w.cluster) == "" {
		w.own.scheduled = w.now
		w.createBackup(w.id("scheduled-"), naming.TriggerSchedule)
	}
	busy := slices.ContainsFunc(w.backups, func(b *backup) bool { return b.job != nil })
	for _, b := range w.backups {
		switch {
		case b.Status.Phase.Finished():
		case b.job != nil:
			w.observeBackup(b)
		default:
			busy = w.startBackup(b, busy) || busy
		}
	}
}

func (w *world) startBackup(b *backup, busy bool) (started bool) {
	var replaced string
	if w.bug != backupsIgnoreRestores {
		b.Status.Timeline, replaced = spec.RequestedTimeline(b.MySQLBackup, w.cluster)
	}
	switch wait := operation.WaitForPrimary(operation.Backup, w.cluster); {
	case replaced != "":
		b.set(mysqlv1.OperationFailed, mysqlv1.ReasonBackupFailed, replaced)
	case wait != "":
		b.set(mysqlv1.OperationPending, mysqlv1.ReasonWaitingForCluster, wait)
	case busy:
		b.set(mysqlv1.OperationPending, mysqlv1.ReasonWaitingForBackup, "another backup must finish first")
	case b.needsSecret:
		b.set(mysqlv1.OperationPending, mysqlv1.ReasonSecretMissing, "a Secret is missing")
	default:
		members := w.ha().InSync
		b.job = &backupJob{
			timeline: w.ha().ClusterUID, donor: w.member(members[w.rng.IntN(len(members))].Name),
			end: w.now.Add(time.Duration(2+w.rng.IntN(8)) * tick),
		}
		b.Status.Attempts++
		b.set(mysqlv1.OperationRunning, mysqlv1.ReasonBackupRunning, "running")
		if w.bug != retentionNeedsABackup {
			w.prune(w.own)
		}
		return true
	}
	return false
}

func (w *world) observeBackup(b *backup) {
	job := b.job
	works := !job.lost && w.runs(job.donor) && job.donor.volume.data.timeline == job.timeline && w.own.timeline.ID == job.timeline
	switch {
	case works && w.now.Before(job.end):
		return
	case works && w.store.putBackup(w.own, w.id("b"), w.now):
		b.set(mysqlv1.OperationCompleted, mysqlv1.ReasonBackupCompleted, "")
		w.lastBackup = b.CreationTimestamp.Time
		if b.requested != "" && b.requested != job.timeline {
			w.failf("L1: MySQLBackup %s was requested on timeline %s and holds %s", b.Name, b.requested, job.timeline)
		}
		w.prune(w.own)
	case b.Status.Attempts > 2:
		b.set(mysqlv1.OperationFailed, mysqlv1.ReasonBackupFailed, "three attempts have failed")
	}
	w.notef("MySQLBackup %s: attempt %d ends in phase %s", b.Name, b.Status.Attempts, b.Status.Phase)
	b.job = nil
}

// restoreRequest is a MySQLRestore.
type restoreRequest struct {
	id     string
	target time.Time
}

type restoreJob struct {
	server version.MySQL
	plan   plan.Restore
	pin    string
	// end is when it has read everything.
	end      time.Time
	verified bool
	failure  string
	refused  bool
}

func (j *restoreJob) serves() bool { return j != nil && j.verified && j.failure == "" }

func (w *world) restoreMembers() []restore.Member {
	var list []restore.Member
	for _, i := range w.members[:w.count()] {
		m := restore.Member{Name: i.name, Surplus: i.ordinal >= int(*w.cluster.Spec.Replicas)}
		switch {
		case w.bug == restoreIgnoresPods:
		case i.pod == nil || i.pod.terminating || !i.pod.started:
			m.CannotStart = "its pod is not running"
		case i.volume.terminating:
			m.CannotStop = "its PVC is terminating"
		}
		list = append(list, m)
	}
	return list
}

func (w *world) reconcileRestore() {
	status, request := w.restoreStatus(), w.restore
	switch ended := status.Step == mysqlv1.RestoreDone || status.Step == mysqlv1.RestoreFailed || status.Step == ""; {
	case !ended:
		w.advanceRestore(status)
	case request == nil:
	case request.id == status.ID:
		w.restore = nil
	default:
		why := cmp.Or(w.operations().Ask(operation.Restore).Message, restore.WhyNotStart(w.cluster, w.restoreMembers(), w.now))
		if why != "" {
			w.notef("restore: refused: %s", why)
			w.restore = nil
			return
		}
		w.restoreTarget = request.target
		w.cluster.Status.Restore = &mysqlv1.ClusterRestoreStatus{
			Name: request.id, ID: request.id, Step: mysqlv1.RestorePreparing, StepTime: metav1.NewTime(w.now),
		}
	}
}

func (w *world) advanceRestore(before mysqlv1.ClusterRestoreStatus) {
	available := meta.FindStatusCondition(w.cluster.Status.Conditions, string(mysqlv1.ConditionAvailable))
	f := restore.Facts{
		Now: w.now, Canceled: w.restore == nil || w.restore.id != before.ID, VolumeBytes: 1 << 30,
		PrimaryLost: available.Status != metav1.ConditionTrue && available.Reason != string(mysqlv1.ReasonRestoring),
		Archive:     &task.ArchiveStatus{Timeline: w.own.timeline.ID, GTIDSet: w.own.archived().String()},
	}
	if next := before.NextAttemptTime; next == nil || !w.now.Before(next.Time) {
		f.Job = w.observeRestoreJob(before)
	}
	if backups := w.unfinishedBackups(); before.Step != mysqlv1.RestoreLoading {
		if w.bug == backupsIgnoreRestores {
			backups = nil
		}
		f.Obstacle = restore.CutoverObstacle(w.cluster, w.restoreMembers(), backups, w.now)
	}
	for _, i := range w.all() {
		if i.pod != nil || i.ordinal < w.set.replicas {
			f.Pods = append(f.Pods, i.name)
		}
	}
	w.cluster.Status = restore.Advance(w.cluster.Status, f)
	after := w.restoreStatus()
	if after.Step != before.Step || after.Message != before.Message {
		w.notef("restore: %s: %s", after.Step, after.Message)
	}
	if after.Attempts != before.Attempts || after.Step == mysqlv1.RestoreDone || after.Step == mysqlv1.RestoreFailed {
		w.restoreJob = nil
	}
	if before.Step == mysqlv1.RestorePreparing && after.Step == mysqlv1.RestoreClosing {
		w.checkCutover()
	}
}

func (w *world) observeRestoreJob(status mysqlv1.ClusterRestoreStatus) taskpod.Observation {
	if w.restoreJob == nil {
		w.restoreJob = w.startRestoreJob(status)
		w.runRestoreJob()
	}
	job := w.restoreJob
	if job.failure != "" {
		failed := taskpod.Failed("%s", job.failure)
		failed.Status.Permanent = job.refused
		return failed
	}
	if !job.verified {
		return taskpod.Observation{}
	}
	result := &task.RestoreResult{Timeline: job.plan.Timeline, GTIDSet: job.plan.Set.String()}
	return taskpod.Observation{PodIP: "192.0.2.1", Status: task.Status{Progress: task.Progress{Stage: task.StageServing}, Restore: result}}
}

func (w *world) startRestoreJob(status mysqlv1.ClusterRestoreStatus) *restoreJob {
	job := &restoreJob{
		server: parseVersion(w.revisions[w.progress().LastGood].Spec.Version), pin: w.id("pin"),
		end: w.now.Add(time.Duration(2+w.rng.IntN(12)) * tick),
	}
	request := plan.Request{Current: w.ha().ClusterUID, Time: w.restoreTarget}
	if status.Step == mysqlv1.RestoreLoading {
		request = plan.Request{Timeline: status.Point.Timeline, Set: new(gtid.MustParse(status.Point.GTIDSet))}
	}
	var err error
	if job.plan, err = plan.ForRestore(w.store, w.store.timelines, request); err != nil {
		job.failure, job.refused = err.Error(), true
	} else if w.other != nil && job.plan.Timeline == w.other.timeline.ID {
		w.failf("L4: the restore takes the data of the other cluster")
	}
	return job
}

// runRestoreJob renews the pin of the Job, and reads the data at the end.
func (w *world) runRestoreJob() {
	job := w.restoreJob
	if job == nil || job.failure != "" {
		return
	}
	if w.bug != restoreHasNoPin {
		w.store.pins[job.pin] = plan.Pin{ID: job.pin, Expires: w.now.Add(pinLifetime)}.NarrowedTo(job.plan)
	}
	if !job.verified && !w.now.Before(job.end) {
		if _, err := w.store.read(job.plan); err != nil {
			w.failf("L2: the data of a running restore was deleted: %v", err)
		}
		job.verified = true
	}
}
