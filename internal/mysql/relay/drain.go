// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
	"github.com/keelson-dev/mysql-operator/internal/mysql/sessions"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const (
	// longIdle is how long a session must have been idle to be parked while the others still work.
	longIdle = time.Second
	// shortIdle lets a client ask about its previous statement. A session that is busier is parked by its next command.
	shortIdle    = 20 * time.Millisecond
	pollInterval = 2 * time.Millisecond
	// parkers share the calls of Inspect. attachers are few, so that they leave the new server to the active sessions.
	parkers, attachers = 64, 2
	// moveTimeout limits the reading of one session's state, and its restoration.
	moveTimeout = 10 * time.Second
)

// drain is one call of Drain.
type drain struct {
	from               Instance
	parking, attaching chan struct{}
	// ended is closed when Drain returns.
	ended chan struct{}
	// isOverdue is true once a session that cannot move is closed.
	isOverdue atomic.Bool

	mu sync.Mutex
	// open collects the IDs for the next call of Inspect, and calling is held during one.
	open      *inspection
	calling   sync.Mutex
	variables map[Instance]func() (*variables, error)
}

type inspection struct {
	ids    []uint32
	once   sync.Once
	states map[uint32]*sessions.State
}

// Drain moves the sessions of an instance that still answers, and returns when it has none. It removes the instance
// from the targets once the idle sessions are parked, so that their number does not delay the others. The caller sets
// the next targets, and afterwards either disconnects the sessions that are left at an error, or lets them stay.
func (r *Relay) Drain(ctx context.Context, from Instance) error {
	d := &drain{
		from: from, parking: make(chan struct{}, parkers), attaching: make(chan struct{}, attachers), ended: make(chan struct{}),
		variables: map[Instance]func() (*variables, error){},
	}
	defer close(d.ended)
	d.parkIdle(ctx, r.sessionsOf(from), longIdle)
	for len(d.parking) > 0 && backoff.Sleep(ctx, pollInterval) {
	}
	r.retarget(func(targets []Instance) []Instance {
		return slices.DeleteFunc(targets, func(i Instance) bool { return i == from })
	})
	defer time.AfterFunc(r.config.GracePeriod, func() { d.isOverdue.Store(true) }).Stop()
	for {
		left := r.sessionsOf(from)
		if len(left) == 0 {
			return nil
		}
		for _, s := range left {
			if s.drain.Store(d); s.isSpliced.Load() {
				s.end(CauseReplication)
			}
		}
		if d.parkIdle(ctx, left, shortIdle); !backoff.Sleep(ctx, pollInterval) {
			return ctx.Err()
		}
	}
}

// parkIdle begins to park the sessions that have had no command for some time.
func (d *drain) parkIdle(ctx context.Context, list []*session, idle time.Duration) {
	for _, s := range list {
		select {
		case d.parking <- struct{}{}:
		case <-ctx.Done():
			return
		}
		if !s.tryLock() {
			<-d.parking
		} else if !d.isDue(s, idle) {
			s.unlock()
			<-d.parking
		} else {
			s.spawn(func(ctx context.Context) { d.move(ctx, s) })
		}
	}
}

func (d *drain) isDue(s *session, idle time.Duration) bool {
	if s.server == nil || s.server.instance != d.from || s.last.reply.phase == wantsFile || time.Since(s.idleSince) < idle {
		return false
	}
	s.state.apply(&s.last)
	return !s.state.inTransaction && (s.state.blocked == "" || d.isOverdue.Load())
}

// move takes a locked session.
func (d *drain) move(ctx context.Context, s *session) {
	err := s.park(ctx, d)
	if <-d.parking; s.finish(err) || !await(ctx, d.ended) {
		return
	}
	d.attaching <- struct{}{}
	defer func() { <-d.attaching }()
	if s.tryLock() { // otherwise a command attaches it
		s.finish(s.attach(ctx))
	}
}

func await(ctx context.Context, done <-chan struct{}) bool {
	select {
	case <-done:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

func (s *session) tryLock() bool {
	if !s.sending.TryLock() {
		return false
	}
	select {
	case <-s.turn:
		return true
	default:
		s.sending.Unlock()
		return false
	}
}

func (s *session) unlock() {
	s.turn <- struct{}{}
	s.sending.Unlock()
}

// finish unlocks a session, or ends it for an error. It reports whether there is nothing to attach.
func (s *session) finish(err error) bool {
	if err != nil {
		s.end(err)
		s.sending.Unlock()
		return true
	}
	defer s.unlock()
	return s.server != nil
}

// place gives the session the server for its next command. One that asks about the previous statement stays.
func (s *session) place(ctx context.Context, command byte, head []byte) error {
	if d := s.drain.Load(); d != nil && d.applies(s) && command != protocol.CommandQuit &&
		s.hintsOfNext(command, head)&(readsPrevious|readsFoundRows) == 0 {
		if err := s.park(ctx, d); err != nil {
			return err
		}
	}
	return s.attach(ctx)
}

func (d *drain) applies(s *session) bool {
	select {
	case <-d.ended:
		s.drain.CompareAndSwap(d, nil)
		return false
	default:
		return s.server != nil && s.server.instance == d.from && !s.state.inTransaction
	}
}

func (s *session) hintsOfNext(command byte, head []byte) hints {
	if command != protocol.CommandExecute {
		return hintsOf(head)
	}
	f := protocol.NewFields(head[1:])
	if st := s.state.statements[f.Uint32()]; st != nil {
		return st.hints
	}
	return 0
}

// inspect returns nil if the state is not known. Sessions that ask during one call share the next.
func (d *drain) inspect(ctx context.Context, id uint32) *sessions.State {
	d.mu.Lock()
	if d.open == nil {
		d.open = &inspection{}
	}
	i := d.open
	i.ids = append(i.ids, id)
	d.mu.Unlock()
	i.once.Do(func() {
		d.calling.Lock()
		defer d.calling.Unlock()
		d.mu.Lock()
		d.open = nil
		d.mu.Unlock()
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), moveTimeout)
		defer cancel()
		i.states, _ = d.from.Inspect(ctx, i.ids) // the sessions are counted as unknown
	})
	return i.states[id]
}

// variablesOf asks each instance once, unless that fails.
func (d *drain) variablesOf(ctx context.Context, i Instance) (*variables, error) {
	d.mu.Lock()
	read := d.variables[i]
	if read == nil {
		read = sync.OnceValues(func() (*variables, error) {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), moveTimeout)
			defer cancel()
			global, err := i.Variables(ctx)
			if err != nil {
				d.mu.Lock()
				defer d.mu.Unlock()
				delete(d.variables, i)
			}
			return newVariables(global), err
		})
		d.variables[i] = read
	}
	d.mu.Unlock()
	return read()
}
