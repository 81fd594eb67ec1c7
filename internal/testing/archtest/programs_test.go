// SPDX-License-Identifier: Apache-2.0

package archtest

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The official MySQL image lacks programs that the test images have, such as mysqlbinlog.
func TestProductRunsOnlyProgramsOfOfficialImage(t *testing.T) {
	want := []string{"cat", "mysql", "mysqld", "mysqldump", "sh"}
	starters := []string{"internal/task/tempserver/programs.go", "internal/instance/supervisor/process.go"}
	starts := regexp.MustCompile(`\bexec\.(Command|Cmd\{)|\bos\.StartProcess|\b(syscall|unix)\.(Fork)?Exec\(|ExecAction`)
	names := regexp.MustCompile(strings.Join([]string{
		`\.[cC]ommand\(ctx, (?:[\w.]+, )?"(\w[^"]*)"`,                  // by a Job
		`(?:Mysqld|Command\{Path): +"([^"]+)"`,                         // by the instance manager
		`(?:WithCommand\(|Command(?::| =) +\[\]string\{)"(/?\w[^"]*)"`, // as a container, or in one
		`"([\w/]+)", "-c", `,                                           // a shell
		`=\$\(([a-z]+) |&& exec (\w+)`,                                 // by its script
	}, "|"))
	computed := regexp.MustCompile(`\.Command\(ctx, [^"]`)
	found := map[string]string{}
	for _, name := range files(t, "cmd/*.go", "internal/*.go", ":!*_test.go", ":!internal/testing") {
		text := string(read(t, name))
		if starts.MatchString(text) && !slices.Contains(starters, name) {
			t.Errorf("%s starts a process: use one of %v, whose callers this test reads", name, starters)
		}
		if computed.MatchString(text) && name != "internal/backup/engine/logical.go" { // its callers name the program
			t.Errorf("%s must name the program with a string literal, so that this test sees it", name)
		}
		for _, match := range names.FindAllStringSubmatch(text, -1) {
			found[strings.Join(match[1:], "")] = name
		}
	}
	if !slices.Equal(slices.Sorted(maps.Keys(found)), want) {
		t.Errorf("the product runs %v, want exactly %v", found, want)
	}
}
