// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
)

// refusalTimeout is how long a client has to take an error before its connection is closed.
const refusalTimeout = time.Second

// session is the connection of a client.
type session struct {
	relay *Relay
	// id is the connection ID that the client knows.
	id  uint32
	end context.CancelCauseFunc
	// spawn runs work in a goroutine, with the session's context.
	spawn func(work func(context.Context))
	// drain is the last one that has asked the session to leave its instance.
	drain atomic.Pointer[drain]
	// isSpliced is true once the relay cannot follow the session any more.
	isSpliced atomic.Bool
	// active is when a command last began or ended.
	active moment

	share share

	// These two need the mutex of the relay. They are zero without a server.
	instance Instance
	serverID uint32

	// sending is held while a command is passed on. turn has a value unless a command is under way, including its reply,
	// which can begin before the command has ended. The holder of both owns the fields below.
	sending sync.Mutex
	turn    chan struct{}

	client             *protocol.Stream
	clientCapabilities protocol.Capabilities
	account            account
	state              state
	last               exchange
	// server is nil while the session is parked.
	server   *server
	parked   *snapshot
	hasMoved bool
	// reservedText is the size of the statements at the last reservation.
	reservedText int
}

func (s *session) serve(ctx context.Context) error {
	if err := s.logIn(ctx); err != nil {
		return err
	}
	s.active.set()
	s.resume()
	s.turn <- struct{}{}
	for {
		if err := s.client.Await(); err != nil {
			return err
		}
		if err := s.command(ctx); err != nil {
			return err
		}
	}
}

// command passes on the next command. After an error, the turn is not given back.
func (s *session) command(ctx context.Context) error {
	s.sending.Lock()
	defer s.sending.Unlock()
	select {
	case <-s.turn:
	case <-ctx.Done():
		return ctx.Err()
	}
	size, err := s.client.Next()
	if err != nil {
		return err
	} else if s.last.reply.phase == wantsFile {
		return s.passFile(ctx, size)
	}
	s.state.apply(&s.last)
	s.reserveStatements()
	return s.explain(s.dispatch(ctx, size))
}

// explain returns an error, and tells the client if it is a Cause.
func (s *session) explain(err error) error {
	if cause, is := errors.AsType[Cause](err); is {
		_ = s.refuse(refusal(errorShutdown, "The statement was not executed, because %s", cause)) // the cause is returned
	}
	return err
}

func (s *session) dispatch(ctx context.Context, size int) error {
	head, err := s.client.Head(size)
	if err != nil {
		return err
	}
	f := protocol.NewFields(head)
	command := f.Byte()
	if command == protocol.CommandQuit {
		return s.quit()
	} else if s.relay.isStopping.Load() && !s.state.inTransaction {
		return CauseStopping
	} else if err := s.place(ctx, command, head); err != nil {
		return err
	}
	switch s.active.set(); command {
	case protocol.CommandChangeUser:
		if err := s.changeUser(ctx, size); err != nil {
			return err
		}
		s.resume()
		s.turn <- struct{}{}
		return nil
	case protocol.CommandDump, protocol.CommandDumpGTID:
		return s.dump(ctx, size)
	case protocol.CommandClone:
		return s.splice()
	}
	return s.forward(ctx, command, size)
}

func (s *session) quit() error {
	if s.pause(); s.server != nil {
		limit(s.server.Stream, refusalTimeout)
		_, _ = s.server.call(protocol.CommandQuit, nil) // closing the socket ends the session too
	}
	return io.EOF
}

// forward gives the turn to the goroutine that reads the reply.
func (s *session) forward(ctx context.Context, command byte, size int) error {
	x := &s.last
	*x = exchange{command: command, reply: newReply(command, s.server.capabilities), isPending: true}
	prefix, err := s.client.Take(protocol.HeadSize)
	if err == nil {
		prefix, err = s.adapt(ctx, x, prefix, size)
	}
	if err != nil {
		return err
	}
	isAnswered := !x.reply.isOver()
	s.server.awaited.Store(isAnswered)
	if err := s.client.Pass(s.server.Stream, prefix, x.see); errors.Is(err, protocol.ErrTooLarge) {
		return CauseStatement
	} else if err != nil {
		return s.afterFailedSend(ctx, err)
	}
	if x.hints |= x.words.end(); command != protocol.CommandPrepare && x.hints&s.state.stale != 0 {
		return CausePreviousResults // the server does not have the end of the command yet
	}
	if err := s.server.Flush(); err != nil {
		return s.afterFailedSend(ctx, err)
	} else if !isAnswered {
		s.turn <- struct{}{}
	}
	return nil
}

