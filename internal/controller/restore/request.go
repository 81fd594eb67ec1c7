// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// errBackupUnfinished means that a restore must wait for the backup that it names.
var errBackupUnfinished = errors.New("has not completed yet")

// fromBackup returns the location of a MySQLBackup. Credentials that the user gave take precedence over the backup's.
func fromBackup(backup *mysqlv1.MySQLBackup, access mysqlv1.StorageAccess) (*mysqlv1.RecoverySpec, error) {
	switch {
	case !backup.Status.Phase.Finished():
		return nil, fmt.Errorf("MySQLBackup %s %w", backup.Name, errBackupUnfinished)
	case backup.Status.Phase == mysqlv1.OperationFailed:
		return nil, fmt.Errorf("MySQLBackup %s has failed; choose a completed one", backup.Name)
	// Missing objects may have been copied back since. The Job checks them before any data is changed.
	case spec.Expired(backup) && spec.Missing(backup) == nil:
		return nil, fmt.Errorf("retention has deleted the data of MySQLBackup %s; choose a newer one", backup.Name)
	}
	return &mysqlv1.RecoverySpec{
		StoragePath: backup.Status.BackupPath, StorageAccess: spec.MergeAccess(access, backup.Status.Access),
		SourceCluster: backup.Namespace + "/" + backup.Spec.MySQLClusterRef.Name,
		Timeline:      backup.Status.Timeline, SnapshotID: backup.Status.SnapshotID,
	}, nil
}

// fromCluster returns the cluster's own storage path.
func fromCluster(cluster *mysqlv1.MySQLCluster) *mysqlv1.RecoverySpec {
	settings, _ := spec.ForCluster(cluster)
	return &mysqlv1.RecoverySpec{
		StoragePath: settings.StoragePath, StorageAccess: settings.StorageAccess,
		SourceCluster: cluster.Namespace + "/" + cluster.Name,
	}
}

// attemptOf returns the current attempt. A change of the volume makes it another.
func attemptOf(cluster *mysqlv1.MySQLCluster) taskpod.Attempt {
	r := cluster.Status.Restore
	attempt := taskpod.AttemptOf(cluster, task.KindRestore, r.Attempts, r.ID+r.PVC)
	attempt.Stored = r.Source != ""
	return attempt
}

// jobPod describes the Job of the current attempt. It belongs to the cluster, because the step Loading must finish even
// if the MySQLRestore is deleted.
func jobPod(in resources.Input) (backuppod.Pod, error) {
	cluster := in.Cluster
	r := withCurrentPeer(cluster)
	if r.From.Standby {
		return sitePod(in)
	}
	t := task.Task{Kind: task.KindRestore, Restore: &task.Restore{SnapshotID: r.From.SnapshotID, Standby: buildsStandby(cluster)}}
	t.Timeline.ID, t.Suspect = r.From.Timeline, spec.SuspectIDs(cluster)
	var qualified bool
	if t.Namespace, t.Source, qualified = strings.Cut(r.From.SourceCluster, "/"); !qualified {
		t.Namespace, t.Source = cluster.Namespace, cmp.Or(r.From.SourceCluster, cluster.Name)
		t.Restore.AnyNamespace = true
	}
	var err error
	if r.Step == mysqlv1.RestoreLoading {
		t.Timeline.ID, t.Restore.GTIDSet = r.Point.Timeline, &r.Point.GTIDSet
	} else {
		err = setTarget(t.Restore, r.From.Target)
		if r.Name != "" && r.Name != naming.RestoreRebuild && cluster.Status.HA != nil {
			t.Restore.Current = cluster.Status.HA.ClusterUID
		}
	}
	return backuppod.Pod{
		Namespace: cluster.Namespace, Owner: backuppod.OwnedBy(cluster, "MySQLCluster"),
		Cluster: cluster, Platform: in.Platform, Task: t,
		Paths: []mysqlv1.StoragePath{r.From.StoragePath}, Access: r.From.StorageAccess,
	}, err
}

func setTarget(to *task.Restore, target *mysqlv1.RecoveryTarget) error {
	if target == nil {
		return nil
	}
	to.GTID, to.BeforeGTID = target.GTID, target.BeforeGTID
	if target.Time == "" {
		return nil
	}
	var err error
	// The zero time would mean no target at all.
	if to.Time, err = time.Parse(time.RFC3339Nano, strings.ToUpper(target.Time)); err != nil || to.Time.IsZero() {
		return fmt.Errorf("the target time %q is invalid; write it like 2026-12-01T10:15:00Z", target.Time)
	}
	return nil
}
