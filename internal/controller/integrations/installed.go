// SPDX-License-Identifier: Apache-2.0

package integrations

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// annotationTargetNamespaces is set on an operator's pods by OLM v0 and v1. It is empty for all namespaces.
const annotationTargetNamespaces = "olm.targetNamespaces"

// +kubebuilder:rbac:groups="",resources=pods,verbs=get

// InstalledByOLM reports whether OLM v0 or v1 installed the operator that runs in a pod. Only then may a Writer run:
// with Helm or kustomize, the user chooses which of the objects exist. An operator outside Kubernetes has no pod.
func InstalledByOLM(ctx context.Context, reader client.Reader, key client.ObjectKey) (bool, error) {
	if key.Namespace == "" || key.Name == "" {
		return false, nil
	}
	pod := &corev1.Pod{}
	if err := reader.Get(ctx, key, pod); client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("get own pod %s: %w", key.Name, err)
	}
	return metav1.HasAnnotation(pod.ObjectMeta, annotationTargetNamespaces), nil
}
