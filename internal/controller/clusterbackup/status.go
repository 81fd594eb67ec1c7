// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"cmp"
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	mysqlv1ac "github.com/keelson-dev/mysql-operator/api/v1/applyconfiguration/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
)

// rangeInterval is the least time between two writes of the recoverable range.
const rangeInterval = time.Minute

// report writes status.backup and the backup conditions if they changed, and updates events and metrics.
func (r *Reconciler) report(ctx context.Context, s *state) error {
	key := client.ObjectKeyFromObject(s.cluster)
	value, _ := r.rangeWritten.Load(key)
	written, _ := value.(time.Time)
	rangeChanged := s.enabled && s.updateStatus(written)

	before := kube.OwnConditions(s.cluster.Status.Conditions,
		mysqlv1.ConditionBackedUp, mysqlv1.ConditionBinlogsArchived, mysqlv1.ConditionBackupVerified,
		mysqlv1.ConditionStoragePathExclusive, mysqlv1.ConditionBackupSpaceAvailable)
	slices.SortFunc(before, func(a, b metav1.Condition) int { return cmp.Compare(a.Type, b.Type) })
	after := s.nextConditions(before)
	stored := ptr.Deref(s.cluster.Status.Backup, mysqlv1.ClusterBackupStatus{})
	r.export(s, after)
	if equality.Semantic.DeepEqual(stored, s.status) && equality.Semantic.DeepEqual(before, after) {
		return nil
	}
	report := kube.StatusReport{Client: r.Client, Owner: naming.OwnerBackup}
	if err := report.Write(ctx, s.cluster, s.configuration(), after); err != nil {
		return err
	}
	if rangeChanged {
		r.rangeWritten.Store(key, s.now)
	}
	s.events = append(s.events, s.conditionEvents(after)...)
	return nil
}

// updateStatus computes the times of status.backup, and reports whether the recoverable range changed.
func (s *state) updateStatus(rangeWritten time.Time) bool {
	s.planNextRun()
	last := s.backups.InPhase(mysqlv1.OperationCompleted).Where(func(b *mysqlv1.MySQLBackup) bool {
		// A recreated cluster finds the backups of its predecessor, which count only if it has the same data.
		return s.isCurrent(b) || !b.CreationTimestamp.Before(&s.cluster.CreationTimestamp)
	}).LastFinished()
	if last != nil && spec.TimeOf(last.Status.CompletionTime).After(spec.TimeOf(s.status.LastSuccessfulTime)) {
		s.status.LastSuccessfulTime = last.Status.CompletionTime
		s.countTransactions()
	}
	from, to := s.recoverableRange()
	if from.Equal(s.status.RecoverableFrom) && to.Equal(s.status.RecoverableTo) {
		return false
	}
	// Only an extension may wait. Otherwise the stored range could promise points that are gone.
	extended := from.Equal(s.status.RecoverableFrom) && s.status.RecoverableTo.Before(to)
	if wait := rangeWritten.Add(rangeInterval).Sub(s.now); wait > 0 && extended {
		s.checkIn(wait)
		return false
	}
	s.status.RecoverableFrom, s.status.RecoverableTo = from, to
	s.countTransactions()
	return true
}

// countTransactions keeps the stored number if the archiver has not reported, or a set in a status is truncated.
func (s *state) countTransactions() {
	full, last, archive := s.stored().RestoreBase(s.cluster), s.stored().LastFinished(), s.archiver.Status.Archive
	if full == nil || last == nil || s.archives() && archive == nil {
		return
	}
	latest := last.Status.GTIDSet
	if archive != nil {
		latest = archive.GTIDSet
	}
	from, errFrom := gtid.Parse(full.Status.GTIDSet)
	if to, errTo := gtid.Parse(latest); errFrom == nil && errTo == nil {
		s.status.TransactionsSinceFullBackup = to.Subtract(from).Count()
	}
}

// recoverableRange returns the more recent of the ranges that the archiver and the newest backup have seen.
func (s *state) recoverableRange() (from, to *metav1.Time) {
	if seen := s.archiver.Status.Range; seen != nil && !seen.From.IsZero() {
		from, to = spec.RoundRange(seen.From, seen.To)
	}
	last := s.stored().LastFinished()
	if last == nil || s.archives() && s.evidence.follows(last) {
		return from, to
	}
	if from == nil && s.archives() {
		from, to = s.status.RecoverableFrom, s.status.RecoverableTo
		if s.wasReported(last) {
			return from, to // It may have shrunk since that backup.
		}
	}
	if spec.TimeOf(last.Status.RecoverableTo).After(spec.TimeOf(to)) {
		return last.Status.RecoverableFrom, last.Status.RecoverableTo
	}
	return from, to
}

