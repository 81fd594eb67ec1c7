// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

// +kubebuilder:rbac:groups=mysql.keelson.dev,resources=mysqlbackups/status,verbs=update

// missingKept is how long a MySQLBackup that the operator created stays after its data has disappeared.
const missingKept = 7 * 24 * time.Hour

// evidence is what the archiver or an inspection found in the storage path. Its zero value says nothing.
type evidence struct {
	plan.Inventory
	// at is when the listing began.
	at time.Time
}

// follows reports whether the listing began after a backup had completed. The margin covers times that are rounded to
// seconds, and the clock of the API server.
func (e evidence) follows(backup *mysqlv1.MySQLBackup) bool {
	const margin = 5 * time.Second
	return !e.at.IsZero() && e.at.After(spec.TimeOf(backup.Status.CompletionTime).Add(margin))
}

// applyEvidence sets or removes the reason BackupMissing in s.backups, so that all decisions follow the storage path
// even if a MySQLBackup cannot be written.
func (s *state) applyEvidence() {
	pruning := len(s.backups.InPhase(mysqlv1.OperationRunning)) > 0
	for _, b := range s.backups.InPhase(mysqlv1.OperationCompleted).Where(s.hasEvidenceOf) {
		id, read := b.Status.SnapshotID, b.DeepCopy()
		// A running backup reports what its retention deleted only when it ends. It never deletes the newest backup.
		mayBePruned := pruning && slices.ContainsFunc(s.evidence.Backups, func(other string) bool { return other > id })
		switch stored := s.evidence.Has(id); {
		case stored && spec.Missing(b) != nil:
			meta.RemoveStatusCondition(&b.Status.Conditions, string(mysqlv1.ConditionExpired))
		case !stored && !spec.Expired(b) && !mayBePruned:
			b.Status.Conditions = kube.SetCondition(b.Status.Conditions, s.whyGone(b), b.Generation, s.now)
		default:
			continue
		}
		s.changedBackups = append(s.changedBackups, changedBackup{read: read, updated: b})
	}
}

// whyGone explains a backup that the storage path lacks. A Job reports only some of the backups that its retention has
// deleted if they are many, and none if its pod is lost.
func (s *state) whyGone(b *mysqlv1.MySQLBackup) kube.Condition {
	c := kube.Condition{
		Type: mysqlv1.ConditionExpired, Status: metav1.ConditionTrue, Reason: mysqlv1.ReasonBackupMissing,
		Message: fmt.Sprintf("backup %s is missing from %s, in whole or in part", b.Status.SnapshotID, b.Status.BackupPath),
	}
	full := s.completedFull().LastFinished()
	replaced := full != nil && spec.TimeOf(full.Status.CompletionTime).After(spec.TimeOf(b.Status.CompletionTime))
	if replaced && s.backups.Outlived(b, s.settings, s.now) {
		c.Reason, c.Message = mysqlv1.ReasonRetentionEnded, "the backup has expired and is no longer in "+string(b.Status.BackupPath)
	}
	return c
}

// hasEvidenceOf is false for a backup with an S3 Secret of its own, because the same path may be on another server.
// It is also false if the backup's controller has found its snapshot missing, which a listing notices only later.
func (s *state) hasEvidenceOf(b *mysqlv1.MySQLBackup) bool {
	sameServer := b.Spec.S3SecretRef == nil ||
		b.Spec.S3SecretRef.Name == spec.StorageSecret(s.settings.StorageAccess, s.settings.StoragePath)
	return sameServer && b.DeletionTimestamp == nil && s.isCurrent(b) && s.evidence.follows(b) &&
		!spec.LacksSnapshot(b) && s.evidence.Covers(b.Status.SnapshotID)
}

type changedBackup struct{ read, updated *mysqlv1.MySQLBackup }

// reconcileMissing stores what applyEvidence has changed, and deletes the operator's MySQLBackups that have no data.
func (r *Reconciler) reconcileMissing(ctx context.Context, s *state) (err error) {
	for _, change := range s.changedBackups {
		b := change.updated
		if failure := kube.StoreStatus(ctx, r.Client, naming.OwnerBackup, change.read, b); failure != nil {
			err = errors.Join(err, client.IgnoreNotFound(failure))
		} else if spec.Missing(b) != nil {
			s.events = append(s.events, events.BackupMissing(b.Name, b.Status.BackupPath))
		} else {
			err = errors.Join(err, r.deleteExpiredSnapshot(ctx, s, b))
		}
	}
	yielded := s.backups.Yielded(s.settings, s.now)
	for _, b := range s.backups.Where(spec.Expired) {
		c := spec.Missing(b)
		due := !slices.Contains(yielded, b) && (c == nil || s.now.Sub(c.LastTransitionTime.Time) > missingKept)
		if due && b.Labels[naming.LabelTrigger] != "" && b.DeletionTimestamp == nil {
			err = errors.Join(err, r.deleteExpired(ctx, s, b))
		}
	}
	return err
}

// missingFull returns the newest full backup of the current data if it has disappeared, or nil.
func (s *state) missingFull() *mysqlv1.MySQLBackup {
	if last := s.completedFull().LastFinished(); last != nil && spec.Missing(last) != nil {
		return last
	}
	return nil
}

func (s *state) completedFull() spec.Backups {
	return s.backups.InPhase(mysqlv1.OperationCompleted).Where(s.isCurrent).Where(isFull)
}

// storagePathExclusive returns the stored condition while there is no evidence. applies is false if there is neither.
func (s *state) storagePathExclusive() (c kube.Condition, applies bool) {
	const t = mysqlv1.ConditionStoragePathExclusive
	if s.evidence.at.IsZero() {
		return s.storedCondition(t)
	}
	if others := s.evidence.SecondWriters; len(others) > 0 {
		return isFalse(t, mysqlv1.ReasonSecondWriter, fmt.Sprintf("another cluster %s/%s also writes to %s (timeline %s); "+
			"give each cluster its own storagePath", s.cluster.Namespace, s.cluster.Name, s.settings.StoragePath, listed(others))), true
	}
	message := fmt.Sprintf("no other cluster of this name writes to %s", s.settings.StoragePath)
	handedOver := spec.HandedOver(s.cluster)
	unowned := slices.DeleteFunc(slices.Clone(s.evidence.Unowned), func(id string) bool { return slices.Contains(handedOver, id) })
	if len(unowned) > 0 {
		message += fmt.Sprintf("; retention skips timeline %s, which may belong to another cluster; if that cluster no longer "+
			"exists, list the timeline in the annotation %s", listed(unowned), naming.AnnotationPruneTimelines)
	}
	return kube.Condition{Type: t, Status: metav1.ConditionTrue, Reason: mysqlv1.ReasonSoleWriter, Message: message}, true
}

func listed(timelines []string) string {
	const shown = 10
	return strings.Join(timelines[:min(len(timelines), shown)], ", ")
}
