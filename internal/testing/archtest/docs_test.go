// SPDX-License-Identifier: Apache-2.0

package archtest

import (
	"flag"
	"go/ast"
	"go/types"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"

	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

var (
	codeBlock   = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	codeSpan    = regexp.MustCompile("`[^`]*`")
	dateAndTime = regexp.MustCompile(`\b20\d\d-\d\d-\d\d\b( \d\d:\d\d)?`)
	hexWord     = regexp.MustCompile(`^[0-9a-f]{7,40}$`)
	word        = regexp.MustCompile(`[\w-]+`)
)

// prose returns a Markdown file without its code blocks.
func prose(t *testing.T, name string) string {
	t.Helper()
	return codeBlock.ReplaceAllString(string(read(t, name)), "")
}

// TestPagesHaveNoDatesOrCommits keeps history out of the pages that describe the current product.
func TestPagesHaveNoDatesOrCommits(t *testing.T) {
	for _, name := range files(t, "*.md", ":(exclude)docs/adr", ":(exclude)CHANGELOG.md", ":(exclude)docs/reference/compatibility.md") {
		if found := datesAndCommits(prose(t, name)); len(found) > 0 {
			t.Errorf("%s contains %q; history belongs in commits, the changelog or an ADR", name, found)
		}
	}
}

// TestTaskPagesFitTheWordBudget keeps the manual short. It counts as `cat docs/*.md | wc -w` does in a UTF-8 locale.
func TestTaskPagesFitTheWordBudget(t *testing.T) {
	const budget = 56344 // the size of these pages in release 0.5.0
	words := 0
	for _, name := range files(t, ":(glob)docs/*.md") {
		words += len(strings.Fields(string(read(t, name))))
	}
	if words == 0 || words > budget {
		t.Errorf("docs/*.md have %d words, want 1 to %d; delete duplicates, internals and fixed limits", words, budget)
	}
}

func TestDatesAndCommitsIgnoreExamples(t *testing.T) {
	got := datesAndCommits("Run on 2026-12-24 at `76ca0fc`. Set `2026-01-02`, 2026-01-02 03:04 or 2026-01-02T03:04:05Z; " +
		"binlog.1000000001 was defaced by 3e11fa47-71ca-11e1-9e33-c80aa9429562.")
	if diff := cmp.Diff([]string{"2026-12-24", "76ca0fc"}, got); diff != "" {
		t.Errorf("datesAndCommits() mismatch (-want +got):\n%s", diff)
	}
}

// datesAndCommits returns the dates and commit hashes in a text. A timestamp or a date in a code span is an example.
func datesAndCommits(text string) []string {
	var found []string
	for _, match := range dateAndTime.FindAllStringSubmatch(codeSpan.ReplaceAllString(text, ""), -1) {
		if match[1] == "" {
			found = append(found, match[0])
		}
	}
	for _, w := range word.FindAllString(text, -1) {
		if hexWord.MatchString(w) && strings.ContainsAny(w, "0123456789") && strings.ContainsAny(w, "abcdef") {
			found = append(found, w)
		}
	}
	return found
}

func TestOperatorFlagsAreDocumented(t *testing.T) {
	var defined, documented []string
	ast.Inspect(parseGo(t, "cmd/manager/options.go"), func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok && len(call.Args) >= 3 && strings.HasPrefix(types.ExprString(call.Fun), "flags.") {
			name := literal(call.Args[0])
			if name == "" { // flags.StringVar and the like take the variable first
				name = literal(call.Args[1])
			}
			defined = append(defined, name)
		}
		return true
	})
	logging := flag.NewFlagSet("logging", flag.ContinueOnError)
	new(zap.Options).BindFlags(logging)
	logging.VisitAll(func(f *flag.Flag) { defined = append(defined, f.Name) })

	const page = "docs/reference/operator-flags.md"
	for _, match := range regexp.MustCompile("(?m)^\\| `--([a-z0-9-]+)` \\|").FindAllStringSubmatch(prose(t, page), -1) {
		documented = append(documented, match[1])
	}
	slices.Sort(defined)
	slices.Sort(documented)
	if diff := cmp.Diff(defined, documented); diff != "" {
		t.Errorf("%s does not match the flags of manager operator (-defined +documented):\n%s", page, diff)
	}
}

func TestPluginCommandsAreDocumented(t *testing.T) {
	const page = "docs/reference/kubectl-mysql.md"
	text := prose(t, page)
	for _, use := range sourceMatches(t, "internal/plugin/*", `\bUse: +"([a-z-]+)[ "]`) {
		if use != "kubectl-mysql" && !regexp.MustCompile("(?m)^\\| \\[[^|]*[` ]"+use+"[ `]").MatchString(text) {
			t.Errorf("the table of commands in %s lacks %s", page, use)
		}
	}
}

func TestPluginExamplesNameFullVersions(t *testing.T) {
	example := regexp.MustCompile(`kubectl mysql .*--version[= ](\S+)`)
	for _, name := range append(files(t, "*.md"), sourceFiles(t, "internal/plugin/*")...) {
		for _, match := range example.FindAllStringSubmatch(string(read(t, name)), -1) {
			if _, err := version.ParseMySQL(match[1]); err != nil {
				t.Errorf("%s has an example that the API server rejects: %v", name, err)
			}
		}
	}
}

func TestLabelsAndAnnotationsAreDocumented(t *testing.T) {
	const page = "docs/reference/labels-annotations.md"
	var documented []string
	for _, match := range regexp.MustCompile("`mysql\\.keelson\\.dev/([a-z0-9.-]+)").FindAllStringSubmatch(prose(t, page), -1) {
		documented = append(documented, match[1])
	}
	slices.Sort(documented)
	defined := sourceMatches(t, "internal/kube/naming", `\bGroup ?\+ ?"/([^"]+)"`)
	if diff := cmp.Diff(defined, slices.Compact(documented)); diff != "" {
		t.Errorf("%s does not match the keys in internal/kube/naming (-defined +documented):\n%s", page, diff)
	}
}

// sourceMatches returns the distinct values of a pattern's group in the source of a package, in order.
func sourceMatches(t *testing.T, dir, pattern string) []string {
	t.Helper()
	var found []string
	expression := regexp.MustCompile(pattern)
	for _, name := range sourceFiles(t, dir) {
		for _, match := range expression.FindAllStringSubmatch(string(read(t, name)), -1) {
			found = append(found, match[1])
		}
	}
	if len(found) == 0 {
		t.Fatalf("nothing in %s matches %s", dir, pattern)
	}
	slices.Sort(found)
	return slices.Compact(found)
}

func TestCitedHARulesAreDocumented(t *testing.T) {
	const page = "docs/development/ha-protocol.md"
	rules := prose(t, page)
	citation := regexp.MustCompile(`HA(?:\s|//)+rules?((?:(?:\s|//|,|and)+[A-Z]\d+[a-z]?\b)+)`)
	id := regexp.MustCompile(`[A-Z]\d+[a-z]?`)
	for _, name := range files(t, "*.go", "*.proto", "*.md") {
		for _, match := range citation.FindAllStringSubmatch(string(read(t, name)), -1) {
			for _, rule := range id.FindAllString(match[1], -1) {
				if !strings.Contains(rules, "\n| "+rule+" | ") {
					t.Errorf("%s cites %s, which is not in %s", name, rule, page)
				}
			}
		}
	}
}
