// SPDX-License-Identifier: Apache-2.0

package compat

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
)

type schema = apiextensionsv1.JSONSchemaProps

func readCRDs(tree fs.FS) ([]apiextensionsv1.CustomResourceDefinition, error) {
	names, err := glob(tree, "config/crd/bases/*.yaml")
	if err != nil {
		return nil, err
	}
	crds := make([]apiextensionsv1.CustomResourceDefinition, len(names))
	for i, name := range names {
		if err := readYAML(tree, name, &crds[i]); err != nil {
			return nil, err
		}
	}
	return crds, nil
}

func crdFacts(tree fs.FS) ([]string, error) {
	crds, err := readCRDs(tree)
	var facts []string
	for _, crd := range crds {
		names := crd.Spec.Names
		for _, name := range slices.Concat([]string{names.Plural, names.Singular}, names.ShortNames, names.Categories) {
			facts = append(facts, "crd "+names.Kind+" name "+name)
		}
		for _, v := range crd.Spec.Versions {
			if v.Served {
				facts = append(facts, versionFacts("crd "+names.Kind+" "+v.Name+" ", v)...)
			}
		}
	}
	return facts, err
}

func versionFacts(prefix string, v apiextensionsv1.CustomResourceDefinitionVersion) []string {
	facts := fieldFacts(prefix, v.Schema.OpenAPIV3Schema)
	for _, column := range v.AdditionalPrinterColumns {
		facts = append(facts, prefix+"column "+column.Name)
	}
	if v.Subresources != nil && v.Subresources.Scale != nil {
		facts = append(facts, prefix+"scale "+v.Subresources.Scale.SpecReplicasPath)
	}
	return facts
}

// fieldFacts describes the fields below a schema. The absence of a default and of "required" are facts too, because
// adding either changes the meaning of an existing manifest.
func fieldFacts(at string, s *schema) []string {
	var facts []string
	for _, value := range s.Enum {
		facts = append(facts, at+" allows "+string(value.Raw))
	}
	for name, field := range s.Properties {
		facts = append(facts, at+"."+name+" "+describe(&field))
		if !slices.Contains(s.Required, name) {
			facts = append(facts, at+"."+name+" optional")
		}
		facts = append(facts, fieldFacts(at+"."+name, &field)...)
	}
	if element := elementOf(s); element != nil {
		facts = append(append(facts, at+"[] "+describe(element)), fieldFacts(at+"[]", element)...)
	}
	return facts
}

func describe(s *schema) string {
	kind := s.Type
	if s.XIntOrString {
		kind = "int-or-string"
	}
	if s.XPreserveUnknownFields != nil && *s.XPreserveUnknownFields {
		kind += " with any fields"
	}
	if s.XListType != nil && *s.XListType != "atomic" {
		kind += fmt.Sprintf(" as %s(%s)", *s.XListType, strings.Join(s.XListMapKeys, ","))
	}
	if s.Default == nil {
		return kind + ", no default"
	}
	return kind + ", default " + string(s.Default.Raw)
}

// elementOf returns the schema of the elements of a list or a map, or nil.
func elementOf(s *schema) *schema {
	switch {
	case s.Items != nil:
		return s.Items.Schema
	case s.AdditionalProperties != nil:
		return s.AdditionalProperties.Schema
	}
	return nil
}
