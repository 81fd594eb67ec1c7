// SPDX-License-Identifier: Apache-2.0

package sampler

import (
	"reflect"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

// leaseWindows is how long the guard may kill after the operator last repeated its permission. Without a limit, it
// would go on in a pod that the operator cannot reach to withdraw the permission or to record the kills.
const leaseWindows = 3

// store is what the sampler, the inspector and the service share. Its lock is never held during I/O.
type store struct {
	// changed wakes the sampler when the window or the mode changes.
	changed chan struct{}

	mu      sync.Mutex
	loaded  bool
	history history
	// guard is what the operator last sent, at the time renewed.
	guard   signals.Guard
	renewed time.Time
}

func newStore() *store {
	return &store{changed: make(chan struct{}, 1), history: history{Window: signals.DefaultWindow}}
}

// load calls read once, and makes its result the history.
func (s *store) load(read func() history) {
	s.mu.Lock()
	loaded := s.loaded
	s.mu.Unlock()
	if loaded {
		return
	}
	h := read()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.history, s.loaded = h, true
}

func (s *store) update(change func(*history)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change(&s.history)
}

// settings returns the settings that are in force.
func (s *store) settings(now time.Time) signals.Settings {
	s.mu.Lock()
	defer s.mu.Unlock()
	settings := signals.Settings{Off: s.history.Off, Window: s.history.Window}
	if !settings.Off && now.Sub(s.renewed) < leaseWindows*settings.Window {
		settings.Guard = s.guard
	}
	return settings
}

// exchange takes the operator's settings and returns the report.
func (s *store) exchange(settings signals.Settings, now time.Time) (report signals.Report, loaded bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.loaded {
		return signals.Report{}, false
	}
	h := &s.history
	if !reflect.DeepEqual(s.guard, settings.Guard) {
		h.Guard.ForgetOffenders()
	}
	s.guard, s.renewed = settings.Guard, now
	if h.Off != settings.Off || h.Window != settings.Window {
		h.Off, h.Window, h.urgent = settings.Off, settings.Window, true
		select {
		case s.changed <- struct{}{}:
		default:
		}
	}
	return h.report(now), true
}
