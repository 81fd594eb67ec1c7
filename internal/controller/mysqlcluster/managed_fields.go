// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/naming"
)

// pruneManagedFields takes away the notes of who set which field in another version of the API. While there is one, the API server
// converts the object at each of our writes: a failover would wait for the conversion webhook, and while that is down no condition
// could be written. Whoever applies the object again is noted again, until the next pass.
func (r *Reconciler) pruneManagedFields(ctx context.Context, s *scope) kube.Outcome {
	notes := slices.DeleteFunc(slices.Clone(s.cluster.ManagedFields), func(note metav1.ManagedFieldsEntry) bool {
		return note.APIVersion != mysqlv1.GroupVersion.String()
	})
	// Without any note the API server would keep them all. Ours, of the finalizer, is always there.
	if len(notes) == len(s.cluster.ManagedFields) || len(notes) == 0 {
		return kube.Done()
	}
	after := s.cluster.DeepCopy()
	after.ManagedFields = notes
	return kube.From(kube.PatchExact(ctx, r.Client, s.cluster, after, naming.OwnerCluster))
}
