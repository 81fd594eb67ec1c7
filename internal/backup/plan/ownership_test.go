// SPDX-License-Identifier: Apache-2.0

package plan_test

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

const day = 24 * time.Hour

// withOldData returns a cluster with three backups that expire at once, and binlogs between them.
func withOldData() *cluster {
	c := newStore().cluster("a", "", gtid.Set{})
	for range 3 {
		c.backup(plan.Physical, time.Hour)
		c.write(1)
	}
	return c
}

func (c *cluster) inventory(self plan.Writer, now time.Time) plan.Inventory {
	var others []plan.History
	for _, timeline := range c.timelines {
		if timeline.ID != c.history.Timeline.ID {
			others = append(others, *c.histories[timeline.ID])
		}
	}
	inventory := plan.TakeInventory(*c.history, others, self, now)
	inventory.Backups = nil
	return inventory
}

func TestRetentionPrunesOnlyTimelinesThatItHasReplaced(t *testing.T) {
	restored := func(a *cluster) *cluster { return a.cluster("b", "a", a.executed) }
	inPlace := func(a *cluster) *cluster { return a.restoreInPlace("b") }
	for name, test := range map[string]struct {
		next       func(a *cluster) *cluster
		writes     bool
		handedOver []string
		after      time.Duration
		pruned     bool
		want       plan.Inventory
	}{
		"copy of a live cluster":       {next: restored, writes: true, want: plan.Inventory{SecondWriters: []string{"a"}}},
		"copy of an idle or lost one":  {next: restored, after: week, want: plan.Inventory{Unowned: []string{"a"}}},
		"handed over":                  {next: restored, handedOver: []string{"typo", "a"}, pruned: true, want: plan.Inventory{Unowned: []string{"a"}}},
		"handed over, but still live":  {next: restored, handedOver: []string{"a"}, writes: true, want: plan.Inventory{SecondWriters: []string{"a"}}},
		"in place":                     {next: inPlace, pruned: true},
		"in place twice":               {next: func(a *cluster) *cluster { return inPlace(a).restoreInPlace("c") }, pruned: true},
		"in place, but a twin goes on": {next: inPlace, writes: true, after: week, want: plan.Inventory{Unowned: []string{"a"}}},
		"copy restored in place":       {next: func(a *cluster) *cluster { return restored(a).restoreInPlace("c") }, want: plan.Inventory{Unowned: []string{"a"}}},
	} {
		a := withOldData()
		next := test.next(a)
		next.backup(plan.Physical, week)
		if test.writes {
			a.write(1)
		}
		now := a.now.Add(test.after)
		if diff := cmp.Diff(test.want, next.inventory(plan.Writer{}, now)); diff != "" {
			t.Errorf("%s: inventory (-want +got):\n%s", name, diff)
		}
		got := next.prune(t, plan.Retention{Now: now, Window: time.Hour, HandedOver: test.handedOver})["a"]
		if pruned := len(got.Backups)+len(got.Segments) > 0; pruned != test.pruned {
			t.Errorf("%s: deleted %+v from the first timeline", name, got)
		}
	}
}

func TestOriginalReportsACopyForADay(t *testing.T) {
	a := withOldData()
	a.cluster("b", "a", a.executed).backup(plan.Physical, week)
	if got := a.inventory(plan.Writer{}, a.now).SecondWriters; !slices.Equal(got, []string{"b"}) {
		t.Errorf("second writers = %v", got)
	}
	if got := a.inventory(plan.Writer{}, a.now.Add(day)); len(got.SecondWriters) > 0 || len(got.Unowned) != 1 {
		t.Errorf("a day later: %+v", got)
	}
}

func TestRetentionDropsAReplacedTimelineAfterTheWindow(t *testing.T) {
	a := newStore().cluster("a", "", gtid.Set{})
	short, long := a.backup(plan.Physical, week), a.backup(plan.Physical, 52*week)
	a.write(2)
	b := a.restoreInPlace("b")
	b.backup(plan.Physical, week)
	if got := b.prune(t, plan.Retention{Window: week}); count(got) > 0 {
		t.Errorf("within the window: deleted %+v", got)
	}
	got := b.prune(t, plan.Retention{Now: b.now.Add(week), Window: week})["a"]
	if !slices.Equal(got.Backups, []string{short.ID}) || len(got.Segments) != 1 {
		t.Errorf("after the window: deleted %+v; want all but %s", got, long.ID)
	}
}

func TestRetentionKeepsTheBaseOfATimelineWithoutABackup(t *testing.T) {
	a := withOldData()
	fork := a.executed
	a.write(1)
	a.backup(plan.Physical, time.Hour)
	b := a.restoreInPlace("b")
	b.history.Timeline.Fork, b.executed, b.history.Runs = fork, fork, nil
	b.timelines[1] = b.history.Timeline
	b.beginRun()
	b.write(1)
	if got := b.prune(t, plan.Retention{Now: b.now.Add(week), Window: day})["a"]; len(got.Backups) != 2 {
		t.Errorf("deleted %v, want the first two backups", got.Backups)
	}
	b.expect(t, plan.Request{Current: "b"}, b.executed)
}

