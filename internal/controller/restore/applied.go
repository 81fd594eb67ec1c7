// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// maxApplied is the API's limit for status.appliedRestores.
const maxApplied = 100

// appliedRestores returns the names of the MySQLRestores that have replaced a cluster's data, oldest first. completed
// are those that other objects name, newest first; an earlier release or a lost status has left no other record.
func appliedRestores(status mysqlv1.MySQLClusterStatus, completed []string) []string {
	names := slices.Clone(status.AppliedRestores)
	if r := status.Restore; r != nil && r.Name != "" && r.Name != naming.RestoreRebuild && !slices.Contains(names, r.Name) &&
		(r.Step == mysqlv1.RestoreLoading || r.Step == mysqlv1.RestoreDone) {
		names = append(names, r.Name)
	}
	for _, name := range completed {
		if !slices.Contains(names, name) {
			names = slices.Insert(names, 0, name)
		}
	}
	return names[max(0, len(names)-maxApplied):]
}

// hasUnlisted reports whether the cluster's status lacks a restore that has replaced its data.
func (s *state) hasUnlisted() bool {
	return s.cluster != nil && !slices.Equal(s.cluster.Status.AppliedRestores, appliedRestores(s.cluster.Status, s.completed))
}

// loadApplied adds the list that the internal Secret keeps for a cluster that is recreated over the same volumes.
func (s *state) loadApplied(ctx context.Context, reader client.Reader) error {
	if s.cluster == nil {
		return nil
	}
	secret := &corev1.Secret{}
	err := reader.Get(ctx, client.ObjectKey{Namespace: s.cluster.Namespace, Name: naming.SecretInternal(s.cluster.Name)}, secret)
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("get the internal Secret: %w", err)
	}
	kept := strings.Fields(secret.Annotations[naming.AnnotationAppliedRestores])
	slices.Reverse(kept)
	s.secret, s.completed = secret, append(kept, s.completed...)
	return nil
}

// keepApplied copies the cluster's list to the internal Secret.
func (r *Reconciler) keepApplied(ctx context.Context, s *state) error {
	if s.secret == nil {
		return nil
	}
	list, after := strings.Join(appliedRestores(s.cluster.Status, s.completed), " "), s.secret.DeepCopy()
	if list == after.Annotations[naming.AnnotationAppliedRestores] {
		return nil
	}
	metav1.SetMetaDataAnnotation(&after.ObjectMeta, naming.AnnotationAppliedRestores, list)
	return kube.PatchExact(ctx, r.Tasks.Client, s.secret, after, naming.OwnerRestore)
}
