// SPDX-License-Identifier: Apache-2.0

package oversize

import (
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

func TestStatementsAreBannedOnlyAfterTheirServerIsLost(t *testing.T) {
	const fits, size, banned = 500, 1000, 900
	snapshot := func(role wire.Role, startID string, receiver wire.ReceiverState) *wire.Snapshot {
		return &wire.Snapshot{Marker: &wire.Marker{Role: role}, Server: &wire.Server{StartId: startID, Receiver: receiver}}
	}
	primary, restarted := snapshot(wire.Role_ROLE_PRIMARY, "a", 0), snapshot(wire.Role_ROLE_PRIMARY, "b", 0)
	replica := snapshot(wire.Role_ROLE_REPLICA, "a", wire.ReceiverState_RECEIVER_STATE_CONNECTED)
	cutOff := snapshot(wire.Role_ROLE_REPLICA, "a", wire.ReceiverState_RECEIVER_STATE_CONNECTING)
	type step struct {
		after    time.Duration
		snapshot *wire.Snapshot
		fits     int64
	}
	for name, c := range map[string]struct {
		at      *wire.Snapshot
		reports []int64
		steps   []step
		want    int64
	}{
		"the primary survives":     {primary, []int64{size}, []step{{0, primary, fits}}, 0},
		"the primary is killed":    {primary, []int64{size}, []step{{0, &wire.Snapshot{}, fits}}, banned},
		"its container restarts":   {primary, []int64{size}, []step{{5 * time.Minute, restarted, fits}}, banned},
		"a replica loses it":       {replica, []int64{size}, []step{{0, cutOff, fits}, {time.Minute, primary, fits}}, banned},
		"a replica is promoted":    {replica, []int64{size}, []step{{0, primary, fits}}, banned},
		"a replica was cut off":    {cutOff, []int64{size}, []step{{0, replica, fits}}, 0},
		"the statement has ended":  {replica, []int64{size, 0}, []step{{0, cutOff, fits}}, 0},
		"the withdrawal is lost":   {replica, []int64{size}, []step{{time.Minute, replica, fits}, {time.Minute, cutOff, fits}}, 0},
		"the ban has run out":      {replica, []int64{size}, []step{{0, cutOff, fits}, {banTime + time.Second, primary, fits}}, 0},
		"the memory limit is high": {replica, []int64{size}, []step{{0, cutOff, fits}, {time.Minute, primary, size}}, 0},
	} {
		var r mysqld.Oversize
		now := time.Unix(1e9, 0)
		for _, bytes := range c.reports {
			r = suspect(r, bytes, c.at, now)
		}
		for _, s := range c.steps {
			r = advance(r, s.snapshot, s.fits, now.Add(s.after))
		}
		if r.Ban.Bytes != c.want {
			t.Errorf("%s: the ban is %d, want %d", name, r.Ban.Bytes, c.want)
		}
	}
}
