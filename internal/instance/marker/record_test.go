// SPDX-License-Identifier: Apache-2.0

package marker

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// The simulator's accident: a replica whose node was reset lacked writes it had acknowledged. It was stopped cleanly before
// it caught up, passed for whole afterwards, and was made primary.
func TestACleanStopDoesNotEndDoubt(t *testing.T) {
	r := Record{BootID: "a"}
	if !r.IsRelayLogSuspect("b") {
		t.Fatal("a node reset leaves no doubt")
	}
	r.RelayLogSuspect, r.BootID = true, "b" // as the start after the reset stores it
	r.Clean = true
	if !r.IsRelayLogSuspect("b") || !r.IsRelayLogSuspect("c") {
		t.Error("a clean stop ended the doubt")
	}
}

func TestWhatANodeResetPutsInDoubt(t *testing.T) {
	for name, c := range map[string]struct {
		record Record
		want   bool
	}{
		"the same boot":                    {Record{BootID: "a"}, false},
		"another boot after a clean stop":  {Record{BootID: "b", Clean: true}, false},
		"a replica":                        {Record{BootID: "b"}, true},
		"a primary whose role took effect": {Record{BootID: "b", WasPrimary: true}, false},
		"nobody else counts":               {Record{BootID: "b", Incarnation: "i", Order: Order{Role: wire.Role_ROLE_PRIMARY, InSync: []Member{{Incarnation: "i"}}}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			if got := c.record.IsRelayLogSuspect("a"); got != c.want {
				t.Errorf("InDoubt() = %v, want %v", got, c.want)
			}
		})
	}
}

// A primary that an election fenced, or that was told whom to follow and has not begun, has received nothing meanwhile.
func TestAnOrderAlonePutsNoLeaderInDoubt(t *testing.T) {
	primary := Record{WasPrimary: true, Order: Order{Epoch: 3, Role: wire.Role_ROLE_PRIMARY}}
	for _, role := range []wire.Role{wire.Role_ROLE_PRIMARY, wire.Role_ROLE_FENCED, wire.Role_ROLE_REPLICA} {
		if !primary.WithRole(&wire.RoleOrder{Order: &wire.Order{Epoch: 4}, Role: role}).WasPrimary {
			t.Errorf("the order %s ended it", role)
		}
	}
}

// Its binlog may end in what nobody else has, until a source was seen to have it.
func TestATailOutlivesTheRole(t *testing.T) {
	r := Record{}.WithRole(&wire.RoleOrder{Role: wire.Role_ROLE_REPLICA})
	if r.MayHaveTail {
		t.Error("a replica has a tail")
	}
	for _, role := range []wire.Role{wire.Role_ROLE_PRIMARY, wire.Role_ROLE_FENCED, wire.Role_ROLE_REPLICA} {
		if r = r.WithRole(&wire.RoleOrder{Role: role}); !r.MayHaveTail {
			t.Errorf("the order %s ended it", role)
		}
	}
	if r.WithNewData(&wire.Order{}, "i").MayHaveTail {
		t.Error("new data has a tail")
	}
}

// A person accepted the loss of data: what this instance has is the truth, whatever happened to its node.
func TestTheOnlyMemberOfTheSetIsBeyondDoubt(t *testing.T) {
	suspect := Record{Incarnation: "i", RelayLogSuspect: true, BootID: "a"}
	order := func(members ...*wire.Member) *wire.RoleOrder {
		return &wire.RoleOrder{Order: &wire.Order{Epoch: 4}, Role: wire.Role_ROLE_PRIMARY, InSync: members}
	}
	if !suspect.WithRole(order(&wire.Member{Incarnation: "i"}, &wire.Member{Incarnation: "j"})).IsRelayLogSuspect("b") {
		t.Error("another member may have more, and there is no doubt")
	}
	alone := suspect.WithRole(order(&wire.Member{Incarnation: "i"}))
	if alone.IsRelayLogSuspect("b") || !alone.IsSoleMember() {
		t.Error("nobody else counts, and there is doubt")
	}
	if (Record{Incarnation: "i"}).WithRole(order(&wire.Member{Incarnation: "j"})).IsSoleMember() {
		t.Error("another one counts, and it is alone")
	}
}
