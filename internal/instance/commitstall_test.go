// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/role"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// The GTID sets are read before the count of waiting sessions, and a large transaction can start to wait in between.
// Every member would then appear to hold all waiting transactions, and a healthy primary would be reported as hung.
func TestCommitWaitIncludesCommitStartedBetweenReads(t *testing.T) {
	const uuid = "00000000-0000-0000-0000-000000000001"
	status := func(executed, owned string) mysql.Status {
		return mysql.Status{Executed: gtid.MustParse(executed), Owned: gtid.MustParse(owned)}
	}
	w := &commitWait{}
	w.observe(status(uuid+":1-7", ""))
	w.observe(status(uuid+":1-7", uuid+":8"))
	began := w.since
	if !w.first.Contains(gtid.MustParse(uuid + ":8")) {
		t.Errorf("first = %s, want it to include the waiting commit", w.first)
	}
	w.observe(status(uuid+":1-7", uuid+":8-9"))
	if w.first.Contains(gtid.MustParse(uuid + ":9")) {
		t.Errorf("first = %s, which includes a commit that may be in transit", w.first)
	}
	if w.since != began {
		t.Error("the wait restarted although nothing was committed")
	}
}

// An applier begins a large transaction long before all of it has arrived. If that counted, a primary that is sending
// it would be replaced, or could acknowledge a write that the member lacks (HA rule A3).
func TestPartlyReceivedTransactionIsNotHeld(t *testing.T) {
	const large = "00000000-0000-0000-0000-000000000001:8"
	member := marker.Member{Name: "c-1"}
	rec, set := marker.Record{Order: marker.Order{Members: []marker.Member{member}}}, gtid.MustParse(large)
	for received, held := range map[string]bool{"": false, large: true} {
		r := replies{member: {Marker: &wire.Marker{Role: wire.Role_ROLE_REPLICA}, Gtid: &wire.GTIDs{Received: received, Owned: large}}}
		if got := r.allHold(rec, "c-0", set); got != held {
			t.Errorf("received %q: allHold() = %t", received, got)
		}
		if got := r.diagnose(rec, mysql.Status{}, set, nil).hangs; (got != "") != held {
			t.Errorf("received %q: the hang is %q", received, got)
		}
	}
}

// See role.Memory.MayCommit.
func TestClosedPrimaryDefersNoOpTransactions(t *testing.T) {
	noOps := gtid.MustParse("00000000-0000-0000-0000-000000000001:8")
	m := &Manager{memory: &role.Memory{}, gapProbesLeft: gapProbeCount}
	m.inbox.noOpGTIDs = noOps
	m.noOpsInFlight.Store(1) // there is no server to commit on
	m.injecting.Store(true)
	m.injectNoOps(t.Context())
	m.sendGapProbe(t.Context())
	if !m.inbox.noOpGTIDs.Equal(noOps) || m.gapProbesLeft != gapProbeCount {
		t.Errorf("queued GTIDs %q and %d gap probes, want %s and %d", m.inbox.noOpGTIDs, m.gapProbesLeft, noOps, gapProbeCount)
	}
}

// A primary that reports a hang is replaced. A slow network is not a hang: a member that lacks some of the waiting
// transactions may still receive and acknowledge them.
func TestDiagnoseReportsOnlyPermanentWaitsAsHang(t *testing.T) {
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
		second  *wire.AskReply // the reply of the second member
		logins  mysql.LoginState
		hangs   string
	}{
		"every member has them":                     {2, says(5, ":6-7"), mysql.LoginsAnswered, hangUnacknowledged},
		"one lacks some of them":                    {2, says(5, ":6"), mysql.LoginsAnswered, ""},
		"one does not respond":                      {2, nil, mysql.LoginsAnswered, ""},
		"one is not connected":                      {1, says(5, ":6-7"), mysql.LoginsAnswered, ""},
		"one cannot log in":                         {1, says(5, ":6"), mysql.LoginsBlocked, hangLoginsBlocked},
		"a login timed out":                         {1, says(5, ":6"), mysql.LoginsSlow, hangLoginsSlow},
		"one cannot log in and is in a later epoch": {1, says(6, ":6"), mysql.LoginsBlocked, ""},
	} {
		t.Run(name, func(t *testing.T) {
			all := replies{members[0]: says(5, ":6-7"), members[1]: c.second}
			st := mysql.Status{WaitFor: 2, Clients: c.clients}
			if got := all.diagnose(rec, st, gtid.MustParse(uuid+":1-7"), func() mysql.LoginState { return c.logins }).hangs; got != c.hangs {
				t.Errorf("hangs = %q, want %q", got, c.hangs)
			}
		})
	}
}

