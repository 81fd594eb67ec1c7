// SPDX-License-Identifier: Apache-2.0

package archtest

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A test that is in no group would never run.
func TestEachEndToEndTestIsInOneGroup(t *testing.T) {
	prefixes := []string{"Soak", "LifecycleSoak", "OLM", "SitesBenchmark", "SizeBenchmark", "InterfacesBenchmark"} // these have their own targets
	for line := range strings.Lines(string(read(t, "test/e2e/groups.txt"))) {
		if fields := strings.Fields(line); len(fields) > 0 && fields[0] != "#" {
			prefixes = append(prefixes, fields[1:]...)
		}
	}
	unused, test := slices.Clone(prefixes), regexp.MustCompile(`(?m)^func Test(\w+)\(t `)
	for _, name := range files(t, "test/e2e/*_test.go") {
		for _, match := range test.FindAllStringSubmatch(string(read(t, name)), -1) {
			selects := func(prefix string) bool { return strings.HasPrefix(match[1], prefix) }
			if n := len(prefixes) - len(slices.DeleteFunc(slices.Clone(prefixes), selects)); n != 1 {
				t.Errorf("%d prefixes in test/e2e/groups.txt select Test%s, want 1", n, match[1])
			}
			unused = slices.DeleteFunc(unused, selects)
		}
	}
	if len(unused) > 0 {
		t.Errorf("the prefixes %v select no test", unused)
	}
}
