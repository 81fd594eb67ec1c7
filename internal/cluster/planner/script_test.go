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

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner/plannertest"
	"github.com/keelson-dev/mysql-operator/internal/testing/golden"
)

// TestScenariosMatchTranscripts plays testdata/*.txt. go test -update rewrites the transcripts.
func TestScenariosMatchTranscripts(t *testing.T) {
	for file, scenario := range scenarios(t) {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			described, err := plannertest.Script(scenario)
			if err != nil {
				t.Fatal(err)
			}
			golden.Compare(t, file, []byte(described))
		})
	}
}

func scenarios(t *testing.T) map[string]string {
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
		scenario, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		out[file] = string(scenario)
	}
	return out
}

// TestEveryReasonHasScenario checks that every reason of a decision appears in a transcript.
func TestEveryReasonHasScenario(t *testing.T) {
	var all strings.Builder
	for _, scenario := range scenarios(t) {
		all.WriteString(scenario)
	}
	for _, reason := range planner.Reasons() {
		if !regexp.MustCompile(`(?m)^ *\d+s ` + string(reason) + `\b`).MatchString(all.String()) {
			t.Errorf("no scenario covers %s", reason)
		}
	}
}

// failureModeIDs returns the HA rules (A to M) and the failover-related failures reported for other operators (T).
// Each is named in the description of a scenario or is listed in handledElsewhere.
func failureModeIDs() []string {
	var ids []string
	for letter, last := range map[string]int{"A": 8, "B": 7, "C": 14, "F": 15, "M": 13} {
		for n := 1; n <= last; n++ {
			ids = append(ids, letter+strconv.Itoa(n))
		}
	}
	// The planner decides neither the steps of a rewind nor what is archived.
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

// failureMode is one row of the generated page.
type failureMode struct{ what, where string }

// handledElsewhere returns the failure modes that no decision can prevent or cause, with the file that handles each.
func handledElsewhere() map[string]failureMode {
	return map[string]failureMode{
		"C5":  {"`SET PERSIST` overrides my.cnf, so options that must apply from startup are set on the command line.", "../../internal/mysql/mycnf/safety.go"},
		"C10": {"A semi-sync timeout of a day expires into asynchronous commits, so the timeout is the server's maximum.", "../../internal/mysql/mycnf/safety.go"},
		"C13": {"A source cannot tell apart two replicas with the same `server_id`, so it changes with the incarnation.", "../../internal/instance/mysqld/identity.go"},
		"F7":  {"An applier would wait for acknowledgements, so semi-sync is enabled only on a primary that has applied its backlog.", "../../internal/instance/role/primary.go"},
		"F8":  {"`offline_mode` would lock out replicas, so their accounts are exempt.", "../../internal/mysql/readonly.go"},
		"F9":  {"Locking accounts takes seconds, so a replica keeps them all locked and a new primary only unlocks.", "../../internal/instance/role/replica.go"},
		"F12": {"The binlogs of a cloned instance do not list all its GTIDs, so the rest are stored in its marker.", "../../internal/instance/marker/record.go"},
		"F13": {"Each crash would add a `server_uuid` to the GTID sets, so the old one is kept when no GTID can be generated twice.", "../../internal/instance/instancetest/crash_test.go"},
		"M3":  {"A GTID that a session owned may never be committed, so the primary does not wait for it.", "../../internal/instance/role/primary.go"},
	}
}

// TestEveryFailureModeHasScenario writes docs/development/scenarios.md from the descriptions of the scenarios.
func TestEveryFailureModeHasScenario(t *testing.T) {
	const page = "../../../docs/development/scenarios.md"
	described := describedFailureModes(t)
	for id, a := range handledElsewhere() {
		if _, err := os.Stat(filepath.Join("../../../docs/development", a.where)); err != nil {
			t.Errorf("%s: %v", id, err)
		}
		if described[id] != nil {
			t.Errorf("%s has a scenario; remove it from handledElsewhere", id)
		}
		described[id] = []failureMode{a}
	}
	var text strings.Builder
	text.WriteString(`# Failure scenarios

Each row is a failure mode from the [HA rules](ha-protocol.md) (A to M) or one reported for other MySQL operators (T).
The link leads to a scenario that a test plays in the simulator. Below the commands of each scenario, the transcript
shows the operator's decisions, their time in seconds, and the effect on clients. If no decision can cause or prevent
the failure, the link leads to the code that handles it. See the [glossary](../reference/glossary.md) for the terms.

<!-- generated by internal/cluster/planner from the scenario descriptions; make generate rewrites it -->

| ID | Failure | Scenario |
|---|---|---|
`)
	for _, id := range failureModeIDs() {
		if described[id] == nil {
			t.Errorf("no scenario covers %s", id)
		}
		for _, a := range described[id] {
			fmt.Fprintf(&text, "| %s | %s | [%s](%s) |\n", id, a.what, strings.TrimSuffix(filepath.Base(a.where), ".txt"), a.where)
		}
		delete(described, id)
	}
	for id := range described {
		t.Errorf("a scenario names %s, which is not in failureModeIDs", id)
	}
	golden.Compare(t, page, []byte(text.String()))
}

// describedFailureModes collects the failure modes that scenarios name, such as "# A1, T-04: Failure. Outcome.".
func describedFailureModes(t *testing.T) map[string][]failureMode {
	t.Helper()
	description := regexp.MustCompile(`(?m)^# ([ABCFMT]-?\d+(?:, [ABCFMT]-?\d+)*): ((?:.+\n#? ?)+)`)
	described := map[string][]failureMode{}
	all := scenarios(t)
	for _, file := range slices.Sorted(maps.Keys(all)) {
		for _, m := range description.FindAllStringSubmatch(all[file], -1) {
			text := strings.Join(strings.Fields(strings.ReplaceAll(m[2], "\n#", "\n")), " ")
			what, _, _ := strings.Cut(text, ". ")
			for id := range strings.SplitSeq(m[1], ", ") {
				described[id] = append(described[id], failureMode{strings.TrimSuffix(what, ".") + ".", "../../internal/cluster/planner/" + filepath.ToSlash(file)})
			}
		}
	}
	return described
}
