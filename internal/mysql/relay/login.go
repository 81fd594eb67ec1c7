// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
	"github.com/keelson-dev/mysql-operator/internal/mysql/sessions"
)

const (
	// maxLogin is twice the size of the attributes that MySQL accepts.
	maxLogin = 128 << 10
	// withheld are the capabilities that the relay does not offer.
	withheld = protocol.Compress | protocol.CompressZstd | protocol.Extension
)

// account is what a session needs to log in again.
type account struct {
	hello protocol.Hello
	// nonce is the one with which the client proves a password. password is nil if it is not known.
	nonce, password []byte
}

// logIn lets the server decide, and passes its answer on.
func (s *session) logIn(ctx context.Context) error {
	began, timeout := time.Now(), s.relay.config.AdmitTimeout()
	stop := s.watchClient()
	err := s.connect(ctx, timeout, func(*server) error { return nil })
	stop()
	if s.relay.noteWait(began); errors.Is(err, CauseNoTarget) {
		err = refusal(errorShutdown, "No server has accepted the connection within %s: %s", timeout, s.relay.config.NoTarget)
	}
	if err != nil {
		return s.refuse(err)
	}
	return s.whileLoggingIn(func() error {
		hello, err := s.greet(ctx)
		if err == nil {
			err = s.server.begin(ctx, hello, s.client.TLSVersion())
		}
		if err != nil {
			return err
		}
		return s.authenticate(ctx, hello, hello.Encode())
	})
}

// watchClient ends the session if its client gives up. All those that have would otherwise connect to the next primary
// at once, and use up its connections.
func (s *session) watchClient() (stop func()) {
	var watching sync.WaitGroup
	watching.Go(func() {
		if err := s.client.Await(); err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
			s.end(err)
		}
	})
	return func() {
		limit(s.client, -1)
		watching.Wait()
	}
}

func (s *session) whileLoggingIn(work func() error) error {
	timeout := s.relay.config.LoginTimeout
	limit(s.client, timeout)
	limit(s.server.Stream, timeout)
	switch err := work(); {
	case errors.Is(err, os.ErrDeadlineExceeded):
		return s.refuse(refusal(errorTimeout, "The login did not end within %s", timeout))
	case errors.Is(err, protocol.ErrTooLarge):
		return s.refuse(refusal(errorTooLarge, "A packet of the login is larger than %d bytes", maxLogin))
	case errors.Is(err, protocol.ErrMalformed):
		return s.refuse(refusal(errorBadHandshake, "Bad handshake"))
	case err != nil:
		return s.refuse(err)
	}
	limit(s.client, 0)
	limit(s.server.Stream, 0)
	return nil
}

// greet returns the Hello for the server.
func (s *session) greet(ctx context.Context) (hello protocol.Hello, _ error) {
	greeting := s.server.greeting
	greeting.ID, greeting.Capabilities, s.account.nonce = s.id, greeting.Capabilities&^withheld, greeting.Nonce
	packet, err := s.ask(greeting.Encode())
	if err != nil {
		return hello, err
	}
	var secured protocol.Capabilities
	if hello, _ = protocol.ParseHello(packet, greeting.Capabilities); hello.Capabilities.Has(protocol.WithTLS) { // the error is found below
		if err := s.client.StartTLS(ctx, tls.Server, s.relay.config.TLS); err != nil {
			return hello, err
		} else if packet, err = s.client.Receive(maxLogin); err != nil {
			return hello, err
		}
		secured = protocol.WithTLS
	}
	hello, err = protocol.ParseHello(packet, greeting.Capabilities)
	if err != nil || len(packet) == protocol.HelloHeaderSize || !hello.Capabilities.Has(protocol.Protocol41) {
		return hello, protocol.ErrMalformed
	}
	hello.Capabilities = hello.Capabilities&^protocol.WithTLS | secured // one driver clears it in its second packet
	s.clientCapabilities = hello.Capabilities
	return s.withID(hello), nil
}

// withID puts the ID first, because the Performance Schema truncates long attributes.
func (s *session) withID(hello protocol.Hello) protocol.Hello {
	if hello.Capabilities.Has(protocol.PluginAuth) {
		own := protocol.AppendText(protocol.AppendText(nil, sessions.IDAttribute), strconv.FormatUint(uint64(s.id), 10))
		hello.Capabilities, hello.Attributes = hello.Capabilities|protocol.WithAttributes, append(own, hello.Attributes...)
	}
	return hello
}

func (s *session) ask(payload []byte) ([]byte, error) {
	if err := s.client.Send(payload); err != nil {
		return nil, err
	}
	return s.client.Receive(maxLogin)
}

// changeUser has the first packet of COM_CHANGE_USER unread.
func (s *session) changeUser(ctx context.Context, size int) error {
	s.pause()
	return s.whileLoggingIn(func() error {
		if size > maxLogin {
			return protocol.ErrTooLarge
		}
		packet, err := s.client.Take(size)
		if err != nil {
			return err
		}
		hello := s.account.hello
		hello.Capabilities = s.clientCapabilities
		if hello, err = hello.ParseChangeUser(packet); err != nil {
			return err
		}
		if hello = s.withID(hello); s.hasMoved {
			hello.Plugin = "unknown" // the proof is for another server's nonce; this one now sends its own
		}
		s.server.Sequence = 0
		return s.authenticate(ctx, hello, hello.EncodeChangeUser())
	})
}

