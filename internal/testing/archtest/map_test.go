// SPDX-License-Identifier: Apache-2.0

package archtest

import (
	"regexp"
	"slices"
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

func TestArchitecturePageMatchesInternal(t *testing.T) {
	const name = "docs/development/architecture.md"
	page := string(read(t, name))
	domains := map[string]bool{}
	for _, file := range files(t, "internal/*/doc.go", ":!internal/testing") {
		parts := strings.Split(file, "/")
		domains[parts[1]] = true
		if parts[1] == "controller" && !strings.Contains(page, parts[2]+"`") {
			t.Errorf("%s does not mention controller/%s", name, parts[2])
		}
	}
	for domain := range domains {
		if !strings.Contains(page, `["`+domain+": ") {
			t.Errorf("the picture in %s lacks %s", name, domain)
		}
	}
	for _, match := range regexp.MustCompile("`([a-z]+/[a-z0-9_/.*]+)`").FindAllStringSubmatch(page, -1) {
		if len(files(t, "internal/"+match[1], match[1])) == 0 {
			t.Errorf("%s names %s, which does not exist", name, match[1])
		}
	}
}

func TestCommonTargetsAreDocumented(t *testing.T) {
	list := regexp.MustCompile(`(?s)COMMON_TARGETS := (.*?)\n\n`).FindSubmatch(read(t, "Makefile"))
	if list == nil {
		t.Fatal("the Makefile lacks COMMON_TARGETS")
	}
	for target := range strings.FieldsSeq(strings.ReplaceAll(string(list[1]), `\`, "")) {
		documented := regexp.MustCompile(`(?m)^` + target + `:.*## `)
		if !slices.ContainsFunc(files(t, "Makefile", "make/*.mk"), func(name string) bool { return documented.Match(read(t, name)) }) {
			t.Errorf("make help omits %s, which is not a documented target", target)
		}
	}
}
