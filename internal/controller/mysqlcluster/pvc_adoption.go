// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"errors"
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/planner"
	"github.com/keelson-dev/mysql-operator/internal/resources"
)

// initializesData tells whether a decision leads to a datadir made from scratch.
func initializesData(s *scope, d planner.Decision) bool {
	begins := d.Persist != nil && d.Persist.Bootstrapping != "" && s.ha().Bootstrapping == ""
	for _, o := range d.Orders {
		begins = begins || o.Kind == planner.OrderInitialize
	}
	return begins
}

// refreshPVCs reads the volume claims as the API server has them, by name alone. A claim that somebody restored or
// copied has no label of ours and is not in the cache; an instance would be initialised beside data that exists.
func (r *Reconciler) refreshPVCs(ctx context.Context, s *scope) error {
	list := &corev1.PersistentVolumeClaimList{}
	if err := r.Uncached.List(ctx, list, client.InNamespace(s.cluster.Namespace)); err != nil {
		return fmt.Errorf("list volume claims: %w", err)
	}
	s.claims = claimsByInstance(s.cluster.Name, list)
	var failed error
	for _, claim := range s.claims {
		failed = errors.Join(failed, r.adoptPVC(ctx, s, claim))
	}
	return failed
}

// adoptPVCs gives our label to the claims that pods use and the cache does not have: a volume that was put under
// the name of an instance is that instance's, and what is not seen would count as lost.
func (r *Reconciler) adoptPVCs(ctx context.Context, s *scope) error {
	var failed error
	for name := range s.pods {
		if s.claims[name] != nil {
			continue
		}
		claim := &corev1.PersistentVolumeClaim{}
		err := r.Uncached.Get(ctx, types.NamespacedName{Namespace: s.cluster.Namespace, Name: naming.PVC(name)}, claim)
		switch {
		case client.IgnoreNotFound(err) != nil:
			failed = errors.Join(failed, fmt.Errorf("get volume claim: %w", err))
		case err == nil:
			s.claims[name] = claim
			failed = errors.Join(failed, r.adoptPVC(ctx, s, claim))
		}
	}
	return failed
}

// neverBound tells that a claim has no volume yet, and will get an empty one. Only a claim that was never bound is Pending: one whose
// volume was lost is Lost. One that a person made for a volume that exists, or from a snapshot, is Pending too for a while.
func neverBound(claim *corev1.PersistentVolumeClaim) bool {
	return claim != nil && claim.Status.Phase == corev1.ClaimPending &&
		claim.Spec.VolumeName == "" && claim.Spec.DataSource == nil && claim.Spec.DataSourceRef == nil
}

// adopt gives our label to a volume claim that has the name of an instance's, and notes that nobody knows yet whose data it holds. Deleted with the
// cluster by its label alone, one that a Helm release had left was gone.
func (r *Reconciler) adoptPVC(ctx context.Context, s *scope, claim *corev1.PersistentVolumeClaim) error {
	adopted := claim.DeepCopy()
	metav1.SetMetaDataAnnotation(&adopted.ObjectMeta, naming.AnnotationUnconfirmed, "true")
	return r.addClusterLabels(ctx, s, claim, adopted)
}

// confirmPVCs takes that note away where an instance tells that it has the cluster's data.
func (r *Reconciler) confirmPVCs(ctx context.Context, s *scope) error {
	var failed error
	for name, claim := range s.claims {
		if !isUnconfirmed(claim) || !s.holdsData(name) {
			continue
		}
		recognized := claim.DeepCopy()
		delete(recognized.Annotations, naming.AnnotationUnconfirmed)
		if err := kube.PatchExact(ctx, r.Client, claim, recognized, naming.OwnerCluster); err != nil {
			failed = errors.Join(failed, err)
			continue
		}
		s.claims[name] = recognized
	}
	return failed
}

func isUnconfirmed(claim *corev1.PersistentVolumeClaim) bool {
	return claim.Annotations[naming.AnnotationUnconfirmed] != ""
}

// holdsData tells that the pod of an instance has found the cluster's data on its volume. What an earlier pod said may be of another claim.
func (s *scope) holdsData(instance string) bool {
	marker := s.observations[instance].Snapshot.GetMarker()
	return !s.liveWithoutPod[instance] && marker.GetInitialized() && marker.GetClusterUid() == s.ha().ClusterUID
}

// label gives our label to an object that a person made for the cluster. labelled is a copy, which may have other changes.
func (r *Reconciler) addClusterLabels(ctx context.Context, s *scope, object, labelled client.Object) error {
	if object.GetLabels()[naming.LabelCluster] == s.cluster.Name {
		return nil
	}
	labels := map[string]string{}
	maps.Copy(labels, object.GetLabels())
	maps.Copy(labels, resources.Labels(s.cluster))
	labelled.SetLabels(labels)
	return kube.PatchExact(ctx, r.Client, object, labelled, naming.OwnerCluster)
}
