// SPDX-License-Identifier: Apache-2.0

package operation

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/testing/golden"
)

// columns lists the kinds that can be running, and requests those that ask, in the order of the reference page.
var (
	columns = []Kind{
		Backup, Restore, Cutover, Update, Soak, ReadReplicaUpdate, PendingUpgrade, Upgrade, Rollback, ScaleIn,
		VolumeReplacement, PendingHibernation, Hibernation, Waking, Deletion, Following, ImportCutover, SiteSwitchover,
		TableRestore, IndexBuild, OldManager,
	}
	requests = []Kind{
		Backup, ScheduledBackup, Restore, PodCheck, Cutover, Update, Repair, Upgrade, ReadReplicaUpdate, ReadReplicaClone,
		ScaleIn, VolumeReplacement, Reclone, Hibernation, Restart, SupervisedRestart, Tuning, Resize, AccountChange, InitialSQL,
		TableRestore, IndexBuild, ImportCutover, SiteSwitchover, OperatorUpgrade,
	}
)

// declaredKinds returns the constants of kind.go with their comments.
func declaredKinds(t *testing.T) map[Kind]string {
	t.Helper()
	source, err := os.ReadFile("kind.go")
	if err != nil {
		t.Fatal(err)
	}
	kinds, comment := map[Kind]string{}, []string{}
	for line := range strings.Lines(string(source)) {
		if text, is := strings.CutPrefix(line, "\t// "); is {
			comment = append(comment, strings.TrimSpace(text))
			continue
		}
		if name, _, is := strings.Cut(strings.TrimSpace(line), ` Kind = "`); is {
			kinds[Kind(name)] = strings.TrimPrefix(strings.Join(comment, " "), name+" ")
		}
		comment = nil
	}
	return kinds
}

func TestTableHasOneCellForEveryPair(t *testing.T) {
	for kind := range declaredKinds(t) {
		if !slices.Contains(columns, kind) && !slices.Contains(requests, kind) {
			t.Errorf("%s is neither a column nor a row", kind)
		}
	}
	if rows := slices.Sorted(maps.Keys(table)); !slices.Equal(rows, slices.Sorted(slices.Values(requests))) {
		t.Errorf("the table has the rows %v, want %v", rows, requests)
	}
	for request, verdicts := range table {
		listed := slices.Concat(slices.Collect(maps.Values(verdicts))...)
		if slices.Sort(listed); !slices.Equal(listed, slices.Sorted(slices.Values(columns))) {
			t.Errorf("the row %s lists %v, want each of %v once", request, listed, columns)
		}
	}
}

// An interrupted operation that could start again at once would disturb a second instance.
func TestInterruptedOperationsDoNotStartAgain(t *testing.T) {
	// A request that is granted continues as this kind.
	runsAs := map[Kind]Kind{Reclone: VolumeReplacement}
	for request, verdicts := range table {
		running, found := runsAs[request]
		if !found {
			running = request
		}
		for _, interrupted := range verdicts[Interrupt] {
			if got := cell(interrupted, running); table[interrupted] != nil && got != Wait && got != Refuse {
				t.Errorf("%s interrupts %s, whose verdict for it is %s", request, interrupted, got)
			}
		}
	}
}

func TestNoWaitsFormACycle(t *testing.T) {
	// needs lists what a running operation must be granted before it can end.
	needs := map[Kind][]Kind{
		Backup: {Backup}, Restore: {Cutover}, PendingHibernation: {Hibernation}, Following: {ImportCutover, SiteSwitchover},
		Update: {Update}, Soak: {Update}, Rollback: {Update, Reclone},
		PendingUpgrade: {Upgrade, Backup, Update}, Upgrade: {Update, ReadReplicaUpdate},
		TableRestore: {TableRestore, AccountChange}, OldManager: {Update},
	}
	var visit func(path []Kind)
	visit = func(path []Kind) {
		for _, request := range needs[path[len(path)-1]] {
			for _, awaited := range table[request][Wait] {
				if awaited == TableRestore && slices.Contains(path, Following) {
					continue // a standby does not count its table restores, and a closing site reopens for them
				}
				if request == Cutover && slices.Contains(path, OldManager) || awaited == OldManager && slices.Contains(path, Restore) {
					continue // the Cutover is refused, which ends the Restore
				}
				if slices.Contains(path, awaited) {
					t.Errorf("the waits %v lead back to %s", path, awaited)
					continue
				}
				visit(append(slices.Clone(path), awaited))
			}
		}
	}
	for _, kind := range columns {
		visit([]Kind{kind})
	}
}

