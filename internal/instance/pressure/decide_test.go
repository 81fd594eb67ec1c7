// SPDX-License-Identifier: Apache-2.0

package pressure

import (
	"slices"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

func TestVictimsAreTheLargestClients(t *testing.T) {
	sessions := []session{
		{id: 1, user: "app", memory: 30 * miB},
		{id: 2, user: naming.AccountReplication(1), memory: 200 * miB},
		{id: 3, user: naming.AccountManager, memory: 200 * miB},
		{id: 4, user: "app", memory: 200 * miB, state: "Waiting for semi-sync ACK from replica"},
		{id: 5, user: naming.AccountLoader, memory: 50 * miB},
		{id: 6, user: "app", memory: miB},
	}
	for _, c := range []struct {
		used, limit int64
		want        []int64
	}{{950, 1024, nil}, {5000, 0, nil}, {970, 1024, []int64{5}}, {1020, 1024, []int64{5, 1}}} {
		var got []int64
		for _, s := range victims(sessions, c.used*miB, c.limit*miB, false) {
			got = append(got, s.id)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("with %d of %d MiB, the victims are %v, want %v", c.used, c.limit, got, c.want)
		}
	}
}

func TestConnectionIsKeptIfInterruptingHelps(t *testing.T) {
	got := []string{killStatement(session{}), killStatement(session{state: "Sending to client"}), killStatement(session{idle: true})}
	if want := []string{"KILL QUERY ?", "KILL CONNECTION ?", "KILL CONNECTION ?"}; !slices.Equal(got, want) {
		t.Errorf("statements = %q, want %q", got, want)
	}
}

func TestVictimsAreChosenBeforeTheyGrow(t *testing.T) {
	sorts := slices.Repeat([]session{{user: "app", state: "executing", memory: 4 * miB, growing: true}}, 100)
	steady := slices.Repeat([]session{{user: "app", state: "executing", memory: 4 * miB}}, 100)
	small := slices.Repeat([]session{{user: "app", state: "executing", memory: miB, growing: true}}, 300)
	bounded := slices.Repeat([]session{{user: "app", state: "executing", memory: 4 * miB, bounded: 3*miB + miB/2, growing: true}}, 100)
	collecting := slices.Repeat([]session{{user: "app", state: "executing", memory: 30 * miB, result: 45 * miB}}, 8)
	ending := []session{{user: "app", state: "starting", memory: 190 * miB, text: 60 * miB, interrupted: true}, {user: "app", memory: 9 * miB}}
	for name, c := range map[string]struct {
		sessions []session
		rising   bool
		want     int
	}{
		"a large literal":   {[]session{{user: "app", state: "starting", memory: 190 * miB, text: 60 * miB}}, false, 1},
		"a dump":            {[]session{{user: "app", state: "starting", memory: 190 * miB, text: miB, growing: true}}, true, 0},
		"one large sort":    {[]session{{user: "app", state: "executing", memory: 250 * miB}}, true, 0},
		"many steady sorts": {steady, true, 0},
		"many rising sorts": {sorts, true, 64},
		"only small sorts":  {small, true, 0},
		"small and large":   {slices.Concat(sorts[:5], small), true, 161},
		"bounded sorts":     {bounded, true, 0},
		"aggregates":        {collecting, false, 4},
		"one is ending":     {ending, false, 0},
		"it ends too late":  {ending, true, 1},
	} {
		if got := len(victims(c.sessions, 800*miB, 1024*miB, c.rising)); got != c.want {
			t.Errorf("%s: %d victims, want %d", name, got, c.want)
		}
	}
}

func TestVictimsAreSparedIfThatCannotHelp(t *testing.T) {
	if got := victims([]session{{user: "app", memory: 3 * miB}}, 990*miB, 1024*miB, false); len(got) > 0 {
		t.Errorf("victims = %v", got)
	}
}

func TestConnectionIsClosedIfItsMemoryOutlivesTheStatement(t *testing.T) {
	interrupted := holding{statement: 5, memory: 300 * miB}
	for now, want := range map[holding]string{
		{6, 299 * miB}: "KILL CONNECTION ?", {5, 400 * miB}: "KILL QUERY ?", {6, miB}: "KILL QUERY ?", {0, 400 * miB}: "KILL QUERY ?",
	} {
		if got := killStatement(session{retains: interrupted.at(now.memory).outlives(now.statement)}); got != want {
			t.Errorf("%+v: got %s, want %s", now, got, want)
		}
	}
}

func TestOneSessionMayUseTheMemoryUpToTheMargin(t *testing.T) {
	load := []session{{user: "app", state: "update", memory: 120 * miB, growing: true}}
	if got := victims(load, 475*miB, 512*miB, true); len(got) > 0 {
		t.Errorf("victims = %v", got)
	}
}

func TestResultOfAnAggregateIsBoundedByItsLongestValue(t *testing.T) {
	for _, c := range [][4]int64{{100, 2, 0, 3}, {100, 1024, 0, 150}, {100, 1024, 60, 90}, {100, 1024, 200, 0}} {
		if got := resultGrowth(c[0]*miB, c[1]*miB, c[2]*miB); got != c[3]*miB {
			t.Errorf("%v: got %d MiB", c, got/miB)
		}
	}
}

// Each round, the sorts allocate up to their limit, and touch two thirds of that.
func TestSortsCannotRaiseTheirOwnLimitBeyondTheFreeMemory(t *testing.T) {
	const base, limit = 660 * miB, 1024 * miB
	var counted int64
	for range 50 {
		counted = sortLimit(counted, base+counted/3*2, limit)
	}
	if free := limit - mycnf.Margin(limit) - base; counted > free || counted < free/2 {
		t.Errorf("the sorts have %d of %d free MiB", counted/miB, free/miB)
	}
}
