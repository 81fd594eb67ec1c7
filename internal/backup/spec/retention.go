// SPDX-License-Identifier: Apache-2.0

package spec

import (
	"slices"
	"strconv"
	"strings"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// maxShortened keeps a task within the size of an environment variable. The next backup deletes the rest.
const maxShortened = 1000

const day = 24 * time.Hour

// HandedOver returns the timelines that the user has handed over to the retention of a cluster.
func HandedOver(c *mysqlv1.MySQLCluster) []string {
	return strings.Fields(strings.ReplaceAll(c.Annotations[naming.AnnotationPruneTimelines], ",", " "))
}

// Shortened returns the IDs of the backups that have expired because the cluster's retentionDays has been lowered since
// they took it over. A period that the user set for one backup, and a count, are not affected.
func (list Backups) Shortened(settings mysqlv1.BackupSpec, now time.Time) []string {
	start := WindowStart(settings, now)
	inherited := list.TriggeredBy(naming.TriggerAutomatic, naming.TriggerCluster, naming.TriggerSchedule)
	var ids []string
	for _, b := range inherited.InPhase(mysqlv1.OperationCompleted).Where(OwnsData) {
		if b.Annotations[naming.AnnotationKeep] == "" && b.Spec.RetentionDays > settings.RetentionDays &&
			SamePath(b.Status.BackupPath, settings.StoragePath) && TimeOf(b.Status.CompletionTime).Before(start) {
			ids = append(ids, b.Status.SnapshotID)
		}
	}
	slices.Sort(ids)
	return ids[:min(len(ids), maxShortened)]
}

// Outlived reports whether retention may have deleted a completed backup, by its period or by its schedule's count.
func (list Backups) Outlived(b *mysqlv1.MySQLBackup, settings mysqlv1.BackupSpec, now time.Time) bool {
	completed := TimeOf(b.Status.CompletionTime)
	if b.Annotations[naming.AnnotationKeep] == "" {
		ended := b.Spec.RetentionDays > 0 && completed.Add(time.Duration(b.Spec.RetentionDays)*day).Before(now)
		return ended || len(Backups{b}.Shortened(settings, now)) > 0
	}
	newer := list.InPhase(mysqlv1.OperationCompleted).Where(func(other *mysqlv1.MySQLBackup) bool {
		return other.Annotations[naming.AnnotationSchedule] == b.Annotations[naming.AnnotationSchedule] &&
			TimeOf(other.Status.CompletionTime).After(completed)
	})
	if len(newer) == 0 {
		return false
	}
	keep, err := strconv.Atoi(newer.LastFinished().Annotations[naming.AnnotationKeep])
	return err == nil && len(newer) >= keep
}
