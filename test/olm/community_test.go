// SPDX-License-Identifier: Apache-2.0

package olm

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// openShift maps each minor version of OpenShift 4 to its minor version of Kubernetes 1.
var openShift = map[int]int{14: 27, 15: 28, 16: 29, 17: 30, 18: 31, 19: 32, 20: 33}

// OpenShift catalogs offer a bundle from the version that it names. The pipeline rejects a version below
// minKubeVersion, and a higher version than necessary excludes clusters.
func TestOpenShiftIsNewEnough(t *testing.T) {
	dirs, err := filepath.Glob("bundles/*/metadata")
	if err != nil {
		t.Fatal(err)
	}
	named := regexp.MustCompile(`(?m)^  com\.redhat\.openshift\.versions: v4\.(\d+)$`)
	for _, dir := range append(dirs, filepath.Join(root, "bundle", "metadata")) {
		text, err := os.ReadFile(filepath.Join(dir, "annotations.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		match := named.FindSubmatch(text)
		if match == nil {
			t.Errorf("%s names no com.redhat.openshift.versions", dir)
			continue
		}
		oldest := load(t, filepath.Dir(dir)).CSV.Spec.MinKubeVersion
		minor, err := strconv.Atoi(strings.Split(oldest, ".")[1])
		if err != nil {
			t.Fatalf("%s asks for Kubernetes %s: %v", dir, oldest, err)
		}
		if first := firstOpenShift(minor); string(match[1]) != strconv.Itoa(first) {
			t.Errorf("%s names OpenShift 4.%s; the first on Kubernetes %s is 4.%d (0: not in the table of this test)", dir, match[1], oldest, first)
		}
	}
}

// firstOpenShift returns the oldest OpenShift minor version with the given Kubernetes minor version, or 0 if it is
// unknown.
func firstOpenShift(kubernetes int) int {
	for version, on := range openShift {
		if on == kubernetes {
			return version
		}
	}
	return 0
}

// operatorConfig and releaseConfig are the schemas of ci.yaml and release-config.yaml. The pipelines reject other
// fields.
type (
	operatorConfig struct {
		Reviewers []string `json:"reviewers"`
		FBC       struct {
			Enabled  bool   `json:"enabled"`
			Strategy string `json:"version_promotion_strategy"`
			Mapping  []struct {
				Template string   `json:"template_name"`
				Catalogs []string `json:"catalog_names"`
				Type     string   `json:"type"`
			} `json:"catalog_mapping"`
		} `json:"fbc"`
	}
	releaseConfig struct {
		Merge     *bool `json:"merge"`
		Templates []struct {
			Template  string   `json:"template_name"`
			Channels  []string `json:"channels"`
			Default   string   `json:"defaultChannel"`
			Replaces  string   `json:"replaces"`
			Skips     []string `json:"skips"`
			SkipRange string   `json:"skipRange"`
		} `json:"catalog_templates"`
	}
)

func readCommunity(t *testing.T, name string, into any) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, "hack", "community", name))
	if err != nil {
		t.Fatal(err)
	}
	if err := yaml.UnmarshalStrict(text, into); err != nil {
		t.Fatalf("the pipeline would refuse %s: %v", name, err)
	}
}

// TestSubmission checks the community pipelines' requirements for the two files that accompany a bundle.
func TestSubmission(t *testing.T) {
	var operator operatorConfig
	readCommunity(t, "ci.yaml", &operator)
	if !operator.FBC.Enabled || len(operator.FBC.Mapping) != 1 {
		t.Fatalf("ci.yaml has %+v, want a file-based catalog from one template", operator.FBC)
	}
	if !slices.Contains([]string{"", "never", "review-needed", "always"}, operator.FBC.Strategy) {
		t.Errorf("ci.yaml has the unknown strategy %q", operator.FBC.Strategy)
	}
	mapping := operator.FBC.Mapping[0]
	if mapping.Template == "" || mapping.Type != "olm.template.basic" || !slices.Equal(mapping.Catalogs, []string{"latest"}) {
		t.Errorf("ci.yaml maps %+v; OperatorHub.io has one catalog, latest", mapping)
	}

	var release releaseConfig
	readCommunity(t, "release-config.yaml", &release)
	if len(release.Templates) != 1 || release.Templates[0].Template != mapping.Template {
		t.Fatalf("release-config.yaml has %+v, want the template %s of ci.yaml", release.Templates, mapping.Template)
	}
	offered := release.Templates[0].Channels
	if len(offered) == 0 {
		t.Error("release-config.yaml offers a release in no channel")
	}
	known := load(t, filepath.Join(root, "bundle")).Channels
	for _, channel := range offered {
		if !slices.Contains(known, channel) {
			t.Errorf("release-config.yaml offers a release in %s; the bundle knows %q", channel, known)
		}
	}
}

// TestSubmissionRecipeOffersNewestReleaseInStable runs the commands of the manual on an empty repository.
func TestSubmissionRecipeOffersNewestReleaseInStable(t *testing.T) {
	_, section, _ := strings.Cut(read(t, "docs/development/releasing.md"), "## Submit to OperatorHub")
	_, recipe, _ := strings.Cut(section, "```console")
	recipe, _, _ = strings.Cut(recipe, "```")
	checkout, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}
	const setup = `git init -q community-operators; mkdir checkout; cd checkout; ln -s "$0/test" "$0/hack" .`
	command := exec.CommandContext(t.Context(), "sh", "-ec", setup+strings.ReplaceAll(recipe, "\n$ ", "\n"), checkout)
	command.Dir = t.TempDir()
	command.Env = []string{
		"PATH=" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1", "GIT_AUTHOR_NAME=test", "GIT_COMMITTER_NAME=test", "EMAIL=test@example.com",
	}
	if out, err := command.CombinedOutput(); err != nil {
		t.Fatalf("run the recipe: %v\n%s", err, out)
	}
	configs, err := filepath.Glob(filepath.Join(command.Dir, "community-operators", "operators", packageCSV, "*", "release-config.yaml"))
	if err != nil || len(configs) != 1 {
		t.Fatalf("the recipe wrote %q, want one release-config.yaml: %v", configs, err)
	}
	submitted := load(t, filepath.Dir(configs[0]))
	for name, bundle := range bundles(t) {
		if name != "this release" && bundle.CSV.Spec.Version.GT(submitted.CSV.Spec.Version.Version) {
			t.Errorf("the recipe submits %s, but %s is newer", submitted.CSV.Name, name)
		}
	}
	const stable = "stable-v0"
	var config releaseConfig
	readCommunity(t, "release-config.yaml", &config)
	if to := config.Templates[0]; !slices.Contains(to.Channels, stable) || to.Default != stable || !slices.Contains(submitted.Channels, stable) {
		t.Errorf("a bundle of the channels %q is submitted to %+v, want %s as a channel and as the default", submitted.Channels, to, stable)
	}
}
