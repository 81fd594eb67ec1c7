// SPDX-License-Identifier: Apache-2.0

package taskpod

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// passedDeadline is an activeDeadlineSeconds at which the kubelet stops a pod at once. Unlike a deletion, this keeps
// the pod's log and the task's result.
const passedDeadline int64 = 1

// outlivesTask reports whether an injected container keeps a pod running after its task has exited. The pod may be nil.
func outlivesTask(pod *corev1.Pod) bool {
	return taskState(pod).Terminated != nil &&
		slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool { return c.State.Terminated == nil })
}

func sidecarsStopped(pod *corev1.Pod) bool {
	return ptr.Deref(pod.Spec.ActiveDeadlineSeconds, 0) == passedDeadline
}

// stopSidecars ends the pod of a finished task. Otherwise its Job would stay active, and keep its volumes forever.
func (r Runner) stopSidecars(ctx context.Context, pod *corev1.Pod) error {
	if !outlivesTask(pod) || sidecarsStopped(pod) {
		return nil
	}
	stopped := pod.DeepCopy()
	stopped.Spec.ActiveDeadlineSeconds = new(passedDeadline)
	// The cache does not select this pod, so reads of other pods must not wait for it to show this write.
	err := r.Client.Patch(ctx, stopped, client.MergeFrom(pod), client.FieldOwner(naming.OwnerBackup), client.DisableReadYourWritesConsistency)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("stop the sidecars of pod %s: %w", pod.Name, err)
	}
	return nil
}
