// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// pruneManagedFields removes the managedFields entries of other API versions. While such an entry exists, the API
// server converts the object on every write, so a failover would wait for the conversion webhook, and no status could
// be written while the webhook is down. A client that applies the object again gets a new entry, until the next
// reconcile.
func (r *Reconciler) pruneManagedFields(ctx context.Context, s *scope) kube.Outcome {
	notes := slices.DeleteFunc(slices.Clone(s.cluster.ManagedFields), func(note metav1.ManagedFieldsEntry) bool {
		return note.APIVersion != mysqlv1.GroupVersion.String()
	})
	// The API server ignores an empty list. The operator's entry for the finalizer is always present.
	if len(notes) == len(s.cluster.ManagedFields) || len(notes) == 0 {
		return kube.Done()
	}
	after := s.cluster.DeepCopy()
	after.ManagedFields = notes
	return kube.From(kube.PatchExact(ctx, r.Client, s.cluster, after, naming.OwnerCluster))
}
