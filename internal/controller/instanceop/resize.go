// SPDX-License-Identifier: Apache-2.0

package instanceop

import (
	"context"
	"fmt"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/resize"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// +kubebuilder:rbac:groups="",resources=pods/resize,verbs=patch

// Resize changes the resources of a pod's mysql container without a restart.
type Resize struct {
	Client client.Client
	// Owner is the field manager of the write.
	Owner  string
	Pod    *corev1.Pod
	Target corev1.ResourceRequirements
	// SizeServer sends mysqld its settings for Target.
	SizeServer func(context.Context) (rollout.OnlineResult, error)
}

// Take performs a step. The limit rises before the buffer pool, and falls after it.
func (r Resize) Take(ctx context.Context, step resize.Step) (rollout.OnlineResult, error) {
	switch step.Action {
	case resize.ActionNone:
		return r.SizeServer(ctx)
	case resize.ActionWait:
		return rollout.OnlineResult{Message: step.Message}, nil
	case resize.ActionRestart:
		return rollout.OnlineResult{State: rollout.OnlineNeedsRestart, Message: step.Message}, nil
	case resize.ActionPatch:
	}
	if step.ServerFirst {
		// Without the dry run, the buffer pool would shrink for a resize that Kubernetes then refuses.
		result, err := r.patch(ctx, client.DryRunAll)
		if err != nil || result.State != rollout.OnlineInProgress {
			return result, err
		}
		if result, err = r.SizeServer(ctx); err != nil || result.State != rollout.OnlineDone {
			return result, err
		}
	}
	logr.FromContextOrDiscard(ctx).Info("Resizing pod", naming.LogInstance, r.Pod.Name)
	return r.patch(ctx)
}

// patch fails with a conflict if the pod has changed since it was read. Without that, a rollout and the autopilot could
// overwrite each other's size.
func (r Resize) patch(ctx context.Context, options ...client.SubResourcePatchOption) (rollout.OnlineResult, error) {
	resized := r.Pod.DeepCopy()
	for i := range resized.Spec.Containers {
		if c := &resized.Spec.Containers[i]; c.Name == naming.ContainerMySQL {
			c.Resources = r.Target
		}
	}
	patch := client.StrategicMergeFrom(r.Pod, client.MergeFromWithOptimisticLock{})
	err := r.Client.SubResource("resize").Patch(ctx, resized, patch, append(options, client.FieldOwner(r.Owner))...)
	switch {
	case err == nil:
		return rollout.OnlineResult{Message: "resizing the pod"}, nil
	case apierrors.IsInvalid(err), apierrors.IsForbidden(err), apierrors.IsNotFound(err), apierrors.IsBadRequest(err):
		return rollout.OnlineResult{State: rollout.OnlineNeedsRestart, Message: "Kubernetes refused to resize the pod: " + err.Error()}, nil
	}
	return rollout.OnlineResult{}, fmt.Errorf("resize pod: %w", err)
}
