// SPDX-License-Identifier: Apache-2.0

package spec

import (
	"slices"
	"strings"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/naming"
)

// maxShortened keeps a task within the size of an environment variable. The next backup deletes the rest.
const maxShortened = 1000

// HandedOver returns the timelines that the user has handed over to the retention of a cluster.
func HandedOver(c *mysqlv1.MySQLCluster) []string {
	return strings.Fields(strings.ReplaceAll(c.Annotations[naming.AnnotationPruneTimelines], ",", " "))
}

// Shortened returns the IDs of the backups that have expired because the cluster's retentionDays has been lowered since
// they took it over. A period that the user set for one backup, and a count, are not affected.
func (list Backups) Shortened(settings mysqlv1.BackupSpec, now time.Time) []string {
	const day = 24 * time.Hour
	start := now.Add(-time.Duration(settings.RetentionDays) * day)
	inherited := list.TriggeredBy(naming.TriggerAutomatic, naming.TriggerCluster, naming.TriggerSchedule)
	var ids []string
	for _, b := range inherited.InPhase(mysqlv1.OperationCompleted) {
		if b.Annotations[naming.AnnotationKeep] == "" && b.Spec.RetentionDays > settings.RetentionDays &&
			SamePath(b.Status.BackupPath, settings.StoragePath) && TimeOf(b.Status.CompletionTime).Before(start) {
			ids = append(ids, b.Status.SnapshotID)
		}
	}
	slices.Sort(ids)
	return ids[:min(len(ids), maxShortened)]
}
