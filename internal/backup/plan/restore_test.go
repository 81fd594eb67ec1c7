// SPDX-License-Identifier: Apache-2.0

package plan_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

const week = 7 * 24 * time.Hour

func (s *store) expect(t *testing.T, request plan.Request, want gtid.Set) {
	t.Helper()
	if got, err := s.restore(request); err != nil || !got.Equal(want) {
		t.Errorf("restore %+v = %s, %v; want %s", request, got, err, want)
	}
}

func (s *store) expectRefusal(t *testing.T, request plan.Request, want string) {
	t.Helper()
	if got, err := s.restore(request); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("restore %+v = %s, %v; want an error with %q", request, got, err, want)
	}
}

func TestRestoreReachesEveryKindOfTarget(t *testing.T) {
	c := newStore().cluster("a", "", gtid.Set{})
	early := c.write(2)
	full := c.backup(plan.Physical, week)
	c.write(3)
	incremental := c.backup(plan.Incremental, week)
	c.failover(0)
	late := c.write(3)

	c.expect(t, plan.Request{}, c.executed)
	c.expect(t, plan.Request{SnapshotID: full.ID}, full.GTIDSet)
	c.expect(t, plan.Request{SnapshotID: incremental.ID}, incremental.GTIDSet)
	c.expect(t, plan.Request{Time: late[1].Committed}, c.at(late[1].Committed))
	c.expect(t, plan.Request{Time: late[1].Committed.Add(-time.Microsecond)}, c.at(late[0].Committed))
	c.expect(t, plan.Request{Time: late[2].Committed}, c.executed)
	c.expect(t, plan.Request{GTID: late[1].GTID}, c.at(late[1].Committed))
	c.expect(t, plan.Request{BeforeGTID: late[0].GTID, SnapshotID: full.ID}, incremental.GTIDSet)

	c.expectRefusal(t, plan.Request{Time: early[0].Committed}, "no full backup precedes the target; the recoverable range")
	c.expectRefusal(t, plan.Request{Time: c.now.Add(time.Second)}, "after the last archived transaction")
	c.expectRefusal(t, plan.Request{GTID: c.uuid + ":99"}, "is not in the binlog archive")
	c.expectRefusal(t, plan.Request{GTID: c.uuid + ":1-2"}, "is not one GTID")
	c.expectRefusal(t, plan.Request{SnapshotID: "other"}, "does not exist")
	c.expectRefusal(t, plan.Request{SnapshotID: full.ID, GTID: early[0].GTID}, "contains transactions after the target")
	c.expectRefusal(t, plan.Request{Timeline: "b"}, "timeline b has no backups")
	newStore().expectRefusal(t, plan.Request{}, "there are no backups")
}

func TestRestoreOmitsDiscardedTransactions(t *testing.T) {
	c := newStore().cluster("a", "", gtid.Set{})
	c.backup(plan.Physical, week)
	lost := c.write(3)[2]
	withLost := c.backup(plan.Physical, week)
	c.failover(1)
	c.write(1)

	c.expect(t, plan.Request{}, c.executed)
	c.expect(t, plan.Request{Time: withLost.Time}, c.at(withLost.Time))
	c.expectRefusal(t, plan.Request{GTID: lost.GTID}, "was discarded by a failover")
}

func TestRestoreDoesNotCrossAGap(t *testing.T) {
	c := newStore().cluster("a", "", gtid.Set{})
	c.backup(plan.Physical, week)
	before := c.write(2)[0]
	missing := c.gap()
	c.write(1)
	if !c.history.Range().Gap {
		t.Error("the range does not report the gap")
	}
	c.expectRefusal(t, plan.Request{}, "lacks transactions "+missing.GTID)
	c.expectRefusal(t, plan.Request{Time: missing.Committed.Add(-time.Minute)}, "lacks transactions")
	c.expect(t, plan.Request{Time: before.Committed}, c.at(before.Committed))

	after := c.backup(plan.Physical, week)
	c.write(1)
	c.expect(t, plan.Request{}, c.executed)
	if got, want := c.history.Range(), (plan.Range{From: after.Time, To: c.now}); got != want {
		t.Errorf("range = %+v; want %+v", got, want)
	}
}

func TestRestoreNeedsOnlyTheSegmentsUpToItsTarget(t *testing.T) {
	for _, deleted := range []bool{false, true} {
		c := newStore().cluster("a", "", gtid.Set{})
		c.backup(plan.Physical, week)
		first := c.write(2)[0]
		for range 4 {
			c.write(2)
		}
		run := &c.history.Runs[0]
		want := run.Segments[2].Key
		c.segments[want] = segment{damaged: true}
		if deleted {
			run.Segments, want = slices.Delete(run.Segments, 2, 3), "is missing"
		}
		c.expect(t, plan.Request{GTID: first.GTID}, c.at(first.Committed))
		c.expectRefusal(t, plan.Request{}, want)
	}
}

func TestRestoreFollowsTheTimelineThatWasCurrent(t *testing.T) {
	a := newStore().cluster("a", "", gtid.Set{})
	a.backup(plan.Physical, week)
	writes := a.write(3)
	drop := writes[1]
	b := a.cluster("b", "a", a.at(writes[0].Committed))
	own := b.write(2)

	// The new timeline has no backup yet, so its parent's is used.
	a.expect(t, plan.Request{}, b.executed)
	a.expect(t, plan.Request{Time: own[0].Committed}, b.at(own[0].Committed))
	// Undoing the restore.
	a.expect(t, plan.Request{Current: "b", Time: writes[2].Committed}, a.executed)
	a.expect(t, plan.Request{GTID: drop.GTID}, a.at(drop.Committed))
	a.expect(t, plan.Request{Timeline: "a"}, a.executed)
	a.expectRefusal(t, plan.Request{Timeline: "b", Time: drop.Committed}, "is before timeline b began")

	a.write(1)
	a.expectRefusal(t, plan.Request{}, "at the same time")
	a.expect(t, plan.Request{Current: "a"}, a.executed)
}

func TestRestoreDoesNotChooseBetweenUnrelatedClusters(t *testing.T) {
	old := newStore().cluster("old", "", gtid.Set{})
	old.backup(plan.Physical, week)
	old.write(1)
	recreated := old.cluster("recreated", "", gtid.Set{})
	recreated.backup(plan.Physical, week)

	old.expectRefusal(t, plan.Request{}, "unrelated clusters of this name; set timeline to one of old")
	old.expect(t, plan.Request{Timeline: "old"}, old.executed)
	old.expect(t, plan.Request{Current: "recreated"}, gtid.Set{})
}

func TestRangeEndsWhereAStoppedArchiveEnds(t *testing.T) {
	c := newStore().cluster("a", "", gtid.Set{})
	first := c.backup(plan.Physical, week)
	last := c.write(1)[0]
	c.commit()
	c.backup(plan.Physical, week)
	if got, want := c.history.Range(), (plan.Range{From: first.Time, To: last.Committed}); got != want {
		t.Errorf("range = %+v; want %+v", got, want)
	}
}

func TestRestoreIgnoresACorruptManifestThatItDoesNotNeed(t *testing.T) {
	c := newStore().cluster("a", "", gtid.Set{})
	intact := c.backup(plan.Physical, week)
	c.write(1)
	c.history.Damaged = plan.ErrDamaged
	c.expect(t, plan.Request{}, c.executed)
	// Without an archive, the corrupt manifest may be the latest point.
	c.history.Runs = nil
	c.expectRefusal(t, plan.Request{}, "damaged")
	c.expect(t, plan.Request{SnapshotID: intact.ID}, intact.GTIDSet)
}
