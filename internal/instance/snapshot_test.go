// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"testing"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/volume"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// A field that is never set reads as healthy. Without the receiver's downtime, for example, a partitioned member would
// never be removed from the in-sync set.
func TestWireServerSetsEveryField(t *testing.T) {
	lost := mysql.Channel{
		Configured: true, SourceHost: "c-0", Receiver: mysql.ReceiverConnecting, Applier: true, ReceiverErrno: 1236, LagSeconds: 3,
		ReceiverError: "purged", ApplierError: "broken", Received: gtid.MustParse("00000000-0000-0000-0000-000000000001:1"),
	}
	v := view{
		answering: true, startID: "s", opened: true, receiverDown: time.Second, receiverIsNew: true, loadingPool: true, up: time.Second,
		status: mysql.Status{
			ServerUUID: "u", ServerID: 1, SourceEnabled: true, SourceStatus: true, WaitFor: 2, Clients: 2, WaitSessions: 1, OldestWait: time.Second,
			ReplicaEnabled: true, ReplicaStatus: true, DumpThreads: []mysql.Session{{User: "keelson_repl_1"}}, Channel: lost, Feed: lost,
		},
	}
	closed := v
	closed.closed, closed.sweeps = true, true
	closed.status.ReadOnly, closed.status.SuperReadOnly, closed.status.Offline = true, true, true
	isSet := map[protoreflect.Name]bool{"barrier": true, "hearsay": true} // set by snapshot, because they belong to an order
	for _, v := range []view{v, closed} {
		wireServer(v).ProtoReflect().Range(func(f protoreflect.FieldDescriptor, _ protoreflect.Value) bool {
			isSet[f.Name()] = true
			return true
		})
	}
	fields := wireServer(v).ProtoReflect().Descriptor().Fields()
	for i := range fields.Len() {
		if name := fields.Get(i).Name(); !isSet[name] {
			t.Errorf("%s is never set", name)
		}
	}
}

func TestReceiverDownCountsFromDisconnect(t *testing.T) {
	m := &Manager{}
	m.status.Channel = mysql.Channel{Configured: true, Receiver: mysql.ReceiverConnecting}
	if m.receiverDown() <= 0 {
		t.Error("a connecting receiver is not reported as down")
	}
	since := m.receiver.lost
	if m.receiverDown(); m.receiver.lost != since {
		t.Error("the disconnect time changed")
	}
	m.status.Channel.Receiver = mysql.ReceiverConnected
	if m.receiverDown() != 0 {
		t.Error("a connected receiver is down")
	}
}

func TestReceiverIsNewForALimitedTime(t *testing.T) {
	var age receiverAge
	up, connected := time.Now(), mysql.Status{Channel: mysql.Channel{Receiver: mysql.ReceiverConnected}}
	for i, step := range []struct {
		status mysql.Status
		want   bool
	}{{connected, true}, {connected, true}, {connected, false}, {mysql.Status{}, false}, {connected, true}} {
		if got := age.isNew(step.status, up, up.Add(time.Duration(i)*catchUpTime/2)); got != step.want {
			t.Errorf("step %d: isNew() = %t", i, got)
		}
	}
}

// An unknown barrier must not be reported as the empty set, which every member holds. The operator would lower the
// count and release a commit that only the removed replica had acknowledged.
func TestOrderIsNotAppliedWithoutBarrier(t *testing.T) {
	m := withDamagedBinlog(t)
	m.volume, m.hub = volume.New(m.cfg.Paths.Probe()), server.NewHub(nil)
	order := marker.Order{Epoch: 3, Revision: 7, Role: wire.Role_ROLE_PRIMARY}
	if err := m.store.Update(func(r marker.Record) (marker.Record, error) { r.Order = order; return r, nil }); err != nil {
		t.Fatal(err)
	}
	v := view{answering: true, applied: &order}
	if s := m.snapshot(v); s.GetAppliedRevision() != 0 {
		t.Errorf("the order is reported as applied, with barrier %q", s.GetServer().GetBarrier())
	}
	v.barrier = new(gtid.MustParse("00000000-0000-0000-0000-000000000001:8"))
	if s := m.snapshot(v); s.GetAppliedRevision() != 7 || s.GetServer().GetBarrier() == "" {
		t.Errorf("the order is not reported as applied although the barrier is known: %v", s)
	}
}
