// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"fmt"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/resources"
)

// +kubebuilder:rbac:groups="",resources=pods,verbs=get;list;watch
// +kubebuilder:rbac:groups="",resources=persistentvolumeclaims,verbs=get;list;watch
// +kubebuilder:rbac:groups=apps,resources=statefulsets,verbs=get;list;watch

// observe reads the objects of the cluster.
func (r *Reconciler) observe(ctx context.Context, s *scope) error {
	set := &appsv1.StatefulSet{}
	key := types.NamespacedName{Namespace: s.cluster.Namespace, Name: naming.StatefulSet(s.cluster.Name)}
	switch err := r.Client.Get(ctx, key, set); {
	case err == nil:
		s.set = set
	case !apierrors.IsNotFound(err):
		return fmt.Errorf("get StatefulSet: %w", err)
	}
	if err := r.observePods(ctx, s); err != nil {
		return err
	}
	s.seen = r.firstSeen.note(client.ObjectKeyFromObject(s.cluster), s.podUIDs(), s.now)
	if err := r.observeClaims(ctx, s); err != nil {
		return err
	}
	return r.observeNodes(ctx, s)
}

// instanceObjects returns the options that list the cluster's pods or PVCs.
func (s *scope) instanceObjects() []client.ListOption {
	options := []client.ListOption{client.InNamespace(s.cluster.Namespace), client.MatchingLabels(resources.Selector(s.cluster))}
	if s.readOnly {
		options = append(options, client.UnsafeDisableDeepCopy, client.DisableReadYourWritesConsistency)
	}
	return options
}

func (r *Reconciler) observePods(ctx context.Context, s *scope) error {
	list := &corev1.PodList{}
	if err := r.Client.List(ctx, list, s.instanceObjects()...); err != nil {
		return fmt.Errorf("list pods: %w", err)
	}
	s.pods, s.readPods = map[string]*corev1.Pod{}, map[string]*corev1.Pod{}
	for i := range list.Items {
		pod := &list.Items[i]
		if _, ok := naming.Ordinal(s.cluster.Name, pod.Name); ok {
			s.pods[pod.Name] = pod
		} else if naming.IsReadReplica(s.cluster.Name, pod.Name) {
			s.readPods[pod.Name] = pod
		}
	}
	return nil
}

func (r *Reconciler) observeClaims(ctx context.Context, s *scope) error {
	list := &corev1.PersistentVolumeClaimList{}
	if err := r.Client.List(ctx, list, s.instanceObjects()...); err != nil {
		return fmt.Errorf("list PVCs: %w", err)
	}
	s.claims = claimsByInstance(s.cluster.Name, list)
	s.readClaims = claimsByInstance(naming.ReadReplicaSet(s.cluster.Name), list)
	return nil
}

// claimsByInstance returns the PVCs whose names match an instance of the cluster.
func claimsByInstance(cluster string, list *corev1.PersistentVolumeClaimList) map[string]*corev1.PersistentVolumeClaim {
	out := map[string]*corev1.PersistentVolumeClaim{}
	prefix := naming.PVC("")
	for i := range list.Items {
		claim := &list.Items[i]
		instance, ok := strings.CutPrefix(claim.Name, prefix)
		if _, is := naming.Ordinal(cluster, instance); ok && is {
			out[instance] = claim
		}
	}
	return out
}

// connect maintains a stream to each existing pod and reads the latest snapshots. The stream to a force-deleted pod is
// kept until it times out or closes, because the instance still serves clients and can take part in a switchover.
func (r *Reconciler) connect(s *scope) error {
	keep := map[string]bool{}
	s.observations, s.liveWithoutPod = map[string]Observation{}, map[string]bool{}
	for _, name := range s.names() {
		pod := s.pods[name]
		if pod != nil && pod.Status.PodIP != "" {
			keep[name] = true
			if err := r.track(s, name, pod); err != nil {
				return err
			}
			s.observations[name] = r.Instances.Observe(r.key(s, name))
		} else if reported := r.Instances.Observe(r.key(s, name)); reported.isRecent(s.now) {
			keep[name] = true // a broken stream may reconnect shortly
			if reported.isLive(s.now) {
				s.liveWithoutPod[name], s.observations[name] = true, reported
			}
		}
	}
	if err := r.trackReadReplicas(s, keep); err != nil {
		return err
	}
	r.Instances.Forget(s.cluster.Namespace, s.cluster.Name, keep)
	return nil
}

func (r *Reconciler) key(s *scope, instance string) instances.Key {
	return instances.Key{Namespace: s.cluster.Namespace, Cluster: s.cluster.Name, Instance: instance}
}
