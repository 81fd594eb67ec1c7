// SPDX-License-Identifier: Apache-2.0

package integrations

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func TestInstalledByOLMIsTrueOnlyForPodsOfOLM(t *testing.T) {
	t.Parallel()
	admin, namespace := server.Client(t), server.Namespace(t)
	for name, annotations := range map[string]map[string]string{
		"olm":  {"olm.targetNamespaces": ""},
		"helm": {"kubectl.kubernetes.io/default-container": "manager"},
	} {
		create(t, admin, &corev1.Pod{
			Namespace: namespace, Name: name, Annotations: annotations,
			Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "manager", Image: "operator"}}},
		})
	}
	for name, want := range map[string]bool{"olm": true, "helm": false, "missing": false, "": false} {
		got, err := InstalledByOLM(t.Context(), admin, client.ObjectKey{Namespace: namespace, Name: name})
		if err != nil || got != want {
			t.Errorf("pod %q: got %t, %v; want %t", name, got, err, want)
		}
	}
}
