// SPDX-License-Identifier: Apache-2.0

package olm

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/operator-framework/api/pkg/manifests"
	"github.com/operator-framework/api/pkg/operators/v1alpha1"
	"github.com/operator-framework/api/pkg/validation"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

const (
	root       = "../.."
	packageCSV = "keelson-mysql-operator"
	kubernetes = "1.37" // the newest tested version
)

// release enables the checks that apply only to a release. `make bundle-release` sets it.
var release = flag.Bool("release", false, "the bundle is about to be published")

func load(t *testing.T, dir string) *manifests.Bundle {
	t.Helper()
	bundle, err := manifests.GetBundleFromDir(dir)
	if err != nil {
		t.Fatalf("load bundle %s: %v", dir, err)
	}
	return bundle
}

// bundles are this checkout's bundle and those of earlier releases.
func bundles(t *testing.T) map[string]*manifests.Bundle {
	t.Helper()
	dirs, err := filepath.Glob("bundles/*/manifests")
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]*manifests.Bundle{"this release": load(t, filepath.Join(root, "bundle"))}
	for _, dir := range dirs {
		dir = filepath.Dir(dir)
		all[filepath.Base(dir)] = load(t, dir)
	}
	return all
}

// TestValidators runs all validators, including those that operator-sdk skips. Warnings are failures, because catalog
// reviewers reject bundles that have them.
func TestValidators(t *testing.T) {
	pretendDocker(t)
	for name, bundle := range bundles(t) {
		t.Run(name, func(t *testing.T) {
			objects := append(bundle.ObjectsToValidate(), map[string]string{"k8s-version": kubernetes})
			for _, result := range validation.AllValidators.Validate(objects...) {
				for _, problem := range append(result.Errors, result.Warnings...) {
					t.Errorf("%s: %v", result.Name, problem)
				}
			}
		})
	}
}

// pretendDocker installs a fake docker that lists two platforms for any image. The architecture validator can only ask
// docker, and the images are not published yet.
func pretendDocker(t *testing.T) {
	t.Helper()
	const script = `#!/bin/sh
echo '{"manifests": [{"platform": {"os": "linux", "architecture": "amd64"}}, {"platform": {"os": "linux", "architecture": "arm64"}}]}'
`
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "docker"), []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
}

// OLM rejects a bundle with any other kind, or the installation hangs if the cluster does not know the kind.
func TestKinds(t *testing.T) {
	allowed := []string{"ClusterServiceVersion", "CustomResourceDefinition", "Service", "ConfigMap", "Secret", "ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding", "PodDisruptionBudget"}
	for name, bundle := range bundles(t) {
		for _, object := range bundle.Objects {
			if !slices.Contains(allowed, object.GetKind()) {
				t.Errorf("%s: %s %s cannot be installed everywhere", name, object.GetKind(), object.GetName())
			}
			if object.GetNamespace() != "" {
				t.Errorf("%s: %s %s names a namespace, which is the user's choice", name, object.GetKind(), object.GetName())
			}
		}
		for _, crd := range bundle.V1CRDs {
			if crd.Spec.Conversion != nil && crd.Spec.Conversion.Webhook != nil {
				t.Errorf("%s: %s has a conversion webhook, which OLM has to write itself", name, crd.Name)
			}
		}
	}
}

// A volume for a Secret that OLM does not create would prevent the operator's pod from starting.
func TestOperatorMountsNoSecrets(t *testing.T) {
	for name, bundle := range bundles(t) {
		for _, deployment := range bundle.CSV.Spec.InstallStrategy.StrategySpec.DeploymentSpecs {
			for _, volume := range deployment.Spec.Template.Spec.Volumes {
				if volume.Secret != nil {
					t.Errorf("%s: Deployment %s mounts the Secret %s", name, deployment.Name, volume.Secret.SecretName)
				}
			}
		}
	}
}

// OpenShift assigns user IDs per namespace, and rejects a pod that requests a different one.
func TestOperatorRunsAsAnyUser(t *testing.T) {
	for name, bundle := range bundles(t) {
		for _, deployment := range bundle.CSV.Spec.InstallStrategy.StrategySpec.DeploymentSpecs {
			pod := deployment.Spec.Template.Spec
			if s := pod.SecurityContext; s != nil && (s.RunAsUser != nil || s.RunAsGroup != nil || s.FSGroup != nil) {
				t.Errorf("%s: Deployment %s names a user or a group: %v", name, deployment.Name, s)
			}
			for _, container := range append(pod.InitContainers, pod.Containers...) {
				if s := container.SecurityContext; s != nil && (s.RunAsUser != nil || s.RunAsGroup != nil) {
					t.Errorf("%s: container %s names a user or a group: %v", name, container.Name, s)
				}
			}
		}
	}
}

