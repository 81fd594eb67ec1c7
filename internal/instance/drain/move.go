// SPDX-License-Identifier: Apache-2.0

package drain

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const (
	// silentAfter is when a router pod that does not answer is no longer waited for.
	silentAfter = time.Second
	// prepareTimeout is long, because no client waits in that step. holdTimeout is reached only with thousands of active
	// sessions: a router waits one second for a transaction.
	prepareTimeout, holdTimeout = 30 * time.Second, 4 * time.Second
)

// Moves coordinates the router pods that are connected. The zero value is ready to use.
type Moves struct {
	// Finished, unless it is nil, is called when a move has finished. Set it before the first.
	Finished func()

	mu        sync.Mutex
	links     map[*Link]bool
	count     uint64
	step      *wire.Move
	successor string
}

// Link is the connection of a router pod.
type Link struct {
	// Changed gets a value when Moves.Step has another result.
	Changed chan struct{}

	// These need the mutex of Moves.
	heard    time.Time
	finished *wire.Move
}

// Join adds a router pod, until it is passed to Leave.
func (m *Moves) Join() *Link {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.links == nil {
		m.links = map[*Link]bool{}
	}
	l := &Link{Changed: make(chan struct{}, 1), heard: time.Now()}
	m.links[l] = true
	return l
}

// Leave removes a router pod.
func (m *Moves) Leave(l *Link) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.links, l)
}

// Report records the last step that a router pod has finished, which may be nil.
func (m *Moves) Report(l *Link, finished *wire.Move) {
	m.mu.Lock()
	defer m.mu.Unlock()
	l.heard, l.finished = time.Now(), finished
}

// SetSuccessor names the target of a switchover, or none.
func (m *Moves) SetSuccessor(instance string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.successor = instance
}

// Step returns what the router pods must do, or nil, and the successor. The last step stays until the move is stopped.
func (m *Moves) Step() (*wire.Move, string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.step, m.successor
}

// announce does nothing for a move that has been stopped or replaced.
func (m *Moves) announce(id uint64, step *wire.Move) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.step.GetId() == id {
		m.set(step)
	}
}

// set needs the mutex.
func (m *Moves) set(step *wire.Move) {
	m.step = step
	for l := range m.links {
		select {
		case l.Changed <- struct{}{}:
		default:
		}
	}
}

func (m *Moves) awaits(step *wire.Move) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.step == nil {
		return false
	} else if m.step.GetId() != step.GetId() { // the routers report only the latest move
		step = &wire.Move{Id: m.step.GetId(), Step: wire.MoveStep_MOVE_STEP_HOLD}
	}
	for l := range m.links {
		hasFinished := l.finished.GetId() == step.GetId() && l.finished.GetStep() >= step.GetStep()
		if !hasFinished && time.Since(l.heard) < silentAfter {
			return true
		}
	}
	return false
}

// Move is one planned change. A nil Move is not running.
type Move struct {
	// Stop lets the instance get sessions again.
	Stop func()

	began time.Time
	took  atomic.Pointer[time.Duration]
}

// Begin begins a move in the background. Without a router pod, it has finished at once.
func (m *Moves) Begin(ctx context.Context, log logr.Logger) *Move {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.count++
	id := m.count
	prepare, hold := &wire.Move{Id: id, Step: wire.MoveStep_MOVE_STEP_PREPARE}, &wire.Move{Id: id, Step: wire.MoveStep_MOVE_STEP_HOLD}
	ctx, cancel := context.WithCancel(ctx)
	move := &Move{began: time.Now(), Stop: func() { cancel(); m.announce(id, nil) }}
	if len(m.links) == 0 {
		m.set(hold)
		move.took.Store(new(time.Duration))
		return move
	}
	m.set(prepare)
	go func() {
		isPrepared := m.await(ctx, prepare, prepareTimeout)
		holding := time.Now()
		m.announce(id, hold)
		isHeld := m.await(ctx, hold, holdTimeout)
		if move.took.Store(new(time.Since(move.began))); m.Finished != nil {
			m.Finished()
		}
		log.Info("Moved the router's sessions", "took", move.Took().String(), "held", time.Since(holding).String(), "finished", isPrepared && isHeld)
	}()
	return move
}

func (m *Moves) await(ctx context.Context, step *wire.Move, timeout time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for m.awaits(step) && backoff.Sleep(ctx, pollInterval) {
	}
	return ctx.Err() == nil
}

// Running reports whether the instance should stay open.
func (m *Move) Running() bool { return m != nil && m.took.Load() == nil }

// Took returns the time so far, or until it finished.
func (m *Move) Took() time.Duration {
	if took := m.took.Load(); took != nil {
		return *took
	}
	return time.Since(m.began)
}
