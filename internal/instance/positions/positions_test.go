// SPDX-License-Identifier: Apache-2.0

package positions

import (
	"maps"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

func upTo(n int) gtid.Set {
	return gtid.MustParse("3e11fa47-71ca-11e1-9e33-c80aa9429562:1-" + strconv.Itoa(n))
}

func minute(n int) time.Time { return time.Unix(int64(1_800_000_000+60*n), 0) }

func TestKeptPositionTrailsWhatWasSent(t *testing.T) {
	d := Begin(upTo(10), Position{}, minute(0))
	for _, step := range []struct {
		why                        string
		at, sent, executed         int
		committed, kept, isCurrent int
	}{
		{"it catches up on old transactions", 1, 15, 100, -60, 10, -60},
		{"the trail has passed once", 2, 20, 100, -50, 10, -50},
		{"the trail has passed twice", 4, 30, 100, -40, 20, -40},
		{"it is stalled", 60, 30, 100, -40, 20, -40},
		{"it has everything", 62, 100, 100, -1, 30, 62},
		{"the cluster is idle", 64, 100, 100, -1, 100, 64},
		{"one commit follows the idle time", 65, 100, 101, -1, 100, 64},
	} {
		d = d.Advance(upTo(step.sent), minute(step.committed), Reading{upTo(step.executed), minute(step.at)}, minute(step.at))
		if !d.Kept.Equal(upTo(step.kept)) || !d.Current.Equal(minute(step.isCurrent)) {
			t.Errorf("%s: kept %s, current at minute %v", step.why, d.Kept, d.Current.Sub(minute(0)).Minutes())
		}
	}
}

func TestBookHasTheSlowestDumpOfEachAccountThatMayRead(t *testing.T) {
	const day = 24 * 60
	b := Book{"dropped": {Seen: minute(0)}, "absent": {Seen: minute(-9 * day)}, "paused": {Seen: minute(-7 * day)}}
	b.Note("two", []Position{{Kept: upTo(9), Current: minute(0), Seen: minute(0)}, {Kept: upTo(5), Current: minute(-3)}})
	b.Forget(map[string]bool{"absent": true, "paused": true, "two": true}, 24*time.Hour, minute(0))
	if users := slices.Sorted(maps.Keys(b)); !slices.Equal(users, []string{"paused", "two"}) || !b["two"].Kept.Equal(upTo(5)) || b["two"].Current != minute(-3) {
		t.Errorf("the book is %v", b)
	}
}