// dialogue is an authentication. The relay passes it on, except that it asks for the password of caching_sha2_password
// even if the server has it in its cache.
type dialogue struct {
	*session

	plugin string
	// proof is the client's first message to the plugin.
	proof []byte
	// isCached is true while the client has not been told so. own is set once the relay answers for the client.
	isCached bool
	own      *protocol.Authentication
}

func (s *session) authenticate(ctx context.Context, hello protocol.Hello, request []byte) (err error) {
	d := dialogue{session: s, plugin: hello.Plugin, proof: hello.Proof}
	hello.Proof, s.account.password = nil, nil
	for response := request; ; {
		if response != nil {
			if err := s.server.Send(response); err != nil {
				return err
			}
		}
		packet, err := s.server.receive()
		if err != nil {
			return err
		} else if packet[0] == protocol.ReplyOK {
			s.account.hello = hello
			s.state.begin(hello.Database)
			return d.finish(ctx, packet)
		}
		if response, err = d.respond(packet); err != nil {
			return err
		}
	}
}

// respond returns nil if the server sends the next packet.
func (d *dialogue) respond(packet []byte) (response []byte, err error) {
	isCaching := d.plugin == protocol.CachingPlugin && packet[0] == protocol.ReplyMoreData
	switch {
	case isCaching && d.own != nil:
		return d.own.Respond(packet)
	case isCaching && bytes.Equal(packet[1:], []byte{protocol.CachingHit}):
		d.isCached = true
		return nil, nil
	case isCaching:
		if err := d.askPassword(); err != nil {
			return nil, err
		}
		d.own = &protocol.Authentication{Password: string(d.account.password), Nonce: d.account.nonce, Encrypted: d.isEncrypted()}
		return d.own.Respond(packet)
	case packet[0] == protocol.ReplyAuthSwitch:
		f := protocol.NewFields(packet[1:])
		d.plugin, d.account.nonce = f.Terminated(), bytes.TrimSuffix(f.Rest(), []byte{0})
		d.proof, err = d.ask(packet)
		return append([]byte{}, d.proof...), err
	}
	return d.passOn(packet)
}

// passOn is for other plugins, and for a second factor.
func (d *dialogue) passOn(packet []byte) ([]byte, error) {
	if d.isCached {
		if err := d.client.Send([]byte{protocol.ReplyMoreData, protocol.CachingHit}); err != nil {
			return nil, err
		}
	}
	d.plugin, d.isCached, d.account.password = "", false, nil
	response, err := d.ask(packet)
	return append([]byte{}, response...), err
}

func (d *dialogue) finish(ctx context.Context, ok []byte) error {
	if d.isCached {
		if err := d.askPassword(); err != nil {
			return err
		}
	} else if d.plugin != "" && len(bytes.TrimSuffix(d.proof, []byte{0})) == 0 {
		d.account.password = []byte{}
	}
	if err := d.admit(ctx); err != nil {
		return err
	}
	return d.client.Send(ok)
}

func (s *session) admit(ctx context.Context) error {
	if s.relay.config.Admit == nil {
		return nil
	}
	statement, err := s.relay.config.Admit(ctx, s.account.hello.User)
	if statement != "" {
		if _, err = s.server.query(statement); isLasting(err) { // as for an expired password, which the client can change
			return nil
		}
	}
	return err
}

func (s *session) isEncrypted() bool { return s.clientCapabilities.Has(protocol.WithTLS) }

func (d *dialogue) askPassword() error {
	password, err := d.ask([]byte{protocol.ReplyMoreData, protocol.CachingMiss})
	if err == nil && !d.isEncrypted() {
		password, err = d.decrypt(password)
	}
	d.account.password = append([]byte{}, bytes.TrimSuffix(password, []byte{0})...)
	return err
}

func (d *dialogue) decrypt(packet []byte) (_ []byte, err error) {
	key, err := d.relay.key()
	if err != nil {
		return nil, err
	}
	if bytes.Equal(packet, []byte{protocol.CachingKeyRequest}) {
		public, _ := x509.MarshalPKIXPublicKey(key.Public()) // it supports RSA
		if packet, err = d.ask(slices.Concat([]byte{protocol.ReplyMoreData}, pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public}))); err != nil {
			return nil, err
		}
	}
	password, err := protocol.DecryptPassword(key, d.account.nonce, packet)
	if err != nil {
		return nil, refusal(errorBadHandshake, "The password was not encrypted with the key of this port; use TLS, or let the client ask for the key")
	}
	return password, nil
}

// logInAgain selects no database, because a prepared statement may have had none.
func (s *session) logInAgain(ctx context.Context, b *server) error {
	hello := s.account.hello
	if hello.Capabilities &^= protocol.WithDatabase; hello.Capabilities&^b.greeting.Capabilities != 0 {
		return CauseRestore
	}
	if err := b.begin(ctx, hello, s.client.TLSVersion()); err != nil {
		return err
	}
	auth := protocol.Authentication{Password: string(s.account.password), Nonce: b.greeting.Nonce, Encrypted: s.isEncrypted(), OldPlugins: true}
	_, err := auth.LogIn(hello, b.Send, b.receive)
	if errors.Is(err, protocol.ErrPlugin) || isLasting(err) && !isFull(err) {
		return CauseLogin
	}
	return err
}
