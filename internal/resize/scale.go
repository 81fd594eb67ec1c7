// SPDX-License-Identifier: Apache-2.0

package resize

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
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
