// SPDX-License-Identifier: Apache-2.0

package naming

import (
	"slices"
	"strings"
)

// Annotations that list, separated by commas, the keys that an object has from spec.inheritedMetadata. Without them, a
// key that was removed from the spec could not be distinguished from one that a user set on the object.
const (
	AnnotationInheritedLabels      = Group + "/inherited-labels"
	AnnotationInheritedAnnotations = Group + "/inherited-annotations"
)

// IsOperatorKey reports whether a label or annotation key has the operator's prefix.
func IsOperatorKey(key string) bool { return strings.HasPrefix(key, Group+"/") }

// IsOperatorLabel reports whether a label key is reserved for the operator.
func IsOperatorLabel(key string) bool {
	return IsOperatorKey(key) || slices.Contains([]string{LabelAppName, LabelAppComponent, LabelAppManagedBy}, key)
}

// IsControllerLabel reports whether the StatefulSet, Deployment or Job controller sets a label on its pods. The -rw
// Service selects the primary by one of them.
func IsControllerLabel(key string) bool {
	return strings.HasPrefix(key, "batch.kubernetes.io/") || slices.Contains([]string{
		"statefulset.kubernetes.io/pod-name", "apps.kubernetes.io/pod-index", "controller-revision-hash",
		"pod-template-hash", "controller-uid", "job-name",
	}, key)
}
