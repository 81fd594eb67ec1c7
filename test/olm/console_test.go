// SPDX-License-Identifier: Apache-2.0

package olm

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/operator-framework/api/pkg/operators/v1alpha1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// form is what a console builds the form of one API version from.
type form struct {
	v1alpha1.CRDDescription
	fields map[string]formField // by the path of a descriptor
}

type formField struct {
	schema apiextensionsv1.JSONSchemaProps
	// required is true if the field and all its parents are required.
	required bool
}

func forms(t *testing.T) []form {
	t.Helper()
	bundle := load(t, filepath.Join(root, "bundle"))
	var all []form
	for _, owned := range bundle.CSV.Spec.CustomResourceDefinitions.Owned {
		f := form{CRDDescription: owned, fields: map[string]formField{}}
		for _, crd := range bundle.V1CRDs {
			for _, version := range crd.Spec.Versions {
				if crd.Name == owned.Name && version.Name == owned.Version {
					f.addChildren("", formField{version.Schema.OpenAPIV3Schema.Properties["spec"], true})
				}
			}
		}
		if len(f.fields) == 0 {
			t.Fatalf("%s %s has no fields", owned.Kind, owned.Version)
		}
		all = append(all, f)
	}
	return all
}

func (f form) addChildren(path string, parent formField) {
	for name, schema := range parent.schema.Properties {
		child := strings.TrimPrefix(path+"."+name, ".")
		f.fields[child] = formField{schema, parent.required && slices.Contains(parent.schema.Required, name)}
		f.addChildren(child, f.fields[child])
	}
	if items := parent.schema.Items; items != nil && items.Schema != nil {
		f.fields[path+"[0]"] = formField{schema: *items.Schema}
		f.addChildren(path+"[0]", f.fields[path+"[0]"])
	}
}

// A sourceCluster has no picker: it names backups in a storage path, whose cluster need not exist.
func TestEveryReferenceHasPicker(t *testing.T) {
	for kind, pattern := range map[string]string{
		"Secret":                            `(?i)secret(s|ref|keyref)?(\[0\])?(\.?name)?$`,
		"mysql.keelson.dev:v1:MySQLCluster": `(?i)cluster(s|ref)?(\[0\])?(\.?name)?$`,
		"mysql.keelson.dev:v1:MySQLBackup":  `(?i)backup(s|ref)?(\[0\])?(\.?name)?$`,
	} {
		names, found := regexp.MustCompile(pattern), 0
		for _, f := range forms(t) {
			for path, field := range f.fields {
				if field.schema.Type != "string" || !names.MatchString(path) || strings.HasSuffix(path, ".sourceCluster") {
					continue
				}
				found++
				if !slices.ContainsFunc(f.SpecDescriptors, func(d v1alpha1.SpecDescriptor) bool {
					return d.Path == path && slices.Contains(d.XDescriptors, "urn:alm:descriptor:io.kubernetes:"+kind)
				}) {
					t.Errorf("%s spec.%s has no picker for %s: add a +operator-sdk:csv marker to the reference, and see hack/bundle/console.go", f.Kind, path, kind)
				}
			}
		}
		if found == 0 {
			t.Errorf("no field names a %s, so the test does not recognize them", kind)
		}
	}
}

// The OpenShift console ignores a descriptor whose field does not exist, or that precedes the descriptor of a parent.
func TestDescriptorsTakeEffect(t *testing.T) {
	for _, f := range forms(t) {
		for i, d := range f.SpecDescriptors {
			if _, exists := f.fields[d.Path]; !exists {
				t.Errorf("%s %s has a descriptor for spec.%s, but no such field", f.Kind, f.Version, d.Path)
			}
			for _, later := range f.SpecDescriptors[i+1:] {
				if strings.HasPrefix(d.Path+".", later.Path+".") || strings.HasPrefix(d.Path, later.Path+"[") {
					t.Errorf("%s %s: the descriptor of %s discards that of %s: change their order", f.Kind, f.Version, later.Path, d.Path)
				}
			}
		}
	}
}

// The OpenShift form omits a field whose schema has anyOf, such as a quantity, whatever its descriptor says. It submits
// the example's value, so a required field that the example lacks would make the form unusable.
func TestExamplesSetRequiredFieldsThatFormsOmit(t *testing.T) {
	all := examples(t, load(t, filepath.Join(root, "bundle")).CSV)
	for _, f := range forms(t) {
		for path, field := range f.fields {
			if !field.required || len(field.schema.AnyOf) == 0 {
				continue
			}
			for _, example := range all {
				if example.GetKind() == f.Kind && example.GroupVersionKind().Version == f.Version && !sets(example, path) {
					t.Errorf("the example %s lacks spec.%s, which a form cannot set", example.GetName(), path)
				}
			}
		}
	}
}

func sets(example unstructured.Unstructured, path string) bool {
	_, found, _ := unstructured.NestedFieldNoCopy(example.Object, strings.Split("spec."+path, ".")...)
	return found
}

func TestFirstExampleHasBackupsAndAutopilot(t *testing.T) {
	first := examples(t, load(t, filepath.Join(root, "bundle")).CSV)[0]
	if first.GetKind() != "MySQLCluster" || first.GroupVersionKind().Version != "v1" {
		t.Fatalf("the first example is a %s, want a MySQLCluster of v1", first.GroupVersionKind())
	}
	for _, path := range []string{"backup.schedule", "autopilot.mode", "autopilot.resources.max.cpu", "autopilot.resources.max.memory"} {
		if !sets(first, path) {
			t.Errorf("the first example lacks spec.%s", path)
		}
	}
}

// kubectl prefers a category to a resource of the same name, so `kubectl delete backup --all` would delete our objects.
func TestNoCategoryHidesAnotherResource(t *testing.T) {
	for _, crd := range sourceCRDs(t) {
		if names := crd.Spec.Names; slices.Contains(names.Categories, "backup") || !slices.Contains(names.Categories, "mysql") {
			t.Errorf("%s has the categories %q; want mysql, and not backup", names.Kind, names.Categories)
		}
	}
}
