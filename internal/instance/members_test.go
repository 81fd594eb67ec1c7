// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"slices"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

func TestRepliesClassifyMembers(t *testing.T) {
	const uuid = "00000000-0000-0000-0000-000000000001"
	rec := marker.Record{ClusterUID: "u", Order: marker.Order{Epoch: 5, Revision: 7}}
	good := func() *wire.AskReply {
		return &wire.AskReply{
			Marker: &wire.Marker{ClusterUid: "u", Incarnation: "i", Initialized: true, Epoch: 5, Revision: 7},
			Gtid:   &wire.GTIDs{Executed: uuid + ":1-5", Received: uuid + ":6-7"},
		}
	}
	for name, c := range map[string]struct {
		change          func(*wire.AskReply) *wire.AskReply
		refuse, missing string
		lacks           bool
	}{
		"healthy":        {change: func(r *wire.AskReply) *wire.AskReply { return r }},
		"no answer":      {func(*wire.AskReply) *wire.AskReply { return nil }, "c-1 is not responding", "c-1 is not responding", true},
		"a newer order":  {func(r *wire.AskReply) *wire.AskReply { r.Marker.Revision++; return r }, "c-1 has a newer command", "", false},
		"another epoch":  {func(r *wire.AskReply) *wire.AskReply { r.Marker.Epoch++; return r }, "c-1 has a newer command", "c-1 reports a later epoch", false},
		"fewer commits":  {func(r *wire.AskReply) *wire.AskReply { r.Gtid.Received = ""; return r }, "", "", true},
		"unknown sets":   {func(r *wire.AskReply) *wire.AskReply { r.Gtid = nil; return r }, "", "", true},
		"nothing stored": {func(r *wire.AskReply) *wire.AskReply { r.Marker = nil; return r }, "c-1 has no stored command", "c-1 has a different incarnation", false},
	} {
		t.Run(name, func(t *testing.T) {
			all := replies{{Name: "c-1", Incarnation: "i"}: c.change(good()), {Name: "c-2", Incarnation: "i"}: good()}
			listed := rec
			listed.Order.Members = []marker.Member{{Name: "c-0", Incarnation: "i"}, {Name: "c-1", Incarnation: "i"}, {Name: "c-2", Incarnation: "i"}}
			if got, want := all.allHold(listed, "c-0", gtid.MustParse(uuid+":1-7")), c.missing == "" && !c.lacks; got != want {
				t.Errorf("allHold() = %v, want %v", got, want)
			}
			listed.Order.Members = append(listed.Order.Members, marker.Member{Name: "c-3", Incarnation: "i"})
			if all.allHold(listed, "c-0", gtid.Set{}) {
				t.Error("allHold() is true although a member was not asked")
			}
			if got := all.lacking(gtid.MustParse(uuid + ":1-7")); slices.Equal(got, []string{"c-1"}) != c.lacks || len(got) > 1 {
				t.Errorf("lacking() = %q, want c-1 listed: %v", got, c.lacks)
			}
			for what, got := range map[string][2]string{
				"unconfirmed": {all.unconfirmed(rec), c.refuse}, "missing": {all.missing(rec), c.missing},
			} {
				if got[0] != got[1] {
					t.Errorf("%s() = %q, want %q", what, got[0], got[1])
				}
			}
		})
	}
}