// TestWebhooks checks OLM's requirements that the schema does not express.
func TestWebhooks(t *testing.T) {
	for name, bundle := range bundles(t) {
		names := map[string]bool{}
		for _, webhook := range bundle.CSV.Spec.WebhookDefinitions {
			if names[webhook.GenerateName] {
				t.Errorf("%s: two webhooks are called %s", name, webhook.GenerateName)
			}
			names[webhook.GenerateName] = true
			isOurs := func(d v1alpha1.StrategyDeploymentSpec) bool { return d.Name == webhook.DeploymentName }
			if !slices.ContainsFunc(bundle.CSV.Spec.InstallStrategy.StrategySpec.DeploymentSpecs, isOurs) {
				t.Errorf("%s: webhook %s is of Deployment %q, which the bundle does not have", name, webhook.GenerateName, webhook.DeploymentName)
			}
		}
	}
}

// images returns every image that the bundle names anywhere.
func images(t *testing.T, csv *v1alpha1.ClusterServiceVersion) []string {
	t.Helper()
	found := []string{csv.Annotations["containerImage"]}
	for _, deployment := range csv.Spec.InstallStrategy.StrategySpec.DeploymentSpecs {
		pod := deployment.Spec.Template.Spec
		for _, container := range append(pod.InitContainers, pod.Containers...) {
			found = append(found, container.Image)
			for _, variable := range container.Env {
				if strings.Contains(variable.Name, "IMAGE") {
					found = append(found, variable.Value)
				}
			}
		}
	}
	slices.Sort(found)
	return slices.Compact(found)
}

// A mirror contains only the images in relatedImages, so any other image cannot be pulled in an air-gapped cluster.
func TestImages(t *testing.T) {
	for name, bundle := range bundles(t) {
		var related []string
		for _, image := range bundle.CSV.Spec.RelatedImages {
			related = append(related, image.Image)
		}
		slices.Sort(related)
		all := images(t, bundle.CSV)
		if diff := cmp.Diff(all, related); diff != "" {
			t.Errorf("%s: relatedImages mismatch (-named in the bundle +listed):\n%s", name, diff)
		}
		byTag := slices.DeleteFunc(all, func(image string) bool { return strings.Contains(image, "@sha256:") })
		if *release && name == "this release" && len(byTag) > 0 {
			t.Errorf("a release names images by digest; these are named by tag: %q", byTag)
		}
		disconnected := bundle.CSV.Annotations["features.operators.openshift.io/disconnected"] == "true"
		if disconnected != (len(byTag) == 0) {
			t.Errorf("%s: disconnected is %t, and named by tag are %q", name, disconnected, byTag)
		}
	}
}

// TestSize keeps the bundle far from the limits of OLM (1 MiB compressed) and etcd: OLM copies the
// ClusterServiceVersion into every namespace, and its annotations onto the operator's pod.
func TestSize(t *testing.T) {
	const (
		compressed  = 128 << 10
		version     = 100 << 10
		annotations = 32 << 10
	)
	for name, bundle := range bundles(t) {
		if bundle.CompressedSize > compressed {
			t.Errorf("%s takes %d bytes compressed; its budget is %d", name, bundle.CompressedSize, compressed)
		}
		text, err := json.Marshal(bundle.CSV)
		if err != nil {
			t.Fatal(err)
		}
		if len(text) > version {
			t.Errorf("the ClusterServiceVersion of %s takes %d bytes; its budget is %d", name, len(text), version)
		}
		size := 0
		for key, value := range bundle.CSV.Annotations {
			size += len(key) + len(value)
		}
		if size > annotations {
			t.Errorf("the annotations of %s take %d bytes; their budget is %d", name, size, annotations)
		}
	}
}

// examples returns the manifests that consoles offer.
func examples(t *testing.T, csv *v1alpha1.ClusterServiceVersion) []unstructured.Unstructured {
	t.Helper()
	var list []map[string]any
	if err := json.Unmarshal([]byte(csv.Annotations["alm-examples"]), &list); err != nil {
		t.Fatalf("parse alm-examples: %v", err)
	}
	var all []unstructured.Unstructured
	for _, object := range list {
		all = append(all, unstructured.Unstructured{Object: object})
	}
	return all
}

