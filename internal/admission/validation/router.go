// SPDX-License-Identifier: Apache-2.0

package validation

import (
	"strings"
	"unicode"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

const (
	messageRouterMaxReplicas = "maxReplicas may not be less than replicas (default 2), which is the autoscaler's minimum"
	messageRouterTarget      = "targetCPU has no effect without an autoscaler: set maxReplicas, or remove targetCPU"
	messageRouterImage       = "image may not contain white space"
	messageRouterMemory      = "the router needs at least 32Mi of memory; with a lower limit it would be OOM-killed"
	messageRouterCPU         = "the autoscaler measures CPU use against the request, which must be greater than zero"
	messageRouterClaims      = "router pods have no resource claims; remove the field"
)

// validateRouter is not part of Validate, because a mistake in spec.router must not stop the operator from updating the
// instances.
func validateRouter(router *mysqlv1.RouterSpec, path *field.Path) field.ErrorList {
	if router == nil {
		return nil
	}
	errs := validateRouterResources(router, path.Child("resources"))
	switch most := router.MaxReplicas; {
	case most == nil && router.TargetCPU != nil:
		errs = append(errs, field.Invalid(path.Child("targetCPU"), *router.TargetCPU, messageRouterTarget))
	case most != nil && *most < ptr.Deref(router.Replicas, mysqlv1.DefaultRouterReplicas):
		errs = append(errs, field.Invalid(path.Child("maxReplicas"), *most, messageRouterMaxReplicas))
	}
	if strings.ContainsFunc(router.Image, unicode.IsSpace) {
		errs = append(errs, field.Invalid(path.Child("image"), router.Image, messageRouterImage))
	}
	return errs
}

func validateRouterResources(router *mysqlv1.RouterSpec, path *field.Path) field.ErrorList {
	errs := validateRequirements(&router.Resources, path)
	if memory, ok := router.Resources.Limits[corev1.ResourceMemory]; ok && memory.Cmp(resource.MustParse("32Mi")) < 0 {
		errs = append(errs, field.Invalid(path.Child("limits").Key(string(corev1.ResourceMemory)), memory.String(), messageRouterMemory))
	}
	if cpu, ok := router.Resources.Requests[corev1.ResourceCPU]; ok && cpu.IsZero() && router.MaxReplicas != nil {
		errs = append(errs, field.Invalid(path.Child("requests").Key(string(corev1.ResourceCPU)), cpu.String(), messageRouterCPU))
	}
	if len(router.Resources.Claims) > 0 {
		errs = append(errs, field.Forbidden(path.Child("claims"), messageRouterClaims))
	}
	return errs
}

func warnOfRouterImage(router *mysqlv1.RouterSpec) string {
	if router == nil || router.Image == "" {
		return ""
	}
	return "spec.router.image: it is ignored, because the router runs from the operator's image; remove the field"
}
