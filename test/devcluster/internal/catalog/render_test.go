// SPDX-License-Identifier: Apache-2.0

package catalog

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestRenderNamesPublishedDigests replaces opm with a script that prints the template. The result must not depend on
// the port of the local registry.
func TestRenderNamesPublishedDigests(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for name, text := range map[string]string{
		"opm":                                   "#!/bin/sh\ntest -f \"$HOME/.config/containers/policy.json\" && cat \"$4\"\n",
		"icon.svg":                              "<svg/>",
		"new/metadata/annotations.yaml":         "annotations: {version: new}\n",
		"new/manifests/a.yaml":                  "kind: A\n",
		"old/1.1.0/metadata/annotations.yaml":   "annotations: {version: old}\n",
		"old/1.1.0/manifests/a.yaml":            "kind: A\n",
		"old/1.1.0/tests/scorecard/config.yaml": "kind: Configuration\n",
	} {
		file := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	r := Renderer{
		OPM: filepath.Join(dir, "opm"), Template: write(t, head+"  - name: op.v1.2.0\n"+tail+"- schema: olm.bundle\n  image: example.com/op:v1.2.0\n"), Icon: filepath.Join(dir, "icon.svg"),
		Bundle: filepath.Join(dir, "new"), Released: filepath.Join(dir, "old"), Image: "mirror.example/team/op", Arches: []string{"amd64", "arm64"},
	}
	first, err := r.Render(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	second, err := r.Render(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if string(first) != string(second) {
		t.Errorf("two runs differ:\n%s\n%s", first, second)
	}
	images := regexp.MustCompile(`image: (\S+)`).FindAllStringSubmatch(string(first), -1)
	if len(images) != 2 || images[0][1] == images[1][1] {
		t.Fatalf("want two different bundles, got %q", images)
	}
	for _, image := range images {
		if !strings.HasPrefix(image[1], "mirror.example/team/op@sha256:") {
			t.Errorf("image %s: want its published name with a digest", image[1])
		}
	}
	r.Only = "1.2.0"
	if only, err := r.Render(t.Context()); err != nil || strings.Contains(string(only), "op.v1.1.0") || !strings.Contains(string(only), images[1][1]) {
		t.Errorf("want only the next release, got %v:\n%s", err, only)
	}
	r.Bundle, r.Only = "", ""
	released, err := r.Render(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(released), "op.v1.1.0") || strings.Contains(string(released), "op.v1.2.0") || !strings.Contains(string(released), images[0][1]) ||
		strings.Contains(string(released), images[1][1]) {
		t.Errorf("want what is released, and nothing of the next release:\n%s", released)
	}
	if !strings.Contains(string(first), "base64data: PHN2Zy8+") {
		t.Errorf("the package has no icon:\n%s", first)
	}
}
