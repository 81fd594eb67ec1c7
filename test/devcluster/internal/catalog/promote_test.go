// SPDX-License-Identifier: Apache-2.0

package catalog

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const (
	head = `# A comment stays.
schema: olm.template.basic
entries:
- schema: olm.package
  name: op
  defaultChannel: candidate-v1
- schema: olm.channel
  package: op
  name: candidate-v1
  entries:
  - name: op.v1.1.0
  - name: op.v1.2.3
  - name: op.v1.3.0
- schema: olm.channel
  package: op
  name: fast-v1
  entries:
  - name: op.v1.1.0
`
	tail = `- schema: olm.channel
  package: op
  name: empty-v1
- schema: olm.deprecations
  entries:
  - reference:
      name: op.v1.1.0
- schema: olm.bundle
  image: example.com/op:v1.1.0
`
)

// releases creates a directory with the bundles of these versions.
func releases(t *testing.T, versions ...string) string {
	t.Helper()
	dir := t.TempDir()
	for _, version := range versions {
		if err := os.Mkdir(filepath.Join(dir, version), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func write(t *testing.T, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "template.yaml")
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestPromoteAddsAndChangesNothingElse(t *testing.T) {
	t.Parallel()
	file := write(t, head+tail)
	if err := Promote(file, releases(t, "1.2.3"), "fast-v1", "1.2.3"); err != nil {
		t.Fatal(err)
	}
	got, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	const added = `  - name: op.v1.2.3
    replaces: op.v1.1.0
    skipRange: '>=1.1.0 <1.2.3'
`
	// The default channel must not end with a deprecated release.
	want := strings.Replace(head, "defaultChannel: candidate-v1", "defaultChannel: fast-v1", 1) + added + tail + "- schema: olm.bundle\n  image: example.com/op:v1.2.3\n"
	if diff := cmp.Diff(want, string(got)); diff != "" {
		t.Errorf("template mismatch (-want +got):\n%s", diff)
	}
}

func TestPromoteRejectsInvalidRequests(t *testing.T) {
	t.Parallel()
	tests := map[string]struct{ channel, version, message string }{
		"a release that is there already":      {"fast-v1", "1.1.0", "is in channel fast-v1 already"},
		"a channel that does not exist":        {"candidate-v2", "1.2.0", "there is no channel candidate-v2"},
		"a channel without a first release":    {"empty-v1", "1.2.0", "has no release yet"},
		"a release that skips a minor version": {"fast-v1", "1.3.0", "promote the releases in between first"},
		"a release that is not published":      {"fast-v1", "1.2.4", "is not released"},
		"a release that skips a channel":       {"fast-v1", "1.2.2", "is not in candidate-v1 yet"},
		"a release before the last":            {"candidate-v1", "1.0.5", "can be reached from"},
		"an invalid version":                   {"candidate-v1", "latest", "is not a version"},
		"an invalid minor version":             {"candidate-v1", "1.x.0", "is not a version"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := write(t, head+tail)
			if err := Promote(file, releases(t, "1.0.5", "1.1.0", "1.2.2", "1.3.0"), test.channel, test.version); !errors.Is(err, ErrPromote) || !strings.Contains(err.Error(), test.message) {
				t.Errorf("Promote() gave %v, want %v that says %q", err, ErrPromote, test.message)
			}
			if got, _ := os.ReadFile(file); string(got) != head+tail {
				t.Errorf("the template was changed:\n%s", got)
			}
		})
	}
}

// The catalog that is tested before a release must have the upgrade paths that users get after its promotions.
func TestPromotedCandidatesMatchRealPromotions(t *testing.T) {
	t.Parallel()
	bundles := "- schema: olm.bundle\n  image: example.com/op:v1.2.3\n- schema: olm.bundle\n  image: example.com/op:v1.3.0\n"
	promoted, preview, released := write(t, head+tail+bundles), write(t, head+tail+bundles), t.TempDir()
	for _, version := range []string{"1.2.3", "1.3.0"} {
		if err := errors.Join(os.Mkdir(filepath.Join(released, version), 0o755), Promote(promoted, released, "fast-v1", version)); err != nil {
			t.Fatal(err)
		}
	}
	in, err := readTemplate(preview)
	if err != nil {
		t.Fatal(err)
	}
	// The second call has nothing left to promote.
	if err := errors.Join(in.promoteCandidates(), in.promoteCandidates(), in.write(preview)); err != nil {
		t.Fatal(err)
	}
	channels := func(file string) string {
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		_, rest, _ := strings.Cut(string(content), schemaChannel)
		return rest
	}
	if diff := cmp.Diff(channels(promoted), channels(preview)); diff != "" {
		t.Errorf("channels mismatch (-promoted +preview):\n%s", diff)
	}
}
