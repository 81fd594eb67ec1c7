// SPDX-License-Identifier: Apache-2.0

package validation

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation/field"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

const (
	messageRouterMemory = "HAProxy needs at least 32Mi of memory; with a lower limit it would be OOM-killed"
	messageRouterCPU    = "the autoscaler measures CPU use against the request, which must be greater than zero"
)

// validateRouter checks what the CRD's rules cannot. It is not part of Validate, because a mistake in spec.router must
// not stop the operator from updating the instances.
func validateRouter(router *mysqlv1.RouterSpec, path *field.Path) field.ErrorList {
	if router == nil {
		return nil
	}
	path = path.Child("resources")
	errs := validateRequirements(&router.Resources, path)
	if memory, ok := router.Resources.Limits[corev1.ResourceMemory]; ok && memory.Cmp(resource.MustParse("32Mi")) < 0 {
		errs = append(errs, field.Invalid(path.Child("limits").Key(string(corev1.ResourceMemory)), memory.String(), messageRouterMemory))
	}
	if cpu, ok := router.Resources.Requests[corev1.ResourceCPU]; ok && cpu.IsZero() && router.MaxReplicas != nil {
		errs = append(errs, field.Invalid(path.Child("requests").Key(string(corev1.ResourceCPU)), cpu.String(), messageRouterCPU))
	}
	return errs
}
