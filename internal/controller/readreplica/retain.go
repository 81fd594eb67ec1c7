// SPDX-License-Identifier: Apache-2.0

package readreplica

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/readreplica"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

// markRetainedPVCs keeps naming.AnnotationRetained on exactly the PVCs that a removal must not delete.
func (r *Reconciler) markRetainedPVCs(ctx context.Context, s *scope, view readreplica.View) error {
	for _, replica := range view.Replicas {
		claim, why := s.readClaims[replica.Name], replica.WhyRetained()
		if claim == nil || why == replica.Retained {
			continue
		}
		marked := claim.DeepCopy()
		if delete(marked.Annotations, naming.AnnotationRetained); why != "" {
			metav1.SetMetaDataAnnotation(&marked.ObjectMeta, naming.AnnotationRetained, why)
		}
		if err := kube.PatchExact(ctx, r.Client, claim, marked, naming.OwnerCluster); err != nil {
			return err
		}
		s.readClaims[replica.Name] = marked
	}
	return nil
}

// retentionEvents returns an event for each read replica that leaves the status while its PVC remains.
func (s *scope) retentionEvents(before, after []mysqlv1.ReadReplicaStatus) (out []events.Event) {
	for _, was := range before {
		if claim := s.readClaims[was.Name]; claim != nil && storedReadReplica(after, was.Name).Name == "" {
			out = append(out, events.VolumeRetained(was.Name, claim.Name, claim.Annotations[naming.AnnotationRetained]))
		}
	}
	return out
}
