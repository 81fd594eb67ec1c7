// SPDX-License-Identifier: Apache-2.0

package link

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	maxMessage     = 4 << 20
	connectTimeout = 5 * time.Second
)

// Kind is the purpose of a connection.
type Kind string

const (
	// Exchange carries the state of each site to the other.
	Exchange Kind = "exchange"
	// Binlog continues as a session on the open primary, which may read its binlogs.
	Binlog Kind = "binlog"
	// Lease keeps a clone donor ready until Release.
	Lease Kind = "lease"
	// Resume replaces the connection of a lease.
	Resume Kind = "resume"
	// Release is sent on the connection of a lease, and ends it.
	Release Kind = "release"
	// Clone continues as a session on that donor.
	Clone Kind = "clone"
	// Verify continues with the documents of a comparison with the standby's primary.
	Verify Kind = "verify"
)

// Message is a request or a reply.
type Message struct {
	Kind  Kind   `json:"kind,omitempty"`
	Group string `json:"group,omitempty"`
	From  string `json:"from,omitempty"`
	Error string `json:"error,omitempty"`

	// State is a site.State. Backup pods, which use this package, do not depend on the API types.
	State json.RawMessage `json:"state,omitempty"`
	Offer *Offer          `json:"offer,omitempty"`
	// Document is an encoded wire.Document.
	Document []byte `json:"document,omitempty"`
	// LeaseID is chosen by the recipient, and repeated in the reply.
	LeaseID string `json:"leaseID,omitempty"`
}

// Offer describes a leased donor.
type Offer struct {
	Instance string            `json:"instance"`
	Settings map[string]string `json:"settings"`
	Manifest plan.Manifest     `json:"manifest"`
}

// Open sends a request to the other site. The context limits only that; the caller closes the connection.
func Open(ctx context.Context, to task.Site, request Message) (_ net.Conn, reply Message, _ error) {
	config, err := loadTLS(to.KeyFile)
	if err != nil {
		return nil, reply, err
	}
	dialer := tls.Dialer{NetDialer: &net.Dialer{Timeout: connectTimeout}, Config: config}
	conn, err := dialer.DialContext(ctx, "tcp", to.Address)
	if err != nil {
		return nil, reply, explain(to, err)
	}
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })() // the pending call fails
	request.Group, request.From = to.Group, to.Self
	if err = Send(conn, request); err == nil {
		reply, err = Receive(conn)
	}
	if err != nil {
		_ = conn.Close() // it has failed
		return nil, reply, explain(to, cmp.Or(ctx.Err(), err))
	}
	return conn, reply, nil
}

// explain omits the local port, which would change the status with each attempt.
func explain(to task.Site, err error) error {
	if failed, ok := errors.AsType[*net.OpError](err); ok {
		err = failed.Err
	}
	return fmt.Errorf("link to %s: %w", to.Address, err)
}

// Accept authenticates the other site and reads its request.
func Accept(socket net.Conn, keyFile string) (net.Conn, Message, error) {
	config, err := loadTLS(keyFile)
	if err = errors.Join(err, socket.SetDeadline(time.Now().Add(connectTimeout))); err != nil {
		return nil, Message{}, err
	}
	conn := tls.Server(socket, config)
	request, err := Receive(conn)
	return conn, request, errors.Join(err, socket.SetDeadline(time.Time{}))
}

// Send writes a message after its length.
func Send(to io.Writer, m Message) error {
	text, err := json.Marshal(m)
	if err == nil {
		_, err = to.Write(append(binary.BigEndian.AppendUint64(nil, uint64(len(text))), text...))
	}
	return err
}

// Receive reads what Send has written. A message with an Error is returned as one.
func Receive(from io.Reader) (m Message, _ error) {
	var size int64
	if err := binary.Read(from, binary.BigEndian, &size); err != nil {
		return m, err
	}
	text, err := io.ReadAll(io.LimitReader(from, min(size, maxMessage)))
	if err == nil {
		err = json.Unmarshal(text, &m)
	}
	if m.Error != "" {
		err = errors.New(m.Error)
	}
	return m, err
}

// Serve handles each connection until the context ends, and then closes them and the listener.
func Serve(ctx context.Context, listener net.Listener, handle func(net.Conn)) {
	var group sync.WaitGroup
	defer group.Wait()
	context.AfterFunc(ctx, func() { _ = listener.Close() }) // Accept fails
	for ctx.Err() == nil {
		socket, err := listener.Accept()
		if err != nil {
			backoff.Sleep(ctx, time.Second)
			continue
		}
		group.Go(func() {
			end := func() { _ = socket.Close() } // it may be closed already
			defer end()
			defer context.AfterFunc(ctx, end)()
			handle(socket)
		})
	}
}
