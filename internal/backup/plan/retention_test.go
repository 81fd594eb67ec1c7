// SPDX-License-Identifier: Apache-2.0

package plan_test

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Retention runs after each backup of a random history. Whatever could be restored within the window before it, and
// every unexpired backup, must be restorable after it, with the right result.
func TestRetentionKeepsTheWindowRestorable(t *testing.T) {
	const window = 30 * time.Hour
	var backups, segments, runs int
	for seed := range uint64(12) {
		random := rand.New(rand.NewPCG(seed, 0))
		c := newStore().cluster("a", "", gtid.Set{})
		c.backup(plan.Physical, window)
		for range 50 {
			if !c.randomStep(random) {
				continue
			}
			requests := c.restorable(t, window)
			expired := c.prune(t, plan.Retention{Window: window})["a"]
			backups, segments, runs = backups+len(expired.Backups), segments+len(expired.Segments), runs+len(expired.Runs)
			for request, want := range requests {
				c.expect(t, *request, want)
			}
			if t.Failed() {
				t.Fatalf("seed %d", seed)
			}
		}
	}
	if backups == 0 || segments == 0 || runs == 0 {
		t.Errorf("retention deleted %d backups, %d segments and %d runs; want some of each", backups, segments, runs)
	}
}

// randomStep reports whether it took a backup.
func (c *cluster) randomStep(random *rand.Rand) bool {
	keep := time.Duration(1+random.IntN(60)) * time.Hour
	switch step := random.IntN(12); {
	case step < 2:
		c.backup(plan.Physical, keep)
		return true
	case step < 3 && c.executed.Contains(c.history.Backups[len(c.history.Backups)-1].GTIDSet):
		c.backup(plan.Incremental, keep)
		return true
	case step < 4:
		c.failover(random.IntN(min(c.next, 2) + 1))
	case step < 5:
		c.gap()
	default:
		c.write(1 + random.IntN(3))
	}
	return false
}

// restorable returns the requests that succeed now and must keep succeeding. It checks their results against the model.
func (c *cluster) restorable(t *testing.T, window time.Duration) map[*plan.Request]gtid.Set {
	t.Helper()
	requests := map[*plan.Request]gtid.Set{{}: c.executed}
	recoverable := c.history.Range()
	for at := c.now.Add(-window); !at.After(c.now); at = at.Add(time.Hour) {
		got, err := c.restore(plan.Request{Time: at})
		switch {
		case err == nil && !got.Equal(c.at(at)):
			t.Errorf("restore to %s = %s; want %s", at, got, c.at(at))
		case err == nil:
			requests[&plan.Request{Time: at}] = got
		case !at.Before(recoverable.From) && !at.After(recoverable.To):
			t.Errorf("restore to %s, within %+v: %v", at, recoverable, err)
		}
	}
	for _, backup := range c.history.Backups {
		if backup.Expires.After(c.now) {
			requests[&plan.Request{SnapshotID: backup.ID}] = backup.GTIDSet
		}
	}
	return requests
}

func TestRetentionByCountTouchesOnlyItsSchedule(t *testing.T) {
	c := newStore().cluster("external", "", gtid.Set{})
	c.history.Runs = nil
	var ids []string
	for i, schedule := range []string{"nightly", "weekly", "nightly", "nightly", "nightly"} {
		ids = append(ids, c.backup(plan.Logical, 0).ID)
		c.history.Backups[i].Schedule, c.history.Backups[i].Expires = schedule, time.Time{}
	}
	got := c.prune(t, plan.Retention{Schedule: "nightly", Keep: 2})["external"]
	if diff := cmp.Diff([]string{ids[2], ids[0]}, got.Backups); diff != "" {
		t.Errorf("deleted (-want +got):\n%s", diff)
	}
}

