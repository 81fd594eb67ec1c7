// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// reconcileMetadata updates spec.inheritedMetadata on the objects that server-side apply does not cover: the pods and
// PVCs that Kubernetes creates from templates, and the Secrets that the operator creates before it applies them.
func (r *Reconciler) reconcileMetadata(ctx context.Context, s *scope) kube.Outcome {
	var failed error
	update := func(object client.Object, inherited resources.Metadata) {
		failed = errors.Join(failed, kube.PatchMetadata(ctx, r.Client, object, inherited.SetOn, client.FieldOwner(naming.OwnerCluster)))
	}
	inherited, byPods := resources.Inherited(s.cluster), resources.InheritedByPods(s.cluster)
	for _, pod := range s.pods {
		update(pod, byPods)
	}
	for _, claim := range s.claims {
		update(claim, inherited)
	}
	for _, name := range []string{naming.SecretCA(s.cluster.Name), naming.SecretInternal(s.cluster.Name), naming.SecretApp(s.cluster.Name)} {
		secret := &corev1.Secret{}
		if err := r.Client.Get(ctx, client.ObjectKey{Namespace: s.cluster.Namespace, Name: name}, secret); client.IgnoreNotFound(err) != nil {
			failed = errors.Join(failed, fmt.Errorf("get Secret %s: %w", name, err))
		} else if secret.Labels[naming.LabelCluster] == s.cluster.Name {
			update(secret, inherited)
		}
	}
	return kube.From(failed)
}
