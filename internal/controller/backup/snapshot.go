// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/kube/volumesnapshot"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// snapshotCheckInterval is how often the VolumeSnapshot of a completed backup is read. It cannot be watched, because
// its API may be missing.
const snapshotCheckInterval = time.Minute

func snapshotClass(backup *mysqlv1.MySQLBackup, cluster *mysqlv1.MySQLCluster) string {
	settings, _ := spec.ForCluster(cluster)
	return cmp.Or(backup.Spec.VolumeSnapshotClassName, settings.VolumeSnapshotClassName)
}

// whyNoSnapshot returns why the snapshot of an attempt could not be taken, or "".
func (r *Reconciler) whyNoSnapshot(ctx context.Context, backup *mysqlv1.MySQLBackup, pod backuppod.Pod) (string, error) {
	if pod.Task.Backup.Method != plan.Snapshot {
		return "", nil
	}
	if len(pod.Paths) > 1 {
		return "a VolumeSnapshot has only one copy; remove additionalPaths, or set method to Physical", nil
	}
	pvc := &corev1.PersistentVolumeClaim{}
	key := client.ObjectKey{Namespace: pod.Namespace, Name: naming.PVC(pod.Task.Backup.Donors[0])}
	if err := r.Client.Get(ctx, key, pvc); client.IgnoreNotFound(err) != nil {
		return "", fmt.Errorf("get PVC %s: %w", key.Name, err)
	}
	return r.Snapshots(pod.Namespace).WhyNot(ctx, snapshotClass(backup, pod.Cluster), pvc)
}

// serveSnapshot creates the snapshot that a running attempt asks for, and tells the pod its state. It returns the
// observation to record, which is a failure if the API server refuses the snapshot.
func (r *Reconciler) serveSnapshot(ctx context.Context, s *state, job string, o taskpod.Observation) (taskpod.Observation, error) {
	if o.Finished || o.Status.Donor == "" {
		return o, nil
	}
	snapshot, err := r.advanceSnapshot(ctx, s, job, o.Status)
	if apierrors.IsForbidden(err) || apierrors.IsInvalid(err) || apierrors.IsAlreadyExists(err) {
		return taskpod.Failed("%v", err), r.DeleteJobs(ctx, s.backup, "", task.KindBackup)
	}
	if err != nil {
		return o, err
	}
	s.backup.Status.VolumeSnapshot, s.snapshotError = job, snapshot.Error
	return o, r.tellSnapshot(ctx, s, snapshot)
}

func (r *Reconciler) advanceSnapshot(ctx context.Context, s *state, name string, pod task.Status) (volumesnapshot.Snapshot, error) {
	snapshots := r.Snapshots(s.backup.Namespace)
	switch snapshot, err := snapshots.Get(ctx, name); {
	// At a later stage, the pod has already read which transactions the snapshot can hold.
	case err == nil && !snapshot.Exists() && pod.Stage == task.StageSnapshotting:
		return r.createSnapshot(ctx, s, name, pod.Donor)
	// Once the pod knows that it is ready, retention may rely on it, whatever becomes of the MySQLBackup.
	case snapshot.Ready && snapshot.Owned:
		return snapshot, snapshots.Release(ctx, name)
	default:
		return snapshot, err
	}
}

func (r *Reconciler) createSnapshot(ctx context.Context, s *state, name, donor string) (volumesnapshot.Snapshot, error) {
	cluster, err := r.clusterOf(ctx, s.backup)
	if err != nil {
		return volumesnapshot.Snapshot{}, err
	}
	// The answer of a pod must not select another PVC of the namespace.
	if cluster == nil || !slices.ContainsFunc(cluster.Status.Instances, func(i mysqlv1.InstanceStatus) bool { return i.Name == donor }) {
		return volumesnapshot.Snapshot{Name: name, Error: "its donor is not an instance of the cluster"}, nil
	}
	snapshots, id := r.Snapshots(s.backup.Namespace), s.backup.Status.SnapshotID
	// An attempt that found the manifest of an earlier one would not ask for a snapshot.
	if err := snapshots.Remove(ctx, id, nil); err != nil {
		return volumesnapshot.Snapshot{}, err
	}
	object := metav1.ObjectMeta{
		Name: name, Labels: backuppod.Selector(cluster.Name), OwnerReferences: []metav1.OwnerReference{backuppod.OwnedBy(s.backup, kind)},
	}
	object.Labels[naming.LabelAppManagedBy] = naming.AppManagedBy
	resources.Inherited(cluster).SetOn(&object)
	return snapshots.Create(ctx, volumesnapshot.Request{
		Meta: object, BackupID: id, PVC: naming.PVC(donor), Class: snapshotClass(s.backup, cluster),
	})
}

