// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/ptr"
)

// SecureAddedContainers gives the containers from podTemplate.spec the settings that the restricted Pod Security
// Standard requires, unless they set them or need privileges. existing holds the cluster's current pods and pod
// template. A container that runs there without a setting does not get it, because it may depend on a setuid program or
// a capability (ADR 0042).
func SecureAddedContainers(pod *corev1ac.PodSpecApplyConfiguration, existing []*corev1.PodSpec) {
	for _, list := range [][]corev1ac.ContainerApplyConfiguration{pod.InitContainers, pod.Containers} {
		for i := range list {
			if c := &list[i]; !needsPrivileges(c.SecurityContext) {
				secure(c, securityContexts(existing, containerName(*c)))
			}
		}
	}
}

// needsPrivileges reports whether a container asks for root or for privileges. The API server rejects
// allowPrivilegeEscalation: false together with privileged or CAP_SYS_ADMIN.
func needsPrivileges(s *corev1ac.SecurityContextApplyConfiguration) bool {
	if s == nil {
		return false
	}
	if ptr.Deref(s.Privileged, false) || ptr.Deref(s.RunAsUser, userID) == 0 || !ptr.Deref(s.RunAsNonRoot, true) {
		return true
	}
	return s.Capabilities != nil && slices.ContainsFunc(s.Capabilities.Add, func(c corev1.Capability) bool {
		return c != "NET_BIND_SERVICE" // the only one that the restricted standard allows
	})
}

func secure(c *corev1ac.ContainerApplyConfiguration, existing []corev1.SecurityContext) {
	s := ptr.Deref(c.SecurityContext, corev1ac.SecurityContextApplyConfiguration{})
	mayEscalate := slices.ContainsFunc(existing, func(e corev1.SecurityContext) bool { return e.AllowPrivilegeEscalation == nil })
	if s.AllowPrivilegeEscalation == nil && !mayEscalate {
		c.SecurityContext = s.WithAllowPrivilegeEscalation(false)
	}
	capabilities := ptr.Deref(s.Capabilities, corev1ac.CapabilitiesApplyConfiguration{})
	dropsNone := slices.ContainsFunc(existing, func(e corev1.SecurityContext) bool {
		return e.Capabilities == nil || len(e.Capabilities.Drop) == 0
	})
	if len(capabilities.Drop) == 0 && !dropsNone {
		c.SecurityContext = s.WithCapabilities(capabilities.WithDrop("ALL"))
	}
}

// securityContexts returns the security context of each container with that name.
func securityContexts(pods []*corev1.PodSpec, name string) []corev1.SecurityContext {
	var out []corev1.SecurityContext
	for _, pod := range pods {
		for _, c := range slices.Concat(pod.InitContainers, pod.Containers) {
			if c.Name == name {
				out = append(out, ptr.Deref(c.SecurityContext, corev1.SecurityContext{}))
			}
		}
	}
	return out
}
