// SPDX-License-Identifier: Apache-2.0

package partition

import (
	"cmp"
	"strconv"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

func TestPrimaryClosesOnlyWhenASuccessorCanOpen(t *testing.T) {
	const never, pass = 0, 200 * time.Millisecond
	answers := &wire.Marker{Epoch: 1, Primary: "0"}
	elects, promoted := &wire.Marker{Epoch: 2, Primary: "0"}, &wire.Marker{Epoch: 3, Primary: "2"}
	for name, c := range map[string]struct {
		others            []*wire.Marker // what the other members report; nil is silence
		outside, copies   int32
		operator          bool
		delay, stall      time.Duration
		closes, wantsPing time.Duration
	}{
		"partitioned":                        {others: []*wire.Marker{nil, nil}, copies: 2, closes: 4 * time.Second, wantsPing: 2 * time.Second},
		"partitioned, with a failover delay": {others: []*wire.Marker{nil, nil}, copies: 2, delay: 9 * time.Second, closes: 10 * time.Second, wantsPing: 2 * time.Second},
		"its own stall does not count":       {others: []*wire.Marker{nil, nil}, copies: 2, stall: time.Minute, closes: 3800 * time.Millisecond, wantsPing: 1800 * time.Millisecond},
		"only the operator is lost":          {others: []*wire.Marker{answers, answers}, copies: 2},
		"only the members are lost":          {others: []*wire.Marker{nil, nil}, copies: 2, operator: true, wantsPing: 2 * time.Second},
		"a single instance":                  {copies: 1},
		"the only member":                    {outside: 2, copies: 1},
		"a lost member cannot open alone":    {others: []*wire.Marker{answers, nil}, copies: 2},
		"nor can the second of two":          {others: []*wire.Marker{nil}, copies: 2},
		"a lost member can open alone":       {others: []*wire.Marker{answers, nil}, copies: 1, closes: 4 * time.Second, wantsPing: 2 * time.Second},
		"or with an instance outside":        {others: []*wire.Marker{nil}, outside: 1, copies: 2, closes: 4 * time.Second, wantsPing: 2 * time.Second},
		"two of five are lost":               {others: []*wire.Marker{answers, answers, nil, nil}, copies: 2, closes: 4 * time.Second, wantsPing: 2 * time.Second},
		"a member is in an election":         {others: []*wire.Marker{elects, nil}, copies: 2, closes: 4 * time.Second, wantsPing: 2 * time.Second},
		"a member names the successor":       {others: []*wire.Marker{promoted, nil}, copies: 2, closes: pass},
	} {
		t.Run(name, func(t *testing.T) {
			order := marker.Order{Epoch: 1, MinInSync: c.copies, Members: []marker.Member{{Name: "0"}}}
			reported := map[marker.Member]*wire.Marker{}
			for i, theirs := range c.others {
				member := marker.Member{Name: strconv.Itoa(i + 1)}
				order.Members, reported[member] = append(order.Members, member), theirs
			}
			in := Input{Self: "0", Record: marker.Record{Order: order}, Failover: &wire.Failover{
				TimeoutMilliseconds: cmp.Or(c.delay, 3*time.Second).Milliseconds(), Instances: int32(len(order.Members)) + c.outside,
			}}
			var s silences
			var closes, wantsPing time.Duration
			for now, elapsed := pass, pass+c.stall; now < time.Minute && closes == never; now, elapsed = now+pass, pass {
				verdict := s.step(in, elapsed, reported)
				if verdict.WantsPing {
					wantsPing = cmp.Or(wantsPing, now)
				}
				if verdict.WantsPing && c.operator && now%time.Second == 0 {
					in.Pings++
				}
				if verdict.Close != "" {
					closes = now
				}
			}
			if closes != c.closes || wantsPing != c.wantsPing {
				t.Errorf("it wants a ping after %s and closes after %s, want %s and %s", wantsPing, closes, c.wantsPing, c.closes)
			}
		})
	}
}