func TestRetentionKeepsTheLastFullBackupAndParents(t *testing.T) {
	c := newStore().cluster("a", "", gtid.Set{})
	full := c.backup(plan.Physical, time.Hour)
	deletable := func(id string) bool { return plan.CheckDeletable(*c.history, id, nil, nil, c.now) == nil }
	if got := c.prune(t, plan.Retention{Now: c.now.Add(100 * week)})["a"]; len(got.Backups) > 0 || deletable(full.ID) {
		t.Errorf("the last full backup may be deleted: %+v", got)
	}
	incremental := c.backup(plan.Incremental, week)
	c.backup(plan.Physical, week)
	if deletable(full.ID) || !deletable(incremental.ID) {
		t.Error("only the incremental backup may be deleted, not its parent")
	}
}

func TestRetentionKeepsTheLastCompleteBackup(t *testing.T) {
	c := newStore().cluster("a", "", gtid.Set{})
	old, good := c.backup(plan.Physical, time.Hour), c.backup(plan.Physical, time.Hour)
	c.write(1)
	broken := c.backup(plan.Physical, time.Hour)
	c.history.Incomplete = map[string]bool{broken.ID: true}
	got := c.prune(t, plan.Retention{Now: c.now.Add(2 * week), Window: week})["a"]
	if !slices.Equal(got.Backups, []string{old.ID}) || len(got.Segments) > 0 || plan.CheckDeletable(*c.history, good.ID, nil, nil, c.now) == nil {
		t.Errorf("deleted %+v; want only %s, and %s to count as the last full backup", got, old.ID, good.ID)
	}
}

func TestRetentionKeepsTheLastBackupThatIsNotSuspect(t *testing.T) {
	for _, window := range []time.Duration{0, week} {
		c := newStore().cluster("a", "", gtid.Set{})
		old, good := c.backup(plan.Physical, time.Hour), c.backup(plan.Physical, time.Hour)
		c.write(2)
		suspect := []string{c.backup(plan.Physical, time.Hour).ID}
		c.write(1)
		got := c.prune(t, plan.Retention{Now: c.now.Add(2 * week), Window: window, Suspect: suspect})["a"]
		if !slices.Equal(got.Backups, []string{old.ID}) || len(got.Segments) > 0 || plan.CheckDeletable(*c.history, good.ID, suspect, nil, c.now) == nil {
			t.Errorf("deleted %+v; want only %s, and %s to be kept", got, old.ID, good.ID)
		}
	}
}

func TestRetentionKeepsTheParentOfTheNextIncrementalBackup(t *testing.T) {
	c := newStore().cluster("a", "", gtid.Set{})
	c.history.Runs = nil
	c.backup(plan.Physical, time.Hour)
	c.commit()
	c.backup(plan.Incremental, time.Hour)
	if got := c.prune(t, plan.Retention{Now: c.now.Add(week)})["a"]; len(got.Backups) > 0 {
		t.Errorf("deleted %v, which has the latest point", got.Backups)
	}
}

func TestIncrementalBackupBuildsOnAnIntactChain(t *testing.T) {
	c := newStore().cluster("a", "", gtid.Set{})
	full, first, second := c.backup(plan.Physical, week), c.backup(plan.Incremental, week), c.backup(plan.Incremental, week)
	for lost, want := range map[string]string{"": second.ID, second.ID: first.ID, first.ID: full.ID, full.ID: ""} {
		damaged := *c.history
		damaged.Incomplete = map[string]bool{lost: true}
		if got, _ := plan.Parent([]plan.History{*c.history, damaged}); got.ID != want {
			t.Errorf("without a part of %q in the second copy: the parent is %q, want %q", lost, got.ID, want)
		}
	}
}

func TestRetentionAppliesAShortenedPeriod(t *testing.T) {
	c := newStore().cluster("a", "", gtid.Set{})
	shortened, _ := c.backup(plan.Physical, 52*week), c.backup(plan.Physical, 52*week)
	last := c.backup(plan.Physical, 52*week)
	got := c.prune(t, plan.Retention{Now: c.now.Add(2 * week), Window: week, Shortened: []string{shortened.ID, last.ID}})["a"]
	if !slices.Equal(got.Backups, []string{shortened.ID}) {
		t.Errorf("deleted %v, want %s", got.Backups, shortened.ID)
	}
}

