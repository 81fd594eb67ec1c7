// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/testing/golden"
)

const (
	page      = "../../../docs/development/ha-protocol.md"
	beginPage = "<!-- begin: written by internal/cluster/planner; make generate rewrites it -->\n"
	endPage   = "<!-- end: written by internal/cluster/planner -->"
)

// TestDecisionTableMatchesManual keeps docs/development/ha-protocol.md equal to the table in the code.
func TestDecisionTableMatchesManual(t *testing.T) {
	have, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, begun := strings.Cut(string(have), beginPage)
	_, after, ended := strings.Cut(rest, endPage)
	if !begun || !ended {
		t.Fatalf("%s lacks the lines %q and %q", page, beginPage, endPage)
	}
	var table strings.Builder
	table.WriteString("\n| | Condition | Action |\n|---|---|---|\n")
	for n, p := range problems() {
		fmt.Fprintf(&table, "| %d | %s | %s |\n", n+1, p.condition, p.action)
	}
	golden.Compare(t, page, []byte(before+beginPage+table.String()+"\n"+endPage+after))
}

// TestInvariantsAreExplained checks that the manual lists every invariant that an error can name.
func TestInvariantsAreExplained(t *testing.T) {
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	for n := 1; n <= 10; n++ {
		if !strings.Contains(string(text), fmt.Sprintf("| I%d | ", n)) {
			t.Errorf("I%d is not explained", n)
		}
	}
}

func TestOverdueStepIsReported(t *testing.T) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	v := View{Now: now, Spec: Spec{Replicas: 1, MinInSync: 1}, Instances: []Instance{{Name: "c-0", PVC: true}}}
	v.HA = HA{ClusterUID: "u", Bootstrapping: "c-0", Step: stepBootstrap, StepDeadline: now.Add(time.Second)}
	if d := Plan(v); len(d.Because) != 1 {
		t.Fatalf("before the deadline: %q", d.Because)
	}
	v.Now = now.Add(2 * time.Second)
	if d := Plan(v); len(d.Because) != 2 || d.Because[1] != "step Bootstrap is overdue" {
		t.Errorf("after the deadline: %q", d.Because)
	}
}
