// SPDX-License-Identifier: Apache-2.0

package olm

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/operator-framework/api/pkg/operators/v1alpha1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, path))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// sourceCRDs returns the CRDs that are generated from the API types.
func sourceCRDs(t *testing.T) []apiextensionsv1.CustomResourceDefinition {
	t.Helper()
	files, err := fs.Glob(os.DirFS(root), "config/crd/bases/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("found the CRDs %q: %v", files, err)
	}
	crds := make([]apiextensionsv1.CustomResourceDefinition, len(files))
	for i, file := range files {
		if err := yaml.Unmarshal([]byte(read(t, file)), &crds[i]); err != nil {
			t.Fatalf("parse %s: %v", file, err)
		}
	}
	return crds
}

// A CRD that is missing from the bundle would make the operator fail under OLM, and one that is not owned would get no
// aggregated roles and no form in consoles. TestScorecard checks the examples and descriptors of the owned versions.
func TestBundleOwnsEveryCRD(t *testing.T) {
	bundle := load(t, filepath.Join(root, "bundle"))
	for _, crd := range sourceCRDs(t) {
		if !slices.ContainsFunc(bundle.V1CRDs, func(c *apiextensionsv1.CustomResourceDefinition) bool { return c.Name == crd.Name }) {
			t.Errorf("the bundle lacks %s: add it to config/crd/kustomization.yaml and run make generate", crd.Name)
		}
		for _, version := range crd.Spec.Versions {
			isOwned := func(d v1alpha1.CRDDescription) bool { return d.Name == crd.Name && d.Version == version.Name }
			if !slices.ContainsFunc(bundle.CSV.Spec.CustomResourceDefinitions.Owned, isOwned) {
				t.Errorf("the ClusterServiceVersion does not own %s %s", crd.Name, version.Name)
			}
		}
	}
}

// Without the roles, only cluster administrators could use a kind after an installation with Helm.
func TestChartHasEveryCRDAndItsRoles(t *testing.T) {
	const templates = "charts/mysql-operator/templates/"
	for _, crd := range sourceCRDs(t) {
		if !strings.Contains(read(t, templates+"crd/"+crd.Name+".yaml"), "\n  name: "+crd.Name+"\n") {
			t.Errorf("the chart lacks %s", crd.Name)
		}
		for _, role := range []string{"admin", "editor", "viewer"} {
			if !strings.Contains(read(t, templates+"rbac/mysqlcluster-"+role+"-role.yaml"), "- "+crd.Spec.Names.Plural+"\n") {
				t.Errorf("the chart's %s role lacks %s: add it in config/rbac", role, crd.Spec.Names.Plural)
			}
		}
	}
}

// Consoles show a top-level field without a descriptor under its raw name, after all others, and omit it from the
// details page. The scorecard requires descriptors only for the fields of the examples.
func TestEverySpecFieldHasDescriptor(t *testing.T) {
	owned := load(t, filepath.Join(root, "bundle")).CSV.Spec.CustomResourceDefinitions.Owned
	for _, crd := range sourceCRDs(t) {
		stored := crd.Spec.Versions[slices.IndexFunc(crd.Spec.Versions, func(v apiextensionsv1.CustomResourceDefinitionVersion) bool { return v.Storage })]
		described := map[string]bool{}
		for _, o := range owned {
			if o.Name != crd.Name || o.Version != stored.Name {
				continue
			}
			for _, d := range o.SpecDescriptors {
				described[d.Path] = true
			}
		}
		for field := range stored.Schema.OpenAPIV3Schema.Properties["spec"].Properties {
			if !described[field] {
				t.Errorf("%s spec.%s has no descriptor: add a +operator-sdk:csv marker to the field", crd.Spec.Names.Kind, field)
			}
		}
	}
}

