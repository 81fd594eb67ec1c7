// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/retained"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// reconcilePVCMetadata keeps the operator's finalizers and annotations on exactly the PVCs that need them.
func (r *Reconciler) reconcilePVCMetadata(ctx context.Context, s *scope) kube.Outcome {
	return kube.From(r.writePVCMetadata(ctx, s))
}

func (r *Reconciler) writePVCMetadata(ctx context.Context, s *scope) error {
	var failed error
	for name, claim := range s.claims {
		if want := s.withWantedMetadata(name, claim); !equality.Semantic.DeepEqual(want.ObjectMeta, claim.ObjectMeta) {
			failed = errors.Join(failed, r.patchPVC(ctx, s, name, want))
		}
	}
	return failed
}

func (s *scope) withWantedMetadata(name string, claim *corev1.PersistentVolumeClaim) *corev1.PersistentVolumeClaim {
	want := claim.DeepCopy()
	switch protected := s.cluster.Spec.DeletionProtection; {
	case protected && claim.DeletionTimestamp == nil:
		controllerutil.AddFinalizer(want, naming.FinalizerProtection)
	case !protected || s.isDispensable(name, claim):
		controllerutil.RemoveFinalizer(want, naming.FinalizerProtection)
	}
	if !s.isBeingReplaced(name) || s.cluster.DeletionTimestamp != nil {
		controllerutil.RemoveFinalizer(want, naming.FinalizerReplacement)
	}
	if ordinal, _ := naming.Ordinal(s.cluster.Name, name); ordinal < s.instanceCount() {
		delete(want.Annotations, naming.AnnotationRetained)
	}
	if retained.Owns(s.state(), name) {
		metav1.SetMetaDataAnnotation(&want.ObjectMeta, naming.AnnotationRecovery, retained.Record(s.cluster))
	}
	return want
}

// releaseBackupPVC removes the finalizer that the backup controller has set. Otherwise it could outlive the cluster.
func releaseBackupPVC(ctx context.Context, reader client.Reader, writer client.Writer, c *mysqlv1.MySQLCluster) error {
	pvc, key := &corev1.PersistentVolumeClaim{}, client.ObjectKey{Namespace: c.Namespace, Name: naming.BackupPVC(c.Name)}
	err := reader.Get(ctx, key, pvc)
	patch := client.MergeFromWithOptions(pvc.DeepCopy(), client.MergeFromWithOptimisticLock{})
	if err == nil && controllerutil.RemoveFinalizer(pvc, naming.FinalizerProtection) {
		// The cache does not select this PVC, so reads of other PVCs must not wait for it to show this write.
		err = writer.Patch(ctx, pvc, patch, client.FieldOwner(naming.OwnerCluster), client.DisableReadYourWritesConsistency)
	}
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("release PVC %s: %w", key.Name, err)
	}
	return nil
}

// isDispensable reports whether a deleted PVC of a protected cluster may go: the operator deleted it, it never had a
// volume, or the primary serves from another PVC that stays. The last lets the user re-clone an instance. It does not
// apply when a namespace is deleted, because all PVCs are terminating by the time that the first pod has stopped.
func (s *scope) isDispensable(name string, claim *corev1.PersistentVolumeClaim) bool {
	if string(claim.UID) == s.scalingState().VolumeUID || clusterstate.NeverBound(claim) {
		return true
	}
	primary := s.claims[s.ha().Primary]
	available, _ := s.found.decision.Available.Get()
	return available && name != s.ha().Primary && primary != nil && primary.DeletionTimestamp == nil &&
		!controllerutil.ContainsFinalizer(claim, finalizerInUse)
}

// holdDeletion keeps a protected cluster that was deleted while the webhook was unavailable. It continues to run, so
// done is false, except while the garbage collector is removing its objects in a foreground deletion. They are
// recreated afterwards.
func (s *scope) holdDeletion() (out kube.Outcome, done bool) {
	if slices.Contains(s.cluster.Finalizers, metav1.FinalizerDeleteDependents) {
		s.found.deleting = s.protectionMessage()
		return kube.Wait(kube.DeletionInterval, mysqlv1.ReasonDeletionProtected), true
	}
	return kube.Done(), false
}

// protectionMessage describes the deletion that spec.deletionProtection holds back, or returns "".
func (s *scope) protectionMessage() string {
	if !s.cluster.Spec.DeletionProtection {
		return ""
	}
	var held []string
	for name, claim := range s.claims {
		unused := !controllerutil.ContainsFinalizer(claim, finalizerInUse)
		if claim.DeletionTimestamp != nil && unused && controllerutil.ContainsFinalizer(claim, naming.FinalizerProtection) {
			held = append(held, naming.PVC(name))
		}
	}
	slices.Sort(held)
	switch {
	case len(held) > 0:
		return "spec.deletionProtection holds back the deletion of " + strings.Join(held, ", ") +
			". To keep the data, set persistentVolumeReclaimPolicy: Retain on their PersistentVolumes, and on that of a backup PVC. " +
			"Then set spec.deletionProtection to false to let the deletion proceed"
	case s.cluster.DeletionTimestamp != nil:
		return "the MySQLCluster was deleted, and spec.deletionProtection holds that back. Set it to false to let the " +
			"deletion proceed; with spec.deletionPolicy Retain, the PVCs remain and a new MySQLCluster adopts them"
	}
	return ""
}

// withProtection reports a deletion that is held back, also as the reason why the cluster is not Ready.
func (s *scope) withProtection(c kube.Condition) kube.Condition {
	notReady := c.Type == mysqlv1.ConditionReady && c.Status != metav1.ConditionTrue
	if message := s.protectionMessage(); message != "" && (notReady || c.Type == mysqlv1.ConditionDegraded) {
		c.Reason, c.Message = mysqlv1.ReasonDeletionProtected, message
		if !notReady {
			c.Status = metav1.ConditionTrue
		}
	}
	return c
}
