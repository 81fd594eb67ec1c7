// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// hibernates reports whether the cluster is being stopped or is stopped. Scheduled backups are skipped meanwhile.
func (s *state) hibernates() bool { return s.cluster.Status.ScalingStep().Hibernates() }

// stopped reports whether the instances of a hibernating cluster no longer serve binlogs.
func (s *state) stopped() bool {
	return s.hibernates() && s.cluster.Status.ScalingStep() != mysqlv1.ScalingClosing
}

// archivedForHibernation returns BinlogsArchived while hibernation determines it. The cluster controller waits for the
// reason Hibernated before it stops the instances, so that the archive is complete for as long as they are stopped.
func (s *state) archivedForHibernation() (c kube.Condition, applies bool) {
	const t = mysqlv1.ConditionBinlogsArchived
	complete := kube.Condition{
		Type: t, Status: metav1.ConditionTrue, Reason: mysqlv1.ReasonHibernated,
		Message: "all transactions were archived before the cluster hibernated",
	}
	stored := s.condition(t)
	switch {
	case s.cluster.Status.ScalingStep() == mysqlv1.ScalingWaking:
		// The archiver starts before the primary, and its connection errors would be reported as a failure.
		return archiverUnavailable("the cluster is waking"), true
	case !s.hibernates():
		return c, false
	case !s.stopped():
		s.checkIn(taskpod.PollInterval)
		return complete, s.holdsClosedSet()
	case stored.Status == metav1.ConditionTrue && stored.Reason == string(mysqlv1.ReasonHibernated):
		return complete, true
	}
	return kube.Condition{
		Type: t, Status: metav1.ConditionUnknown, Reason: mysqlv1.ReasonHibernated,
		Message: "the last transactions before hibernation may exist only on the PVCs; they are archived when the cluster wakes",
	}, true
}

// holdsClosedSet reports whether the archive has every transaction of the closed primary.
func (s *state) holdsClosedSet() bool {
	closed, archive := s.cluster.Status.Scaling.ClosedGTIDSet, s.archiver.Status.Archive
	if closed == nil || archive == nil || s.hasGap() {
		return false
	}
	want, invalid := gtid.Parse(*closed)
	archived, err := gtid.Parse(archive.GTIDSet)
	return invalid == nil && err == nil && archived.Contains(want)
}
