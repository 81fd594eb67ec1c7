// SPDX-License-Identifier: Apache-2.0

package taskpod

import (
	"context"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
)

// followVersion restarts a Job that has found its target to be of another MySQL series. As with a snapshot, only the
// Job can find that out, and callers see one task.
func (r Runner) followVersion(ctx context.Context, old *batchv1.Job, o Observation, images backuppod.Images) (Observation, error) {
	job, invalid := images.Restarted(old, o.Status.NeedsVersion)
	if invalid != nil {
		return Failed("%v", invalid), nil
	} else if job == nil {
		return o, nil
	}
	if err := DeleteJob(ctx, r.Client, old); err != nil {
		return Observation{}, err
	}
	return r.create(ctx, job)
}
