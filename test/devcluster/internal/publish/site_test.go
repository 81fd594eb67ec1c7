// SPDX-License-Identifier: Apache-2.0

package publish

import (
	"archive/tar"
	"io"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/validate"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/checkout"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/registry"
)

const (
	team      = "team"
	operators = "mysql-operator"
	bundles   = "mysql-operator-bundle"
	catalogs  = "mysql-operator-catalog"
)

var (
	// step matches a workflow step. A test in internal/testing/archtest ensures that all steps have this form.
	step = regexp.MustCompile(`(?m)^ +- run: (make .+)$`)
	// named matches an image in a catalog.
	named = regexp.MustCompile(`(?m)^(?:- )?image: (\S+)$`)
)

// site stands in for GitHub: a repository, a checkout and a registry.
type site struct {
	registry string // address
	tree     string // the checkout
	env      []string
}

func newSite(t *testing.T) *site {
	t.Helper()
	handler, err := registry.Handler(t.TempDir())
	must(t, err)
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	root, err := checkout.Root(".")
	must(t, err)
	s := &site{registry: strings.TrimPrefix(server.URL, "http://"), tree: filepath.Join(t.TempDir(), "tree")}
	s.env = append(os.Environ(), "MAKEFLAGS=", "MAKELEVEL=", // this test may be run by make
		"GH=echo", "DOCKER_CONFIG="+t.TempDir(), "REGISTRY_USER=test", "REGISTRY_TOKEN=test",
		"GIT_AUTHOR_NAME=test", "GIT_AUTHOR_EMAIL=test@example.com", "GIT_COMMITTER_NAME=test", "GIT_COMMITTER_EMAIL=test@example.com",
		"IMAGE_REGISTRY="+s.registry+"/"+team, "MYSQL_IMAGE="+s.registry+"/library/mysql",
		"PLATFORMS=linux/"+runtime.GOARCH, "PLUGIN_PLATFORMS=linux/"+runtime.GOARCH,
	)
	s.copyTree(t, root)
	s.prepare(t)

	// This image is never run; a bundle needs only its digest.
	tag, err := name.NewTag(s.registry + "/library/mysql:9.7.4")
	must(t, err)
	must(t, remote.Write(tag, empty.Image))
	return s
}

// copyTree creates a repository from root, including uncommitted changes, and a checkout of it.
func (s *site) copyTree(t *testing.T, root string) {
	t.Helper()
	origin := filepath.Join(t.TempDir(), "origin.git")
	must(t, os.Mkdir(s.tree, 0o755))
	for _, line := range []string{
		"git clone --quiet --bare '" + root + "' '" + origin + "'",
		"git clone --quiet '" + origin + "' .",
		"git --work-tree='" + root + "' add --all",
		"git commit --quiet --allow-empty --message 'what is tested'",
		"git reset --quiet --hard",
	} {
		s.run(t, line)
	}
}

// prepare sets the workflow inputs. The release is the tree's version, or a later one if that is already released.
func (s *site) prepare(t *testing.T) {
	t.Helper()
	version := s.run(t, "make -s version")
	_, err := os.Stat(filepath.Join(s.tree, "test/olm/bundles", version))
	if err == nil {
		version = version[:strings.LastIndexByte(version, '.')] + ".99"
		s.env = append(s.env, "VERSION="+version)
		s.run(t, `printf '\n## [%s]\n\nA test release.\n' "$VERSION" >> CHANGELOG.md`)
		s.run(t, "make bundle catalog-promote CHANNEL=candidate-v0 && git commit --all --message 'begin a release'")
	}
	s.env = append(s.env, "GITHUB_REF_NAME=v"+version, "RELEASE="+version, "CHANNEL=fast-v0")
}

// workflow runs the steps of a workflow and keeps what they committed, as if it had been merged. It skips `make check`,
// which CI runs separately.
func (s *site) workflow(t *testing.T, file string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(s.tree, ".github", "workflows", file))
	must(t, err)
	steps := step.FindAllStringSubmatch(string(text), -1)
	if len(steps) == 0 {
		t.Fatalf("%s has no steps", file)
	}
	for _, line := range steps {
		if line[1] != "make check" {
			s.run(t, line[1])
		}
	}
	s.run(t, "git reset --quiet --hard && git clean --quiet --force -d")
}

// run runs a line of shell in the tree and returns what it prints.
func (s *site) run(t *testing.T, line string) string {
	t.Helper()
	t.Log(line)
	cmd := exec.CommandContext(t.Context(), "bash", "-euo", "pipefail", "-c", line)
	cmd.Dir, cmd.Env = s.tree, s.env
	text, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", line, err, text)
	}
	return strings.TrimSpace(string(text))
}

// released returns the digest of each tag of the operator and its bundles.
func (s *site) released(t *testing.T) map[string]string {
	t.Helper()
	digests := map[string]string{}
	for _, repository := range []string{operators, bundles} {
		full, err := name.NewRepository(s.registry + "/" + team + "/" + repository)
		must(t, err)
		tags, err := remote.List(full)
		must(t, err)
		for _, tag := range tags {
			digests[repository+":"+tag] = pull(t, full.Tag(tag).Name())
		}
	}
	return digests
}

// pull returns the digest of an image, which must be there with all its layers.
func pull(t *testing.T, image string) string {
	t.Helper()
	ref, err := name.ParseReference(image)
	must(t, err)
	descriptor, err := remote.Get(ref, remote.WithPlatform(v1.Platform{OS: "linux", Architecture: runtime.GOARCH}))
	if err != nil {
		t.Fatalf("pull %s: %v", image, err)
	}
	content, err := descriptor.Image()
	must(t, err)
	if err := validate.Image(content, validate.Fast); err != nil {
		t.Errorf("pull %s: %v", image, err)
	}
	return descriptor.Digest.String()
}

// catalog returns the catalog that clusters follow.
func (s *site) catalog(t *testing.T) string {
	t.Helper()
	tag, err := name.NewTag(s.registry + "/" + team + "/" + catalogs + ":v0")
	must(t, err)
	content, err := remote.Image(tag, remote.WithPlatform(v1.Platform{OS: "linux", Architecture: runtime.GOARCH}))
	must(t, err)
	files := mutate.Extract(content)
	defer func() { _ = files.Close() }()
	for archive := tar.NewReader(files); ; {
		file, err := archive.Next()
		must(t, err)
		if file.Name == "configs/catalog.yaml" {
			text, err := io.ReadAll(archive)
			must(t, err)
			return string(text)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