// afterFailedSend lets the client have the error with which a server refuses a packet before its end.
func (*session) afterFailedSend(ctx context.Context, err error) error {
	select {
	case <-ctx.Done():
	case <-time.After(refusalTimeout):
	}
	return err
}

// passFile passes on the content of LOAD DATA LOCAL, which ends with an empty packet.
func (s *session) passFile(ctx context.Context, size int) (err error) {
	s.last.reply.phase = atResult
	s.server.awaited.Store(true)
	for err = s.client.Pass(s.server.Stream, nil, nil); err == nil && size > 0; {
		if size, err = s.client.Next(); err == nil {
			err = s.client.Pass(s.server.Stream, nil, nil)
		}
	}
	if err == nil {
		err = s.server.Flush()
	}
	if err != nil {
		return s.afterFailedSend(ctx, err)
	}
	return nil
}

// splice passes on a binlog dump or a clone, in which both sides speak at any time.
func (s *session) splice() error {
	s.pause()
	if err := errors.Join(s.client.Pass(s.server.Stream, nil, nil), s.server.Flush()); err != nil {
		return err
	}
	s.isSpliced.Store(true)
	go func() { s.end(s.server.PassAll(s.client)) }()
	return errors.Join(s.client.PassAll(s.server.Stream), io.EOF)
}

// resume starts the goroutine that reads the server. It runs between commands too, to notice the end of the session.
func (s *session) resume() {
	b := s.server
	limit(b.Stream, 0)
	b.stopped = make(chan struct{})
	go func() {
		defer close(b.stopped)
		err := b.Await()
		for ; err == nil; err = b.Await() {
			if err := s.passReply(b); err != nil {
				s.lose(b, err)
				return
			}
		}
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			s.lose(b, err)
		}
	}()
}

// lose ends a session that its server has closed, as a server does at the end of a drain.
func (s *session) lose(b *server, err error) {
	if b.isDrainedBy(s.drain.Load()) {
		err = CauseDeadline
	}
	s.end(err)
}

// pause stops that goroutine, so that the caller can use both connections.
func (s *session) pause() {
	if b := s.server; b != nil && b.stopped != nil {
		limit(b.Stream, -1)
		<-b.stopped
		limit(b.Stream, 0)
		b.stopped = nil
	}
}

func (s *session) passReply(b *server) error {
	if !b.awaited.Swap(false) { // the server says why it closes an idle session
		_, err := b.Next()
		if err == nil {
			err = errors.Join(b.Pass(s.client, nil, nil), s.client.Flush(), io.EOF)
		}
		return err
	}
	b.FlushBeforeWaiting(s.client)
	for r := &s.last.reply; !r.isOver(); {
		if err := s.passPacket(b, r); err != nil {
			return err
		}
	}
	b.FlushBeforeWaiting(nil)
	if err := s.client.Flush(); err != nil {
		return err
	}
	s.active.set()
	s.turn <- struct{}{}
	return nil
}

func (s *session) passPacket(b *server, r *reply) error {
	size, err := b.Next()
	if err != nil {
		return err
	}
	head, err := b.Head(replyHead)
	if err != nil {
		return err
	}
	before := r.phase
	if err := r.next(size, head); err != nil {
		return err
	} else if before == atPrepared && !r.failed {
		binary.LittleEndian.PutUint32(head[1:], s.state.lastStatement+1)
	}
	return b.Pass(s.client, nil, nil)
}

// refuse sends the client an error if it is one of MySQL, and returns it. The session must end.
func (s *session) refuse(err error) error {
	if answer, is := errors.AsType[protocol.ServerError](err); is {
		s.pause()
		limit(s.client, refusalTimeout)
		packet := answer.Encode()
		if s.account.nonce == nil { // in place of a greeting, clients expect no SQLSTATE
			packet = append(packet[:3], answer.Message...)
		}
		_ = s.client.Send(packet) // the connection is closed anyway
	}
	return err
}
