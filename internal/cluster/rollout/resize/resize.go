// SPDX-License-Identifier: Apache-2.0

package resize

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Timeout is how long the kubelet may defer or fail a resize before the pod is restarted instead.
const Timeout = time.Minute

// resizable returns the resources that Kubernetes can change in place.
func resizable() []corev1.ResourceName {
	return []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory}
}

// Possible reports whether a pod can go from one spec.resources to another in place.
func Possible(pod *corev1.Pod, from, to corev1.ResourceRequirements) bool {
	current, target := Requested(pod), Target(pod, to)
	return actual(pod) != nil && // Kubernetes reports this only if it supports resizing
		equality.Semantic.DeepEqual(shape(from), shape(to)) &&
		isGuaranteed(current) == isGuaranteed(target)
}

// shape returns the requirements without the amounts of CPU and memory. Kubernetes cannot remove a request or a limit
// in place, so adding one could not be rolled back.
func shape(r corev1.ResourceRequirements) corev1.ResourceRequirements {
	out := *r.DeepCopy()
	for _, list := range []corev1.ResourceList{out.Limits, out.Requests} {
		for _, name := range resizable() {
			if amount, found := list[name]; found {
				amount.Set(0)
				list[name] = amount
			}
		}
	}
	return out
}

func isGuaranteed(r corev1.ResourceRequirements) bool {
	return !slices.ContainsFunc(resizable(), func(name corev1.ResourceName) bool {
		limit := r.Limits[name]
		return limit.IsZero() || !limit.Equal(r.Requests[name])
	})
}

// Requested returns the resources in the spec of a pod's mysql container.
func Requested(pod *corev1.Pod) corev1.ResourceRequirements {
	for _, c := range pod.Spec.Containers {
		if c.Name == naming.ContainerMySQL {
			return c.Resources
		}
	}
	return corev1.ResourceRequirements{}
}

// actual returns the resources that the kubelet has given the mysql container, or nil.
func actual(pod *corev1.Pod) *corev1.ResourceRequirements {
	for _, c := range pod.Status.ContainerStatuses {
		if c.Name == naming.ContainerMySQL {
			return c.Resources
		}
	}
	return nil
}

// Target returns the resources that the mysql container has with a spec.resources. As in a new pod, a missing request
// equals the limit, and what a LimitRange has added stays.
func Target(pod *corev1.Pod, spec corev1.ResourceRequirements) corev1.ResourceRequirements {
	current := Requested(pod)
	out := corev1.ResourceRequirements{Limits: corev1.ResourceList{}, Requests: corev1.ResourceList{}, Claims: current.Claims}
	maps.Copy(out.Limits, current.Limits)
	maps.Copy(out.Requests, current.Requests)
	for _, name := range resizable() {
		if limit, found := spec.Limits[name]; found {
			out.Limits[name], out.Requests[name] = limit, limit
		}
		if request, found := spec.Requests[name]; found {
			out.Requests[name] = request
		}
	}
	return out
}

// Memory returns the bytes that mysqld is sized for: the limit, or else the request, or else 0.
func Memory(r corev1.ResourceRequirements) int64 {
	return cmp.Or(r.Limits.Memory().Value(), r.Requests.Memory().Value())
}

// Action is what to do with the pod next.
type Action int

const (
	// ActionNone means that the container has the target resources.
	ActionNone Action = iota
	// ActionPatch means that the target must be written to the pod's resize subresource.
	ActionPatch
	// ActionWait means that the kubelet has not finished.
	ActionWait
	// ActionRestart means that the resize will not happen.
	ActionRestart
)

// Step is the next step of a resize.
type Step struct {
	Action Action
	// ServerFirst is true if mysqld must be sized for the target before the action, and false if that comes after
	// ActionNone.
	ServerFirst bool
	// Message explains ActionWait and ActionRestart.
	Message string
}

// Next returns the next step toward a result of Target.
func Next(pod *corev1.Pod, target corev1.ResourceRequirements, now time.Time) Step {
	return NextWithin(pod, target, now, Timeout)
}

// NextWithin is Next with another limit on how long the kubelet may defer or fail the resize.
func NextWithin(pod *corev1.Pod, target corev1.ResourceRequirements, now time.Time, timeout time.Duration) Step {
	has := actual(pod)
	switch {
	case has == nil:
		return Step{Action: ActionRestart, Message: "Kubernetes does not report the resources of the container"}
	case !sameAmounts(Requested(pod), target):
		return Step{Action: ActionPatch, ServerFirst: Memory(target) < Memory(*has)}
	case sameAmounts(*has, target):
		return Step{}
	}
	return awaitKubelet(pod, now, timeout)
}

func sameAmounts(a, b corev1.ResourceRequirements) bool {
	return !slices.ContainsFunc(resizable(), func(name corev1.ResourceName) bool {
		return !a.Limits[name].Equal(b.Limits[name]) || !a.Requests[name].Equal(b.Requests[name])
	})
}

func awaitKubelet(pod *corev1.Pod, now time.Time, timeout time.Duration) Step {
	for _, c := range pod.Status.Conditions {
		isResize := c.Type == corev1.PodResizePending || c.Type == corev1.PodResizeInProgress
		if !isResize || c.ObservedGeneration != 0 && c.ObservedGeneration < pod.Generation {
			continue
		}
		step := Step{Action: ActionWait, Message: "the kubelet is resizing the pod"}
		if c.Reason != "" {
			step.Message = fmt.Sprintf("the kubelet cannot resize the pod (%s): %s", c.Reason, c.Message)
		}
		if c.Reason == corev1.PodReasonInfeasible || now.Sub(c.LastTransitionTime.Time) > timeout {
			step.Action = ActionRestart
		}
		return step
	}
	return Step{Action: ActionWait, Message: "waiting for the kubelet to resize the pod"}
}
