// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
	"github.com/keelson-dev/mysql-operator/internal/mysql/sessions"
)

// Instance is a server. Two values for the same one must be equal.
type Instance interface {
	// Dial returns a socket, and the settings for a session whose client uses TLS.
	Dial(ctx context.Context) (net.Conn, *tls.Config, error)
	// Inspect and Variables are those of sessions.Reader. Only a drain calls them.
	Inspect(ctx context.Context, ids []uint32) (map[uint32]*sessions.State, error)
	Variables(ctx context.Context) (map[string]string, error)
	// Find is that of sessions.Reader, for a KILL of another relay's session.
	Find(ctx context.Context, id uint32) (uint32, error)
}

// Config has the settings of a Relay.
type Config struct {
	// TLS is for the clients' side.
	TLS    *tls.Config
	Memory *Memory
	// NoTarget tells a new client why there is none.
	NoTarget string
	// HoldTimeout is how long a parked session waits for a target, and AdmitTimeout a new one. LoginTimeout begins when it
	// has one.
	HoldTimeout, LoginTimeout time.Duration
	AdmitTimeout              func() time.Duration
	// GracePeriod is how long a drain waits for a session to end its transaction, or to release what cannot move.
	GracePeriod time.Duration
	// Moved and Closed are called concurrently, for each session that a change of server has affected. Waited gets the
	// time that a client has waited for a target.
	Moved  func()
	Closed func(Cause)
	Waited func(time.Duration)
	// Admit, unless it is nil, may refuse a login that the server has accepted. It gets the context of Serve. The
	// statement, if any, runs before those of the client, and the server may refuse it.
	Admit func(ctx context.Context, user string) (statement string, _ error)
	// Rewrite, unless it is nil, may return a statement to run in place of a short one.
	Rewrite func(ctx context.Context, on Instance, user string, statement []byte) string
	// Dump, unless it is nil, takes over a session that asks for the binlog. The client gets a protocol.ServerError.
	Dump func(context.Context, Dump) error
}

// Relay serves the clients of one port.
type Relay struct {
	config Config
	// key protects the passwords of clients without TLS.
	key func() (*rsa.PrivateKey, error)
	// isStopping is true once no transaction may begin.
	isStopping atomic.Bool

	mu       sync.Mutex
	sessions map[uint32]*session
	targets  []Instance
	// retargeted is closed and replaced when the targets change.
	retargeted chan struct{}
	// load counts the sessions of each instance. Those with the same take turns.
	load map[Instance]int
	turn int
}

// New returns a Relay without targets.
func New(config Config) *Relay {
	config.TLS = config.TLS.Clone()
	config.TLS.DynamicRecordSizingDisabled = true
	return &Relay{
		config: config, key: sync.OnceValues(newKey),
		sessions: map[uint32]*session{}, load: map[Instance]int{}, retargeted: make(chan struct{}),
	}
}

func newKey() (*rsa.PrivateKey, error) {
	const bits = 2048
	return rsa.GenerateKey(rand.Reader, bits)
}

// SetTargets names the instances that get new and parked sessions. It does not affect other sessions.
func (r *Relay) SetTargets(targets ...Instance) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.Equal(r.targets, targets) {
		close(r.retargeted)
		r.targets, r.retargeted = slices.Clone(targets), make(chan struct{})
	}
}

// Targets returns their number.
func (r *Relay) Targets() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.targets)
}

// Sessions returns their number, including those that are parked or logging in.
func (r *Relay) Sessions() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.sessions)
}

// Serve relays a session until it ends or the context is canceled, and closes the socket. The error is nil if either
// side has simply left, and never has a password.
func (r *Relay) Serve(ctx context.Context, socket net.Conn) error {
	ctx, end := context.WithCancelCause(ctx)
	defer end(nil)
	context.AfterFunc(ctx, func() { _ = socket.Close() }) // nothing is waiting to be sent
	s := &session{
		relay: r, client: protocol.NewStream(socket), end: end, turn: make(chan struct{}, 1),
		spawn: func(work func(context.Context)) { go work(ctx) },
	}
	if !r.admit(s) {
		return s.refuse(refusal(errorTooManyConnections, "Too many connections: this port accepts %d, or fewer with many prepared statements", r.config.Memory.most))
	}
	defer r.remove(s)
	err := s.serve(ctx)
	if cause, is := errors.AsType[Cause](errors.Join(context.Cause(ctx), err)); is {
		r.config.Closed(cause)
		return fmt.Errorf("user %q: %w", s.account.hello.User, cause)
	} else if _, is := errors.AsType[protocol.ServerError](err); is {
		return err
	}
	return nil
}

// admit gives the session an ID that no server uses.
func (r *Relay) admit(s *session) bool {
	if !r.config.Memory.admit(&s.share) {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for s.id == 0 || r.sessions[s.id] != nil {
		s.id = newID()
	}
	r.sessions[s.id] = s
	return true
}

func (r *Relay) remove(s *session) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.assign(s, nil)
	delete(r.sessions, s.id)
	r.config.Memory.release(&s.share)
}

// assign needs the mutex. The instance may be nil.
func (r *Relay) assign(s *session, to Instance) {
	if s.instance != nil {
		if r.load[s.instance]--; r.load[s.instance] == 0 {
			delete(r.load, s.instance)
		}
	}
	if s.instance, s.serverID = nil, 0; to != nil && r.sessions[s.id] == s {
		s.instance = to
		r.load[to]++
	}
}

func (r *Relay) release(s *session) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.assign(s, nil)
}

// claim waits for a target, and assigns the session to the one with the fewest. A drain cannot miss it in between.
func (r *Relay) claim(ctx context.Context, s *session) (Instance, error) { //nolint:ireturn // it is the caller's type
	for {
		var chosen Instance
		r.mu.Lock()
		if r.assign(s, nil); len(r.targets) > 0 {
			r.turn = (r.turn + 1) % len(r.targets)
			chosen = slices.MinFunc(slices.Concat(r.targets[r.turn:], r.targets[:r.turn]), func(a, b Instance) int { return cmp.Compare(r.load[a], r.load[b]) })
			r.assign(s, chosen)
			s.active.set()
		}
		retargeted := r.retargeted
		r.mu.Unlock()
		if chosen != nil {
			return chosen, nil
		}
		select {
		case <-retargeted:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

func (r *Relay) sessionsOf(i Instance) (list []*session) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.load[i] == 0 {
		return nil
	}
	for _, s := range r.sessions {
		if s.instance == i {
			list = append(list, s)
		}
	}
	return list
}

// Disconnect closes the sessions of an instance that has failed or lost its role.
func (r *Relay) Disconnect(i Instance) {
	for _, s := range r.sessionsOf(i) {
		s.end(CauseFailure)
	}
}
