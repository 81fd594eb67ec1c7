// SPDX-License-Identifier: Apache-2.0

package router

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

const (
	serve = wire.Verdict_VERDICT_SERVE
	keep  = wire.Verdict_VERDICT_KEEP
	down  = wire.Verdict_VERDICT_DOWN
)

func TestUseOfAnInstance(t *testing.T) {
	route := func(writes, reads wire.Verdict, epoch int64, primary string) *wire.Route {
		return &wire.Route{Writes: writes, Reads: reads, Epoch: epoch, Primary: primary}
	}
	primary, replica := route(serve, keep, 5, "db-0"), route(down, serve, 5, "db-1")
	for name, c := range map[string]struct {
		own, other    *wire.Route
		silent, ticks int
		writes, reads use
	}{
		"primary":                     {own: primary, ticks: 100, writes: sends, reads: keeps},
		"replica":                     {own: replica, ticks: 100, writes: closes, reads: sends},
		"briefly down":                {own: route(down, down, 5, "db-0"), ticks: lostTicks - 1, writes: keeps, reads: keeps},
		"down":                        {own: route(down, down, 5, "db-0"), ticks: lostTicks, writes: closes, reads: closes},
		"quiet":                       {own: primary, silent: quietTicks + 1, writes: keeps, reads: keeps},
		"silent":                      {own: primary, silent: lostTicks, writes: closes, reads: closes},
		"reconnecting":                {other: route(serve, keep, 6, "db-1"), writes: keeps, reads: keeps},
		"replaced":                    {own: primary, other: route(serve, keep, 6, "db-1"), writes: closes, reads: keeps},
		"beside a stale volume":       {own: primary, other: route(down, down, 50, "db-1"), writes: sends, reads: keeps},
		"target of a switchover":      {own: replica, other: route(keep, keep, 5, "db-0"), writes: keeps, reads: keeps},
		"yet to learn of a promotion": {own: replica, other: route(down, down, 6, "db-0"), writes: keeps, reads: keeps},
		"primary of an earlier epoch": {own: replica, other: route(down, down, 4, "db-0"), writes: keeps, reads: sends},
	} {
		v := &view{name: "db-0", route: c.own}
		for range c.ticks {
			v.tick()
		}
		v.silent = c.silent
		all := []*view{v, {name: "db-1", route: c.other}}
		if writes, reads := v.forWrites(all), v.forReads(all); writes != c.writes || reads != c.reads {
			t.Errorf("%s: writes %d and reads %d, want %d and %d", name, writes, reads, c.writes, c.reads)
		}
	}
}

func TestDefaultMemoryLimitAllowsAllSessions(t *testing.T) {
	for mebibytes, want := range map[int64]int{0: 8192, 1024: 8192, 256: 1933, 32: 98} {
		if got := MaxSessions(mebibytes << 20 / 100 * 80); got != want {
			t.Errorf("%d MiB allow %d sessions, want %d", mebibytes, got, want)
		}
	}
}
