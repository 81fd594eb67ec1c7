// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// TrimNode reduces a Node to the fields that the cache needs. A Node's status lists all its images and changes often.
func TrimNode(object any) (any, error) {
	node, ok := object.(*corev1.Node)
	if !ok {
		return object, nil // the cache also passes tombstones of deleted nodes
	}
	return &corev1.Node{
		TypeMeta: node.TypeMeta,
		Name:     node.Name, UID: node.UID, ResourceVersion: node.ResourceVersion,
		Spec: corev1.NodeSpec{Unschedulable: node.Spec.Unschedulable, Taints: node.Spec.Taints},
	}, nil
}

// nodeChanged passes the node events that change its state.
func nodeChanged() predicate.Predicate {
	of := func(object client.Object) kube.NodeState {
		if node, ok := object.(*corev1.Node); ok {
			return kube.StateOfNode(node)
		}
		return kube.NodeState{}
	}
	return predicate.Funcs{
		CreateFunc:  func(e event.CreateEvent) bool { return of(e.Object) != kube.NodeState{} },
		UpdateFunc:  func(e event.UpdateEvent) bool { return of(e.ObjectOld) != of(e.ObjectNew) },
		DeleteFunc:  func(e event.DeleteEvent) bool { return of(e.Object) != kube.NodeState{} },
		GenericFunc: func(event.GenericEvent) bool { return false },
	}
}

// toClustersOn maps a node to the clusters that have a pod on it.
func (r *Reconciler) toClustersOn() handler.EventHandler {
	return handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, node client.Object) []reconcile.Request {
		list := &corev1.PodList{}
		if err := r.Client.List(ctx, list, client.HasLabels{naming.LabelCluster}, client.UnsafeDisableDeepCopy); err != nil {
			return nil // the cache has stopped, so the operator is shutting down
		}
		var out []reconcile.Request
		for i := range list.Items {
			if pod := &list.Items[i]; pod.Spec.NodeName == node.GetName() {
				out = append(out, reconcile.Request{
					Namespace: pod.Namespace, Name: pod.Labels[naming.LabelCluster],
				})
			}
		}
		return out
	})
}

// +kubebuilder:rbac:groups="",resources=nodes,verbs=list;watch

// observeNodes reads the state of the nodes on which instances run or last ran.
func (r *Reconciler) observeNodes(ctx context.Context, s *scope) error {
	s.nodes = map[string]kube.NodeState{}
	var failed error
	for _, instance := range s.names() {
		name := s.nodeOf(instance)
		if _, known := s.nodes[name]; known || name == "" {
			continue
		}
		state, err := kube.NodeStateOf(ctx, r.Client, name)
		s.nodes[name], failed = state, errors.Join(failed, err)
	}
	if readRequest(s.cluster).AcceptDataLoss {
		failed = errors.Join(failed, r.findPartitionedNode(ctx, s))
	}
	return failed
}

// findPartitionedNode looks for an unreachable node on which mysqld may still be running. It checks all nodes, because
// a force-deleted pod leaves no record of where it ran.
func (r *Reconciler) findPartitionedNode(ctx context.Context, s *scope) error {
	list := &corev1.NodeList{}
	if err := r.Client.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("list nodes: %w", err)
	}
	all := maps.Clone(s.nodes)
	for i := range list.Items {
		all[list.Items[i].Name] = kube.StateOfNode(&list.Items[i])
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if all[name].Unreachable && !all[name].OutOfService {
			s.partitionedNode = name
			return nil
		}
	}
	return nil
}

// nodeOf returns the node of an instance. If the instance has no scheduled pod, it returns the node on which it last
// ran, because mysqld may still be running there.
func (s *scope) nodeOf(instance string) string {
	if pod := s.pods[instance]; pod != nil && pod.Spec.NodeName != "" {
		return pod.Spec.NodeName
	}
	return storedStatus(s, instance).Node
}
