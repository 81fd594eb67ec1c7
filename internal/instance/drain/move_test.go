// SPDX-License-Identifier: Apache-2.0

package drain

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// pod finishes each step after some time, and answers heartbeats until it falls silent.
type pod struct{ prepare, hold, silent time.Duration }

func (p pod) run(m *Moves, l *Link, ended <-chan struct{}) {
	began, since := time.Now(), time.Now()
	var seen, finished *wire.Move
	for tick := time.Tick(10 * time.Millisecond); p.silent == 0 || time.Since(began) < p.silent; {
		select {
		case <-ended:
			return
		case <-tick:
		}
		step, _ := m.Step()
		if step != seen {
			seen, since = step, time.Now()
		}
		if time.Since(since) >= map[wire.MoveStep]time.Duration{wire.MoveStep_MOVE_STEP_PREPARE: p.prepare, wire.MoveStep_MOVE_STEP_HOLD: p.hold}[step.GetStep()] {
			finished = step
		}
		m.Report(l, finished)
	}
}

func TestMoveWaitsForEachRouterThatAnswers(t *testing.T) {
	const s, never = time.Second, time.Hour
	for name, c := range map[string]struct {
		pods []pod
		want time.Duration
	}{
		"no router":                   {},
		"each step waits for all":     {[]pod{{prepare: 3 * s}, {hold: s}}, 4 * s},
		"a router is killed":          {[]pod{{prepare: never, silent: s}, {}}, s + silentAfter},
		"a router never gets through": {[]pod{{prepare: never, hold: never}}, prepareTimeout + holdTimeout},
	} {
		synctest.Test(t, func(t *testing.T) {
			finished := make(chan struct{})
			m := &Moves{Finished: func() { close(finished) }}
			for _, p := range c.pods {
				go p.run(m, m.Join(), finished)
			}
			move := m.Begin(t.Context(), logr.Discard())
			if move.Running() {
				<-finished
			}
			if step, _ := m.Step(); move.Running() || move.Took().Round(s/2) != c.want || step.GetStep() != wire.MoveStep_MOVE_STEP_HOLD {
				t.Errorf("%s: the move took %s and is at %v, want %s", name, move.Took(), step, c.want)
			}
			move.Stop()
			if step, _ := m.Step(); step != nil {
				t.Errorf("%s: a stopped move still holds sessions", name)
			}
		})
	}
}

// A terminating primary can be told to hand over after it has begun to move its sessions.
func TestReplacedMoveEndsWithItsSuccessor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		finished, ended := make(chan struct{}), make(chan struct{})
		defer close(ended)
		m := &Moves{Finished: func() { finished <- struct{}{} }}
		go pod{prepare: time.Second}.run(m, m.Join(), ended)
		first, _ := m.Begin(t.Context(), logr.Discard()), m.Begin(t.Context(), logr.Discard())
		<-finished
		if <-finished; first.Took().Round(time.Second) != time.Second {
			t.Errorf("the first move took %s", first.Took())
		}
	})
}