func (r *Reconciler) tellSnapshot(ctx context.Context, s *state, snapshot volumesnapshot.Snapshot) error {
	pod, err := taskpod.NewestPod(ctx, r.Uncached, s.backup.Namespace, map[string]string{batchv1.JobNameLabel: snapshot.Name})
	if err != nil || pod == nil {
		return err
	}
	// The upload of a snapshot can take hours, and retention follows it.
	usable, err := r.Snapshots(s.backup.Namespace).Usable(ctx)
	if err != nil {
		return err
	}
	return r.Tell(ctx, pod, task.Snapshots{Usable: usable, Own: &snapshot.SnapshotState})
}

// deleteSnapshots deletes the snapshots of the backups that retention has deleted, and that of a failed attempt. A
// released one stays, because the attempt may have written its manifest and pruned the backups before it.
func (r *Reconciler) deleteSnapshots(ctx context.Context, s *state, o taskpod.Observation) (err error) {
	snapshots := r.Snapshots(s.backup.Namespace)
	err = r.deleteSnapshotsOf(ctx, s.backup.Namespace, o.Status.Backup)
	if s.backup.Status.VolumeSnapshot == "" || o.Succeeded {
		return err
	}
	s.backup.Status.VolumeSnapshot = ""
	return errors.Join(err, snapshots.Remove(ctx, s.backup.Status.SnapshotID, func(one volumesnapshot.Snapshot) bool {
		if !one.Owned {
			s.backup.Status.VolumeSnapshot = one.Name
		}
		return !one.Owned
	}))
}

// deleteSnapshotsOf deletes the snapshots of the backups whose manifests a Job has deleted. The result may be nil.
func (r *Reconciler) deleteSnapshotsOf(ctx context.Context, namespace string, result *task.BackupResult) (err error) {
	if result != nil {
		for _, id := range result.Deleted {
			err = errors.Join(err, r.Snapshots(namespace).Remove(ctx, id, nil))
		}
	}
	return err
}

// checkSnapshot keeps the status of a completed backup in line with its VolumeSnapshot.
func (r *Reconciler) checkSnapshot(ctx context.Context, s *state) error {
	if !watchesSnapshot(s.backup) {
		return nil
	}
	snapshot, err := r.Snapshots(s.backup.Namespace).Get(ctx, s.backup.Status.VolumeSnapshot)
	if err == nil {
		s.recordSnapshot(snapshot)
	}
	return err
}

func watchesSnapshot(b *mysqlv1.MySQLBackup) bool {
	return b.Status.Phase == mysqlv1.OperationCompleted && b.Status.VolumeSnapshot != "" && (!spec.Expired(b) || spec.Missing(b) != nil)
}

func (s *state) recordSnapshot(snapshot volumesnapshot.Snapshot) {
	conditions := &s.backup.Status.Conditions
	if snapshot.Ready {
		if spec.LacksSnapshot(s.backup) {
			meta.RemoveStatusCondition(conditions, string(mysqlv1.ConditionExpired))
		}
		return
	}
	message := fmt.Sprintf("VolumeSnapshot %s has been deleted", snapshot.Name)
	if snapshot.Exists() {
		message = fmt.Sprintf("VolumeSnapshot %s is no longer ready to use: %s", snapshot.Name, cmp.Or(snapshot.Error, "it reports no cause"))
	}
	if !spec.LacksSnapshot(s.backup) {
		s.events = append(s.events, events.SnapshotMissing(message))
	}
	*conditions = kube.SetCondition(*conditions, kube.Condition{
		Type: mysqlv1.ConditionExpired, Status: metav1.ConditionTrue, Reason: mysqlv1.ReasonSnapshotMissing, Message: message,
	}, s.backup.Generation, s.now)
}
