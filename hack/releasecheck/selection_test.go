// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// inCI stands for the targets that .ci/run calls.
const inCI = "CI"

// sourceTest is a test function of the repository.
type sourceTest struct {
	name, file string
	// target runs the test. It is empty if no target is known to run it.
	target string
}

func read(t *testing.T, name string) string {
	t.Helper()
	content, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

func list(t *testing.T, pattern string) []string {
	t.Helper()
	out, err := exec.Command("git", "ls-files", "--cached", "--others", "--exclude-standard", "--", pattern).Output()
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(strings.Fields(string(out)), func(name string) bool {
		_, err := os.Stat(name) // a removed file is listed until the removal is staged
		return err != nil
	})
}

// taggedTargets returns the targets that run the tests behind build tags, by the prefixes of the tests' names.
func taggedTargets(t *testing.T) map[string]string {
	t.Helper()
	targets := map[string]string{
		"TestSoak": "soak", "TestLifecycleSoak": "soak-lifecycle", "TestOLM": "test-olm", "TestLimits": "test-limits",
		"TestPlain": "test-plain", "TestWordPress": "test-rehearsal", "TestStores": "test-stores", "TestAuditSurvivesOpenSearchOutage": "test-audit",
		"TestCgroup2": "test-cgroup2", "TestRelay": "test-relay",
	}
	for _, group := range regexp.MustCompile(`(?m)^([a-z-]+) +(.*)`).FindAllStringSubmatch(read(t, "test/e2e/groups.txt"), -1) {
		for prefix := range strings.FieldsSeq(group[2]) {
			targets["Test"+prefix] = "e2e-" + group[1]
		}
	}
	return targets
}

// sourceTests returns all tests except benchmarks and the recorder of backups.
func sourceTests(t *testing.T) []sourceTest {
	t.Helper()
	slow, tagged := strings.Fields(read(t, "test/slow-tests.txt")), taggedTargets(t)
	constraint, function := regexp.MustCompile(`(?m)^//go:build (.*)`), regexp.MustCompile(`(?m)^func (Test\w+)\(\w+ \*testing\.T\)`)
	var tests []sourceTest
	for _, file := range list(t, "*_test.go") {
		text := read(t, file)
		tags := constraint.FindStringSubmatch(text)
		if strings.HasPrefix(file, "hack/releasecheck/") || tags != nil && (tags[1] == "bench" || tags[1] == "record") {
			continue
		}
		for _, match := range function.FindAllStringSubmatch(text, -1) {
			test := sourceTest{name: match[1], file: file}
			switch {
			case tags == nil && slices.Contains(slow, test.name):
				test.target = "test-slow"
			case tags == nil:
				test.target = inCI
			case tags[1] == "devcluster":
				test.target = "test-devcluster"
			case strings.HasSuffix(test.name, "Benchmark"):
				continue
			default:
				for prefix, target := range tagged {
					if strings.HasPrefix(test.name, prefix) {
						test.target = target
					}
				}
			}
			tests = append(tests, test)
		}
	}
	return tests
}

func checksOf(t *testing.T, depth string) []check {
	t.Helper()
	checks, err := readChecks(depth)
	if err != nil {
		t.Fatal(err)
	}
	return checks
}

func TestEveryTestRunsInCIOrAtFullDepth(t *testing.T) {
	t.Chdir("../..")
	complete := []string{inCI}
	for _, c := range checksOf(t, "full") {
		if len(c.tests) == 0 {
			complete = append(complete, c.arguments...)
		}
	}
	files := map[[2]string]string{}
	for _, test := range sourceTests(t) {
		if !slices.Contains(complete, test.target) {
			t.Errorf("%s in %s never runs: add its target %q to [full] in %s, and a new target to taggedTargets", test.name, test.file, test.target, checksFile)
		}
		key := [2]string{test.target, test.name}
		if other := files[key]; other != "" && test.target != inCI {
			t.Errorf("%s is in %s and %s; rename one, because a resumed check skips tests by name", test.name, other, test.file)
		}
		files[key] = test.file
	}
}

// A target can run tests of CI with other servers or at a larger size, which the list of tests does not show.
func TestEveryTestTargetRunsAtFullDepthOrElsewhere(t *testing.T) {
	t.Chdir("../..")
	covered := strings.Fields(
		"test test-unit test-modules test-imports test-mysql test-publish test-oldest-kubernetes " + // .ci/run
			"test-race test-kind fuzz " + // workflows
			"e2e e2e-heavy e2e-apiserver") // only tests of the groups
	for _, c := range checksOf(t, "full") {
		covered = append(covered, c.arguments...)
	}
	documented := regexp.MustCompile(`(?m)^((?:test|e2e|soak|simulate|mutate|fuzz)[a-z0-9-]*):.* ## `)
	for _, name := range list(t, "make/*.mk") {
		for _, match := range documented.FindAllStringSubmatch(read(t, name), -1) {
			if !slices.Contains(covered, match[1]) {
				t.Errorf("nothing runs %s of %s: add it to [full] in %s", match[1], name, checksFile)
			}
		}
	}
}

func TestChecksHaveDistinctNamesAndExistingTargets(t *testing.T) {
	t.Chdir("../..")
	var makefiles strings.Builder
	for _, name := range list(t, "make/*.mk") {
		makefiles.WriteString(read(t, name))
	}
	for _, depth := range []string{releaseDepth, "full"} {
		names := map[string]bool{}
		for _, c := range checksOf(t, depth) {
			if names[c.name] {
				t.Errorf("[%s] has two checks named %s", depth, c.name)
			}
			names[c.name] = true
			for _, argument := range c.arguments {
				want := "\n" + argument + ":"
				if variable, _, is := strings.Cut(argument, "="); is {
					want = variable + " "
				}
				if !strings.Contains(makefiles.String(), want) {
					t.Errorf("%s in [%s] passes %s, which no file in make/ knows", c.name, depth, argument)
				}
			}
		}
	}
}

func TestSelectedTestsExistAndAreNotRunByCI(t *testing.T) {
	t.Chdir("../..")
	tests := sourceTests(t)
	for _, c := range checksOf(t, releaseDepth) {
		for _, s := range c.tests {
			name, part, _ := strings.Cut(string(s), "/")
			// Every end-to-end group can run the tests of the others.
			i := slices.IndexFunc(tests, func(test sourceTest) bool {
				return test.name == name && (slices.Contains(c.arguments, test.target) ||
					strings.HasPrefix(test.target, "e2e-") && test.target != "e2e-core" && strings.HasPrefix(c.arguments[0], "e2e-"))
			})
			if i < 0 {
				t.Errorf("%s selects %s, which does not exist, runs in CI, or needs another target than %s", c.name, name, c.arguments[0])
			} else if !strings.Contains(read(t, tests[i].file), part) {
				t.Errorf("%s selects %s, but %s has no such subtest", c.name, s, filepath.Base(tests[i].file))
			}
		}
	}
}
