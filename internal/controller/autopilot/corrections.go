// SPDX-License-Identifier: Apache-2.0

package autopilot

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// correct sends each pod whose manager has harmful defaults the settings that it already has, because every request
// includes the corrections. It is done here, so that no request undoes a value that the autopilot has applied. It
// reports whether a pod is still applying them.
func (r *Reconciler) correct(ctx context.Context, s *scope) (applying bool, err error) {
	for _, i := range s.instances {
		current, due := s.uncorrected(i)
		if !due {
			continue
		}
		result, err := r.applySettings(ctx, s, i, current, 0)
		if err != nil {
			return false, err
		}
		log := ctrl.LoggerFrom(ctx).WithValues(naming.LogInstance, i.pod.Name)
		if result.State == rollout.OnlineInProgress {
			applying = true
			continue
		}
		if result.State != rollout.OnlineDone {
			log.Info("Failed to correct the defaults of a running instance; restart it", naming.LogReason, result.Message)
			continue
		}
		// The patch fails if a rollout has changed the pod meanwhile, and the next request then has the new revision.
		before := i.pod.DeepCopy()
		metav1.SetMetaDataAnnotation(&i.pod.ObjectMeta, naming.AnnotationCorrected, current.Name)
		if err := kube.PatchExact(ctx, r.Client, before, i.pod, naming.OwnerAutopilot); err != nil {
			return false, err
		}
		log.Info("Corrected the defaults of a running instance")
	}
	return applying, nil
}

// uncorrected returns the revision of a pod, and whether the pod needs the corrections and nothing else is changing it.
// The revision is not the goal while an update waits for the user or for its window.
func (s *scope) uncorrected(i *instance) (revision.Revision, bool) {
	name := i.pod.Annotations[naming.AnnotationRevision]
	if !i.running() || !mycnf.NeedsCorrections(i.observed.Snapshot.GetManagerVersion()) || i.pod.Annotations[naming.AnnotationCorrected] == name ||
		i.pod.Annotations[naming.AnnotationApplying] != "" || s.changing || s.mustWait(operation.Resize) {
		return revision.Revision{}, false
	}
	if name == s.goal.Name {
		return s.goal, true
	}
	return revision.Stored(s.cluster, name)
}
