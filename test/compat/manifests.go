// SPDX-License-Identifier: Apache-2.0

package compat

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// baseSample is the manifest that the partial specs and the patches of the manual are applied to.
const baseSample = "config/samples/mysql_v1_mysqlcluster.yaml"

type object = map[string]any

// Manifest is an example of a release.
type Manifest struct {
	// Source is the file that has the example, and its number within the file.
	Source string `json:"source"`
	Object object `json:"object"`
	// Defaulted is the spec with the defaults of the release's CRD.
	Defaulted object `json:"defaulted"`
}

// examples turns YAML texts into Manifests.
type examples struct {
	base    object
	schemas map[string]*schema // by apiVersion and kind
}

// Manifests returns the custom resources in the samples, the end-to-end tests, the chart's notes and the manual.
func Manifests(tree fs.FS) ([]Manifest, error) {
	e, err := newExamples(tree)
	if err != nil {
		return nil, err
	}
	names, err := glob(tree, "config/samples/*.yaml", "test/e2e/testdata/*.yaml", chartDir+"/templates/NOTES.txt",
		"README.md", "docs/*.md", "docs/reference/*.md")
	if err != nil {
		return nil, err
	}
	var all []Manifest
	for _, name := range names {
		text, err := fs.ReadFile(tree, name)
		if err != nil {
			return nil, fmt.Errorf("read manifests: %w", err)
		}
		for i, document := range documents(name, string(text)) {
			m, err := e.parse(document)
			if err != nil {
				return nil, fmt.Errorf("read example %d of %s: %w", i+1, name, err)
			}
			if m.Object != nil {
				m.Source = fmt.Sprintf("%s#%d", name, i+1)
				all = append(all, m)
			}
		}
	}
	return all, nil
}

func newExamples(tree fs.FS) (examples, error) {
	e := examples{schemas: map[string]*schema{}}
	crds, err := readCRDs(tree)
	if err != nil {
		return e, err
	}
	for _, crd := range crds {
		for _, v := range crd.Spec.Versions {
			spec := v.Schema.OpenAPIV3Schema.Properties["spec"]
			e.schemas[naming.Group+"/"+v.Name+" "+crd.Spec.Names.Kind] = &spec
		}
	}
	err = readYAML(tree, baseSample, &e.base)
	// With the sample's maxima, an example of larger resources would be recorded as a cluster that admission rejects.
	e.base = merge(e.base, object{"spec": object{"autopilot": nil, "backup": nil}})
	return e, err
}

// documents returns the YAML documents of a file: all of a YAML file, and otherwise code blocks, here-documents and
// merge patches of clusters.
func documents(name, text string) []string {
	blocks := []string{strings.ReplaceAll(text, "${MYSQL_VERSION}", "9.7.4")}
	if !strings.HasSuffix(name, ".yaml") {
		blocks = nil
		embedded := regexp.MustCompile("(?s:```yaml\n(.*?)```)|(?s:<<YAML\n(.*?)YAML\n)|kubectl patch mysqlcluster.*?-p '(\\{.*?\\})'")
		for _, groups := range embedded.FindAllStringSubmatch(text, -1) {
			blocks = append(blocks, strings.Join(groups[1:], ""))
		}
	}
	var all []string
	for _, block := range blocks {
		all = append(all, regexp.MustCompile("\n *---\n").Split(block, -1)...) // a block in a list is indented
	}
	return all
}

// parse returns an empty Manifest for a document that is not one of the operator's kinds.
func (e examples) parse(document string) (Manifest, error) {
	var parsed any
	if err := yaml.Unmarshal([]byte(document), &parsed); err != nil {
		return Manifest{}, fmt.Errorf("parse YAML: %w", err)
	}
	o, _ := parsed.(object)
	if e.isPartialCluster(o) {
		o = merge(runtime.DeepCopyJSON(e.base), o)
	}
	s := e.schemaOf(o)
	spec, ok := o["spec"].(object)
	if s == nil || !ok {
		return Manifest{}, nil
	}
	m := Manifest{Object: o, Defaulted: runtime.DeepCopyJSON(spec)}
	return m, applyDefaults(m.Defaulted, s)
}

func (e examples) schemaOf(o object) *schema {
	return e.schemas[fmt.Sprint(o["apiVersion"], " ", o["kind"])]
}

// isPartialCluster reports whether a document has only a spec, and all of its fields are those of a cluster.
func (e examples) isPartialCluster(o object) bool {
	spec, ok := o["spec"].(object)
	for name := range spec {
		if _, known := e.schemaOf(e.base).Properties[name]; !known {
			return false
		}
	}
	return ok && len(o) == 1
}

// merge applies a JSON merge patch.
func merge(target, patch object) object {
	merged := object{}
	maps.Copy(merged, target)
	for key, value := range patch {
		switch value := value.(type) {
		case nil:
			delete(merged, key)
		case object:
			nested, _ := merged[key].(object)
			merged[key] = merge(nested, value)
		default:
			merged[key] = value
		}
	}
	return merged
}

// applyDefaults sets the defaults of a schema as the API server does.
func applyDefaults(value any, s *schema) error {
	if list, ok := value.([]any); ok && s.Items != nil {
		for _, element := range list {
			if err := applyDefaults(element, s.Items.Schema); err != nil {
				return err
			}
		}
	}
	if fields, ok := value.(object); ok {
		return defaultFields(fields, s)
	}
	return nil
}

func defaultFields(fields object, s *schema) error {
	for name, field := range s.Properties {
		if _, set := fields[name]; !set && field.Default != nil {
			var value any
			if err := json.Unmarshal(field.Default.Raw, &value); err != nil {
				return fmt.Errorf("read default of %s: %w", name, err)
			}
			fields[name] = value
		}
		if err := applyDefaults(fields[name], &field); err != nil {
			return err
		}
	}
	return nil
}
