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
	"github.com/keelson-dev/mysql-operator/internal/gtid"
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
			expired, err := plan.ForRetention(c, *c.history, plan.Retention{Now: c.now, Window: window})
			if err != nil {
				t.Fatal(err)
			}
			c.remove(expired)
			backups, segments, runs = backups+len(expired.Backups), segments+len(expired.Segments), runs+len(expired.Runs)
			for request, want := range requests {
				c.expect(t, request, want)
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
func (c *cluster) restorable(t *testing.T, window time.Duration) map[plan.Request]gtid.Set {
	t.Helper()
	requests := map[plan.Request]gtid.Set{{}: c.executed}
	recoverable := c.history.Range()
	for at := c.now.Add(-window); !at.After(c.now); at = at.Add(time.Hour) {
		got, err := c.restore(plan.Request{Time: at})
		switch {
		case err == nil && !got.Equal(c.at(at)):
			t.Errorf("restore to %s = %s; want %s", at, got, c.at(at))
		case err == nil:
			requests[plan.Request{Time: at}] = got
		case !at.Before(recoverable.From) && !at.After(recoverable.To):
			t.Errorf("restore to %s, within %+v: %v", at, recoverable, err)
		}
	}
	for _, backup := range c.history.Backups {
		if backup.Expires.After(c.now) {
			requests[plan.Request{SnapshotID: backup.ID}] = backup.GTIDSet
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
	got, err := plan.ForRetention(c, *c.history, plan.Retention{Now: c.now, Schedule: "nightly", Keep: 2})
	if diff := cmp.Diff([]string{ids[2], ids[0]}, got.Backups); diff != "" || err != nil {
		t.Errorf("error %v; deleted (-want +got):\n%s", err, diff)
	}
}

func TestRetentionKeepsTheLastFullBackupAndParents(t *testing.T) {
	c := newStore().cluster("a", "", gtid.Set{})
	full := c.backup(plan.Physical, time.Hour)
	got, err := plan.ForRetention(c, *c.history, plan.Retention{Now: c.now.Add(100 * week)})
	if err != nil || len(got.Backups) > 0 || plan.CheckDeletable(*c.history, full.ID) == nil {
		t.Errorf("the last full backup may be deleted: %+v, %v", got, err)
	}
	incremental := c.backup(plan.Incremental, week)
	c.backup(plan.Physical, week)
	if plan.CheckDeletable(*c.history, full.ID) == nil || plan.CheckDeletable(*c.history, incremental.ID) != nil {
		t.Error("only the incremental backup may be deleted, not its parent")
	}
}

func TestRetentionDropsASupersededTimelineAfterTheWindow(t *testing.T) {
	a := newStore().cluster("a", "", gtid.Set{})
	short, long := a.backup(plan.Physical, week), a.backup(plan.Physical, 52*week)
	a.write(2)
	b := a.cluster("b", "a", a.executed)
	b.backup(plan.Physical, week)

	got, err := plan.ForSupersededTimeline(a, *a.history, *b.history, plan.Retention{Now: b.now, Window: week})
	if err != nil || len(got.Backups)+len(got.Segments) > 0 {
		t.Errorf("within the window: deleted %+v, %v", got, err)
	}
	got, err = plan.ForSupersededTimeline(a, *a.history, *b.history, plan.Retention{Now: b.now.Add(week), Window: week})
	if err != nil || !slices.Equal(got.Backups, []string{short.ID}) || len(got.Segments) != 1 {
		t.Errorf("after the window: deleted %+v, %v; want all but %s", got, err, long.ID)
	}
}

func TestRetentionKeepsARunThatItCannotRead(t *testing.T) {
	c := newStore().cluster("a", "", gtid.Set{})
	c.backup(plan.Physical, week)
	c.history.Runs[0].Unreadable = errors.New("wrong encryption key")
	c.beginRun()
	if got, err := plan.ForRetention(c, *c.history, plan.Retention{Now: c.now, Window: week}); err != nil || len(got.Runs) > 0 {
		t.Errorf("deleted %+v, %v", got, err)
	}
}
