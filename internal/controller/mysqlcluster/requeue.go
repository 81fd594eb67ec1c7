// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"

	"github.com/go-logr/logr"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/keelson-dev/mysql-operator/internal/kube"
)

// again tells controller-runtime when to come back. After an error it would do so by its rate limiter alone, and forget what waits.
func (r *Reconciler) requeue(ctx context.Context, request ctrl.Request, out kube.Outcome) (ctrl.Result, error) {
	result, err := out.Result()
	if due := out.Due(); due > 0 {
		retry := r.Retries.When(request)
		if retry < due { // later the conditions tell of it
			logr.FromContextOrDiscard(ctx).Error(err, "Trying again")
		}
		result, err = ctrl.Result{RequeueAfter: kube.Jitter(min(retry, due))}, nil
	} else {
		r.Retries.Forget(request)
	}
	// Clusters that were there when the operator began come after all others, and would stay there by their own timers.
	result.Priority = new(0)
	return result, err
}
