// SPDX-License-Identifier: Apache-2.0

package gitops

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

const definition = "../../config/crd/bases/mysql.keelson.dev_mysqlclusters.yaml"

// schema is what these tests read of the schema of a custom resource.
type schema struct {
	Default    any               `json:"default"`
	Properties map[string]schema `json:"properties"`
	Items      *schema           `json:"items"`
}

// TestNoDefaultShowsAsADifference fails if the API server sets a default inside a list. Argo CD and Flux compare the
// lists of a custom resource as a whole, so a manifest without that field would always be out of sync.
func TestNoDefaultShowsAsADifference(t *testing.T) {
	// This default comes from Kubernetes. It is harmless, because an entry without a name is useless.
	want := []string{"spec.imagePullSecrets[].name"}
	if diff := cmp.Diff(want, defaultsInLists(v1Schema(t), "")); diff != "" {
		t.Errorf("defaults inside lists mismatch (-want +got):\n%s", diff)
	}
}

func defaultsInLists(s schema, path string) []string {
	var found []string
	if strings.Contains(path, "[]") && s.Default != nil {
		found = append(found, path)
	}
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		at := name
		if path != "" {
			at = path + "." + name
		}
		if at != "status" {
			found = append(found, defaultsInLists(s.Properties[name], at)...)
		}
	}
	if s.Items != nil {
		found = append(found, defaultsInLists(*s.Items, path+"[]")...)
	}
	return found
}

func v1Schema(t *testing.T) schema {
	t.Helper()
	text, err := os.ReadFile(definition)
	if err != nil {
		t.Fatal(err)
	}
	var crd struct {
		Spec struct {
			Versions []struct {
				Name   string `json:"name"`
				Schema struct {
					OpenAPIV3Schema schema `json:"openAPIV3Schema"`
				} `json:"schema"`
			} `json:"versions"`
		} `json:"spec"`
	}
	if err := yaml.Unmarshal(text, &crd); err != nil {
		t.Fatal(err)
	}
	for _, v := range crd.Spec.Versions {
		if v.Name == "v1" {
			return v.Schema.OpenAPIV3Schema
		}
	}
	t.Fatal("the CRD has no version v1")
	return schema{}
}
