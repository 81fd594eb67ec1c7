// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// drainTaints returns the taints of a node that is about to be drained. `kubectl drain` cordons the node first; node
// autoscalers only taint it and evict immediately.
func drainTaints() []string {
	return []string{
		corev1.TaintNodeUnschedulable, "ToBeDeletedByClusterAutoscaler", "karpenter.sh/disrupted", "karpenter.sh/disruption",
	}
}

// NodeState is the part of a node's state that affects instances. The zero value is a healthy node.
type NodeState struct {
	// Leaving is true if the node is cordoned or about to be drained.
	Leaving bool
	// OutOfService is true if the node has been declared shut down, so its volumes may be attached elsewhere.
	OutOfService bool
	// Unreachable is true if Kubernetes cannot reach the node, or the Node was deleted. Its pods may still be running.
	Unreachable bool
	// UnreadySince is when the node became reachable but NotReady: its network or container runtime is not working, so it
	// starts no containers. Nodes pass through this state briefly after a power failure.
	UnreadySince time.Time
}

// StateOfNode returns the state of a node.
func StateOfNode(node *corev1.Node) NodeState {
	state := NodeState{Leaving: node.Spec.Unschedulable}
	for _, t := range node.Spec.Taints {
		state.Leaving = state.Leaving || slices.Contains(drainTaints(), t.Key)
		state.OutOfService = state.OutOfService || t.Key == corev1.TaintNodeOutOfService
		state.Unreachable = state.Unreachable || t.Key == corev1.TaintNodeUnreachable
		if t.Key == corev1.TaintNodeNotReady && t.TimeAdded != nil {
			state.UnreadySince = t.TimeAdded.Time
		}
	}
	return state
}

// NodeStateOf reads the state of a node from the cache. An empty name, as of an unscheduled pod, has the zero state.
func NodeStateOf(ctx context.Context, cache client.Reader, name string) (NodeState, error) {
	if name == "" {
		return NodeState{}, nil
	}
	node := &corev1.Node{}
	switch err := cache.Get(ctx, client.ObjectKey{Name: name}, node); {
	case apierrors.IsNotFound(err):
		return NodeState{Unreachable: true}, nil
	case err != nil:
		return NodeState{}, fmt.Errorf("get node %s: %w", name, err)
	}
	return StateOfNode(node), nil
}