// On a busy node a login can time out while commits wait for a replica that is restarting. Only a server that answers
// none for long is hung.
func TestSlowLoginsCountOnlyWhenTheyPersist(t *testing.T) {
	began := time.Unix(1000, 0)
	slow, blocked := &stall{logins: mysql.LoginsSlow, hangs: hangLoginsSlow}, &stall{logins: mysql.LoginsBlocked, hangs: hangLoginsBlocked}
	w := &commitWait{since: began}
	for _, step := range []struct {
		second      int
		found       *stall
		hang, kills string
	}{
		{0, blocked, hangLoginsBlocked, ""},
		{1, blocked, hangLoginsBlocked, hangLoginsBlocked},
		{3, slow, "", ""},
		{12, slow, "", ""},
		{13, slow, hangLoginsSlow, ""},
		{62, &stall{}, "", ""},
		{64, slow, "", ""},
		{123, slow, hangLoginsSlow, ""},
		{124, slow, hangLoginsSlow, hangLoginsSlow},
	} {
		now := began.Add(time.Duration(step.second) * time.Second)
		w.observeDiagnosis(step.found, now)
		hang, _ := w.hangs(step.found, now)
		if kills := w.loginDeadlock(step.found, time.Minute, now); hang != step.hang || kills != step.kills {
			t.Errorf("second %d: hang %q and kill %q, want %q and %q", step.second, hang, kills, step.hang, step.kills)
		}
	}
}

// The members hold a large transaction a moment before they acknowledge it. If the whole wait then counted as a hang,
// every transaction that takes longer than the failure threshold to send could cause a failover.
func TestSendingALargeTransactionIsNoHang(t *testing.T) {
	began, received := time.Unix(1000, 0), &stall{hangs: hangUnacknowledged}
	for name, c := range map[string]struct{ sending, waiting, want time.Duration }{
		"just received":               {10 * time.Second, 0, 0},
		"being synced":                {10 * time.Second, 10 * time.Second, 0},
		"never acknowledged":          {10 * time.Second, 13 * time.Second, 3 * time.Second},
		"a small transaction":         {stuckAfter, 3*time.Second + stuckAfter, 3 * time.Second},
		"after a replica's long stop": {time.Hour, maxReceiveAllowance + 3*time.Second, 3 * time.Second},
	} {
		w, now := &commitWait{since: began}, began.Add(c.sending+c.waiting)
		w.observeDiagnosis(&stall{lacking: []string{"c-1"}}, began)
		w.observeDiagnosis(received, began.Add(c.sending))
		w.observeDiagnosis(received, now)
		if _, lasts := w.hangs(received, now); lasts != c.want {
			t.Errorf("%s: the hang lasts %s, want %s", name, lasts, c.want)
		}
	}
}

// A disk can be much slower than the network, so the time to receive a transaction does not limit the time to sync it.
func TestSyncingALargeTransactionIsNoHang(t *testing.T) {
	began, idle := time.Unix(1000, 0), &stall{hangs: hangUnacknowledged}
	syncing := &stall{hangs: hangUnacknowledged, members: replies{{Name: "c-1"}: {}, {Name: "c-2"}: {WritingRelayLog: true}}}
	for name, c := range map[string]struct{ syncing, waiting, want time.Duration }{
		"just synced":        {20 * time.Second, 0, 0},
		"never acknowledged": {20 * time.Second, 3 * time.Second, 3 * time.Second},
		"never synced":       {maxReceiveAllowance + 3*time.Second, 0, 3 * time.Second},
	} {
		w, received := &commitWait{since: began}, began.Add(time.Second)
		now := received.Add(c.syncing + c.waiting)
		w.observeDiagnosis(syncing, received)
		w.observeDiagnosis(syncing, received.Add(c.syncing))
		w.observeDiagnosis(idle, now)
		if _, lasts := w.hangs(idle, now); lasts != c.want {
			t.Errorf("%s: the hang lasts %s, want %s", name, lasts, c.want)
		}
	}
}
