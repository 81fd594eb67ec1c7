// SPDX-License-Identifier: Apache-2.0

package bake

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// The list is that of the check HasRequiredLabel in openshift-preflight.
func TestOperatorHasLabelsForCertification(t *testing.T) {
	labels := Operator{Version: "v1.2.3"}.labels()
	for _, name := range []string{"name", "vendor", "version", "release", "summary", "description", "maintainer"} {
		if labels[name] == "" {
			t.Errorf("the image lacks the label %s", name)
		}
	}
}

func TestOperatorLabelsMatchDockerfile(t *testing.T) {
	text, err := os.ReadFile("../../../../Dockerfile")
	if err != nil {
		t.Fatal(err)
	}
	pair, want := regexp.MustCompile(`(\S+)="([^"]*)"`), map[string]string{}
	for line := range strings.Lines(strings.ReplaceAll(string(text), "\\\n", " ")) {
		if pairs, ok := strings.CutPrefix(line, "LABEL "); ok {
			for _, match := range pair.FindAllStringSubmatch(pairs, -1) {
				want[match[1]] = match[2]
			}
		}
	}
	if diff := cmp.Diff(want, Operator{Version: "${VERSION}"}.labels()); diff != "" {
		t.Errorf("labels mismatch (-Dockerfile +make images):\n%s", diff)
	}
}
