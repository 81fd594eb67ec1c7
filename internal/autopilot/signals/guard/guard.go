// SPDX-License-Identifier: Apache-2.0

package guard

import (
	"cmp"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

const (
	// maxOffenders bounds the offenders in a report.
	maxOffenders = 10
	// maxUnacknowledged bounds the kills that wait for the operator. The guard stops at this number, so that no kill goes
	// unrecorded.
	maxUnacknowledged = 100
)

// Target is a statement or a transaction to kill.
type Target struct {
	signals.Offender

	// Event is Session.Event. If it changes, the session has moved on and must be left alone.
	Event int64 `json:"event"`
}

// record is a kill that has not been acknowledged.
type record struct {
	Kill  signals.Kill `json:"kill"`
	Event int64        `json:"event"`
	// Verified is true once Kill.Gone is known.
	Verified bool `json:"verified"`
}

// sighting is an offender that was not killed, and when it was last seen.
type sighting struct {
	offender signals.Offender
	time     time.Time
}

// State is the guard of one instance. The zero value is ready to use. Its JSON form is stored on the volume.
type State struct {
	Records []record `json:"records,omitempty"`
	// Times holds the times of the latest signals.MaxKills kills, oldest first.
	Times []time.Time `json:"times,omitempty"`

	sightings []sighting
	// blocked has the sessions as they were when their current statement was last seen to wait.
	blocked map[int64]Session
}

// Decide verifies earlier kills, notes the offenders that it may not kill, and returns the oldest one that it may.
// sessions must include every session that broke a rule or that Verifying returns.
func (g *State) Decide(sessions []Session, settings signals.Settings, now time.Time) (target Target, found bool) {
	g.verify(sessions, settings.Window, now)
	g.expire(settings.Window, now)
	enforce := settings.Guard.Enforce && len(settings.Guard.Users) > 0 && !g.stopped(settings.Window, now)
	oldestFirst := slices.SortedStableFunc(slices.Values(g.withoutWaits(sessions)), func(a, b Session) int { return cmp.Compare(b.Age, a.Age) })
	for _, s := range oldestFirst {
		o, offends := s.offense(settings.Guard)
		switch {
		case !offends, slices.Contains(g.Verifying(), s.Connection):
		case !enforce, o.ChangedRows > signals.MaxChangedRows:
			g.note(o, now)
		case !found:
			target, found = Target{Offender: o, Event: s.Event}, true
		}
	}
	return target, found
}

// withoutWaits counts the age of a statement from its last wait. Otherwise the victims of a lock would be canceled just
// after its release.
func (g *State) withoutWaits(sessions []Session) []Session {
	before, sessions := g.blocked, slices.Clone(sessions)
	g.blocked = map[int64]Session{}
	for i, s := range sessions {
		switch last, seen := before[s.Connection]; {
		case s.Blocked:
			g.blocked[s.Connection] = s
		case seen && last.Event == s.Event && !s.Idle:
			g.blocked[s.Connection], sessions[i].Age = last, s.Age-last.Age
		}
	}
	return sessions
}

// Confirm reports whether the target may still be killed, according to a second reading of its session. That reading
// need not include the locks, which take too long to read.
func Confirm(t Target, sessions []Session, settings signals.Guard) bool {
	return settings.Enforce && slices.ContainsFunc(sessions, func(s Session) bool {
		s.Blocks = true
		o, _ := s.offense(settings)
		return s.Connection == t.Connection && s.Event == t.Event && o.Rule == t.Rule && s.ChangedRows <= signals.MaxChangedRows
	})
}

// Killed records a kill.
func (g *State) Killed(t Target, now time.Time) {
	g.Records = append(g.Records, record{Kill: signals.Kill{Offender: t.Offender, Time: now}, Event: t.Event})
	g.Times = append(g.Times, now)
	g.Times = g.Times[max(len(g.Times)-signals.MaxKills, 0):]
}

// Verifying returns the connections on which the outcome of a kill is still unknown.
func (g *State) Verifying() (connections []int64) {
	for _, r := range g.Records {
		if !r.Verified {
			connections = append(connections, r.Kill.Connection)
		}
	}
	return connections
}

// Acknowledge forgets the kill that was made at the given time.
func (g *State) Acknowledge(at time.Time) {
	g.Records = slices.DeleteFunc(g.Records, func(r record) bool { return r.Kill.Time.Equal(at) })
}

// ForgetOffenders discards the offenders, which were found under other settings.
func (g *State) ForgetOffenders() { g.sightings = nil }

// Report adds the offenders and the kills to a report.
func (g *State) Report(r *signals.Report, window time.Duration, now time.Time) {
	g.expire(window, now)
	r.GuardStopped = g.stopped(window, now)
	for _, s := range g.sightings {
		r.Offenders = append(r.Offenders, s.offender)
	}
	for _, k := range g.Records {
		if k.Verified {
			r.Kills = append(r.Kills, k.Kill)
		}
	}
}

func (g *State) expire(window time.Duration, now time.Time) {
	g.sightings = slices.DeleteFunc(g.sightings, func(s sighting) bool { return now.Sub(s.time) > signals.KillWindows*window })
}

func (g *State) stopped(window time.Duration, now time.Time) bool {
	return len(g.Records) >= maxUnacknowledged || len(g.Times) >= signals.MaxKills && now.Sub(g.Times[0]) < signals.KillWindows*window
}

func (g *State) verify(sessions []Session, window time.Duration, now time.Time) {
	for i := range g.Records {
		r := &g.Records[i]
		if r.Verified {
			continue
		}
		r.Kill.Gone = !slices.ContainsFunc(sessions, func(s Session) bool {
			if r.Kill.Rule == signals.IdleTransaction {
				return s.Connection == r.Kill.Connection && s.Transaction
			}
			return s.Connection == r.Kill.Connection && s.Event == r.Event && !s.Idle
		})
		r.Verified = r.Kill.Gone || now.Sub(r.Kill.Time) >= window
	}
}

// note keeps one offender for each rule and user.
func (g *State) note(o signals.Offender, now time.Time) {
	i := slices.IndexFunc(g.sightings, func(s sighting) bool { return s.offender.Rule == o.Rule && s.offender.User == o.User })
	switch {
	case i < 0 && len(g.sightings) < maxOffenders:
		g.sightings = append(g.sightings, sighting{offender: o, time: now})
	case i >= 0 && !g.sightings[i].time.Equal(now):
		g.sightings[i] = sighting{offender: o, time: now}
	}
}
