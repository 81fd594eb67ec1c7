// SPDX-License-Identifier: Apache-2.0

package plan_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// expectFallback checks the backups that replace the unusable ones, or the refusal.
func (s *store) expectFallback(t *testing.T, request plan.Request, want string, unusable ...string) {
	t.Helper()
	failed, err := plan.ForRestore(s, s.timelines, request)
	if err != nil {
		t.Fatal(err)
	}
	next, err := plan.Fallback(s, s.timelines, request, failed, unusable)
	if err != nil {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("without %q: %v; want %s", unusable, err, want)
		}
		return
	}
	if got := next.Backups[len(next.Backups)-1].ID; got != want || !next.Set.Equal(failed.Set) || next.Timeline != failed.Timeline {
		t.Errorf("without %q: %s from backup %s; want %s and %s", unusable, next.Set, got, failed.Set, want)
	}
}

func TestFallbackReachesTheSameTransactionsOrRefuses(t *testing.T) {
	c := newStore().cluster("a", "", gtid.Set{})
	c.write(1)
	beforeGap := c.backup(plan.Physical, week)
	c.gap()
	older := c.backup(plan.Physical, week)
	c.write(1)
	newer := c.backup(plan.Physical, week)
	c.write(1)
	incremental := c.backup(plan.Incremental, week)
	target := c.write(2)[0]

	c.expectFallback(t, plan.Request{}, newer.ID, incremental.ID)
	c.expectFallback(t, plan.Request{}, older.ID, newer.ID)
	c.expectFallback(t, plan.Request{Time: target.Committed}, older.ID, newer.ID)
	c.expectFallback(t, plan.Request{}, "the binlog archive lacks", newer.ID, older.ID)
	c.expectFallback(t, plan.Request{}, "no other full backup", newer.ID, older.ID, beforeGap.ID)
	c.expectFallback(t, plan.Request{SnapshotID: newer.ID, GTID: target.GTID}, "the restore names backup", newer.ID)

	c.history.Runs = nil
	c.expectFallback(t, plan.Request{}, "the binlog archive lacks", incremental.ID)
}

func TestFallbackDoesNotTakeAnOlderDumpOfAnExternalServer(t *testing.T) {
	c := newStore().cluster("external", "", gtid.Set{})
	c.history.Runs = nil
	c.backup(plan.Logical, week)
	c.expectFallback(t, plan.Request{}, "no binlogs lead", c.backup(plan.Logical, week).ID)
}

func TestStagesEndWhereTheVariablesChange(t *testing.T) {
	two, three := map[string]string{"size": "2"}, map[string]string{"size": "3"}
	restore := plan.Restore{
		Backups: []plan.Manifest{{}, {Variables: two, Extensions: []plan.Extension{{Kind: plan.Plugin}, {Kind: plan.Function}}}},
		Binlogs: []plan.Binlogs{{}, {Variables: three}, {Variables: three}, {Variables: two}},
	}
	var got []string
	for _, s := range restore.Stages(restore.BaseVariables()) {
		got = append(got, fmt.Sprintf("size %s: %d backups, %d extensions, %d runs",
			s.Variables["size"], len(s.Backups), len(s.Extensions), len(s.Binlogs)))
	}
	want := "size 2: 1 backups, 1 extensions, 1 runs; size 3: 0 backups, 0 extensions, 2 runs; size 2: 0 backups, 0 extensions, 1 runs"
	if strings.Join(got, "; ") != want {
		t.Errorf("got %q", got)
	}
	if stages := (plan.Restore{Backups: []plan.Manifest{{}}}).Stages(three); len(stages) != 1 || stages[0].Variables["size"] != "3" {
		t.Errorf("a restore without binlogs has the stages %+v", stages)
	}
}

func TestPhysicalBackupIsPreferredIfItReachesTheSamePoint(t *testing.T) {
	for name, test := range map[string]struct {
		between  func(*cluster)
		physical bool
	}{
		"with binlogs":      {func(c *cluster) { c.write(1) }, true},
		"with a gap":        {func(c *cluster) { c.gap() }, false},
		"before an upgrade": {func(c *cluster) { c.history.Backups[0].MySQLVersion = "8.4.2" }, false},
	} {
		c := newStore().cluster("a", "", gtid.Set{})
		c.write(1)
		physical := c.backup(plan.Physical, week)
		test.between(c)
		logical := c.backup(plan.Logical, week)
		c.write(1)
		got, err := plan.ForRestore(c.store, c.timelines, plan.Request{})
		if err != nil || (got.Backups[0].ID == physical.ID) != test.physical {
			t.Errorf("%s: got %+v, %v", name, got.Backups, err)
		}
		c.expectFallback(t, plan.Request{}, logical.ID, physical.ID)
	}
}
