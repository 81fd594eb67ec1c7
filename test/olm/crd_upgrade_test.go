// SPDX-License-Identifier: Apache-2.0

package olm

import (
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

// The functions in this file follow the CRD upgrade safety check of OLM v1, which is the library sigs.k8s.io/crdify
// with two exceptions: descriptions may change, and enums may grow. It refuses any change that it does not know to be
// safe. It ignores new fields, and differences between the versions of a CRD that has a conversion webhook.

const (
	// previousCRDs is the release from which OLM v1 upgrades to this one.
	previousCRDs = "bundles/0.5.0/manifests/mysql.keelson.dev_*.yaml"
	acceptedFile = "crd_upgrade_accepted.txt"
)

// openAPISchema is one node of a CRD's schema, by keyword.
type openAPISchema = map[string]any

type crdSpec struct {
	Scope    string `json:"scope"`
	Versions []struct {
		Name   string `json:"name"`
		Schema struct {
			Root openAPISchema `json:"openAPIV3Schema"`
		} `json:"schema"`
	} `json:"versions"`
}

func readCRDSpec(t *testing.T, path string) crdSpec {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var crd struct {
		Spec crdSpec `json:"spec"`
	}
	if err := yaml.Unmarshal(text, &crd); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return crd.Spec
}

// refusedCRDChanges returns "version field keyword" for each change that OLM v1 refuses.
func refusedCRDChanges(before, after crdSpec) []string {
	var refused []string
	if before.Scope != after.Scope {
		refused = append(refused, "scope")
	}
	roots := map[string]openAPISchema{}
	for _, version := range after.Versions {
		roots[version.Name] = version.Schema.Root
	}
	for _, version := range before.Versions {
		refused = append(refused, refusedSchemaChanges(version.Name+" ^", version.Schema.Root, roots[version.Name])...)
	}
	return refused
}

func refusedSchemaChanges(path string, before, after openAPISchema) []string {
	if after == nil {
		return []string{path + " removed"}
	}
	var refused []string
	keywords := maps.Clone(before)
	maps.Copy(keywords, after)
	for keyword := range keywords {
		if !isSafeChange(keyword, before[keyword], after[keyword]) {
			refused = append(refused, path+" "+keyword)
		}
	}
	remaining := childSchemas(after)
	for name, child := range childSchemas(before) {
		refused = append(refused, refusedSchemaChanges(path+"."+name, child, remaining[name])...)
	}
	slices.Sort(refused)
	return refused
}

func childSchemas(parent openAPISchema) map[string]openAPISchema {
	children := map[string]openAPISchema{}
	properties, _ := parent["properties"].(map[string]any)
	for name, child := range properties {
		children[name] = child.(openAPISchema)
	}
	if items, ok := parent["items"].(openAPISchema); ok {
		children["items"] = items
	}
	return children
}

// isSafeChange compares the values of one keyword. An absent keyword is nil.
func isSafeChange(keyword string, before, after any) bool {
	switch keyword {
	case "description", "properties", "items":
		return true
	case "required":
		return hasAllValues(before, after)
	case "enum":
		return before != nil && hasAllValues(after, before)
	case "maximum", "maxItems", "maxLength", "maxProperties":
		return after == nil || before != nil && after.(float64) >= before.(float64)
	case "minimum", "minItems", "minLength", "minProperties":
		return after == nil || before != nil && after.(float64) <= before.(float64)
	}
	return reflect.DeepEqual(before, after)
}

func hasAllValues(list, wanted any) bool {
	have, _ := list.([]any)
	want, _ := wanted.([]any)
	return !slices.ContainsFunc(want, func(value any) bool { return !slices.Contains(have, value) })
}

func TestCRDUpgradeHasOnlyAcceptedRefusals(t *testing.T) {
	paths, err := filepath.Glob(previousCRDs)
	if err != nil || len(paths) == 0 {
		t.Fatalf("no CRDs match %s: %v", previousCRDs, err)
	}
	var got, want []string
	for _, path := range paths {
		file := filepath.Base(path)
		resource := strings.TrimSuffix(strings.TrimPrefix(file, "mysql.keelson.dev_"), ".yaml")
		for _, change := range refusedCRDChanges(readCRDSpec(t, path), readCRDSpec(t, filepath.Join(root, "config/crd/bases", file))) {
			got = append(got, resource+" "+change)
		}
	}
	text, err := os.ReadFile(acceptedFile)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if change, _, _ := strings.Cut(line, "#"); strings.TrimSpace(change) != "" {
			want = append(want, strings.TrimSpace(change))
		}
	}
	slices.Sort(got)
	slices.Sort(want)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("OLM v1 refuses these CRD changes (-accepted +found):\n%s\nValidate in the webhook and default in code "+
			"instead. If a change is necessary, add it to %s and to the OLM v1 section of docs/upgrades.md.", diff, acceptedFile)
	}
}

func TestCRDUpgradeCheckTellsSafeChangesFromRefusedOnes(t *testing.T) {
	for _, test := range []struct{ before, after, want string }{
		{`{description: a}`, `{description: b}`, ""},
		{`{properties: {a: {}}}`, `{properties: {a: {}, b: {default: 1}}}`, ""},
		{`{properties: {a: {}}}`, `{properties: {b: {}}}`, "^.a removed"},
		{`{properties: {a: {}}}`, `{properties: {a: {default: 1}}}`, "^.a default"},
		{`{items: {type: string}}`, `{items: {type: integer}}`, "^.items type"},
		{`{required: [a, b]}`, `{required: [a]}`, ""},
		{`{}`, `{required: [a]}`, "^ required"},
		{`{enum: [a]}`, `{enum: [a, b]}`, ""},
		{`{enum: [a, b]}`, `{enum: [a]}`, "^ enum"},
		{`{}`, `{enum: [a]}`, "^ enum"},
		{`{minimum: 1, maximum: 2, maxLength: 3}`, `{minimum: 0, maximum: 3}`, ""},
		{`{minimum: 1, maximum: 3}`, `{minimum: 2, maximum: 2, maxLength: 3}`, "^ maxLength, ^ maximum, ^ minimum"},
		{`{pattern: a}`, `{}`, "^ pattern"},
		{`{x-kubernetes-validations: [{rule: a, message: b}]}`, `{x-kubernetes-validations: [{rule: a, message: c}]}`, "^ x-kubernetes-validations"},
	} {
		var schemas []openAPISchema
		if err := yaml.Unmarshal([]byte("["+test.before+", "+test.after+"]"), &schemas); err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(refusedSchemaChanges("^", schemas[0], schemas[1]), ", "); got != test.want {
			t.Errorf("%s -> %s: refused %q, want %q", test.before, test.after, got, test.want)
		}
	}
}
