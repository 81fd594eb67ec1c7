// SPDX-License-Identifier: Apache-2.0

package tablerestore

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/backup/task"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/taskpod"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/resources"
	"github.com/keelson-dev/mysql-operator/internal/resources/backuppod"
)

func jobName(r *mysqlv1.MySQLTableRestore, suffix string) string {
	return naming.WithSuffix(r.Name, naming.ShortHash(string(r.UID))+"-"+suffix)
}

func attemptName(r *mysqlv1.MySQLTableRestore) string {
	return jobName(r, strconv.Itoa(int(r.Status.Attempts)))
}

func (s *state) pod(name string, kind task.Kind, platform resources.Platform) backuppod.Pod {
	return backuppod.Pod{
		Name: name, Namespace: s.restore.Namespace, Owner: backuppod.OwnedBy(s.restore, "MySQLTableRestore"),
		Cluster: s.cluster, Platform: platform,
		Task: task.Task{Kind: kind, Tables: &task.Tables{
			Prefix: naming.StagingPrefix(string(s.restore.UID)), ClusterUID: timelineOf(s.cluster),
		}},
	}
}

// attemptPod describes the Job of the current attempt. The backup is nil without spec.backupRef.
func (s *state) attemptPod(backup *mysqlv1.MySQLBackup, platform resources.Platform) backuppod.Pod {
	pod := s.pod(attemptName(s.restore), task.KindTables, platform)
	pod.Retained = true // see releaseJob
	pod.Task.Tables.Attempt = int(s.restore.Status.Attempts)
	for _, o := range s.restore.Spec.Objects {
		pod.Task.Tables.Objects = append(pod.Task.Tables.Objects, task.Object(o))
	}
	target := cmp.Or(s.restore.Spec.Target, &mysqlv1.RecoveryTarget{})
	pod.Task.Restore = &task.Restore{Current: timelineOf(s.cluster), GTID: target.GTID, BeforeGTID: target.BeforeGTID}
	if at, err := time.Parse(time.RFC3339Nano, strings.ToUpper(target.Time)); err == nil { // validation has refused a bad one
		pod.Task.Restore.Time = at
	}
	settings, _ := spec.ForCluster(s.cluster)
	pod.Paths, pod.Access = []mysqlv1.StoragePath{settings.StoragePath}, settings.StorageAccess
	if backup != nil {
		pod.Paths[0], pod.Access = backup.Status.BackupPath, backup.Status.Access
		pod.Task.Source, pod.Task.Timeline.ID = backup.Spec.MySQLClusterRef.Name, backup.Status.Timeline
		pod.Task.Restore.SnapshotID = backup.Status.SnapshotID
	}
	return pod
}

// namedBackup returns the MySQLBackup of spec.backupRef, if any, or why it can never be restored.
func (r *Reconciler) namedBackup(ctx context.Context, s *state) (backup *mysqlv1.MySQLBackup, problem string, err error) {
	ref := s.restore.Spec.BackupRef
	if ref == nil {
		return nil, "", nil
	}
	backup = &mysqlv1.MySQLBackup{}
	switch err := r.Uncached.Get(ctx, client.ObjectKey{Namespace: s.restore.Namespace, Name: ref.Name}, backup); {
	case apierrors.IsNotFound(err):
		return nil, fmt.Sprintf("MySQLBackup %s does not exist; `kubectl get mysqlbackups` lists the backups", ref.Name), nil
	case err != nil:
		return nil, "", fmt.Errorf("get MySQLBackup %s: %w", ref.Name, err)
	case backup.Status.Phase == mysqlv1.OperationFailed:
		return nil, fmt.Sprintf("MySQLBackup %s has failed; choose a completed one", ref.Name), nil
	case spec.Expired(backup) && spec.Missing(backup) == nil:
		return nil, fmt.Sprintf("retention has deleted the data of MySQLBackup %s; choose a newer one", ref.Name), nil
	}
	return backup, "", nil
}

// startAttempt creates the Job of the attempt that the status has stored.
func (r *Reconciler) startAttempt(ctx context.Context, s *state) (taskpod.Observation, error) {
	backup, problem, err := r.namedBackup(ctx, s)
	if err != nil || problem != "" {
		return taskpod.Failed("%s", problem), err
	}
	pod := s.attemptPod(backup, r.Platform)
	if pod.Task.Tables.CapacityBytes, err = r.capacity(ctx, s.cluster); err != nil {
		return taskpod.Observation{}, err
	}
	// The pod of the previous attempt still holds its work volume.
	if err := r.DeleteJobs(ctx, pod.Namespace, backuppod.OwnerSelector(s.restore, task.KindTables), pod.Name); err != nil {
		return taskpod.Observation{}, err
	}
	return r.startJob(ctx, pod)
}

// startJob writes the Secret with the loader's password, and creates a Job that mounts it.
func (r *Reconciler) startJob(ctx context.Context, pod backuppod.Pod) (taskpod.Observation, error) {
	var internal corev1.Secret
	key := client.ObjectKey{Namespace: pod.Namespace, Name: naming.SecretInternal(pod.Cluster.Name)}
	if err := r.Client.Find(ctx, key, &internal); err != nil {
		return taskpod.Failed("Secret %s does not exist", key.Name), client.IgnoreNotFound(err)
	}
	want := resources.OwnedSecret(resources.Input{Cluster: pod.Cluster, Platform: r.Platform}, naming.SecretLoader(pod.Cluster.Name),
		map[string][]byte{naming.KeyLoaderPassword: []byte(naming.LoaderPassword(string(internal.Data[naming.KeyClonePassword])))})
	if _, _, err := kube.Apply(ctx, r.Client, naming.OwnerRestore, kube.Secrets(), want); err != nil {
		return taskpod.Failed("%v", err), nil // the status shows a quota or a name that is taken
	}
	return r.StartPod(ctx, pod)
}

// capacity returns the size that the smallest instance PVC has, or may grow to.
func (r *Reconciler) capacity(ctx context.Context, cluster *mysqlv1.MySQLCluster) (int64, error) {
	smallest := int64(math.MaxInt64)
	for ordinal := range int(resources.Replicas(cluster)) {
		pvc := &corev1.PersistentVolumeClaim{}
		key := client.ObjectKey{Namespace: cluster.Namespace, Name: naming.PVC(naming.Instance(cluster.Name, ordinal))}
		if err := r.Client.Get(ctx, key, pvc); client.IgnoreNotFound(err) != nil {
			return 0, fmt.Errorf("get PVC %s: %w", key.Name, err)
		}
		smallest = min(smallest, cmp.Or(pvc.Status.Capacity.Storage().Value(), cluster.Spec.Storage.Size.Value()))
	}
	if limit := cluster.Spec.Storage.MaxSize; limit != nil && conditionWith(cluster, mysqlv1.ReasonStorageGrowRefused) == nil {
		return max(smallest, limit.Value()), nil
	}
	return smallest, nil
}
