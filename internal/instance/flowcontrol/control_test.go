// SPDX-License-Identifier: Apache-2.0

package flowcontrol

import (
	"fmt"
	"testing"
	"time"
)

// loads offer 1,000 transactions a second each. Writers that queue for one row behave like one client.
var loads = []struct {
	clients int
	work    time.Duration
}{{1, time.Millisecond}, {8, 8 * time.Millisecond}, {48, 48 * time.Millisecond}}

// forEachLoad runs a test on models whose replicas apply the given rates.
func forEachLoad(t *testing.T, test func(t *testing.T, m *model), rates ...float64) {
	t.Helper()
	for _, bound := range []time.Duration{2 * time.Second, 5 * time.Second, 20 * time.Second} {
		for _, l := range loads {
			t.Run(fmt.Sprintf("%s with %d clients", bound, l.clients), func(t *testing.T) {
				test(t, newModel(bound, l.clients, l.work, rates...))
			})
		}
	}
}

// settling is how long the model gets after a change.
func (m *model) settling() time.Duration { return 10*time.Second + 2*m.bound }

// wantHeld checks a steady overload: the bound holds, and the writers get nearly all that the replica can apply.
func wantHeld(t *testing.T, m *model, capacity float64) {
	t.Helper()
	s := m.run(time.Minute)
	if s.worst > m.bound || s.rate < 0.95*capacity {
		t.Errorf("%+v, want at most %s at %.0f commits a second", s, m.bound, capacity)
	}
}

func wantNoDelayAfter(t *testing.T, m *model, d time.Duration) {
	t.Helper()
	m.run(d)
	if s := m.run(20 * time.Second); s.longest > 0 {
		t.Errorf("%+v, want no delay after %s", s, d)
	}
}

func TestReplicasThatKeepUpCauseNoDelay(t *testing.T) {
	forEachLoad(t, func(t *testing.T, m *model) { t.Helper(); wantNoDelayAfter(t, m, 0) }, 1300, 1300)
}

func TestSlowReplicaBesideAQuickOneCausesNoDelay(t *testing.T) {
	forEachLoad(t, func(t *testing.T, m *model) { t.Helper(); wantNoDelayAfter(t, m, 0) }, 100, 1300)
}

func TestStepOfLoadIsBounded(t *testing.T) {
	forEachLoad(t, func(t *testing.T, m *model) {
		t.Helper()
		if s := m.run(m.settling()); s.worst > m.bound {
			t.Errorf("%+v after the step, want at most %s", s, m.bound)
		}
		wantHeld(t, m, 500)
		m.work *= 4
		wantNoDelayAfter(t, m, 5*time.Second)
	}, 500, 400)
}

func TestBurstsOfLoadAreBounded(t *testing.T) {
	forEachLoad(t, func(t *testing.T, m *model) {
		t.Helper()
		clients := m.clients
		for burst := range 20 {
			m.clients = clients
			s := m.run(time.Duration(1+burst%5) * time.Second)
			if s.worst > 2*m.bound {
				t.Errorf("burst %d: %+v, want at most twice %s", burst, s, m.bound)
			}
			m.clients = 0
			m.run(time.Duration(1+burst%3) * time.Second)
		}
		wantNoDelayAfter(t, m, 5*time.Second)
	}, 500)
}

func TestSlowDiskIsBoundedUntilItRecovers(t *testing.T) {
	forEachLoad(t, func(t *testing.T, m *model) {
		t.Helper()
		m.run(5 * time.Second)
		m.replicas[0].rate = 300
		m.run(m.settling())
		wantHeld(t, m, 300)
		m.replicas[0].rate = 2000
		wantNoDelayAfter(t, m, 5*time.Second)
	}, 2000)
}

func TestDelayEndsWhenItCannotHelp(t *testing.T) {
	for name, change := range map[string]func(m *model, on bool){
		"stopped applier":   func(m *model, on bool) { m.replicas[0].stopped = on },
		"long transaction":  func(m *model, on bool) { m.replicas[0].stalled = on },
		"lost measurements": func(m *model, on bool) { m.lost = map[bool]float64{true: 1}[on] },
	} {
		t.Run(name, func(t *testing.T) {
			forEachLoad(t, func(t *testing.T, m *model) {
				t.Helper()
				if s := m.run(m.settling()); s.longest == 0 {
					t.Fatalf("%+v, want a delay", s)
				}
				change(m, true)
				if m.replicas[0].stalled {
					m.run(m.bound / 2) // the backlog that the replica already had
				}
				wantNoDelayAfter(t, m, 3*time.Second)
				change(m, false)
				if s := m.run(90*time.Second + m.settling()); s.rate < 0.9*leastShare*500 {
					t.Errorf("%+v, want half the replica's rate while it catches up", s)
				}
				wantHeld(t, m, 500)
			}, 500)
		})
	}
}

// A backup stops the applier of the only replica, which is faster than the writers.
func TestLenientBoundSparesWritersWhileABacklogShrinks(t *testing.T) {
	forEachLoad(t, func(t *testing.T, m *model) {
		t.Helper()
		m.lenient, m.replicas[0].stopped = true, true
		free := m.run(time.Minute).rate
		m.replicas[0].stopped = false
		if s := m.run(time.Minute); s.rate < 0.97*free {
			t.Errorf("%+v, want %.0f commits a second", s, free)
		}
	}, 1400)
}

func TestLenientBoundHoldsUnderAnOverload(t *testing.T) {
	for _, l := range loads {
		m := newModel(5*time.Second, l.clients, l.work, 500, 400)
		m.lenient = true
		if s := m.run(m.settling()); s.worst > m.bound {
			t.Errorf("%d clients: %+v after the step, want at most %s", l.clients, s, m.bound)
		}
		wantHeld(t, m, 500)
	}
}

func TestBoundHoldsWhileSomeMeasurementsAreLost(t *testing.T) {
	forEachLoad(t, func(t *testing.T, m *model) {
		t.Helper()
		m.lost = 0.2
		m.run(m.settling())
		wantHeld(t, m, 500)
	}, 500)
}

func TestMuchHigherBoundEndsTheDelay(t *testing.T) {
	forEachLoad(t, func(t *testing.T, m *model) {
		t.Helper()
		if s := m.run(m.settling()); s.ending == 0 {
			t.Fatalf("%+v, want a delay", s)
		}
		m.bound = 10 * time.Minute
		wantNoDelayAfter(t, m, time.Second)
	}, 300)
}

func TestDelayIsCapped(t *testing.T) {
	m := newModel(2*time.Second, 500, 100*time.Millisecond, 100)
	if s := m.run(20 * time.Second); s.longest != maxDelay || s.ending != maxDelay {
		t.Errorf("%+v, want a delay of %s", s, maxDelay)
	}
}

func TestDelayStaysWhileAnOverloadedApplierPauses(t *testing.T) {
	m := newModel(2*time.Second, 8, 10*time.Millisecond, 5)
	m.run(m.settling())
	for range 5 {
		m.replicas[0].stalled = true
		if s := m.run(8 * time.Second); s.ending != maxDelay {
			t.Errorf("%+v, want a delay of %s", s, maxDelay)
		}
		m.replicas[0].stalled = false
		m.run(time.Second)
	}
}

func TestFewSlowCommitsAreBounded(t *testing.T) {
	m := newModel(2*time.Second, 4, 25*time.Millisecond, 30)
	m.run(m.settling())
	wantHeld(t, m, 30)
}
