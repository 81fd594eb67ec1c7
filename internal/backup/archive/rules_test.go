// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
)

// set parses a GTID set in which A and B stand for UUIDs.
func set(text string) gtid.Set {
	return gtid.MustParse(strings.NewReplacer(
		"A", "0a000000-0000-0000-0000-000000000000", "B", "0b000000-0000-0000-0000-000000000000").Replace(text))
}

func primaryOf(epoch int64, executed, purged string) source.Primary {
	return source.Primary{Epoch: epoch, Executed: set(executed), Purged: set(purged)}
}

func TestStartFromContinuesCommittedArchive(t *testing.T) {
	stored := position{exists: true, epoch: 2, archived: set("A:1-10")}
	for name, c := range map[string]struct {
		stored         position
		primary        source.Primary
		fork, set, gap string
		record         bool
	}{
		"no archive":         {primary: primaryOf(1, "A:1-9", ""), record: true},
		"no archive, purged": {primary: primaryOf(1, "A:1-9", "A:1-4"), set: "A:1-4", record: true},
		"restored cluster":   {primary: primaryOf(1, "A:1-9,B:1", ""), fork: "A:1-9", set: "A:1-9", record: true},
		"restart":            {stored: stored, primary: primaryOf(2, "A:1-20", "A:1-10"), set: "A:1-10"},
		"failover":           {stored: stored, primary: primaryOf(3, "A:1-12,B:1", ""), set: "A:1-10", record: true},
		"data loss":          {stored: stored, primary: primaryOf(3, "A:1-7,B:1", ""), set: "A:1-7", record: true},
		"gap": {
			stored: stored, primary: primaryOf(2, "A:1-20", "A:1-15"), set: "A:1-15", gap: "A:11-15", record: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := startFrom(c.stored, set(c.fork), c.primary)
			if err != nil || !got.set.Equal(set(c.set)) || !got.gap.Equal(set(c.gap)) || got.record != c.record {
				t.Errorf("startFrom() = %s, gap %s, record %v, %v; want %s, gap %s, record %v",
					got.set, got.gap, got.record, err, c.set, c.gap, c.record)
			}
		})
	}
	if _, err := startFrom(stored, gtid.Set{}, primaryOf(1, "A:1-20", "")); err == nil {
		t.Error("startFrom() accepted the primary of an earlier epoch")
	}
}

func TestCommittedPrefixStopsAtFirstUncommitted(t *testing.T) {
	var entries []entry
	for i, second := range []int64{20, 10, 30} {
		id := binlog.GTID{UUID: [16]byte{0x0a}, Number: int64(i + 1)}
		entries = append(entries, entry{id: id, committed: time.Unix(second, 0), length: 100})
	}
	for committed, want := range map[string]struct {
		gtids       string
		first, last int64
	}{
		"A:2-3":   {},
		"A:1:3":   {"A:1", 20, 20},
		"A:1-2":   {"A:1-2", 10, 20},
		"A:1-100": {"A:1-3", 10, 30},
	} {
		got, count := committedPrefix(entries, binlog.NewGTIDs(set(committed))), set(want.gtids).Count()
		if !got.header.GTIDs.Equal(set(want.gtids)) || int64(got.count) != count || got.length != 100*count {
			t.Errorf("with %s committed, got %s in %d bytes, want %s", committed, got.header.GTIDs, got.length, want.gtids)
		}
		if count > 0 && (got.header.First.Unix() != want.first || got.header.Last.Unix() != want.last) {
			t.Errorf("with %s committed, the times are %s to %s", committed, got.header.First, got.header.Last)
		}
	}
}

func TestExtendAdvancesOnlyUnbrokenRange(t *testing.T) {
	early, late := time.Unix(10, 0), time.Unix(20, 0)
	for name, c := range map[string]struct {
		from, want plan.Range
		commit     time.Time
	}{
		"unbroken":       {plan.Range{From: early, To: early}, plan.Range{From: early, To: late}, late},
		"backup is last": {plan.Range{From: late, To: late}, plan.Range{From: late, To: late}, early},
		"gap":            {plan.Range{To: early, Gap: true}, plan.Range{To: early, Gap: true}, late},
		"no backup":      {commit: late},
	} {
		if got := extend(c.from, c.commit); got != c.want {
			t.Errorf("%s: extend() = %v, want %v", name, got, c.want)
		}
	}
}

func TestSessionDetectsTransactionsThatNeverArrive(t *testing.T) {
	s := &session{writer: &writer{end: set("A:1-5")}}
	for range 2 * purgedPolls {
		if s.waitsForPurged(set("A:1-5")) {
			t.Fatal("archived transactions were reported as missing")
		}
	}
	for poll := range purgedPolls + 1 {
		if got := s.waitsForPurged(set("A:1-5,B:1-9")); got != (poll == purgedPolls) {
			t.Errorf("waitsForPurged() = %v at poll %d", got, poll)
		}
	}
}
