// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
)

// expansionTimeout covers an online expansion. Binlogs are not archived while a Job waits for it.
const expansionTimeout = 5 * time.Minute

// allowYield tells a Job that writes to the default PVC what to do if that is full (ADR 0094).
func (r *Reconciler) allowYield(ctx context.Context, s *state, pod *backuppod.Pod) error {
	if !spec.OnDefaultPVC(pod.Paths[0], pod.Cluster.Name) {
		return nil
	}
	siblings, err := r.siblings(ctx, s.backup)
	if err != nil {
		return err
	}
	pod.Task.Backup.Yielding = siblings.Yielding(s.backup, pod.Paths[0])
	// Only the cluster's own storage path is measured.
	settings, enabled := spec.ForCluster(pod.Cluster)
	if !enabled || !spec.OnDefaultPVC(settings.StoragePath, pod.Cluster.Name) {
		return nil
	}
	// If backups have yielded, an expansion has failed to come, for example because of a quota. Waiting for another that
	// has not begun would stop the archive during every backup.
	begun, possible, err := r.expansion(ctx, pod.Cluster)
	if begun || possible && len(siblings.Yielded(settings, s.now)) == 0 {
		pod.Task.Backup.ExpansionTimeout = expansionTimeout
	}
	return err
}

// expansion reports whether the default PVC is being expanded, and whether it would be if it filled up.
func (r *Reconciler) expansion(ctx context.Context, c *mysqlv1.MySQLCluster) (begun, possible bool, _ error) {
	pvc, key := &corev1.PersistentVolumeClaim{}, client.ObjectKey{Namespace: c.Namespace, Name: naming.BackupPVC(c.Name)}
	if err := r.Uncached.Get(ctx, key, pvc); client.IgnoreNotFound(err) != nil {
		return false, false, fmt.Errorf("get PVC %s: %w", key.Name, err)
	}
	size := pvc.Spec.Resources.Requests.Storage()
	if pvc.Status.Phase == corev1.ClaimBound && pvc.Status.Capacity.Storage().Cmp(*size) < 0 {
		return true, true, nil
	}
	if pvc.Labels[naming.LabelBackupOf] == "" || size.Cmp(spec.MaxVolumeSize(c)) >= 0 {
		return false, false, nil
	}
	blocker, err := kube.ExpansionBlocker(ctx, r.Uncached, pvc)
	return false, err == nil && blocker == "", err
}
