// SPDX-License-Identifier: Apache-2.0

package drain

import (
	"net/netip"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

func TestOnlyIdleSessionsOfRoutersAreClosed(t *testing.T) {
	const router, other, pooled = "10.0.0.1", "10.0.0.2", 5 * time.Millisecond
	routers := routerPods{netip.MustParseAddr(router): {}, netip.MustParseAddr("fd00::1"): {}}
	for name, c := range map[string]struct {
		client          mysql.Client
		closed, awaited int
	}{
		"idle":                   {mysql.Client{Host: router, Age: pooled}, 1, 0},
		"idle for an hour":       {mysql.Client{Host: router, Age: time.Hour}, 1, 0},
		"IPv6":                   {mysql.Client{Host: "fd00:0::1", Age: pooled}, 1, 0},
		"IPv4-mapped":            {mysql.Client{Host: "::ffff:" + router, Age: pooled}, 1, 0},
		"between two statements": {mysql.Client{Host: router, Age: minIdle / 2}, 0, 1},
		"in a transaction":       {mysql.Client{Host: router, Busy: true, Age: pooled}, 0, 1},
		"busy for long":          {mysql.Client{Host: router, Busy: true, Age: time.Second}, 0, 0},
		"logging in":             {mysql.Client{Busy: true}, 0, 1},
		"direct and idle":        {mysql.Client{Host: other, Age: pooled}, 0, 0},
		"direct and busy":        {mysql.Client{Host: other, Busy: true}, 0, 0},
		"local":                  {mysql.Client{Host: "localhost", Age: pooled}, 0, 0},
	} {
		if idle, busy := decide([]mysql.Client{c.client}, routers); len(idle) != c.closed || busy != c.awaited {
			t.Errorf("%s: %d are closed and %d awaited, want %d and %d", name, len(idle), busy, c.closed, c.awaited)
		}
	}
}

func TestDelayedKillSparesRecentlyUsedSession(t *testing.T) {
	recent, spare := mysql.Client{Age: 5 * time.Millisecond}, mysql.Client{Age: time.Minute}
	const late = 20 * time.Millisecond
	if !mayClose(recent, time.Millisecond, 0) || mayClose(recent, late, 0) || !mayClose(spare, late, 0) {
		t.Error("only the recently used session must be spared, and only after a long delay")
	}
	if !mayClose(recent, late, Timeout/2) {
		t.Error("the session is still spared when the drain is about to end")
	}
}

func TestRoutersHoldOnceAllWereRefused(t *testing.T) {
	a, b, start := netip.MustParseAddr("10.0.0.1"), netip.MustParseAddr("10.0.0.2"), time.Now()
	at := func(ms int) time.Time { return start.Add(time.Duration(ms) * time.Millisecond) }
	open := []Answer{{a, at(0), true}, {b, at(100), true}}
	for name, c := range map[string]struct {
		answers []Answer
		now     int
		want    bool
	}{
		"none was refused":        {nil, 150, false},
		"all are overdue":         {nil, 450, false},
		"one was refused":         {[]Answer{{a, at(200), false}}, 250, false},
		"the other is overdue":    {[]Answer{{a, at(200), false}}, 400, true},
		"an answer is in transit": {[]Answer{{a, at(200), false}, {b, at(300), false}}, 301, false},
		"both were refused":       {[]Answer{{a, at(200), false}, {b, at(300), false}, {a, at(400), false}}, 401, true},
		"accepted again":          {[]Answer{{a, at(200), false}, {b, at(300), false}, {a, at(400), true}}, 450, false},
		"the router was removed":  {[]Answer{{a, at(200), false}, {b, at(300), false}}, 5000, false},
	} {
		var r Routers
		for _, answers := range [][]Answer{open, c.answers} {
			for _, answer := range answers {
				r.Record(answer)
			}
		}
		if got := r.current(at(c.now)).hold(at(c.now)); got != c.want {
			t.Errorf("%s: hold() = %t, want %t", name, got, c.want)
		}
	}
}

func TestRoutersAreBounded(t *testing.T) {
	var r Routers
	address, now := netip.MustParseAddr("10.0.0.0"), time.Now()
	for range maxRouters + 1 {
		address = address.Next()
		r.Record(Answer{To: address, At: now})
	}
	if got := len(r.current(now)); got != maxRouters {
		t.Errorf("%d addresses are recorded, want %d", got, maxRouters)
	}
}

func TestDrainWithoutRouterEndsAtOnce(t *testing.T) {
	if Start(t.Context(), nil, &Routers{}, logr.Discard()).Running() {
		t.Error("the drain delays a switchover without a router")
	}
}
