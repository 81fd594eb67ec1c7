// SPDX-License-Identifier: Apache-2.0

package resize

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Amount returns a quantity in millicores or bytes.
func Amount(name corev1.ResourceName, q resource.Quantity) int64 {
	if name == corev1.ResourceCPU {
		return q.MilliValue()
	}
	return q.Value()
}

// Size returns the amount of a resource's limit, or else of its request, or else 0.
func Size(r corev1.ResourceRequirements, name corev1.ResourceName) int64 {
	return cmp.Or(Amount(name, r.Limits[name]), Amount(name, r.Requests[name]))
}

// Scale returns requirements in which a resource has a larger Size. The request keeps its ratio to the limit, because
// Kubernetes refuses a resize that changes the QoS class.
func Scale(r corev1.ResourceRequirements, name corev1.ResourceName, size int64) corev1.ResourceRequirements {
	const miB = 1 << 20
	out, from := *r.DeepCopy(), Size(r, name)
	for _, list := range []corev1.ResourceList{out.Limits, out.Requests} {
		amount := Amount(name, list[name])
		if amount == 0 {
			continue
		}
		scaled := size
		if amount != from {
			scaled = int64(float64(amount) * float64(size) / float64(from))
			if name == corev1.ResourceMemory {
				scaled = max(scaled/miB*miB, amount)
			}
		}
		if name == corev1.ResourceCPU {
			list[name] = *resource.NewMilliQuantity(scaled, resource.DecimalSI)
		} else {
			list[name] = *resource.NewQuantity(scaled, resource.BinarySI)
		}
	}
	return out
}

// UpdateTarget is Target for a rollout. It also returns the memory to size mysqld for, or 0 to keep it. A pod that the
// autopilot has changed keeps its amount of each resource that is the same in spec and all earlier specs. Otherwise an
// edit of the CPU would shrink its memory.
func UpdateTarget(pod *corev1.Pod, spec corev1.ResourceRequirements, earlier ...corev1.ResourceRequirements) (target corev1.ResourceRequirements, memory int64) {
	if pod.Annotations[naming.AnnotationAutopilot] == "" {
		target = Target(pod, spec)
		return target, Memory(target)
	}
	edited := *spec.DeepCopy()
	for _, name := range resizable() {
		if !slices.ContainsFunc(earlier, func(r corev1.ResourceRequirements) bool {
			return !r.Limits[name].Equal(spec.Limits[name]) || !r.Requests[name].Equal(spec.Requests[name])
		}) {
			delete(edited.Limits, name)
			delete(edited.Requests, name)
		}
	}
	target = Target(pod, edited)
	if Memory(edited) == 0 {
		return target, 0
	}
	return target, Memory(target)
}
