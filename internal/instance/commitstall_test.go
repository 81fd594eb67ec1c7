// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/role"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// A server is asked for its GTIDs, and then for how many sessions wait. A large transaction began to wait in between, on a slow network: every member had
// all that was known to wait, so that the primary seemed to hang, and was replaced.
func TestACommitThatBeganBetweenTwoQuestionsIsWaitedFor(t *testing.T) {
	const uuid = "00000000-0000-0000-0000-000000000001"
	status := func(executed, owned string) mysql.Status {
		return mysql.Status{Executed: gtid.MustParse(executed), Owned: gtid.MustParse(owned)}
	}
	w := &commitWait{}
	w.observe(status(uuid+":1-7", ""))
	w.observe(status(uuid+":1-7", uuid+":8"))
	began := w.since
	if !w.first.Contains(gtid.MustParse(uuid + ":8")) {
		t.Errorf("members are asked for %s only", w.first)
	}
	w.observe(status(uuid+":1-7", uuid+":8-9"))
	if w.first.Contains(gtid.MustParse(uuid + ":9")) {
		t.Errorf("members are asked for %s, some of which may be on its way", w.first)
	}
	if w.since != began {
		t.Error("it began anew although nothing was committed")
	}
}

// What a primary would commit by itself waits until it is open; see role.Memory.MayCommit.
func TestWhatAClosedPrimaryWouldCommitWaits(t *testing.T) {
	noOps := gtid.MustParse("00000000-0000-0000-0000-000000000001:8")
	m := &Manager{state: state{memory: &role.Memory{}, gapProbesLeft: gapProbeCount}}
	m.inbox.noOpGTIDs = noOps
	m.noOpsInFlight.Store(1) // there is no server to send anything to
	m.injecting.Store(true)
	m.injectNoOps(t.Context())
	m.sendGapProbe(t.Context())
	if !m.inbox.noOpGTIDs.Equal(noOps) || m.gapProbesLeft != gapProbeCount {
		t.Errorf("it has yet to commit %q and to send %d, want %s and %d", m.inbox.noOpGTIDs, m.gapProbesLeft, noOps, gapProbeCount)
	}
}

// Who tells of a hang is replaced. A slow network is none: a member that lacks some of what waits may yet receive it, and acknowledge it.
func TestOnlyCommitsThatMayWaitForEverAreAHang(t *testing.T) {
	const uuid = "00000000-0000-0000-0000-000000000001"
	members := []marker.Member{{Name: "c-1", Incarnation: "i"}, {Name: "c-2", Incarnation: "i"}}
	rec := marker.Record{ClusterUID: "u", Order: marker.Order{Epoch: 5, Members: members}}
	says := func(epoch int64, received string) *wire.AskReply {
		return &wire.AskReply{
			Marker: &wire.Marker{ClusterUid: "u", Incarnation: "i", Initialized: true, Epoch: epoch},
			Gtid:   &wire.GTIDs{Executed: uuid + ":1-5", Received: uuid + received},
		}
	}
	for name, c := range map[string]struct {
		clients int
		second  *wire.AskReply // what the second member says
		blocked bool
		hangs   string
	}{
		"every member has them":                         {2, says(5, ":6-7"), false, hangUnacknowledged},
		"one lacks some of them":                        {2, says(5, ":6"), false, ""},
		"one does not answer":                           {2, nil, false, ""},
		"one is not connected":                          {1, says(5, ":6-7"), false, ""},
		"one cannot log in":                             {1, says(5, ":6"), true, hangLoginsBlocked},
		"one cannot log in, and follows another by now": {1, says(6, ":6"), true, ""},
	} {
		t.Run(name, func(t *testing.T) {
			all := replies{members[0]: says(5, ":6-7"), members[1]: c.second}
			st := mysql.Status{WaitFor: 2, Clients: c.clients}
			if got := all.diagnose(rec, st, gtid.MustParse(uuid+":1-7"), func() bool { return c.blocked }).hangs; got != c.hangs {
				t.Errorf("it hangs because %q, want %q", got, c.hangs)
			}
		})
	}
}
