// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"slices"
	"time"

	"github.com/go-logr/logr"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/events"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// +kubebuilder:rbac:groups="",resources=pods,verbs=delete;get;list;watch

// reconcilePods starts pods anew that cannot start and have an older template, or a node that starts nothing, one at a time: it is how a
// corrected spec heals them. All others keep what they run with until they are restarted
// (condition UpToDate, RestartPending); a later release restarts them in order.
func (r *Reconciler) reconcilePods(ctx context.Context, s *scope) kube.Outcome {
	name := podToReplace(s)
	if name == "" {
		return kube.Done()
	}
	pod := s.pods[name]
	logr.FromContextOrDiscard(ctx).Info("Replacing pod", naming.LogInstance, name)
	deleted, err := kube.DeleteExact(ctx, r.Client, pod)
	if err != nil {
		return kube.Retry(err)
	}
	if deleted {
		s.found.events = append(s.found.events, events.PodReplaced(name, whyReplaced(s, pod)))
	}
	return kube.Wait(kube.ImageInterval, mysqlv1.ReasonRestartPending)
}

// stuckAfter is how long a pod may take to go after the end of its grace period. One whose node is dead never goes, and kept the others from being healed by a
// spec that was put right.
const stuckAfter = time.Minute

// podToReplace returns the pod to start anew, or "". While one goes, no other does (I6); its going wakes us.
func podToReplace(s *scope) string {
	if !s.mayChange() {
		return ""
	}
	for _, pod := range s.pods {
		if at := pod.DeletionTimestamp; at != nil && s.now.Before(at.Add(stuckAfter)) {
			return ""
		}
	}
	for _, name := range s.names() {
		// All three could not start, and each was made anew without its volume. A person decides whether the others have the data.
		if s.ha().Bootstrapped && s.hasTerminatingPVC(name) {
			continue
		}
		if pod := s.pods[name]; pod != nil && helpsToReplace(s, pod) {
			return name
		}
	}
	return ""
}

func helpsToReplace(s *scope, pod *corev1.Pod) bool {
	return isOutdated(s.set, pod) && cannotStart(s, pod) || isStranded(s, pod)
}

// whyReplaced is empty for one that merely does not get on.
func whyReplaced(s *scope, pod *corev1.Pod) string {
	if why := podFailure(pod).Message; why != "" || !isStranded(s, pod) {
		return why
	}
	return "its node is not ready"
}

// cannotStart tells whether a pod does not serve, and will not by itself.
func cannotStart(s *scope, pod *corev1.Pod) bool {
	switch {
	case isReady(pod) || pod.DeletionTimestamp != nil:
		return false
	case pod.Labels[naming.LabelRole] != "": // it was Ready once, and that stays
		return failsForGood(s, pod)
	case reportingFailure(pod).Message != "":
		return true
	}
	return !s.observations[pod.Name].Snapshot.GetReady() && !progresses(s, pod)
}

// isStranded tells that a pod on a node that starts nothing is of no use there. Kubernetes would delete all pods of such nodes, also those that serve, and so they
// stay (resources.tolerations); but one that is down, or that nobody hears and nobody counts, would be so until somebody mended the node.
func isStranded(s *scope, pod *corev1.Pod) bool {
	since := s.nodes[pod.Spec.NodeName].unreadySince
	if since.IsZero() || s.now.Sub(since) < failsAfter || pod.DeletionTimestamp != nil || isReserve(s, pod) {
		return false
	}
	if runsMySQL(pod) {
		return !isMember(s.ha().InSync, pod.Name, nil) && s.now.Sub(s.lastContact(pod.Name)) >= failsAfter
	}
	return isDown(s, pod)
}

// isReserve tells that a pod may have to take over from a primary that is not heard. Its last container was killed, and could not sync the volume: in a new pod the last
// copy would be in doubt, and nobody could lead any more (ADR 0032). One that never had a container changes nothing.
func isReserve(s *scope, pod *corev1.Pod) bool {
	primary := s.ha().Primary
	ran := slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		return c.Name == naming.ContainerMySQL && (c.State.Waiting == nil || c.RestartCount > 0 || c.LastTerminationState.Terminated != nil)
	})
	return ran && primary != "" && pod.Name != primary && !s.observations[primary].isRecent(s.now)
}

// isDown tells that a pod has not been Ready for long.
func isDown(s *scope, pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodReady && c.Status != corev1.ConditionTrue && s.now.Sub(c.LastTransitionTime.Time) >= failsAfter
	})
}

// failsAfter is how long a pod that was Ready once may fail: its container comes back by itself after most accidents.
const failsAfter = 5 * time.Minute

// failsForGood tells that a pod which was Ready once has failed for long, and that nobody fails with the present template. A crash at night would apply a change that waits for
// somebody to watch it, to one instance after the other.
func failsForGood(s *scope, pod *corev1.Pod) bool {
	for _, other := range s.pods {
		if !isOutdated(s.set, other) && reportingFailure(other).Message != "" {
			return false
		}
	}
	return reportingFailure(pod).Message != "" && isDown(s, pod)
}

// unheardFor is how long an instance that runs may be silent before its pod is taken for one that only a new template helps.
const unheardFor = time.Minute

// progresses tells that an instance gets on with what would begin anew in another pod: a clone may take hours, and so may recovery. One that
// runs and is not heard may be at it as well: an operator that was just upgraded finds all pods outdated, and has heard none yet.
func progresses(s *scope, pod *corev1.Pod) bool {
	reported := s.observations[pod.Name]
	if !reported.isRecent(s.now) {
		return pod.Status.Phase == corev1.PodRunning && s.now.Sub(s.lastContact(pod.Name)) < unheardFor
	}
	return slices.Contains([]wire.State{
		wire.State_STATE_INITIALIZING, wire.State_STATE_CLONING, wire.State_STATE_STARTING, wire.State_STATE_RUNNING,
	}, reported.Snapshot.GetState())
}

// isStatusCurrent tells whether the StatefulSet controller has looked at the newest template.
func isStatusCurrent(set *appsv1.StatefulSet) bool {
	return set != nil && set.DeletionTimestamp == nil &&
		set.Status.ObservedGeneration == set.Generation && set.Status.UpdateRevision != ""
}

// isOutdated tells whether a pod was made from an older template than the StatefulSet's present one. While the
// StatefulSet controller has not looked at the newest spec, nobody can tell, and nothing is outdated.
func isOutdated(set *appsv1.StatefulSet, pod *corev1.Pod) bool {
	if !isStatusCurrent(set) {
		return false
	}
	return pod.Labels[appsv1.ControllerRevisionHashLabelKey] != set.Status.UpdateRevision
}
