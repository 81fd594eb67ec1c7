// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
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

// listOptions returns the options for listing the cluster's pods or PVCs.
func (s *scope) listOptions() []client.ListOption {
	if s.readOnly {
		return []client.ListOption{client.UnsafeDisableDeepCopy, client.DisableReadYourWritesConsistency}
	}
	return nil
}

func (r *Reconciler) observePods(ctx context.Context, s *scope) (err error) {
	s.pods, s.readPods, err = clusterstate.ListPods(ctx, r.Client, s.cluster, s.listOptions()...)
	return err
}

func (r *Reconciler) observeClaims(ctx context.Context, s *scope) (err error) {
	s.claims, s.readClaims, err = clusterstate.ListClaims(ctx, r.Client, s.cluster, s.listOptions()...)
	return err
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
			s.observations[name] = r.Instances.Observe(s.state().Key(name))
		} else if reported := r.Instances.Observe(s.state().Key(name)); reported.IsRecent(s.now) {
			keep[name] = true // a broken stream may reconnect shortly
			if reported.IsLive(s.now) {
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
