// SPDX-License-Identifier: Apache-2.0

package archtest

import (
	"regexp"
	"strings"
	"testing"
)

// A map that omits a package sends a contributor to write it again.
func TestRepositoryMapMatchesInternal(t *testing.T) {
	_, section, _ := strings.Cut(string(read(t, "CONTRIBUTING.md")), "## Repository map")
	section, _, _ = strings.Cut(section, "\n## ")
	mapped, existing := map[string]bool{}, map[string]bool{}
	for _, match := range regexp.MustCompile("`internal/\\{?([a-z0-9,]+)\\}?`").FindAllStringSubmatch(section, -1) {
		for name := range strings.SplitSeq(match[1], ",") {
			mapped[name] = true
		}
	}
	for _, file := range files(t, "internal") {
		existing[strings.Split(file, "/")[1]] = true
	}
	for name := range existing {
		if !mapped[name] {
			t.Errorf("the repository map in CONTRIBUTING.md lacks internal/%s", name)
		}
	}
	for name := range mapped {
		if !existing[name] {
			t.Errorf("the repository map in CONTRIBUTING.md has internal/%s, which does not exist", name)
		}
	}
}