func TestRetentionKeepsARunThatItCannotRead(t *testing.T) {
	c := newStore().cluster("a", "", gtid.Set{})
	c.backup(plan.Physical, week)
	c.history.Runs[0].Unreadable = errors.New("wrong encryption key")
	c.beginRun()
	if got := c.prune(t, plan.Retention{Window: week})["a"]; len(got.Runs) > 0 {
		t.Errorf("deleted %+v", got)
	}
}

// Retention with the shortest window runs between the planning of a restore and its download.
func TestRetentionKeepsWhatARestoreHasPinned(t *testing.T) {
	var freed int
	for seed := range uint64(40) {
		random := rand.New(rand.NewPCG(seed, 1))
		c := newStore().cluster("a", "", gtid.Set{})
		c.backup(plan.Physical, time.Hour)
		for range 30 {
			c.randomStep(random)
		}
		request := plan.Request{Time: start.Add(time.Duration(5+random.IntN(20)) * time.Hour)}
		chosen, err := plan.ForRestore(c, c.timelines, request)
		if err != nil {
			continue // in a gap
		}
		if seed%2 == 0 {
			c = c.restoreInPlace("b")
		}
		c.backup(plan.Physical, time.Hour)
		policy := plan.Retention{Now: c.now.Add(week), Window: time.Hour}
		all := plan.Pin{Expires: policy.Now.Add(time.Minute)}
		if policy.Pins = (plan.Pins{all}); count(c.prune(t, policy)) > 0 {
			t.Errorf("seed %d: retention deleted something while a restore was choosing", seed)
		}
		policy.Pins = plan.Pins{all.NarrowedTo(chosen)}
		c.prune(t, policy)
		request.SnapshotID = chosen.Backups[len(chosen.Backups)-1].ID
		c.expect(t, request, chosen.Set)
		policy.Now = all.Expires
		freed += count(c.prune(t, policy))
	}
	if freed == 0 {
		t.Error("nothing was deleted after the pins had expired")
	}
}

func TestYieldShortensTheWindowOnlyByWhatItDeletes(t *testing.T) {
	c := newStore().cluster("a", "", gtid.Set{})
	var full []plan.Manifest
	for range 4 {
		full = append(full, c.backup(plan.Physical, week))
		c.write(2)
	}
	yield := func(i int, pins ...plan.Pin) plan.Expired {
		return c.prune(t, plan.Retention{Window: week, Yield: full[i].ID, Pins: pins})["a"]
	}
	wantNothing := func(what string, got plan.Expired) {
		t.Helper()
		if len(got.Backups)+len(got.Segments) > 0 {
			t.Errorf("%s yielded: %+v", what, got)
		}
	}
	wantNothing("the last full backup", yield(3))
	wantNothing("a pinned backup", yield(1, plan.Pin{Expires: c.now.Add(week), Timelines: []string{"a"}, Backups: []string{full[1].ID}}))

	// The first backup is a user's. It stays restorable by itself.
	if got := yield(1); !slices.Equal(got.Backups, []string{full[1].ID}) || len(got.Segments) != 2 {
		t.Errorf("deleted %+v; want the backup and the binlogs before its successor", got)
	}
	wantNothing("in the next retention, a backup", c.prune(t, plan.Retention{Window: week})["a"])
	if from := c.history.Range().From; !from.Equal(full[2].Time) {
		t.Errorf("the range begins at %s, want %s", from, full[2].Time)
	}
	for request, want := range c.restorable(t, week) {
		c.expect(t, *request, want)
	}

	c.backup(plan.Incremental, week)
	c.backup(plan.Physical, week)
	wantNothing("the parent of an incremental backup", yield(3))

	c.restoreInPlace("b").prune(t, plan.Retention{Window: week, Yield: full[2].ID})
	if slices.ContainsFunc(c.history.Backups, func(b plan.Manifest) bool { return b.ID == full[2].ID }) {
		t.Error("a backup of a replaced timeline did not yield to the first one of the new timeline")
	}
}
