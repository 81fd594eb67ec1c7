// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"cmp"
	"context"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

func (s *state) drill(slot time.Time) taskpod.Attempt {
	return taskpod.AttemptOf(s.cluster, task.KindDrill, 0, string(s.cluster.UID), slot.UTC().String())
}

// observeDrill reads the result of the most recent drill for as long as its Job exists.
func (r *Reconciler) observeDrill(ctx context.Context, s *state) error {
	slot := s.status.LastVerifyScheduleTime
	if slot == nil {
		return nil
	}
	attempt := s.drill(slot.Time)
	attempt.Images = backuppod.Images{Cluster: s.cluster, Platform: r.Platform}
	observed, err := r.Run(ctx, attempt, s.now)
	if err == nil && !observed.Created.IsZero() {
		s.recordDrill(observed)
		s.drillKept = observed.Kept
	}
	return err
}

// recordDrill takes the time of a success from the Job, so that observing it again changes nothing.
func (s *state) recordDrill(o taskpod.Observation) {
	s.drillRunning = !o.Finished || o.Succeeded && o.Completed == nil
	switch result := o.Status.Restore; {
	case s.drillRunning:
	case o.Succeeded && o.Completed.Equal(s.status.LastVerifiedTime): // It was recorded, and may be outdated since.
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
		s.status.LastVerifiedTime = o.Completed
		s.drillResult = &kube.Condition{
			Type: mysqlv1.ConditionBackupVerified, Status: metav1.ConditionTrue,
			Reason: mysqlv1.ReasonDrillSucceeded, Message: message,
		}
	default:
		s.drillResult = new(isFalse(mysqlv1.ConditionBackupVerified, mysqlv1.ReasonDrillFailed, o.Status.Error))
	}
}

// drillRequest returns the time in the annotation, or the zero time.
func (s *state) drillRequest() time.Time {
	requested, _ := time.Parse(time.RFC3339, s.cluster.Annotations[naming.AnnotationDrill])
	return requested.Truncate(time.Second)
}

// dueDrill returns the requested or scheduled time of the drill to start now, or the zero time. Missed drills are made
// up with one.
func (s *state) dueDrill() time.Time {
	// maxSkew keeps a request from the future from suppressing the scheduled drills until then.
	const maxSkew = 5 * time.Minute
	if s.verifySchedule != nil {
		s.checkIn(s.verifySchedule.Next(s.now).Sub(s.now))
	}
	// A drill only reads the storage path, so it does not wait for a primary.
	if _, blocked := s.blocked(); !s.enabled || s.drillRunning || blocked != "" || s.lastFull() == nil {
		return time.Time{}
	}
	last := spec.TimeOf(s.status.LastVerifyScheduleTime)
	if requested := s.drillRequest(); requested.After(last) && requested.Sub(s.now) < maxSkew {
		return requested
	}
	// Before the first drill, the condition tells since when the schedule has been set.
	since := cmp.Or(last, s.condition(mysqlv1.ConditionBackupVerified).LastTransitionTime.Time)
	if s.verifySchedule == nil || since.IsZero() {
		return time.Time{}
	}
	return s.verifySchedule.Latest(since, s.now)
}

func (r *Reconciler) startDrill(ctx context.Context, s *state) error {
	slot := s.dueDrill()
	if slot.IsZero() {
		return nil
	}
	if s.drillKept {
		s.checkIn(taskpod.PollInterval) // the next Job would delete the last one before its result is stored
		return nil
	}
	attempt := s.drill(slot)
	pod, err := backuppod.ForCluster(r.input(s), attempt.Name, task.KindDrill)
	if err != nil {
		return err
	}
	pod.Task.Restore = &task.Restore{}
	observed, err := r.Run(ctx, attempt.Of(pod), s.now)
	if err != nil {
		return err
	}
	s.status.LastVerifyScheduleTime = spec.Time(slot)
	if s.recordDrill(observed); s.drillRunning {
		s.events = append(s.events, events.DrillStarted(pod.Name))
		if slot.Equal(s.drillRequest()) { // whoever waits for it must not take the previous result for its own
			s.drillResult = &kube.Condition{
				Type: mysqlv1.ConditionBackupVerified, Status: metav1.ConditionUnknown, Reason: mysqlv1.ReasonNoDrillYet,
				Message: "the requested drill has not finished",
			}
		}
	}
	return nil
}
