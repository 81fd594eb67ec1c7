// SPDX-License-Identifier: Apache-2.0

package taskpod

import (
	"context"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// +kubebuilder:rbac:groups=batch,resources=jobs,verbs=create;delete;get;list;watch

// DeleteJob deletes a Job and its pod. Without an explicit propagation policy, the API server would leave the pod
// running.
func DeleteJob(ctx context.Context, c client.Writer, job *batchv1.Job) error {
	err := c.Delete(ctx, job, client.PropagationPolicy(metav1.DeletePropagationBackground))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete Job %s: %w", job.Name, err)
	}
	return nil
}