// TestScorecard checks the scorecard's rules without a cluster: each owned API has an example, resources and a schema,
// and each top-level field of an example has a descriptor.
func TestScorecard(t *testing.T) {
	csv := load(t, filepath.Join(root, "bundle")).CSV
	for _, owned := range csv.Spec.CustomResourceDefinitions.Owned {
		t.Run(owned.Kind+"/"+owned.Version, func(t *testing.T) {
			if len(owned.Resources) == 0 || owned.DisplayName == "" || owned.Description == "" {
				t.Errorf("%s lacks resources, a display name or a description: %+v", owned.Kind, owned)
			}
			if len(owned.SpecDescriptors) == 0 || len(owned.StatusDescriptors) == 0 {
				t.Errorf("the spec or the status of %s has no descriptors", owned.Kind)
			}
			var described []string
			for _, d := range owned.SpecDescriptors {
				described = append(described, d.Path)
			}
			found := 0
			for _, example := range examples(t, csv) {
				if example.GetKind() != owned.Kind || example.GroupVersionKind().Version != owned.Version {
					continue
				}
				found++
				spec, _ := example.Object["spec"].(map[string]any)
				for key := range spec {
					if !slices.Contains(described, key) {
						t.Errorf("spec.%s of the example %s has no descriptor", key, example.GetName())
					}
				}
			}
			if found == 0 {
				t.Errorf("%s %s has no example: add it to config/samples", owned.Kind, owned.Version)
			}
		})
	}
}

// TestCommunityPipeline repeats the static checks of the OperatorHub pipelines that no validator covers.
func TestCommunityPipeline(t *testing.T) {
	for name, bundle := range bundles(t) {
		t.Run(name, func(t *testing.T) {
			spec, annotations := bundle.CSV.Spec, bundle.CSV.Annotations
			for what, is := range map[string]struct{ value, want string }{
				"displayName":         {spec.DisplayName, `^.{3,50}$`},
				"description":         {spec.Description, `(?s)^.{20,}$`},
				"provider":            {spec.Provider.Name, `^.{3,}$`},
				"minKubeVersion":      {spec.MinKubeVersion, `^\d+\.\d+\.\d+$`},
				"short description":   {annotations["description"], `^.{10,135}$`},
				"containerImage":      {annotations["containerImage"], `^([^/]+/)+[^/:]+(:|@sha256:).+$`},
				"createdAt":           {annotations["createdAt"], `^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$`},
				"repository":          {annotations["repository"], `^https://.+$`},
				"support":             {annotations["support"], `^.{3,}$`},
				"olm.properties":      {annotations["olm.properties"], `^$`},
				"infrastructure":      {annotations["operators.openshift.io/infrastructure-features"], `^$`},
				"initial resource":    {annotations["operatorframework.io/initialization-resource"], `^\{.+\}$`},
				"uninstall message":   {annotations["operator.openshift.io/uninstall-message"], `.`},
				"suggested namespace": {annotations["operatorframework.io/suggested-namespace"], `.`},
				"name":                {bundle.CSV.Name, `^` + packageCSV + `\.v` + regexp.QuoteMeta(spec.Version.String()) + `$`},
				"package":             {bundle.Package, `^` + packageCSV + `$`},
			} {
				if !regexp.MustCompile(is.want).MatchString(is.value) {
					t.Errorf("%s is %q, want %s", what, is.value, is.want)
				}
			}
			if len(spec.Links) == 0 || len(spec.Maintainers) == 0 || len(spec.Icon) != 1 {
				t.Errorf("want links, maintainers and one icon, got %d, %d and %d", len(spec.Links), len(spec.Maintainers), len(spec.Icon))
			}
			if name != "this release" && name != spec.Version.String() {
				t.Errorf("the bundle of %s is in the directory %s", spec.Version, name)
			}
			if len(bundle.Dependencies) > 0 {
				t.Errorf("dependencies are pulled into the user's namespace, and OLM v1 refuses them: %+v", bundle.Dependencies)
			}
		})
	}
}

// Consumers interpret a missing feature annotation inconsistently, so each must be set.
func TestFeatures(t *testing.T) {
	for name, bundle := range bundles(t) {
		for _, feature := range []string{"disconnected", "fips-compliant", "proxy-aware", "tls-profiles", "token-auth-aws", "token-auth-azure", "token-auth-gcp", "cnf", "cni", "csi"} {
			if value := bundle.CSV.Annotations["features.operators.openshift.io/"+feature]; value != "true" && value != "false" {
				t.Errorf("%s: feature %s is %q", name, feature, value)
			}
		}
	}
}
