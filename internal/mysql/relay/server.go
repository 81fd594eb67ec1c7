// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"sync/atomic"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const (
	// dialTimeout includes the greeting, and redialInterval follows a failure.
	dialTimeout    = 3 * time.Second
	redialInterval = 20 * time.Millisecond
	// maxAnswer bounds a packet that answers the relay's own command.
	maxAnswer = 1 << 20
)

// server is a session's connection to an instance.
type server struct {
	*protocol.Stream

	instance     Instance
	tls          *tls.Config
	greeting     protocol.Greeting
	capabilities protocol.Capabilities
	close        func()
	// awaited is true from a client's command until its reply begins.
	awaited atomic.Bool
	// stopped is closed when the goroutine that reads has ended. It is nil without one.
	stopped chan struct{}
}

func dial(ctx context.Context, i Instance) (*server, error) {
	dialing, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	socket, config, err := i.Dial(dialing)
	if err != nil {
		return nil, err
	}
	b := &server{Stream: protocol.NewStream(socket), instance: i, tls: config}
	forget := context.AfterFunc(ctx, func() { _ = socket.Close() }) // nothing is waiting to be sent
	b.close = func() { _, _ = forget(), socket.Close() }
	limit(b.Stream, dialTimeout)
	packet, err := b.receive()
	if err == nil {
		b.greeting, err = protocol.ParseGreeting(packet)
	}
	if err != nil {
		b.close()
		return nil, err
	}
	return b, nil
}

// limit sets the deadline of a connection, or removes it for 0. That fails only if the next read or write does.
func limit(s *protocol.Stream, timeout time.Duration) {
	var deadline time.Time
	if timeout != 0 {
		deadline = time.Now().Add(timeout)
	}
	_ = s.Socket().SetDeadline(deadline)
}

// connect tries the targets until use succeeds, or fails for good.
func (s *session) connect(ctx context.Context, timeout time.Duration, use func(*server) error) error {
	holding, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for {
		instance, err := s.relay.claim(holding, s)
		if err != nil {
			return cmp.Or[error](ctx.Err(), CauseNoTarget)
		}
		b, err := dial(ctx, instance)
		if err == nil {
			if err = use(b); err == nil {
				s.server = b
				s.relay.noteServerID(s, b.greeting.ID)
				return nil
			}
			b.close()
		}
		if s.relay.release(s); isLasting(err) && (s.parked == nil || !isFull(err)) {
			return err
		} else if !backoff.Sleep(holding, redialInterval) {
			return cmp.Or[error](ctx.Err(), CauseNoTarget)
		}
	}
}

// isLasting is false for a server that is away, or is about to open or close.
func isLasting(err error) bool {
	if answer, is := errors.AsType[protocol.ServerError](err); is {
		return answer.Number != errorOffline && answer.Number != errorShutdown
	}
	_, is := errors.AsType[Cause](err)
	return is
}

// isFull is true for a limit of connections. New clients may have taken a parked session's place for a moment.
func isFull(err error) bool {
	answer, _ := errors.AsType[protocol.ServerError](err)
	return answer.Number == errorTooManyConnections || answer.Number == errorTooManyOfUser || answer.Number == errorUserLimit
}

// receive returns a packet that is not empty, or the error that it holds.
func (b *server) receive() ([]byte, error) {
	switch packet, err := b.Receive(maxAnswer); {
	case err != nil:
		return nil, err
	case len(packet) == 0:
		return nil, protocol.ErrMalformed
	case packet[0] == protocol.ReplyError:
		return nil, protocol.ParseError(packet[1:])
	default:
		return packet, nil
	}
}

// begin uses TLS only if the client does, and no later version, so that the server decides what is enough.
func (b *server) begin(ctx context.Context, hello protocol.Hello, version uint16) error {
	if b.capabilities = hello.Capabilities; !b.capabilities.Has(protocol.WithTLS) {
		return nil
	}
	if err := b.Send(hello.Header()); err != nil {
		return err
	}
	config := b.tls.Clone()
	config.MaxVersion, config.DynamicRecordSizingDisabled = version, true
	return b.StartTLS(ctx, tls.Client, config)
}

// answer is the reply to the relay's own command.
type answer struct {
	reply

	// columns has the definitions, and row the values of the last of some rows.
	columns, row [][]byte
	rows         int
}

// call runs a command of the relay. No goroutine may be reading.
func (b *server) call(command byte, argument []byte) (a answer, _ error) {
	a.reply, b.Sequence = newReply(command, b.capabilities), 0
	if err := b.Send(append([]byte{command}, argument...)); err != nil {
		return a, err
	}
	for !a.isOver() {
		packet, err := b.receive()
		if err != nil {
			return a, err
		}
		before := a.phase
		if err := a.next(len(packet), packet); err != nil {
			return a, err
		}
		if before == atColumn {
			a.columns = append(a.columns, packet)
		} else if before == atRow && a.phase == atRow {
			a.row, a.rows = values(packet), a.rows+1
		}
	}
	return a, nil
}

func values(row []byte) (list [][]byte) {
	for f := protocol.NewFields(row); len(f.Rest()) > 0; {
		list = append(list, f.Text())
	}
	return list
}

// queryArgument returns what follows the first byte of COM_QUERY.
func (b *server) queryArgument(statement string) []byte { return []byte(b.queryPrefix() + statement) }

func (b *server) queryPrefix() string {
	if b.capabilities.Has(protocol.QueryAttributes) {
		return noAttributes
	}
	return ""
}

// noAttributes begins a query if the client could send attributes: none, in one set.
const noAttributes = "\x00\x01"

func (b *server) query(statement string) (answer, error) {
	return b.call(protocol.CommandQuery, b.queryArgument(statement))
}

// selectRow has a LIMIT, because the session's sql_select_limit may be 0.
func (b *server) selectRow(list string, columns int) (answer, error) {
	a, err := b.query("SELECT " + list + " LIMIT 1")
	if err == nil && len(a.row) != columns {
		err = protocol.ErrMalformed
	}
	return a, err
}
