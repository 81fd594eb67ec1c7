// SPDX-License-Identifier: Apache-2.0

package archtest

import (
	"maps"
	"slices"
	"testing"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel/model"
	utilversion "k8s.io/apimachinery/pkg/util/version"
	celconfig "k8s.io/apiserver/pkg/apis/cel"
	apiservercel "k8s.io/apiserver/pkg/cel"
	"k8s.io/apiserver/pkg/cel/environment"
	"sigs.k8s.io/yaml"

	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// TestOldestKubernetesUnderstandsTheRules compiles every CEL rule as the API server of version.OldestKubernetes does,
// so that the oldest supported version accepts the CRDs.
func TestOldestKubernetesUnderstandsTheRules(t *testing.T) {
	oldest := utilversion.MustParse(version.OldestKubernetes)
	if refused := refusedRules(t, oldest); len(refused) > 0 {
		t.Errorf("Kubernetes %s refuses these rules: %q", oldest, refused)
	}
	before := oldest.SubtractMinor(1)
	if len(refusedRules(t, before)) == 0 {
		t.Errorf("Kubernetes %s understands the rules as well: correct version.OldestKubernetes", before)
	}
}

// optionalOldSelf is the first Kubernetes version that enables the rule field of this name by default. Older versions
// drop the field, which changes the meaning of the rule.
var optionalOldSelf = utilversion.MustParse("1.30")

// refusedRules returns the rules that an API server of that version does not accept in a new CRD.
func refusedRules(t *testing.T, server *utilversion.Version) []string {
	t.Helper()
	// An API server accepts a new rule only if the previous version can compile it, to allow a rollback.
	rules := compiler{t: t, environment: environment.MustBaseEnvSet(server.SubtractMinor(1)), optional: server.AtLeast(optionalOldSelf)}
	for _, name := range files(t, "config/crd/bases/*.yaml") {
		var crd apiextensionsv1.CustomResourceDefinition
		if err := yaml.Unmarshal(read(t, name), &crd); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for _, v := range crd.Spec.Versions {
			var props apiextensions.JSONSchemaProps
			if err := apiextensionsv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(v.Schema.OpenAPIV3Schema, &props, nil); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			structural, err := schema.NewStructural(&props)
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			rules.walk(structural, model.SchemaDeclType(structural, true))
		}
	}
	if rules.seen == 0 {
		t.Fatal("found no rule in config/crd/bases")
	}
	return rules.refused
}

// compiler compiles the rules of a schema, and counts them.
type compiler struct {
	t           *testing.T
	environment *environment.EnvSet
	optional    bool // whether a rule may have optionalOldSelf
	seen        int
	refused     []string
}

func (c *compiler) walk(s *schema.Structural, declared *apiservercel.DeclType) {
	results, err := cel.Compile(s, declared, celconfig.PerCallLimit, c.environment, cel.NewExpressionsEnvLoader())
	if err != nil {
		c.t.Fatal(err)
	}
	for i, result := range results {
		c.seen++
		if s.XValidations[i].OptionalOldSelf != nil && !c.optional {
			c.refused = append(c.refused, s.XValidations[i].Rule+": optionalOldSelf is not known")
		}
		if result.Error != nil {
			c.refused = append(c.refused, s.XValidations[i].Rule+": "+result.Error.Detail)
		}
		if result.MessageExpressionError != nil {
			c.refused = append(c.refused, s.XValidations[i].MessageExpression+": "+result.MessageExpressionError.Detail)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		child := s.Properties[name]
		c.walk(&child, model.SchemaDeclType(&child, child.XEmbeddedResource))
	}
	if s.Items != nil {
		c.walk(s.Items, model.SchemaDeclType(s.Items, s.Items.XEmbeddedResource))
	}
	if s.AdditionalProperties != nil && s.AdditionalProperties.Structural != nil {
		c.walk(s.AdditionalProperties.Structural, model.SchemaDeclType(s.AdditionalProperties.Structural, false))
	}
}
