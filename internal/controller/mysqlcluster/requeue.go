// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"

	"github.com/go-logr/logr"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/keelson-dev/mysql-operator/internal/kube"
)

// requeue converts an outcome to a controller-runtime result. After an error, controller-runtime would use only its
// rate limiter and ignore a requeue that is due earlier.
func (r *Reconciler) requeue(ctx context.Context, request ctrl.Request, out kube.Outcome) (ctrl.Result, error) {
	result, err := out.Result()
	if due := out.Due(); due > 0 {
		retry := r.Retries.When(request)
		if retry < due { // later failures are reported only in the conditions
			logr.FromContextOrDiscard(ctx).Error(err, "Reconcile failed; retrying")
		}
		result, err = ctrl.Result{RequeueAfter: kube.Jitter(min(retry, due))}, nil
	} else {
		r.Retries.Forget(request)
	}
	// Clusters from the initial list get a low queue priority, and would keep it across their own requeues.
	result.Priority = new(r.triage.priority(request.NamespacedName))
	return result, err
}
