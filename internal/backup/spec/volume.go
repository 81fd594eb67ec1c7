// SPDX-License-Identifier: Apache-2.0

package spec

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	// maxVolumeFactor allows for the nine daily backups of the default retention, and for binlogs.
	maxVolumeFactor = 10
	// maxYielding keeps a task within the size of an environment variable.
	maxYielding = 100
)

// OnDefaultPVC reports whether a storage path is on the default backup PVC of a cluster.
func OnDefaultPVC(path mysqlv1.StoragePath, cluster string) bool {
	location, err := ParseLocation(string(path))
	return err == nil && location.Scheme == SchemeLocal && location.Host == naming.BackupPVC(cluster)
}

// MaxVolumeSize returns the size up to which the default backup PVC is expanded.
func MaxVolumeSize(c *mysqlv1.MySQLCluster) resource.Quantity {
	if c.Spec.Backup != nil && c.Spec.Backup.VolumeSize != nil {
		return *c.Spec.Backup.VolumeSize
	}
	data := ptr.Deref(c.Spec.Storage.MaxSize, c.Spec.Storage.Size)
	return *resource.NewQuantity(maxVolumeFactor*data.Value(), resource.BinarySI)
}

// Yielding returns the IDs of the backups in a path that may be deleted early to make room for a new one, oldest first:
// the cluster's scheduled and automatic backups, and the earlier runs of the new backup's own MySQLBackupSchedule.
// Another schedule may exist to keep a few backups for long.
func (list Backups) Yielding(to *mysqlv1.MySQLBackup, path mysqlv1.StoragePath) []string {
	sameSchedule := list.TriggeredBy(naming.TriggerSchedule).Where(func(b *mysqlv1.MySQLBackup) bool {
		return b.Annotations[naming.AnnotationSchedule] == to.Annotations[naming.AnnotationSchedule]
	})
	scheduled := append(list.TriggeredBy(naming.TriggerAutomatic, naming.TriggerCluster), sameSchedule...)
	var ids []string
	for _, b := range scheduled.InPhase(mysqlv1.OperationCompleted).Where(OwnsData) {
		if !Expired(b) && SamePath(b.Status.BackupPath, path) {
			ids = append(ids, b.Status.SnapshotID)
		}
	}
	slices.Sort(ids)
	return ids[:min(len(ids), maxYielding)]
}

// Yielded returns the backups that were deleted early within the cluster's retention period. Their MySQLBackups
// stay for that long, because they are the only record of why the recoverable range is short.
func (list Backups) Yielded(settings mysqlv1.BackupSpec, now time.Time) Backups {
	return list.Where(func(b *mysqlv1.MySQLBackup) bool {
		c := ptr.Deref(meta.FindStatusCondition(b.Status.Conditions, string(mysqlv1.ConditionExpired)), metav1.Condition{})
		return c.Reason == string(mysqlv1.ReasonRetentionShortened) && c.LastTransitionTime.After(WindowStart(settings, now))
	})
}

// WindowStart returns the earliest time that retentionDays asks to be restorable.
func WindowStart(settings mysqlv1.BackupSpec, now time.Time) time.Time {
	return now.Add(-time.Duration(settings.RetentionDays) * day)
}