// wasReported reports whether the stored status takes a completed backup into account.
func (s *state) wasReported(backup *mysqlv1.MySQLBackup) bool {
	stored := s.cluster.Status.Backup
	return stored != nil && stored.LastSuccessfulTime != nil && !stored.LastSuccessfulTime.Before(backup.Status.CompletionTime)
}

// nextConditions returns the backup conditions to store. Those that no longer apply are dropped.
func (s *state) nextConditions(stored []metav1.Condition) []metav1.Condition {
	current := s.conditions()
	list := slices.DeleteFunc(slices.Clone(stored), func(old metav1.Condition) bool {
		return !slices.ContainsFunc(current, func(c kube.Condition) bool { return string(c.Type) == old.Type })
	})
	for _, c := range current {
		list = kube.SetCondition(list, c, s.cluster.Generation, s.now)
	}
	return list
}

func (s *state) configuration() *mysqlv1ac.MySQLClusterStatusApplyConfiguration {
	status := mysqlv1ac.MySQLClusterStatus()
	if !equality.Semantic.DeepEqual(s.status, mysqlv1.ClusterBackupStatus{}) {
		status.Backup = &mysqlv1ac.ClusterBackupStatusApplyConfiguration{
			LastSuccessfulTime:     s.status.LastSuccessfulTime,
			LastVerifiedTime:       s.status.LastVerifiedTime,
			NextScheduleTime:       s.status.NextScheduleTime,
			LastVerifyScheduleTime: s.status.LastVerifyScheduleTime,
			RecoverableFrom:        s.status.RecoverableFrom,
			RecoverableTo:          s.status.RecoverableTo,
			Suspect:                s.status.Suspect,
		}
	}
	if count := s.status.TransactionsSinceFullBackup; count > 0 {
		status.Backup.WithTransactionsSinceFullBackup(count)
	}
	if t := s.status.DrillTiming; t != (mysqlv1.RestoreTiming{}) {
		status.Backup.WithDrillTiming(mysqlv1ac.RestoreTiming().WithBackupBytes(t.BackupBytes).WithBackupMilliseconds(t.BackupMilliseconds).
			WithMethod(t.Method).WithTransactions(t.Transactions).WithReplayMilliseconds(t.ReplayMilliseconds))
	}
	return status
}

// conditionEvents returns an event for each condition that became True, or False for a reason that is not part of the
// normal setup.
func (s *state) conditionEvents(conditions []metav1.Condition) []events.Event {
	var list []events.Event
	for _, c := range conditions {
		t, reason := mysqlv1.ConditionType(c.Type), mysqlv1.Reason(c.Reason)
		switch {
		case s.condition(t).Reason == c.Reason || reason == mysqlv1.ReasonNoBackupYet:
		case c.Status == metav1.ConditionTrue:
			list = append(list, events.ConditionTrue(t, reason, c.Message))
		case c.Status == metav1.ConditionFalse:
			list = append(list, events.ConditionFalse(t, reason, c.Message))
		}
	}
	return list
}

func (r *Reconciler) export(s *state, conditions []metav1.Condition) {
	exported := metrics.BackupState{
		LastSuccess:     spec.TimeOf(s.status.LastSuccessfulTime),
		LastVerified:    spec.TimeOf(s.status.LastVerifiedTime),
		RecoverableFrom: spec.TimeOf(s.status.RecoverableFrom),
		RecoverableTo:   spec.TimeOf(s.status.RecoverableTo),
	}
	for _, c := range conditions {
		exported.Conditions = append(exported.Conditions, metrics.BackupCondition{Type: c.Type, Status: string(c.Status), Reason: c.Reason})
	}
	if archive := s.archiver.Status.Archive; archive != nil {
		exported.ArchiveLagSeconds = &archive.LagSeconds
	}
	if _, cause := s.archiveFailure(); cause != "" {
		exported.FailingStore, exported.StoreCause = string(s.settings.StoragePath), cause
	}
	r.Metrics.Observe(metrics.BackupSource{Namespace: s.cluster.Namespace, Cluster: s.cluster.Name}, exported)
}
