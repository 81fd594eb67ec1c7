// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/retained"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/kube/secretname"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

// +kubebuilder:rbac:groups="",resources=persistentvolumeclaims,verbs=delete;get;list;watch
// +kubebuilder:rbac:groups="",resources=secrets,verbs=delete;get;list;watch
// +kubebuilder:rbac:groups=apps,resources=statefulsets,verbs=delete;get;list;watch

// finalize deletes a cluster. The pods stop first, so that nothing writes to a volume that is deleted or reused by a
// new cluster with the same name. Then the PVCs and their Secrets are deleted, if the policy is Delete. All other
// objects have an owner reference and are garbage-collected.
func (r *Reconciler) finalize(ctx context.Context, s *scope, policy mysqlv1.DeletionPolicy) kube.Outcome {
	s.found.deleting = "the cluster is being deleted" // reported even if a step below fails
	if err := errors.Join(r.deleteSet(ctx, s), r.deleteReadReplicas(ctx, s)); err != nil {
		return kube.Retry(err)
	}
	if err := r.deleteOrphans(ctx, s); err != nil {
		return kube.Retry(err)
	}
	if len(s.pods) > 0 {
		s.found.deleting = "waiting for pods to stop: " + strings.Join(slices.Sorted(maps.Keys(s.pods)), ", ")
		return kube.Wait(kube.DeletionInterval, mysqlv1.ReasonDeleting)
	}
	if policy == mysqlv1.DeletionDelete {
		if err := r.deleteData(ctx, s); err != nil {
			return kube.Retry(err)
		}
	}
	r.Instances.Forget(s.cluster.Namespace, s.cluster.Name, nil)
	released := s.cluster.DeepCopy()
	controllerutil.RemoveFinalizer(released, naming.Finalizer)
	if err := client.IgnoreNotFound(kube.PatchExact(ctx, r.Client, s.cluster, released, naming.OwnerCluster)); err != nil {
		return kube.Retry(err)
	}
	s.found.deleting = deletionComplete
	return kube.Done()
}

// deleteSet deletes the StatefulSet, even if it has lost the cluster label. Otherwise it would keep recreating the pods
// that the deletion is waiting for.
func (r *Reconciler) deleteSet(ctx context.Context, s *scope) error {
	set := s.set
	if set == nil {
		set = &appsv1.StatefulSet{}
		err := r.Client.Find(ctx, client.ObjectKey{Namespace: s.cluster.Namespace, Name: naming.StatefulSet(s.cluster.Name)}, set)
		if err != nil || !metav1.IsControlledBy(set, s.cluster) { // an unrelated StatefulSet may have the same name
			return client.IgnoreNotFound(err)
		}
	}
	return kube.DeleteByUID(ctx, r.Client, set)
}

// deleteOrphans deletes pods that have no controller, which happens when the StatefulSet is deleted with
// --cascade=orphan. Otherwise the deletion would wait for them forever.
func (r *Reconciler) deleteOrphans(ctx context.Context, s *scope) error {
	if s.set != nil {
		return nil
	}
	for _, pod := range s.pods {
		if metav1.GetControllerOf(pod) != nil || pod.DeletionTimestamp != nil {
			continue
		}
		if _, err := kube.DeleteExact(ctx, r.Client, pod); err != nil {
			return err
		}
	}
	return nil
}

// deletionComplete is the value of found.deleting once the finalizer is removed and there is no status left to write.
const deletionComplete = "gone"

// isUninstalling reports whether the deletion of the operator's CRDs overrides the cluster's deletion policy.
func (r *Reconciler) isUninstalling(ctx context.Context, s *scope) (bool, error) {
	cause, err := kube.UninstallCause(ctx, r.Uncached, s.cluster)
	if cause != "" {
		s.found.events = append(s.found.events, events.DeletionPolicyIgnored(cause))
	}
	return cause != "", err
}

// deleteData deletes the PVCs and the Secrets that hold the passwords for their data, unless the CRDs are deleted
// or the data is that of an earlier cluster, which this one has refused.
func (r *Reconciler) deleteData(ctx context.Context, s *scope) error {
	if retain, err := r.isUninstalling(ctx, s); err != nil || retain {
		return err
	}
	if retained.Refuses(s.state()) {
		s.found.events = append(s.found.events, events.DeletionPolicyIgnored("they belong to an earlier cluster with another bootstrap.recovery"))
		return nil
	}
	if err := r.deleteClaims(ctx, s); err != nil {
		return err
	}
	for _, name := range []string{naming.SecretInternal(s.cluster.Name), naming.SecretApp(s.cluster.Name)} {
		secret := &corev1.Secret{}
		err := r.Uncached.Get(ctx, client.ObjectKey{Namespace: s.cluster.Namespace, Name: name}, secret)
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("get Secret %s: %w", name, err)
		}
		if err != nil || secretname.Of(secret) != secretname.Cluster(s.cluster.Name) {
			continue
		}
		if _, err := kube.DeleteExact(ctx, r.Client, secret); err != nil {
			return err
		}
	}
	return nil
}

// deleteClaims deletes the PVCs that the operator created or on which an instance found the cluster's data. A PVC that
// only has a matching name is retained and reported in an event.
func (r *Reconciler) deleteClaims(ctx context.Context, s *scope) error {
	var left []string
	for _, claim := range s.claims {
		switch {
		case isUnconfirmed(claim):
			left = append(left, claim.Name)
		case claim.Labels[naming.LabelCluster] == s.cluster.Name && claim.DeletionTimestamp == nil:
			if _, err := kube.DeleteExact(ctx, r.Client, claim); err != nil {
				return err
			}
		}
	}
	if len(left) > 0 {
		s.found.events = append(s.found.events, events.VolumesKept(slices.Sorted(slices.Values(left))))
	}
	return nil
}
