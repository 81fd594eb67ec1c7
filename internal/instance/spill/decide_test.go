// SPDX-License-Identifier: Apache-2.0

package spill

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/volume"
)

const giB = 1024 * miB

func TestRoomEndsBeforeTheEviction(t *testing.T) {
	for free, want := range map[int64]int64{50: 31, 23: 6, 4: 3} {
		q := filesQuota(volume.Space{Size: 100 * giB, Free: (free - 2) * giB}, 2*giB, isOnNode("/proc/self/exe"))
		if q.room != want*giB {
			t.Errorf("with %d%% free the room is %d MiB, want %d GiB", free, q.room/miB, want)
		}
	}
}

func TestOnlyTheLargestHolderIsKilled(t *testing.T) {
	for name, c := range map[string]struct {
		large session
		small int64
		want  []int64
	}{
		"both fit":                  {session{foreground: true}, 5, nil},
		"an idle transaction":       {session{foreground: true, command: "Sleep"}, 15, []int64{1}},
		"a commit":                  {session{foreground: true, state: "Waiting for semi-sync ACK from replica"}, 15, nil},
		"an applier":                {session{}, 15, []int64{2}},
		"a rollback":                {session{foreground: true, command: "Killed"}, 15, nil},
		"a rollback on a full disk": {session{foreground: true, command: "Killed"}, 40, nil},
	} {
		var o owners
		c.large.work, c.large.operations = work{1, 1}, 10
		o.assign(map[uint64]int64{7: 90 * miB}, nil, []session{c.large})
		sessions := []session{c.large, {work: work{2, 1}, foreground: true, operations: 1000}}
		o.assign(map[uint64]int64{7: 90 * miB, 8: c.small * miB}, nil, sessions)
		chosen := victims(sample{limits{files: quota{(90 + c.small) * miB, 100 * miB, 120 * miB}}, sessions}, sample{})
		if got := slices.Sorted(maps.Keys(chosen)); !slices.Equal(got, c.want) {
			t.Errorf("%s: killed %v, want %v", name, got, c.want)
		}
	}
}

func TestFreeingSpaceNeverReducesTheRoom(t *testing.T) {
	for _, size := range []int64{giB, 50 * giB, 1000 * giB} {
		var files, tables int64
		for free := int64(0); free <= size; free += size / 5000 {
			space := volume.Space{Size: size, Free: free}
			f, b := filesQuota(space, 0, true).room, tablesQuota(space, 0).room
			if f < files || b < tables || max(f, b) > free {
				t.Fatalf("%+v: the room went from %d to %d for files, and from %d to %d for tables", space, files, f, tables, b)
			}
			files, tables = f, b
		}
	}
}

// holding returns a sample in which the connections 1, 2 and so on hold these MiB of both files and tables.
func holding(sizes ...int64) (s sample) {
	q := quota{room: 100 * miB, limit: 120 * miB}
	for i, n := range sizes {
		q.used += n * miB
		s.sessions = append(s.sessions, session{work: work{int64(i + 1), 1}, foreground: true, files: n * miB, tables: n * miB})
	}
	s.files, s.tables = q, q
	return s
}

func TestOvershootSparesOtherSessions(t *testing.T) {
	killed := func(s sample) sample { s.sessions[0].command = "Killed"; return s }
	ended := func(s sample) sample { s.sessions = s.sessions[1:]; return s }
	first := holding(130, 9, 1)
	for name, c := range map[string]struct {
		before, now sample
		want        []int64
	}{
		"the first pass":        {sample{}, first, []int64{1}},
		"the victim rolls back": {first, killed(holding(130, 9, 1)), nil},
		"the victim grew":       {first, killed(holding(135, 9, 1)), nil},
		"the victim has ended":  {first, ended(holding(130, 9, 1)), nil},
		"usage falls":           {first, killed(holding(120, 9, 3)), nil},
		"another session grows": {first, killed(holding(130, 9, 3)), []int64{3}},
	} {
		if got := slices.Sorted(maps.Keys(victims(c.now, c.before))); !slices.Equal(got, c.want) {
			t.Errorf("%s: killed %v, want %v", name, got, c.want)
		}
	}
}

func TestApplierPausesUntilThereIsRoom(t *testing.T) {
	for size, want := range map[int64]int64{110: 0, 130: 1} {
		s := holding(size, 50)
		s.sessions[0].applier = true
		if id, _ := overflowingApplier(s); id != want {
			t.Errorf("with %d MiB, killed %d, want %d", size, id, want)
		}
	}
	p, same := pause{time.Now(), 130 * miB}, holding().files
	if p.isOver(p.since, same) || !p.isOver(p.since.Add(retryAfter), same) || !p.isOver(p.since, quota{limit: giB}) {
		t.Error("want the pause to end only with more room or at the next attempt")
	}
}

func TestSmallTransactionIsNotBlamedForAnIndexBuild(t *testing.T) {
	for command, operations := range map[string]int64{"Sleep": 1000, "Query": 5} {
		sessions := []session{{work: work{1, 1}, command: command, operations: operations}, {work: work{2, 1}, state: "altering table"}}
		new(owners).assign(map[uint64]int64{7: 8 * miB}, map[uint64]bool{}, sessions)
		if sessions[1].files != 8*miB {
			t.Errorf("got %+v", sessions)
		}
	}
}

func TestLongAlterIsNotBlamedForTheFilesOfOthers(t *testing.T) {
	for name, c := range map[string]struct {
		other   session
		isCache bool
	}{
		"a later index build": {session{state: "altering table", seconds: 1}, false},
		"a transaction":       {session{operations: 5}, true},
	} {
		c.other.work = work{2, 1}
		sessions := []session{{work: work{1, 1}, state: "altering table", seconds: 3600}, c.other}
		new(owners).assign(map[uint64]int64{7: 8 * miB}, map[uint64]bool{7: c.isCache}, sessions)
		if sessions[0].files != 0 || sessions[1].files != 8*miB {
			t.Errorf("%s: got %+v", name, sessions)
		}
	}
}

func TestSmallTableFitsWhileAKilledSessionEnds(t *testing.T) {
	with := func(small int64) sample {
		s, used := holding(252, small), (252+small)*miB
		s.files, s.tables = quota{}, tablesQuota(volume.Space{Size: giB, Free: 418*miB - used}, used)
		s.sessions[0].command = killed
		return s
	}
	for small, want := range map[int64]string{36: "", 80: causeGrowth} {
		if got := victims(with(small), with(0))[2]; got != want {
			t.Errorf("a table of %d MiB is killed because %q, want %q", small, got, want)
		}
	}
}
