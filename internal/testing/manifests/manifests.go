// SPDX-License-Identifier: Apache-2.0

package manifests

import (
	"path/filepath"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"

	"github.com/keelson-dev/mysql-operator/internal/testing/checkout"
)

// Build returns the objects of a directory under config/, in kustomize's output order.
func Build(t *testing.T, dir string) []*unstructured.Unstructured {
	t.Helper()
	top, err := checkout.Root()
	if err != nil {
		t.Fatal(err)
	}
	options := krusty.MakeDefaultOptions()
	options.Reorder = krusty.ReorderOptionLegacy // as the command does: namespaces first
	built, err := krusty.MakeKustomizer(options).Run(filesys.MakeFsOnDisk(), filepath.Join(top, "config", dir))
	if err != nil {
		t.Fatalf("build config/%s: %v", dir, err)
	}
	var objects []*unstructured.Unstructured
	for _, resource := range built.Resources() {
		text, err := resource.MarshalJSON()
		if err != nil {
			t.Fatalf("write %s: %v", resource.CurId(), err)
		}
		object := &unstructured.Unstructured{}
		if err := object.UnmarshalJSON(text); err != nil {
			t.Fatalf("read %s: %v", resource.CurId(), err)
		}
		objects = append(objects, object)
	}

	return objects
}

// Find returns the object of a kind and name.
func Find(t *testing.T, objects []*unstructured.Unstructured, kind, name string) *unstructured.Unstructured {
	t.Helper()
	for _, object := range objects {
		if object.GetKind() == kind && object.GetName() == name {
			return object
		}
	}
	t.Fatalf("there is no %s %s", kind, name)

	return nil
}

// Install applies the objects of a directory under config/, like `kubectl apply --server-side`.
func Install(t *testing.T, c client.Client, dir string) {
	t.Helper()
	for _, object := range Build(t, dir) {
		if object.GetKind() == "CustomResourceDefinition" {
			replace(t, c, object)
			continue
		}
		configuration := client.ApplyConfigurationFromUnstructured(object)
		if err := c.Apply(t.Context(), configuration, client.FieldOwner("kubectl"), client.ForceOwnership); err != nil {
			t.Fatalf("apply %s %s: %v", object.GetKind(), object.GetName(), err)
		}
	}
}

// replace updates a CRD that the test's API server already has. An apply would keep the URL of the in-process
// converter beside the Service from the manifests, and a webhook may have only one of the two.
func replace(t *testing.T, c client.Client, object *unstructured.Unstructured) {
	t.Helper()
	live := object.DeepCopy()
	if err := c.Get(t.Context(), client.ObjectKeyFromObject(live), live); err != nil {
		t.Fatalf("read %s: %v", object.GetName(), err)
	}
	object.SetResourceVersion(live.GetResourceVersion())
	if err := c.Update(t.Context(), object); err != nil {
		t.Fatalf("replace %s: %v", object.GetName(), err)
	}
}
