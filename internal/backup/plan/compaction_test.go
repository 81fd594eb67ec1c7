// SPDX-License-Identifier: Apache-2.0

package plan_test

import (
	"slices"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// compact merges segments of the last run, but leaves them in the history, as if that had been read before.
func (c *cluster) compact(t *testing.T, from, until int) {
	t.Helper()
	members := c.history.Runs[len(c.history.Runs)-1].Segments[from:until]
	last := members[len(members)-1]
	key := plan.Segment{Key: "merged" + last.Key, Sequence: members[0].Sequence, Through: last.Sequence, Last: last.Last}
	merged := c.segments[members[0].Key]
	for i, member := range members {
		if stored := c.segments[member.Key]; i > 0 {
			header, err := merged.header.Join(stored.header)
			if err != nil {
				t.Fatal(err)
			}
			merged = segment{header: header, transactions: slices.Concat(merged.transactions, stored.transactions)}
		}
		c.segments[member.Key] = segment{mergedInto: &key}
	}
	c.segments[key.Key] = merged
}

func TestRestoreIsExactWhenSegmentsAreMergedDuringPlanning(t *testing.T) {
	const segments = 7
	for from := range segments - 1 {
		for until := from + 2; until <= segments; until++ {
			c := newStore().cluster("first", "", gtid.Set{})
			for i := range segments {
				if i%4 == 0 {
					c.backup(plan.Physical, 0)
				}
				c.write(2)
			}
			c.compact(t, from, until)
			for _, commit := range c.commits {
				for _, request := range []plan.Request{{Time: commit.Committed}, {GTID: commit.GTID}} {
					if got, err := c.restore(request); err != nil || !got.Equal(c.at(commit.Committed)) {
						t.Fatalf("with segments %d to %d merged, %+v restores %s, %v", from+1, until, request, got, err)
					}
				}
			}
		}
	}
}

func TestGroupEndsOnTheHourAtItsSizeAndAtAHole(t *testing.T) {
	first := plan.Segment{Sequence: 1, Last: start.Add(59 * time.Minute), Size: 1}
	for name, c := range map[string]struct {
		size, sequence int64
		after          time.Duration
		want           bool
	}{
		"the next":       {1, 2, time.Second, true},
		"an early clock": {1, 2, -2 * time.Hour, true},
		"the next hour":  {1, 2, time.Minute, false},
		"a hole":         {1, 3, time.Second, false},
		"a full group":   {plan.MergedSize, 2, time.Second, false},
	} {
		var group plan.Group
		first.Size = c.size
		group.Add(first)
		if got := group.Add(plan.Segment{Sequence: c.sequence, Last: first.Last.Add(c.after)}); got != c.want {
			t.Errorf("%s: Add() = %t", name, got)
		}
	}
}

func TestRestoreReachesATimeAtWhichTheClusterWasIdle(t *testing.T) {
	c := newStore().cluster("first", "", gtid.Set{})
	c.backup(plan.Physical, 0)
	c.write(2)
	idle := c.tick()
	expect := func(when string, at time.Time, restorable bool) {
		t.Helper()
		if got, err := c.restore(plan.Request{Time: at}); (err == nil) != restorable || restorable && !got.Equal(c.at(at)) {
			t.Errorf("%s, the restore gives %s, %v", when, got, err)
		}
	}
	expect("without a checkpoint", idle, false)
	c.history.Checkpoint = plan.Checkpoint{Time: c.tick(), GTIDSet: c.executed, Epoch: c.epoch}
	expect("before the checkpoint", idle, true)
	expect("after the checkpoint", c.tick(), false)
	c.commit()
	c.history.Checkpoint = plan.Checkpoint{Time: c.tick(), GTIDSet: c.executed, Epoch: c.epoch}
	expect("when the last segment has been deleted", c.now, false)
}
