// SPDX-License-Identifier: Apache-2.0

package oversize

import (
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

func snapshot(role wire.Role, startID string, receiver wire.ReceiverState) *wire.Snapshot {
	return &wire.Snapshot{Marker: &wire.Marker{Role: role}, Server: &wire.Server{StartId: startID, Receiver: receiver}}
}

func replicaThatIs(state wire.ReceiverState) *wire.Snapshot {
	return snapshot(wire.Role_ROLE_REPLICA, "a", state)
}

func TestStatementsAreBannedOnlyAfterTheirServerIsLost(t *testing.T) {
	const fits, size, banned = 500, 1000, 900
	primary, restarted := snapshot(wire.Role_ROLE_PRIMARY, "a", 0), snapshot(wire.Role_ROLE_PRIMARY, "b", 0)
	replica, cutOff := replicaThatIs(wire.ReceiverState_RECEIVER_STATE_CONNECTED), replicaThatIs(wire.ReceiverState_RECEIVER_STATE_CONNECTING)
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
		"the ban has run out":      {replica, []int64{size}, []step{{0, cutOff, fits}, {banTime + time.Minute, primary, fits}}, 0},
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
		if r.Limit() != c.want {
			t.Errorf("%s: the ban is %d, want %d", name, r.Limit(), c.want)
		}
	}
}

func TestNoBanFollowsIfTheServerReportsAgain(t *testing.T) {
	primary, replica := snapshot(wire.Role_ROLE_PRIMARY, "a", 0), replicaThatIs(wire.ReceiverState_RECEIVER_STATE_CONNECTED)
	for name, c := range map[string]struct{ before, after *wire.Snapshot }{
		"a probe is not answered": {primary, &wire.Snapshot{}},
		"a receiver reconnects":   {replica, replicaThatIs(wire.ReceiverState_RECEIVER_STATE_CONNECTING)},
		"a switchover demotes":    {primary, replica},
		"a switchover promotes":   {replica, primary},
	} {
		now := time.Unix(1e9, 0)
		r := suspect(mysqld.Oversize{}, 1000, c.before, now)
		for range 10 { // the statement runs for longer than one suspicion lasts
			now = now.Add(suspicionTime / 2)
			r = suspect(advance(r, c.after, 500, now), 1000, c.after, now)
		}
		if r = advance(suspect(r, 0, c.after, now), c.after, 500, now.Add(time.Minute)); r.Limit() != 0 {
			t.Errorf("%s: statements of %d bytes are refused", name, r.Limit())
		}
	}
}
