// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"slices"
	"strconv"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

const kind = "MySQLBackup"

// attemptPod describes the next attempt of a backup.
func attemptPod(backup *mysqlv1.MySQLBackup, in resources.Input) (backuppod.Pod, error) {
	pod, err := backuppod.ForCluster(in, taskpod.AttemptOf(backup, task.KindBackup, backup.Status.Attempts+1).Name, task.KindBackup)
	settings, enabled := spec.ForCluster(in.Cluster)
	pod.Owner = backuppod.OwnedBy(backup, kind)
	pod.Paths = spec.BackupPaths(backup.Spec, settings.StoragePath)
	pod.Access = spec.MergeAccess(backup.Spec.StorageAccess, settings.StorageAccess)
	pod.Task.Backup = &task.Backup{
		ID:            spec.BackupID(backup.CreationTimestamp.Time, backup),
		Method:        method(backup, settings),
		Name:          backup.Name,
		Schedule:      backup.Annotations[naming.AnnotationSchedule],
		Donors:        donors(in.Cluster),
		HandedOver:    spec.HandedOver(in.Cluster),
		WayBack:       in.Cluster.Status.WayBack().Series,
		RetentionDays: int(cmp.Or(backup.Spec.RetentionDays, mysqlv1.DefaultRetentionDays)),
	}
	if keep, err := strconv.Atoi(backup.Annotations[naming.AnnotationKeep]); err == nil && pod.Task.Backup.Schedule != "" {
		pod.Task.Backup.Keep = max(keep, 0)
	}
	isStoragePath := func(path mysqlv1.StoragePath) bool { return spec.SamePath(path, settings.StoragePath) }
	if enabled && slices.ContainsFunc(pod.Paths, isStoragePath) {
		pod.Task.Backup.WindowDays = int(settings.RetentionDays)
	}
	return pod, err
}

func isIncremental(backup *mysqlv1.MySQLBackup) bool {
	return backup.Spec.BackupType == mysqlv1.BackupIncremental
}

func method(backup *mysqlv1.MySQLBackup, settings mysqlv1.BackupSpec) plan.Method {
	switch chosen := cmp.Or(backup.Spec.Method, settings.Method); {
	case isIncremental(backup):
		return plan.Incremental
	case chosen == mysqlv1.BackupLogical:
		return plan.Logical
	// The PVCs are deleted after a final backup, and some storage systems delete a volume's snapshots with it.
	case chosen == mysqlv1.BackupVolumeSnapshot && backup.Labels[naming.LabelTrigger] != naming.TriggerFinal:
		return plan.Snapshot
	}
	return plan.Physical
}

// donors returns the instances to back up from, in order of preference. A donor's applier stops during a clone, so the
// best failover candidate comes last: among equals, an election chooses the in-sync replica with the lowest ordinal.
func donors(c *mysqlv1.MySQLCluster) []string {
	var inSync, others []string
	for _, instance := range c.Status.Instances {
		switch differs, _ := c.Status.Differs(instance.Name, ""); {
		case differs || !instance.Ready || instance.Name == c.Status.HA.Primary || !spec.MatchesData(c, instance):
		case instance.InSync:
			inSync = append(inSync, instance.Name)
		default:
			others = append(others, instance.Name)
		}
	}
	// A cluster has at most nine instances, so names sort as ordinals do.
	slices.Sort(inSync)
	switch {
	case len(inSync) > 0:
		return slices.Concat(inSync[1:], others, inSync[:1])
	case len(others) > 0:
		return others
	}
	return []string{c.Status.HA.Primary}
}

// ahead returns the name of a backup that must finish before the given one starts, or "".
//
// A backup that waits for a Secret does not hold up full backups, which may use other Secrets. It does hold up
// incremental backups, which may need it as their parent.
func ahead(backup *mysqlv1.MySQLBackup, siblings spec.Backups) string {
	queue := siblings.Unfinished()
	slices.SortFunc(queue, queueOrder)
	var parent string
	for _, other := range queue {
		switch {
		case isIncremental(other) && parent != "":
			if other.UID == backup.UID {
				return parent
			}
		case other.UID == backup.UID:
			return ""
		case spec.Complete(other).Reason != string(mysqlv1.ReasonSecretMissing):
			return other.Name
		case !isIncremental(other):
			parent = other.Name
		}
	}
	return ""
}

// queueOrder sorts backups that have started first, then the oldest, then full before incremental.
func queueOrder(a, b *mysqlv1.MySQLBackup) int {
	first := func(is func(*mysqlv1.MySQLBackup) bool) int {
		switch {
		case is(a) == is(b):
			return 0
		case is(a):
			return -1
		}
		return 1
	}
	return cmp.Or(
		first(hasActiveAttempt),
		first(func(backup *mysqlv1.MySQLBackup) bool { return backup.Status.Attempts > 0 }),
		a.CreationTimestamp.Compare(b.CreationTimestamp.Time),
		-first(isIncremental),
		cmp.Compare(a.Name, b.Name),
	)
}