// Client-side apply, the default of kubectl and Argo CD, copies an object into an annotation, and the annotations of an
// object are limited to 256 KiB.
func TestCRDsFitClientSideApply(t *testing.T) {
	const budget = 240 << 10
	for _, crd := range sourceCRDs(t) {
		text, err := json.Marshal(crd)
		if err != nil {
			t.Fatal(err)
		}
		if len(text) > budget {
			t.Errorf("%s takes %d bytes as JSON; its budget is %d", crd.Name, len(text), budget)
		}
	}
}

// productStrings returns the string literals of the operator's code, with the position of one occurrence.
func productStrings(t *testing.T) map[string]token.Position {
	t.Helper()
	found, files := map[string]token.Position{}, token.NewFileSet()
	visit := func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && regexp.MustCompile(`^(testing|testdata|[a-z]+test)$`).MatchString(entry.Name()):
			return fs.SkipDir
		case !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for node := range ast.Preorder(file) {
			if literal, ok := node.(*ast.BasicLit); ok && literal.Kind == token.STRING {
				value, _ := strconv.Unquote(literal.Value)
				found[value] = files.Position(literal.Pos())
			}
		}
		return nil
	}
	for _, dir := range []string{"cmd", "internal"} {
		if err := filepath.WalkDir(filepath.Join(root, dir), visit); err != nil {
			t.Fatal(err)
		}
	}
	return found
}

// relatedVariables returns the operator's RELATED_IMAGE_ variables. TestImages checks that they are in relatedImages.
func relatedVariables(csv *v1alpha1.ClusterServiceVersion) map[string]string {
	variables := map[string]string{}
	for _, variable := range csv.Spec.InstallStrategy.StrategySpec.DeploymentSpecs[0].Spec.Template.Spec.Containers[0].Env {
		if strings.HasPrefix(variable.Name, "RELATED_IMAGE_") {
			variables[variable.Name] = variable.Value
		}
	}
	return variables
}

// An image that only the code names would be missing from a mirror. The test recognizes an image by its registry, or by
// the variable that replaces it.
func TestImagesInCodeAreRelatedImages(t *testing.T) {
	var related []string
	for name, image := range relatedVariables(load(t, filepath.Join(root, "bundle")).CSV) {
		related = append(related, name, image)
	}
	isImage := regexp.MustCompile(`^(RELATED_IMAGE_\w+|(docker|quay|ghcr|gcr|registry\.k8s)\.io/\S+|[\w-]+(\.[\w-]+)+/[\w./-]+(:[\w.-]+|@sha256:\w+))$`)
	found := 0
	for literal, position := range productStrings(t) {
		if !isImage.MatchString(literal) {
			continue
		}
		found++
		if !slices.ContainsFunc(related, func(r string) bool { return strings.HasPrefix(r, literal) }) {
			t.Errorf("%s: the bundle has no related image for %s: add it to olm_kustomization in make/olm.mk", position, literal)
		}
	}
	if found == 0 {
		t.Error("the code names no image, so the test does not recognize them")
	}
}

// The operator starts the default version for backups of external servers, and consoles start those of the examples.
func TestDefaultAndExampleVersionsAreRelatedImages(t *testing.T) {
	csv := load(t, filepath.Join(root, "bundle")).CSV
	match := regexp.MustCompile(`DefaultMySQL = "(.+)"`).FindStringSubmatch(read(t, "internal/mysql/version/default.go"))
	if match == nil {
		t.Fatal("internal/mysql/version/default.go does not define DefaultMySQL")
	}
	versions := []string{match[1]}
	for _, example := range examples(t, csv) {
		if version, found, _ := unstructured.NestedString(example.Object, "spec", "version"); found {
			versions = append(versions, version)
		}
	}
	for _, version := range versions {
		if relatedVariables(csv)["RELATED_IMAGE_MYSQL_"+strings.ReplaceAll(version, ".", "_")] == "" {
			t.Errorf("MySQL %s is not a related image: add it to OLM_MYSQL in make/olm.mk", version)
		}
	}
}
