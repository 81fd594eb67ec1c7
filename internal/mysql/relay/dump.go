// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"bytes"
	"context"
	"errors"
	"io"

	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
)

// Dump is a session whose client has asked for the binlog. The server does not have that command yet.
type Dump struct {
	Instance       Instance
	Client, Server *protocol.Stream
	User           string
	Command        []byte

	session *session
}

// Select returns the value of an expression in the session. It must precede Begin.
func (d Dump) Select(expression string) (string, error) {
	a, err := d.session.server.selectRow("CAST("+expression+" AS BINARY)", 1)
	if err != nil {
		return "", err
	}
	return string(a.row[0]), nil
}

// Run runs a statement in the session. It must precede Begin.
func (d Dump) Run(statement string) error { return d.session.server.run(statement) }

// Begin passes the command on. The session ends if the client sends anything else, or leaves.
func (d Dump) Begin() error {
	if err := errors.Join(d.Client.Pass(d.Server, d.Command, nil), d.Server.Flush()); err != nil {
		return err
	}
	d.Server.BeginBulk(d.Client)
	go func() { d.session.end(errors.Join(d.Client.Await(), io.EOF)) }()
	return nil
}

func (s *session) dump(ctx context.Context, size int) error {
	if s.relay.config.Dump == nil {
		return s.splice()
	}
	if size > maxAnswer {
		return s.refuse(refusal(errorTooLarge, "The request for the binlog is larger than %d bytes", maxAnswer))
	}
	command, err := s.client.Take(size)
	if err != nil {
		return err
	}
	s.pause()
	return s.refuse(s.relay.config.Dump(ctx, Dump{
		Instance: s.server.instance, Client: s.client, Server: s.server.Stream,
		User: s.account.hello.User, Command: bytes.Clone(command), session: s,
	}))
}
