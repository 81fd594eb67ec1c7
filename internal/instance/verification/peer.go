// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
)

// This file is the primary's side of a session on a replica.

// offerTimeout is how long the primary waits for its site's agent, which makes the next offer as soon as one is taken.
const offerTimeout = time.Second

// reader is a session on the primary or on a replica.
type reader interface {
	read(ctx context.Context, r request, pinned func()) (reading, error)
}

// documents is either end of a stream.
type documents interface {
	Send(document *wire.Document) error
	Recv() (*wire.Document, error)
}

// remote is a session on a replica.
type remote struct {
	peerRequest

	stream documents
}

// dial opens a session, which lasts as long as the context.
func (l *leader) dial(ctx context.Context, m member) (s remote, err error) {
	s.peerRequest = peerRequest{Format: format, Primary: l.self.Name, Version: l.snapshot().GetMysqlVersion(), Replica: m}
	if m.Name == naming.StandbySite {
		s.stream, err = l.takeOffer(ctx)
	} else if conn, failure := l.env.Peer(m.Name); failure != nil {
		err = unreachable(failure)
	} else if s.stream, failure = wire.NewVerificationClient(conn).Read(ctx); failure != nil {
		err = unreachable(failure)
	}
	if err == nil {
		_, err = s.receive()
	}
	return s, err
}

func unreachable(err error) error {
	if status.Code(err) == codes.Unimplemented {
		return unavailableError("its pod must restart to get the instance manager of this release")
	}
	return unavailableError("the primary cannot reach it")
}

// offer is a stream of the site's agent, which ends when done is closed.
type offer struct {
	serverStream

	done chan struct{}
}

// Offer implements wire.VerificationServer.
func (s *service) Offer(stream serverStream) error {
	hello, err := stream.Recv()
	if err != nil {
		return err
	}
	s.standby.Store(new(hello.GetTimeline()))
	o := offer{stream, make(chan struct{})}
	select {
	case s.offers <- o:
		<-o.done
	case <-stream.Context().Done():
	}
	return nil
}

func (s *service) takeOffer(ctx context.Context) (offer, error) {
	select {
	case o := <-s.offers:
		context.AfterFunc(ctx, func() { close(o.done) })
		if err := o.Send(&wire.Document{}); err == nil {
			return o, nil
		}
	case <-time.After(offerTimeout):
	case <-ctx.Done():
	}
	return offer{}, unavailableError("this site's agent is not running")
}

func (s remote) send(r request) error {
	r.peerRequest = s.peerRequest
	if err := s.stream.Send(encode(r)); err != nil && !errors.Is(err, io.EOF) { // receive has the cause of EOF
		return unreachable(err)
	}
	return nil
}

func (s remote) receive() ([]byte, error) {
	switch reply, err := s.stream.Recv(); {
	case err != nil:
		return nil, unreachable(err)
	case reply.GetUnavailable() != "":
		return nil, unavailableError(reply.GetUnavailable())
	case reply.GetFailure() != "":
		return nil, errors.New(reply.GetFailure())
	default:
		return reply.GetJson(), nil
	}
}

func (s remote) list() (keys []content.Key, _ error) {
	if err := s.send(request{List: true}); err != nil {
		return nil, err
	}
	for {
		text, err := s.receive()
		if len(text) == 0 {
			return keys, err
		}
		var chunk []content.Key
		if err := json.Unmarshal(text, &chunk); err != nil {
			return nil, fmt.Errorf("decode the listing: %w", err)
		}
		keys = append(keys, chunk...)
	}
}

func (s remote) read(_ context.Context, r request, pinned func()) (out reading, _ error) {
	if err := s.send(r); err != nil {
		return out, err
	}
	if _, err := s.receive(); err != nil {
		return out, err
	}
	pinned()
	text, err := s.receive()
	if err != nil {
		return out, err
	}
	if err := json.Unmarshal(text, &out); err != nil {
		return out, fmt.Errorf("decode the reading: %w", err)
	}
	return out, nil
}
