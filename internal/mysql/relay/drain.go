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
	parkers, attachers = 128, 2
	// readers are few too, because mysqld serializes the reading of system variables, and many threads slow that down.
	readers = 4
	// attachDelay lets the active sessions reach the new server before those that have long been idle.
	attachDelay = 2 * time.Second
	// moveTimeout limits the reading of one session's state, and its restoration.
	moveTimeout = 10 * time.Second
)

// drain is one call of Drain.
type drain struct {
	from                         Instance
	grace                        time.Duration
	parking, querying, attaching chan struct{}
	// ended is closed when Drain returns.
	ended chan struct{}
	// holding is when the instance ceased to be a target.
	holding moment
	// reading counts the sessions whose state is being read.
	reading atomic.Int32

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

// Stages lets the caller coordinate a drain with those of other relays.
type Stages struct {
	// Prepared is called once the idle sessions are parked, so that their number does not delay the others.
	Prepared func()
	// Hold is closed when the instance is no longer a target. The other sessions leave then, prepared or not.
	Hold <-chan struct{}
	// Settled is called once no session is worth waiting for. Those that are left can still move.
	Settled func()
}

// Drain moves the sessions of an instance that still answers. It returns when none is left, or when the context is
// canceled. Parked sessions then continue on a target, which may be the same instance.
func (r *Relay) Drain(ctx context.Context, from Instance, stages Stages) {
	d := &drain{
		from: from, grace: r.config.GracePeriod, parking: make(chan struct{}, parkers), attaching: make(chan struct{}, attachers),
		querying: make(chan struct{}, readers), ended: make(chan struct{}), variables: map[Instance]func() (*variables, error){},
	}
	defer close(d.ended)
	d.prepare(ctx, r.sessionsOf(from), stages.Hold)
	stages.Prepared()
	await(ctx, stages.Hold)
	d.holding.set()
	settle := sync.OnceFunc(stages.Settled)
	defer settle()
	for ; ctx.Err() == nil; backoff.Sleep(ctx, pollInterval) {
		left := r.sessionsOf(from)
		if d.ask(ctx, left) {
			settle()
		}
		if len(left) == 0 {
			return
		}
	}
}

func (d *drain) prepare(ctx context.Context, list []*session, hold <-chan struct{}) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		await(ctx, hold)
		cancel()
	}()
	if len(list) > 0 {
		_, _ = d.variablesOf(ctx, d.from) // this only saves time later
	}
	for batch := range slices.Chunk(list, parkers) { // one by one, each would get its own call of Inspect
		d.parkIdle(ctx, batch, longIdle)
		for len(d.parking) > 0 && backoff.Sleep(ctx, pollInterval) {
		}
	}
}

// ask asks sessions to leave, and reports whether the drain has settled.
func (d *drain) ask(ctx context.Context, list []*session) bool {
	for _, s := range list {
		if s.drain.Store(d); s.isSpliced.Load() {
			s.end(CauseReplication)
		}
	}
	isOverdue, idle := !slices.ContainsFunc(list, func(s *session) bool { return !d.isOverdue(s) }), shortIdle
	if isOverdue {
		idle = 0
	}
	d.parkIdle(ctx, list, idle)
	return isOverdue && len(d.parking) == 0 && d.reading.Load() == 0
}

// isOverdue reports whether a session has had its grace period. The time that it has already spent idle or in one
// statement counts, or a lock that is held for hours would prolong every switchover.
func (d *drain) isOverdue(s *session) bool {
	return d.holding.isSet() && max(d.holding.since(), s.active.since()) >= d.grace
}

// parkIdle begins to park the sessions that have had no command for some time.
func (d *drain) parkIdle(ctx context.Context, list []*session, idle time.Duration) {
	for _, s := range list {
		if ctx.Err() != nil {
			return
		}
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
	if s.server == nil || s.server.instance != d.from || s.last.reply.phase == wantsFile || s.active.since() < idle {
		return false
	}
	s.state.apply(&s.last)
	return !s.state.inTransaction && (s.state.blocked == "" || d.isOverdue(s))
}

// move takes a locked session.
func (d *drain) move(ctx context.Context, s *session) {
	isIdle, err := s.active.since() >= longIdle, s.park(ctx, d)
	if <-d.parking; s.finish(err) || !await(ctx, d.ended) || isIdle && !backoff.Sleep(ctx, attachDelay) {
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
		s.client.Sequence = 1 // the client reads the error as the answer to its next command
		s.end(s.explain(err))
		s.sending.Unlock()
		return true
	}
	defer s.unlock()
	return s.server != nil
}

// place gives the session the server for its next command. One that asks about the previous statement stays.
func (s *session) place(ctx context.Context, command byte, head []byte) error {
	if d := s.drain.Load(); s.server != nil && s.server.isDrainedBy(d) && !s.state.inTransaction &&
		s.hintsOfNext(command, head)&(readsPrevious|readsFoundRows) == 0 {
		if err := s.park(ctx, d); err != nil {
			return err
		}
	}
	if s.server != nil {
		return nil
	}
	defer s.relay.noteWait(time.Now())
	return s.attach(ctx)
}

func (r *Relay) noteWait(since time.Time) { r.config.Waited(time.Since(since)) }

// isDrainedBy takes nil too.
func (b *server) isDrainedBy(d *drain) bool {
	if d == nil || d.from != b.instance {
		return false
	}
	select {
	case <-d.ended:
		return false
	default:
		return true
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
