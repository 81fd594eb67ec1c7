// SPDX-License-Identifier: Apache-2.0

package olm

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"
	apiv2 "github.com/operator-framework/api/pkg/operators/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
)

func TestCertificateOutlivesReplacedRelease(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := errors.Join(corev1.AddToScheme(scheme), AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	release := func(name string, controller bool) metav1.OwnerReference {
		return metav1.OwnerReference{
			Kind: "ClusterServiceVersion", Name: name, UID: types.UID(name), Controller: &controller, BlockOwnerDeletion: new(false),
		}
	}
	object := func(name string, owners ...metav1.OwnerReference) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: "operators", Name: name, OwnerReferences: owners}
	}
	secret := &corev1.Secret{ObjectMeta: object("service-cert", release("old", false))}
	pod := &corev1.Pod{ObjectMeta: object("operator"), Spec: corev1.PodSpec{Volumes: []corev1.Volume{
		{Name: certificateVolume, Secret: &corev1.SecretVolumeSource{SecretName: secret.Name}},
	}}}
	c := fake.NewClientBuilder().WithScheme(scheme).
		WithObjects(secret, pod, &apiv2.OperatorCondition{ObjectMeta: object("new", release("new", true))}).Build()
	for range 2 { // each replica does it
		if err := AdoptCertificate(t.Context(), c, client.ObjectKeyFromObject(pod), "new"); err != nil {
			t.Fatal(err)
		}
	}
	if err := c.Get(t.Context(), client.ObjectKeyFromObject(secret), secret); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]metav1.OwnerReference{release("old", false), release("new", false)}, secret.OwnerReferences); diff != "" {
		t.Errorf("owners mismatch (-want +got):\n%s", diff)
	}
}
