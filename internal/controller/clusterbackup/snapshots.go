// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"context"
	"slices"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// tellArchiver keeps the archiver's list of VolumeSnapshots current, so that its recoverable range never begins with a
// snapshot that is gone. A cluster whose archiver has seen no snapshot backup causes no request.
func (r *Reconciler) tellArchiver(ctx context.Context, s *state) error {
	hasSnapshot := func(b *mysqlv1.MySQLBackup) bool { return b.Status.VolumeSnapshot != "" }
	if s.archiver.PodIP == "" || !s.evidence.Snapshots && !slices.ContainsFunc(s.backups, hasSnapshot) {
		return nil
	}
	pod, err := taskpod.NewestPod(ctx, r.Uncached, s.cluster.Namespace, backuppod.ArchiverSelector(s.cluster.Name))
	if err != nil || pod == nil {
		return err
	}
	usable, err := r.Snapshots(pod.Namespace).Usable(ctx)
	if err != nil {
		return err
	}
	told := backuppod.Snapshots(pod.ObjectMeta)
	unlisted := func(b *mysqlv1.MySQLBackup) bool {
		return spec.LacksSnapshot(b) && spec.TimeOf(b.Status.CompletionTime).After(told.Listed)
	}
	if pod.Annotations[naming.AnnotationVolumeSnapshots] != "" && slices.Equal(told.Usable, usable) && !slices.ContainsFunc(s.backups, unlisted) {
		return nil
	}
	return r.Tell(ctx, pod, task.Snapshots{Usable: usable, Listed: s.now})
}

// deleteExpired deletes a MySQLBackup after its snapshot, which nothing else would name.
func (r *Reconciler) deleteExpired(ctx context.Context, s *state, b *mysqlv1.MySQLBackup) error {
	if err := r.deleteExpiredSnapshot(ctx, s, b); err != nil {
		return err
	}
	_, err := kube.DeleteExact(ctx, r.Client, b)
	return err
}

// deleteExpiredSnapshot covers a backup whose deletion the Job that ran retention could not report.
func (r *Reconciler) deleteExpiredSnapshot(ctx context.Context, s *state, b *mysqlv1.MySQLBackup) error {
	if b.Status.VolumeSnapshot == "" || !spec.Expired(b) || spec.Missing(b) != nil {
		return nil
	}
	if !spec.OwnsData(b) {
		usable, err := r.Snapshots(b.Namespace).Usable(ctx)
		if slices.Contains(usable, b.Status.VolumeSnapshot) {
			s.events = append(s.events, events.BackupDataRetained(b.Status.SnapshotID,
				"it has expired, but its MySQLBackup was recreated; delete VolumeSnapshot "+b.Status.VolumeSnapshot))
		}
		return err
	}
	return r.Snapshots(b.Namespace).Remove(ctx, b.Status.SnapshotID, nil)
}
