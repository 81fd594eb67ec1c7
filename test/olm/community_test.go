// SPDX-License-Identifier: Apache-2.0

package olm

import (
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/blang/semver/v4"
	"github.com/google/go-cmp/cmp"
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

// The files that accompany a bundle, with the fields that each pipeline reads.
type (
	operatorHubConfig struct {
		Reviewers   []string `json:"reviewers"`
		UpdateGraph string   `json:"updateGraph"`
	}
	openShiftConfig struct {
		Reviewers []string `json:"reviewers"`
		FBC       struct {
			Enabled bool `json:"enabled"`
			Mapping []struct {
				Template string   `json:"template_name"`
				Catalogs []string `json:"catalog_names"`
				Type     string   `json:"type"`
			} `json:"catalog_mapping"`
		} `json:"fbc"`
	}
	releaseConfig struct {
		Templates []releaseTemplate `json:"catalog_templates"`
	}
	releaseTemplate struct {
		Template string   `json:"template_name"`
		Channels []string `json:"channels"`
		Default  string   `json:"defaultChannel"`
		Replaces string   `json:"replaces"`
	}
)

const stableChannel = "stable-v0"

func readSubmitted(t *testing.T, into any, path ...string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	if err := yaml.UnmarshalStrict(text, into); err != nil {
		t.Fatalf("the pipeline would refuse or ignore a part of %s: %v", path[len(path)-1], err)
	}
}

// submit runs the manual's commands for a repository that has the earlier submissions. It returns the operator's
// directory there, and the version that the commands must have added.
func submit(t *testing.T, repository string, earlier ...string) (dir, newest string) {
	t.Helper()
	blocks := strings.Split(read(t, "docs/development/releasing.md"), "```")
	i := slices.IndexFunc(blocks, func(block string) bool { return strings.Contains(block, "$ to=../"+repository+"/") })
	if i < 0 {
		t.Fatalf("the manual has no commands for %s", repository)
	}
	checkout, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}
	work := t.TempDir()
	dir = filepath.Join(work, repository, "operators", packageCSV)
	for _, version := range earlier {
		if err := os.MkdirAll(filepath.Join(dir, version), 0o750); err != nil {
			t.Fatal(err)
		}
	}
	const setup = `git init -q "$1"; mkdir checkout; cd checkout; ln -s "$0/test" "$0/hack" .`
	recipe := strings.ReplaceAll(strings.TrimPrefix(blocks[i], "console"), "\n$ ", "\n")
	command := exec.CommandContext(t.Context(), "sh", "-ec", setup+recipe+"git -C $to log -1 | grep -q Signed-off-by:", checkout, repository)
	command.Dir = work
	command.Env = []string{
		"PATH=" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1", "GIT_AUTHOR_NAME=test", "GIT_COMMITTER_NAME=test", "EMAIL=test@example.com",
	}
	if out, err := command.CombinedOutput(); err != nil {
		t.Fatalf("run the commands: %v\n%s", err, out)
	}
	var version semver.Version
	for name, bundle := range bundles(t) {
		if name != "this release" && bundle.CSV.Spec.Version.GT(version) {
			version = bundle.CSV.Spec.Version.Version
		}
	}
	return dir, version.String()
}

func expectEntries(t *testing.T, dir string, want ...string) {
	t.Helper()
	got, err := fs.Glob(os.DirFS(dir), "*")
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("%s has %q (%v), want %q", filepath.Base(dir), got, err, want)
	}
}

// OperatorHub.io takes every subdirectory for a version, and refuses any file beside them except ci.yaml.
func TestOperatorHubSubmissionHasAnUpgradePath(t *testing.T) {
	dir, newest := submit(t, "community-operators")
	expectEntries(t, dir, newest, "ci.yaml")
	expectEntries(t, filepath.Join(dir, newest), "manifests", "metadata", "tests")
	var config operatorHubConfig
	if readSubmitted(t, &config, dir, "ci.yaml"); config.UpdateGraph != "semver-mode" {
		t.Errorf("updateGraph is %q; bundles without replaces need semver-mode", config.UpdateGraph)
	}
	// That catalog has only what the bundles declare.
	for name, bundle := range bundles(t) {
		if bundle.DefaultChannel != stableChannel || !slices.Contains(bundle.Channels, stableChannel) {
			t.Errorf("%s has the channels %q and the default %q, want %s in both", name, bundle.Channels, bundle.DefaultChannel, stableChannel)
		}
		if csv := bundle.CSV; csv.Spec.Replaces != "" || len(csv.Spec.Skips) > 0 || csv.Annotations["olm.skipRange"] != "" {
			t.Errorf("%s declares upgrades of its own, which can name a release that was never submitted", name)
		}
	}
}

func TestOpenShiftSubmissionReplacesThePreviousOne(t *testing.T) {
	for replaces, earlier := range map[string][]string{"": nil, packageCSV + ".v0.0.10": {"0.0.9", "0.0.10"}} {
		dir, newest := submit(t, "community-operators-prod", earlier...)
		expectEntries(t, filepath.Join(dir, newest), "manifests", "metadata", "release-config.yaml", "tests")
		var config openShiftConfig
		if readSubmitted(t, &config, dir, "ci.yaml"); !config.FBC.Enabled || len(config.FBC.Mapping) != 1 {
			t.Fatalf("ci.yaml has %+v, want a file-based catalog from one template", config.FBC)
		}
		mapping := config.FBC.Mapping[0]
		if mapping.Template == "" || mapping.Type != "olm.template.basic" || len(mapping.Catalogs) == 0 {
			t.Fatalf("ci.yaml maps %+v, want a basic template and its catalogs", mapping)
		}
		if annotations := read(t, "test/olm/bundles/"+newest+"/metadata/annotations.yaml"); !strings.Contains(annotations, "openshift.versions: "+mapping.Catalogs[0]+"\n") {
			t.Errorf("the catalogs %q do not begin with the first OpenShift version of the bundle", mapping.Catalogs)
		}
		var release releaseConfig
		readSubmitted(t, &release, dir, newest, "release-config.yaml")
		want := []releaseTemplate{{Template: mapping.Template, Channels: []string{stableChannel}, Default: stableChannel, Replaces: replaces}}
		if diff := cmp.Diff(want, release.Templates); diff != "" {
			t.Errorf("release-config.yaml after the submissions %q (-want +got):\n%s", earlier, diff)
		}
	}
}
