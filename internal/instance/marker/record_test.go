// SPDX-License-Identifier: Apache-2.0

package marker

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// After a node reset, a replica may lack writes that it acknowledged. If a clean stop before it has caught up made it
// intact again, it could be promoted without them.
func TestRelayLogStaysSuspectAfterCleanStop(t *testing.T) {
	r := Record{BootID: "a"}
	if !r.IsRelayLogSuspect("b") {
		t.Fatal("the relay log is not suspect after a node reset")
	}
	r.RelayLogSuspect, r.BootID = true, "b" // as stored by the first start after the reset
	r.Clean = true
	if !r.IsRelayLogSuspect("b") || !r.IsRelayLogSuspect("c") {
		t.Error("a clean stop cleared the suspicion")
	}
}

func TestIsRelayLogSuspectAfterNodeReset(t *testing.T) {
	for name, c := range map[string]struct {
		record Record
		want   bool
	}{
		"the same boot":                    {Record{BootID: "a"}, false},
		"another boot after a clean stop":  {Record{BootID: "b", Clean: true}, false},
		"a replica":                        {Record{BootID: "b"}, true},
		"a primary whose role took effect": {Record{BootID: "b", WasPrimary: true}, false},
		"the sole member":                  {Record{BootID: "b", Incarnation: "i", Order: Order{Role: wire.Role_ROLE_PRIMARY, InSync: []Member{{Incarnation: "i"}}}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			if got := c.record.IsRelayLogSuspect("a"); got != c.want {
				t.Errorf("IsRelayLogSuspect() = %v, want %v", got, c.want)
			}
		})
	}
}

// A primary that was fenced by an election, or given a source but not yet connected, has received nothing.
func TestWithRoleKeepsWasPrimary(t *testing.T) {
	primary := Record{WasPrimary: true, Order: Order{Epoch: 3, Role: wire.Role_ROLE_PRIMARY}}
	for _, role := range []wire.Role{wire.Role_ROLE_PRIMARY, wire.Role_ROLE_FENCED, wire.Role_ROLE_REPLICA} {
		if !primary.WithRole(&wire.RoleOrder{Order: &wire.Order{Epoch: 4}, Role: role}).WasPrimary {
			t.Errorf("role %s cleared the flag", role)
		}
	}
}

// The binlog may end in unreplicated transactions until a source was seen to have them.
func TestMayHaveTailOutlivesPrimaryRole(t *testing.T) {
	r := Record{}.WithRole(&wire.RoleOrder{Role: wire.Role_ROLE_REPLICA})
	if r.MayHaveTail {
		t.Error("a replica has a tail")
	}
	for _, role := range []wire.Role{wire.Role_ROLE_PRIMARY, wire.Role_ROLE_FENCED, wire.Role_ROLE_REPLICA} {
		if r = r.WithRole(&wire.RoleOrder{Role: role}); !r.MayHaveTail {
			t.Errorf("role %s cleared the flag", role)
		}
	}
	if r.WithNewData(&wire.Order{}, "i").MayHaveTail {
		t.Error("new data has a tail")
	}
}

// When an administrator accepts data loss, this instance's data is authoritative, whatever happened to its node.
func TestSoleMemberIsNeverSuspect(t *testing.T) {
	suspect := Record{Incarnation: "i", RelayLogSuspect: true, BootID: "a"}
	order := func(members ...*wire.Member) *wire.RoleOrder {
		return &wire.RoleOrder{Order: &wire.Order{Epoch: 4}, Role: wire.Role_ROLE_PRIMARY, InSync: members}
	}
	if !suspect.WithRole(order(&wire.Member{Incarnation: "i"}, &wire.Member{Incarnation: "j"})).IsRelayLogSuspect("b") {
		t.Error("not suspect although another member may have more")
	}
	alone := suspect.WithRole(order(&wire.Member{Incarnation: "i"}))
	if alone.IsRelayLogSuspect("b") || !alone.IsSoleMember() {
		t.Error("the sole member is suspect")
	}
	if (Record{Incarnation: "i"}).WithRole(order(&wire.Member{Incarnation: "j"})).IsSoleMember() {
		t.Error("IsSoleMember() is true although the member is another incarnation")
	}
}
