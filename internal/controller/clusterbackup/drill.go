// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"cmp"
	"context"
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

func (s *state) drillName(slot time.Time) string {
	return naming.WithSuffix(s.cluster.Name, "drill-"+naming.ShortHash(string(s.cluster.UID), slot.UTC().String()))
}

// observeDrill reads the result of the most recent drill for as long as its Job exists.
func (r *Reconciler) observeDrill(ctx context.Context, s *state) error {
	slot := s.status.LastVerifyScheduleTime
	if slot == nil {
		return nil
	}
	job := &batchv1.Job{}
	key := client.ObjectKey{Namespace: s.cluster.Namespace, Name: s.drillName(slot.Time)}
	if err := r.Client.Get(ctx, key, job); err != nil {
		return client.IgnoreNotFound(err)
	}
	observed, err := r.Poll(ctx, key, s.now)
	if err == nil {
		s.recordDrill(observed, job.Status.CompletionTime)
	}
	return err
}

// recordDrill takes the time of a success from the Job, so that observing it again changes nothing.
func (s *state) recordDrill(o taskpod.Observation, completed *metav1.Time) {
	s.drillRunning = !o.Finished || o.Succeeded && completed == nil
	switch result := o.Status.Restore; {
	case s.drillRunning:
	case o.Succeeded && completed.Equal(s.status.LastVerifiedTime): // It was recorded, and may be outdated since.
	case o.Succeeded:
		message := "the latest point was restored and checked"
		s.status.DrillTiming = mysqlv1.RestoreTiming{}
		if result != nil {
			s.status.DrillTiming = taskpod.Timing(result.Timing)
			message = fmt.Sprintf("the latest point was restored from backup %s and %d tables were checked",
				result.SnapshotID, result.Tables)
			if result.Finding.ID != "" {
				message += "; a restore of it would wait for you to accept that " + result.Finding.Message
			}
		}
		s.status.LastVerifiedTime = completed
		s.drillResult = &kube.Condition{
			Type: mysqlv1.ConditionBackupVerified, Status: metav1.ConditionTrue,
			Reason: mysqlv1.ReasonDrillSucceeded, Message: message,
		}
	default:
		s.drillResult = new(isFalse(mysqlv1.ConditionBackupVerified, mysqlv1.ReasonDrillFailed, o.Status.Error))
	}
}

// dueDrill returns the scheduled time of the drill to start now, or the zero time. Missed drills are made up with one.
func (s *state) dueDrill() time.Time {
	if s.verifySchedule == nil {
		return time.Time{}
	}
	s.checkIn(s.verifySchedule.Next(s.now).Sub(s.now))
	// Before the first drill, the condition tells since when the schedule has been set.
	since := cmp.Or(spec.TimeOf(s.status.LastVerifyScheduleTime), s.condition(mysqlv1.ConditionBackupVerified).LastTransitionTime.Time)
	// A drill only reads the storage path, so it does not wait for a primary.
	if _, blocked := s.blocked(); since.IsZero() || s.drillRunning || blocked != "" || s.lastFull() == nil {
		return time.Time{}
	}
	return s.verifySchedule.Latest(since, s.now)
}

func (r *Reconciler) startDrill(ctx context.Context, s *state) error {
	slot := s.dueDrill()
	if slot.IsZero() {
		return nil
	}
	pod, err := backuppod.ForCluster(r.input(s), s.drillName(slot), task.KindDrill)
	if err != nil {
		return err
	}
	pod.Task.Restore = &task.Restore{}
	// The pod of the previous drill still holds its work volume.
	if err := r.DeleteJobs(ctx, pod.Namespace, backuppod.OwnerSelector(s.cluster, task.KindDrill), pod.Name); err != nil {
		return err
	}
	observed, err := r.StartPod(ctx, pod)
	if err != nil {
		return err
	}
	s.status.LastVerifyScheduleTime = spec.Time(slot)
	if s.recordDrill(observed, nil); s.drillRunning {
		s.events = append(s.events, events.DrillStarted(pod.Name))
	}
	return nil
}
