// SPDX-License-Identifier: Apache-2.0

package guard

import (
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

var now = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func enforcing() signals.Settings {
	return signals.Settings{Window: time.Minute, Guard: signals.Guard{
		Enforce: true, Users: []string{"app"}, MaxQueryTime: time.Minute, MaxIdleInTransaction: time.Minute,
	}}
}

func query(id int64) Session {
	return Session{Connection: id, User: "app", Age: time.Hour, Select: true}
}

func idle() Session {
	return Session{Connection: 1, User: "app", Age: time.Hour, Idle: true, Transaction: true, Blocks: true}
}

func report(g *State, at time.Time) (r signals.Report) {
	g.Report(&r, time.Minute, at)
	return r
}

func TestGuardKillsOnlyWithinItsBounds(t *testing.T) {
	for name, tc := range map[string]struct {
		session        Session
		change         func(*Session, *signals.Guard)
		kills, reports bool
	}{
		"long query":        {query(1), func(*Session, *signals.Guard) {}, true, false},
		"idle blocker":      {idle(), func(s *Session, _ *signals.Guard) { s.ChangedRows = 10_000 }, true, false},
		"not permitted":     {query(1), func(_ *Session, g *signals.Guard) { g.Enforce = false }, false, true},
		"no users":          {query(1), func(_ *Session, g *signals.Guard) { g.Users = nil }, false, true},
		"large transaction": {idle(), func(s *Session, _ *signals.Guard) { s.ChangedRows = 10_001 }, false, true},
		"query in one":      {query(1), func(s *Session, _ *signals.Guard) { s.ChangedRows = 10_001 }, false, true},
		"other user":        {query(1), func(s *Session, _ *signals.Guard) { s.User = "App" }, false, false},
		"not a SELECT":      {query(1), func(s *Session, _ *signals.Guard) { s.Select = false }, false, false},
		"at the limit":      {query(1), func(s *Session, _ *signals.Guard) { s.Age = time.Minute }, false, false},
		"no query limit":    {query(1), func(_ *Session, g *signals.Guard) { g.MaxQueryTime = 0 }, false, false},
		"no idle limit":     {idle(), func(_ *Session, g *signals.Guard) { g.MaxIdleInTransaction = 0 }, false, false},
		"blocks no one":     {idle(), func(s *Session, _ *signals.Guard) { s.Blocks = false }, false, false},
		"busy blocker":      {idle(), func(s *Session, _ *signals.Guard) { s.Idle = false }, false, false},
	} {
		g, settings := &State{}, enforcing()
		tc.change(&tc.session, &settings.Guard)
		_, kills := g.Decide([]Session{tc.session}, settings, now)
		if reports := len(report(g, now).Offenders) > 0; kills != tc.kills || reports != tc.reports {
			t.Errorf("%s: kills %t, reports %t", name, kills, reports)
		}
		if len(report(g, now.Add(13*time.Minute)).Offenders) > 0 {
			t.Errorf("%s: the offender is still reported after twelve windows", name)
		}
	}
}

func TestGuardKillsTheOldestUnlessItHasMovedOn(t *testing.T) {
	sessions := []Session{query(1), query(2), query(3)}
	sessions[1].Age *= 2
	target, _ := (&State{}).Decide(sessions, enforcing(), now)
	if target.Connection != 2 || !Confirm(target, sessions, enforcing().Guard) {
		t.Fatalf("got %+v", target)
	}
	if Confirm(target, sessions, signals.Guard{MaxQueryTime: time.Second}) {
		t.Error("confirmed without permission")
	}
	if sessions[1].Event++; Confirm(target, sessions, enforcing().Guard) {
		t.Error("confirmed although the session runs another statement")
	}
}

func TestGuardStopsAfterTenKillsInTwelveWindows(t *testing.T) {
	g, kills := &State{}, 0
	for i := range int64(120) {
		at := now.Add(time.Duration(i) * 6 * time.Second)
		if target, found := g.Decide([]Session{query(i)}, enforcing(), at); found {
			g.Killed(target, at)
			kills++
		}
	}
	if r := report(g, now.Add(11*time.Minute)); kills != 10 || !r.GuardStopped || len(r.Kills) != 10 {
		t.Errorf("%d kills; report %+v", kills, r)
	}
	if _, found := g.Decide([]Session{query(500)}, enforcing(), now.Add(12*time.Minute)); !found {
		t.Error("the guard did not resume")
	}
}

func TestKillIsReportedFromVerificationUntilAcknowledgement(t *testing.T) {
	for _, session := range []Session{query(1), idle()} {
		for _, gone := range []bool{true, false} {
			g, sessions := &State{}, []Session{session}
			target, _ := g.Decide(sessions, enforcing(), now)
			g.Killed(target, now)
			if _, again := g.Decide(sessions, enforcing(), now.Add(time.Second)); again || len(report(g, now).Kills) > 0 {
				t.Errorf("%s: repeated or reported before its outcome is known", target.Rule)
			}
			if gone {
				sessions = []Session{{Connection: 1, Idle: true}}
			}
			g.Decide(sessions, enforcing(), now.Add(time.Minute))
			if kills := report(g, now).Kills; len(kills) != 1 || kills[0].Gone != gone {
				t.Errorf("%s, gone %t: got %+v", target.Rule, gone, kills)
			}
			if g.Acknowledge(time.Unix(0, now.UnixNano())); len(report(g, now).Kills) > 0 {
				t.Errorf("%s: reported after the acknowledgement", target.Rule)
			}
		}
	}
}

func TestIsSelect(t *testing.T) {
	for text, want := range map[string]bool{
		"select 1": true, " ((SELECT 1) UNION (SELECT 2))": true, "/* x */ -- y\n# z\nSELECT*FROM t": true,
		"WITH c AS (SELECT 1) SELECT * FROM c": true, "WITH c AS (SELECT 1) DELETE FROM t": false,
		"WITH c AS (SELECT " + strings.Repeat("1,", 600): false,
		"": false, "COMMIT": false, "INSERT INTO t SELECT 1": false, "CREATE TABLE t SELECT 1": false, "/* SELECT */ DO 1": false,
		"/*!50000 INSERT INTO t */ SELECT 1": false, "/*/ SELECT */ UPDATE t SET a = 1": false, "/* SELECT": false,
	} {
		if IsSelect(text) != want {
			t.Errorf("%q: want %t", text, want)
		}
	}
}