func TestNoRepairWaitsForACutoverOrAJob(t *testing.T) {
	running := Set{{Kind: ImportCutover}, {Kind: SiteSwitchover}, {Kind: Following}, {Kind: TableRestore}, {Kind: IndexBuild}}
	for _, request := range []Kind{Repair, Reclone, Resize, ReadReplicaClone} {
		if answer := running.Ask(request); answer.Blocks() {
			t.Errorf("%s is held by %s", request, answer.By)
		}
	}
}

func TestReferencePage(t *testing.T) {
	const page, begin, end = "../../../docs/reference/operations.md", "<!-- begin generated -->\n", "<!-- end generated -->\n"
	have, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, _ := strings.Cut(string(have), begin)
	_, after, _ := strings.Cut(rest, end)
	var text strings.Builder
	text.WriteString("\n| Request | Waits for | Is refused during | Interrupts |\n|---|---|---|---|\n")
	for _, request := range requests {
		fmt.Fprintf(&text, "| %s |", request)
		for _, verdict := range []Verdict{Wait, Refuse, Interrupt} {
			var names []string
			for _, running := range columns {
				if cell(request, running) == verdict {
					names = append(names, string(running))
				}
			}
			fmt.Fprintf(&text, " %s |", strings.Join(names, ", "))
		}
		text.WriteString("\n")
	}
	text.WriteString("\n| Name | Meaning |\n|---|---|\n")
	kinds := declaredKinds(t)
	for _, kind := range slices.Sorted(maps.Keys(kinds)) {
		fmt.Fprintf(&text, "| %s | It %s |\n", kind, strings.TrimSuffix(kinds[kind], "."))
	}
	golden.Compare(t, page, []byte(before+begin+text.String()+"\n"+end+after))
}

func TestOnlyABoundedTakeoverHoldsARestart(t *testing.T) {
	for _, test := range []struct {
		role, peer mysqlv1.SiteRole
		missing    int64
		held       bool
	}{
		{mysqlv1.SiteStandby, mysqlv1.SiteClosing, 9, true},
		{mysqlv1.SiteStandby, mysqlv1.SiteStandby, 0, true},
		{mysqlv1.SiteStandby, mysqlv1.SiteStandby, 9, false},
		{mysqlv1.SitePrimary, mysqlv1.SiteStandby, 9, true},
		{mysqlv1.SiteForcing, mysqlv1.SiteClosing, 9, false},
		{mysqlv1.SiteStandby, mysqlv1.SiteForcing, 0, false},
	} {
		c := &mysqlv1.MySQLCluster{Spec: mysqlv1.MySQLClusterSpec{Sites: &mysqlv1.SitesSpec{}}, Status: mysqlv1.MySQLClusterStatus{
			HA:         &mysqlv1.HAStatus{Bootstrapped: true, Following: true},
			Sites:      &mysqlv1.SitesStatus{Role: test.role, PeerRole: test.peer, MissingTransactions: &test.missing},
			Conditions: []metav1.Condition{{Type: string(mysqlv1.ConditionSitesReady), Reason: string(mysqlv1.ReasonSwitchingSites)}},
		}}
		if answer := Of(c, time.Time{}).Ask(Restart); answer.Blocks() != test.held {
			t.Errorf("%+v: the answer is %+v", test, answer)
		}
	}
}
