// SPDX-License-Identifier: Apache-2.0

package archtest

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"sigs.k8s.io/yaml"

	"github.com/keelson-dev/mysql-operator/internal/admission/access"
)

// TestFieldsThatGrantAccessHaveRules finds a new field that names a Secret, an image, a ServiceAccount or a location
// but has no rule in package access, and a rule whose field does not exist.
func TestFieldsThatGrantAccessHaveRules(t *testing.T) {
	sensitive := regexp.MustCompile(`(?i)(secretRef|secretName|secrets|image|serviceAccountName|paths?|bucket|backupRef)$`)
	unmatched := map[string]bool{}
	for _, rule := range access.Rules() {
		if rule.Path[0] == "spec" {
			unmatched[rule.Resource+" "+strings.Join(rule.Path, ".")] = true
		}
	}
	var walk func(path string, schema apiextensionsv1.JSONSchemaProps)
	walk = func(path string, schema apiextensionsv1.JSONSchemaProps) {
		switch {
		case unmatched[path]:
			delete(unmatched, path)
			return
		case sensitive.MatchString(path):
			t.Errorf("%s has no rule in internal/admission/access", path)
		case schema.Items != nil:
			walk(path+"[]", *schema.Items.Schema)
		}
		for name, child := range schema.Properties {
			walk(path+"."+name, child)
		}
	}
	for _, name := range files(t, "config/crd/bases/*.yaml") {
		var crd apiextensionsv1.CustomResourceDefinition
		if err := yaml.Unmarshal(read(t, name), &crd); err != nil {
			t.Fatal(err)
		}
		stored := slices.IndexFunc(crd.Spec.Versions, func(v apiextensionsv1.CustomResourceDefinitionVersion) bool { return v.Storage })
		walk(crd.Spec.Names.Plural+" spec", crd.Spec.Versions[stored].Schema.OpenAPIV3Schema.Properties["spec"])
	}
	for path := range unmatched {
		t.Errorf("internal/admission/access has a rule for %s, which does not exist", path)
	}
}
