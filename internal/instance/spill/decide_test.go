// SPDX-License-Identifier: Apache-2.0

package spill

import (
	"maps"
	"slices"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/volume"
)

func TestRoomEndsBeforeTheEviction(t *testing.T) {
	const giB = 1024 * miB
	for free, want := range map[int64]int64{50: 31, 19: 3, 14: 3, 4: 3} {
		q := quotaOf(volume.Space{Size: 100 * giB, Free: (free - 2) * giB}, 2*giB, evictionThresholds("/proc/self/exe")...)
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
		"a rollback on a full disk": {session{foreground: true, command: "Killed"}, 40, []int64{2}},
	} {
		var o owners
		c.large.work, c.large.operations = work{1, 1}, 10
		o.assign(map[uint64]int64{7: 90 * miB}, []session{c.large})
		sessions := []session{c.large, {work: work{2, 1}, foreground: true, operations: 1000}}
		o.assign(map[uint64]int64{7: 90 * miB, 8: c.small * miB}, sessions)
		chosen := victims(sessions, limits{files: quota{(90 + c.small) * miB, 100 * miB, 120 * miB}})
		if got := slices.Sorted(maps.Keys(chosen)); !slices.Equal(got, c.want) {
			t.Errorf("%s: killed %v, want %v", name, got, c.want)
		}
	}
}
