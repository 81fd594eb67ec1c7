// SPDX-License-Identifier: Apache-2.0

package backupschedule

import (
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/admission/validation"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/support/schedule"
)

const (
	// pollInterval is how often a schedule is checked, and waitInterval one that waits for a Secret or a pod. Neither
	// is watched.
	pollInterval = time.Minute
	waitInterval = 5 * time.Second
)

// state is a schedule whose status one reconcile changes. Its methods do no I/O.
type state struct {
	// hibernated is true while the cluster is hibernated, which suspends the schedule.
	hibernated bool
	// postponed is why a run that is due waits for another operation.
	postponed string

	object *mysqlv1.MySQLBackupSchedule
	now    time.Time
	// schedule is usable only if invalid is nil.
	schedule       schedule.Schedule
	invalid        error
	missingSecrets string
	// podWaiting is why the pod of a dump does not run yet.
	podWaiting string
	events     []events.Event
	// wait is the time until the next reconcile.
	wait time.Duration
}

func newState(object *mysqlv1.MySQLBackupSchedule, now time.Time) *state {
	s := &state{object: object, now: now, wait: pollInterval}
	s.schedule, s.invalid = validate(object)
	if object.Status.ObservedGeneration == 0 && s.active() {
		// The first run may have been missed before the operator saw the object.
		object.Status.NextBackupTime = spec.Time(s.schedule.Next(object.CreationTimestamp.Time))
	}
	if object.Status.ObservedGeneration == 0 && object.Spec.DatabaseHost != "" {
		// A schedule that an earlier release has run may depend on a server without TLS (ADR 0095).
		object.Status.DefaultTLSMode = mysqlv1.TLSRequired
	}
	object.Status.ObservedGeneration = object.Generation
	return s
}

// validate repeats the checks of the webhook, which fails open.
func validate(object *mysqlv1.MySQLBackupSchedule) (schedule.Schedule, error) {
	if invalid := validation.ValidateSchedule(object); len(invalid) > 0 {
		return schedule.Schedule{}, invalid.ToAggregate()
	}
	return schedule.Parse(object.Spec.Schedule, object.Spec.TimeZone)
}

func (s *state) active() bool { return s.invalid == nil && !s.object.Spec.Suspend && !s.hibernated }

func (s *state) planned() time.Time { return spec.TimeOf(s.object.Status.NextBackupTime) }

// due reports whether the planned run should start, provided that the previous one has finished.
func (s *state) due() bool { return s.active() && s.schedule.Due(s.planned(), s.now) }

// beginRun records that the planned run has started. The next run is the first after now, so missed runs are made up
// with one, and the duration of a run never shifts the schedule.
func (s *state) beginRun() {
	status := &s.object.Status
	status.LastScheduleTime, status.LastBackupStatus = status.NextBackupTime, mysqlv1.OperationPending
	status.NextBackupTime = spec.Time(s.schedule.Next(s.now))
}

// checkIn requests the next reconcile within a duration. It ignores a duration that has passed.
func (s *state) checkIn(d time.Duration) {
	if d > 0 {
		s.wait = min(s.wait, d)
	}
}

func (s *state) set(t mysqlv1.ConditionType, reason mysqlv1.Reason, message string) {
	c := kube.Condition{Type: t, Status: metav1.ConditionFalse, Reason: reason, Message: message}
	if reason == mysqlv1.ReasonBackupCompleted || reason == mysqlv1.ReasonScheduleActive {
		c.Status = metav1.ConditionTrue
	}
	s.object.Status.Conditions = kube.SetCondition(s.object.Status.Conditions, c, s.object.Generation, s.now)
}

// finish plans the next run and sets the condition Scheduled.
func (s *state) finish() {
	const t = mysqlv1.ConditionScheduled
	status := &s.object.Status
	if meta.FindStatusCondition(status.Conditions, string(mysqlv1.ConditionBackedUp)) == nil {
		s.set(mysqlv1.ConditionBackedUp, mysqlv1.ReasonNoBackupYet, "no run has finished")
	}
	if !s.active() {
		status.NextBackupTime = nil
	} else if !s.due() {
		status.NextBackupTime = spec.Time(s.schedule.Next(s.now))
		s.checkIn(s.planned().Sub(s.now))
	}
	switch {
	case s.invalid != nil:
		s.set(t, mysqlv1.ReasonInvalidSpec, s.invalid.Error())
	case s.object.Spec.Suspend:
		s.set(t, mysqlv1.ReasonSuspended, "spec.suspend is true")
	case s.hibernated:
		s.set(t, mysqlv1.ReasonSuspended, "the cluster is hibernated")
	case s.missingSecrets != "":
		s.set(t, mysqlv1.ReasonSecretMissing, s.missingSecrets)
		s.checkIn(waitInterval)
	case s.postponed != "" && s.due():
		s.set(t, mysqlv1.ReasonScheduleActive, "the current run has not started: "+s.postponed)
		s.checkIn(waitInterval)
	case s.podWaiting != "":
		s.set(t, mysqlv1.ReasonScheduleActive, "the current run has not started: "+s.podWaiting)
		s.checkIn(waitInterval)
	default:
		s.set(t, mysqlv1.ReasonScheduleActive, "backups start on schedule")
	}
}
