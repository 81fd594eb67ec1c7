// SPDX-License-Identifier: Apache-2.0

package planner_test

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/planner"
	"github.com/keelson-dev/mysql-operator/internal/planner/plannertest"
	"github.com/keelson-dev/mysql-operator/internal/testing/golden"
)

// TestStories plays testdata/*.txt. What follows the commands in them is written by go test -update.
func TestStories(t *testing.T) {
	for file, story := range stories(t) {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			told, err := plannertest.Script(story)
			if err != nil {
				t.Fatal(err)
			}
			golden.Compare(t, file, []byte(told))
		})
	}
}

func stories(t *testing.T) map[string]string {
	t.Helper()
	files, err := os.ReadDir("testdata")
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]string{}
	for _, f := range files {
		file := filepath.Join("testdata", f.Name())
		if f.IsDir() || filepath.Ext(file) != ".txt" {
			t.Errorf("%s belongs to no test: remove it", file)
			continue
		}
		story, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		out[file] = string(story)
	}
	return out
}

// TestEveryReasonIsTold keeps each row of the table, and each thing that a person may read in a condition, in a story.
func TestEveryReasonIsTold(t *testing.T) {
	var all strings.Builder
	for _, story := range stories(t) {
		all.WriteString(story)
	}
	for _, reason := range planner.Reasons() {
		if !regexp.MustCompile(`(?m)^ *\d+s ` + string(reason) + `\b`).MatchString(all.String()) {
			t.Errorf("no story tells of %s", reason)
		}
	}
}

// accidents are those that broke an earlier design (A to M), and those that users of other operators have suffered (T), as far
// as failover is concerned. Each is told in a story, whose remark names it, or is closed elsewhere.
func accidents() []string {
	var ids []string
	for letter, last := range map[string]int{"A": 8, "B": 7, "C": 14, "F": 15, "M": 13} {
		for n := 1; n <= last; n++ {
			ids = append(ids, letter+strconv.Itoa(n))
		}
	}
	// How a rewind is made, and what is archived, is not decided here.
	ids = slices.DeleteFunc(ids, func(id string) bool { return slices.Contains([]string{"C12", "M13"}, id) })
	for _, n := range []int{1, 2, 4, 5, 6, 7, 8, 9, 10, 11, 14, 20, 21, 22, 28, 34, 40, 41, 45, 46, 47, 49, 52, 54, 60, 80, 83, 90, 93, 94, 95} {
		ids = append(ids, fmt.Sprintf("T-%02d", n))
	}
	slices.SortFunc(ids, byNumber)
	return ids
}

func byNumber(a, b string) int {
	number := func(id string) int { n, _ := strconv.Atoi(strings.TrimLeft(id, "ABCFMT-")); return n }
	return cmp.Or(strings.Compare(a[:1], b[:1]), cmp.Compare(number(a), number(b)))
}

// accident is what the page says of one.
type accident struct{ what, where string }

// elsewhere are accidents that no decision can prevent or cause, and where they are closed.
func elsewhere() map[string]accident {
	return map[string]accident{
		"C5":  {"`SET PERSIST` beats my.cnf: options that must hold from the first moment are on the command line.", "../../internal/mycnf/safety.go"},
		"C10": {"A timeout of a day ends, and commits are asynchronous then: it is the longest that the server knows.", "../../internal/mycnf/safety.go"},
		"C13": {"Two servers with one `server_id` are one to the source: it changes with the incarnation.", "../../internal/instance/mysqld/identity.go"},
		"F7":  {"An applier waits for acknowledgements: they are switched on only in a primary that has applied all.", "../../internal/instance/role/primary.go"},
		"F8":  {"`offline_mode` locks replicas out: their accounts may log in all the same.", "../../internal/mysql/readonly.go"},
		"F9":  {"Locking accounts takes seconds: a replica keeps all of them locked, so that a new primary only unlocks.", "../../internal/instance/role/replica.go"},
		"F12": {"The binlogs of a cloned instance do not tell all that it holds: what they lack is in its marker.", "../../internal/instance/marker/record.go"},
		"F13": {"Each crash adds a `server_uuid` to the sets: the old one is kept where no GTID can be given out twice.", "../../internal/instance/instancetest/crash_test.go"},
		"M3":  {"A GTID that a session owned is never committed: it is not waited for.", "../../internal/instance/role/primary.go"},
	}
}

// TestEveryAccidentHasAStory writes docs/development/scenarios.md from the remarks in the stories.
func TestEveryAccidentHasAStory(t *testing.T) {
	const page = "../../docs/development/scenarios.md"
	told := remarks(t)
	for id, a := range elsewhere() {
		if _, err := os.Stat(filepath.Join("../../docs/development", a.where)); err != nil {
			t.Errorf("%s: %v", id, err)
		}
		if told[id] != nil {
			t.Errorf("%s is told in a story: it need not be listed as closed elsewhere", id)
		}
		told[id] = []accident{a}
	}
	var text strings.Builder
	text.WriteString(`# Accidents, and what happens instead

Each accident that broke an earlier design of the failover (A to M), or that users of other operators have suffered (T), is
played in a story: a text that a test carries out in a simulated cluster. Below the commands stands what the operator decides,
after how many seconds, and what clients notice. Where no decision can cause or prevent one, the link leads to what does.
[The glossary](../reference/glossary.md) explains the terms.

<!-- written by internal/planner from the remarks in its stories; make generate rewrites it -->

| | what goes wrong | story |
|---|---|---|
`)
	for _, id := range accidents() {
		if told[id] == nil {
			t.Errorf("no story tells of %s", id)
		}
		for _, a := range told[id] {
			fmt.Fprintf(&text, "| %s | %s | [%s](%s) |\n", id, a.what, strings.TrimSuffix(filepath.Base(a.where), ".txt"), a.where)
		}
		delete(told, id)
	}
	for id := range told {
		t.Errorf("a story tells of %s, which is not in the list", id)
	}
	golden.Compare(t, page, []byte(text.String()))
}

// remarks finds the accidents that stories name, as "# A1, T-04: What goes wrong. And what follows." does.
func remarks(t *testing.T) map[string][]accident {
	t.Helper()
	remark := regexp.MustCompile(`(?m)^# ([ABCFMT]-?\d+(?:, [ABCFMT]-?\d+)*): ((?:.+\n#? ?)+)`)
	told := map[string][]accident{}
	all := stories(t)
	for _, file := range slices.Sorted(maps.Keys(all)) {
		for _, m := range remark.FindAllStringSubmatch(all[file], -1) {
			text := strings.Join(strings.Fields(strings.ReplaceAll(m[2], "\n#", "\n")), " ")
			what, _, _ := strings.Cut(text, ". ")
			for id := range strings.SplitSeq(m[1], ", ") {
				told[id] = append(told[id], accident{strings.TrimSuffix(what, ".") + ".", "../../internal/planner/" + filepath.ToSlash(file)})
			}
		}
	}
	return told
}