// sign names the writer of the backups that have none.
func (c *cluster) sign(writer string) {
	for i := range c.history.Backups {
		if c.history.Backups[i].Writer == "" {
			c.history.Backups[i].Writer = writer
		}
	}
}

// backupBy takes a backup that expires at once.
func (c *cluster) backupBy(writer plan.Writer) {
	c.backup(plan.Physical, time.Hour)
	c.history.Backups[len(c.history.Backups)-1].Writer = writer.ID
}

func TestRetentionLeavesAnOriginalWithTheEarlierReleaseAlone(t *testing.T) {
	c := withOldData()
	twin := plan.Writer{ID: "twin", Created: c.now}
	c.backupBy(twin)
	policy := plan.Retention{Now: c.now.Add(2 * time.Hour), Writer: twin, Window: time.Hour}
	if got := c.prune(t, policy); count(got) > 0 {
		t.Errorf("a new copy deleted %+v", got)
	}
	c.now = c.now.Add(2 * time.Hour)
	c.backup(plan.Physical, time.Hour)
	c.backupBy(twin)
	if got := c.inventory(twin, c.now).SecondWriters; !slices.Equal(got, []string{"a"}) {
		t.Errorf("second writers = %v", got)
	}
	policy.Writer, policy.Now = twin, c.now.Add(week)
	if got := c.prune(t, policy)["a"]; len(got.Backups) != 1 {
		t.Errorf("a week later: the copy deleted %v, want only its own first backup", got.Backups)
	}
}

func TestRetentionPrunesWhatTheClusterWroteWithTheEarlierRelease(t *testing.T) {
	c := withOldData()
	self := plan.Writer{ID: "self", Created: c.history.Timeline.Created}
	c.backupBy(self)
	if got := c.prune(t, plan.Retention{Now: c.now.Add(2 * time.Hour), Writer: self, Window: time.Hour})["a"]; len(got.Backups) != 3 {
		t.Errorf("deleted %v, want the three old backups", got.Backups)
	}
}

func TestRetentionKeepsTheBackupsOfATwinOnAReplacedTimeline(t *testing.T) {
	a := withOldData()
	self := plan.Writer{ID: "self", Created: a.history.Timeline.Created}
	a.sign("hibernated")
	b := a.restoreInPlace("b")
	b.backup(plan.Physical, week)
	policy := plan.Retention{Now: b.now.Add(week), Writer: self, Window: day}
	if got := b.prune(t, policy)["a"]; len(got.Backups) > 0 {
		t.Errorf("deleted %v of the other writer", got.Backups)
	}
	policy.HandedOver = []string{"a"}
	if got := b.prune(t, policy)["a"]; len(got.Backups) != 3 {
		t.Errorf("after the handover: deleted %v, want three backups", got.Backups)
	}
}

// A cluster on snapshots of another one's PVCs has the same timeline, and so have two schedules of an external server.
func TestRetentionLeavesAnotherWriterOfItsTimelineAlone(t *testing.T) {
	c := withOldData()
	sign := c.sign
	sign("original")
	twin := plan.Writer{ID: "twin", Created: c.now}
	c.backup(plan.Physical, time.Hour)
	sign(twin.ID)
	policy := plan.Retention{Now: c.now.Add(2 * time.Hour), Writer: twin, Window: time.Hour}
	if got := c.prune(t, policy); count(got) > 0 || len(c.inventory(twin, c.now).SecondWriters) > 0 {
		t.Errorf("before the original writes again: deleted %+v, or reported it", got)
	}
	beside := c.backup(plan.Physical, time.Hour)
	sign("original")
	c.backup(plan.Physical, time.Hour)
	sign(twin.ID)
	if got := c.inventory(twin, c.now).SecondWriters; !slices.Equal(got, []string{"a"}) {
		t.Errorf("second writers = %v", got)
	}
	policy.Now = c.now.Add(week)
	if got := c.prune(t, policy)["a"]; len(got.Backups) != 1 || len(got.Segments) == 0 {
		t.Errorf("a week later: deleted %+v; want its own first backup and binlogs", got)
	}
	// Without that backup, the original is a predecessor whose PVCs were adopted.
	c.remove(plan.Expired{Timeline: "a", Backups: []string{beside.ID}})
	if got := c.prune(t, policy)["a"]; len(got.Backups) != 3 {
		t.Errorf("deleted %v of a predecessor, want three backups", got.Backups)
	}
}

func TestInPlaceRestoreNeverChoosesTheTimelineOfACopy(t *testing.T) {
	a := withOldData()
	copied := a.cluster("copy", "a", a.executed)
	copied.backup(plan.Physical, week)
	copied.write(1)
	target := a.write(1)[0].Committed
	copied.write(1)
	a.write(1)
	a.restoreInPlace("b").expect(t, plan.Request{Current: "b", Time: target}, a.at(target))
}
