// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/follow/site"
	"github.com/keelson-dev/mysql-operator/internal/follow/site/link"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// This file carries the sessions with which the primary site compares the standby's rows with its own (ADR 0100). An
// instance knows no agent, so the agent offers it a stream for each session.

// maxLagToCompare is in seconds.
const maxLagToCompare = 10

type documents = grpc.BidiStreamingClient[wire.Document, wire.Document]

// subject is what an offer is about. The zero value is none.
type subject struct {
	primary string
	// timeline is that of the standby. It is empty if the standby has a delay, and so never has the primary's position.
	timeline string
}

func (a *Agent) subject() (s subject) {
	a.locked(func() {
		if peer := a.contact.peer; a.request.State.Role == mysqlv1.SitePrimary && peer != nil && peer.Role == mysqlv1.SiteStandby {
			s = subject{a.request.Primary, map[bool]string{false: peer.Timeline}[peer.Delayed]}
		}
	})
	return s
}

func (a *Agent) verification(instance string) (wire.VerificationClient, error) { //nolint:ireturn // as it is generated
	i, err := a.Task.Cluster.Instance(instance)
	if err != nil {
		return nil, err
	}
	conn, err := a.primary.Client.Manager(i)
	return wire.NewVerificationClient(conn), err
}

// offerSessions returns when the subject changes, or the primary takes no offer.
func (a *Agent) offerSessions(ctx context.Context) {
	about := a.subject()
	client, err := a.verification(about.primary)
	if err != nil {
		return
	}
	var sessions sync.WaitGroup
	defer sessions.Wait()
	ctx, cancel := while(ctx, func() bool { return a.subject() == about })
	defer cancel()
	for {
		session, end := context.WithCancel(ctx)
		stream, err := client.Offer(session)
		if err == nil {
			err = stream.Send(&wire.Document{Timeline: about.timeline})
		}
		if err == nil {
			_, err = stream.Recv()
		}
		if err != nil {
			end()
			return
		}
		sessions.Go(func() {
			defer end()
			a.carrySession(session, stream)
		})
	}
}

func (a *Agent) carrySession(ctx context.Context, stream documents) {
	var err error
	a.locked(func() {
		switch peer := a.contact.peer; {
		case !a.contact.streams(time.Now()) || peer.Transport != site.ByStream:
			err = errors.New("it does not follow by the stream")
		case peer.LagSeconds == nil || *peer.LagSeconds > maxLagToCompare:
			err = errors.New("it is too far behind the primary")
		}
	})
	if err == nil {
		opening, cancel := context.WithTimeout(ctx, queryTimeout)
		defer cancel()
		var conn net.Conn
		if conn, _, err = link.Open(opening, *a.Task.Site, link.Message{Kind: link.Verify}); err == nil {
			splice(ctx, stream, conn)
			return
		}
	}
	if stream.Send(&wire.Document{Unavailable: err.Error()}) == nil {
		_, _ = stream.Recv() // the primary ends the stream once it has read that
	}
}

// serveComparison passes a session on to this site's primary.
func (a *Agent) serveComparison(ctx context.Context, conn net.Conn) error {
	name := a.lastRequest().Primary
	client, err := a.verification(name)
	if err != nil {
		return err
	}
	ctx, cancel := while(ctx, func() bool { return a.lastRequest().Primary == name })
	defer cancel()
	stream, err := client.Read(ctx)
	if err != nil {
		return errors.New("its agent cannot reach its primary")
	}
	if err := link.Send(conn, link.Message{}); err != nil {
		return err
	}
	splice(ctx, stream, conn)
	return nil
}

// splice passes documents in both directions until the instance ends the stream. It closes the connection.
func splice(ctx context.Context, stream documents, conn net.Conn) {
	end := func() { _ = conn.Close() } // it may be closed already
	defer end()
	defer context.AfterFunc(ctx, end)()
	go func() {
		defer func() { _ = stream.CloseSend() }() // it never fails
		for {
			var document wire.Document
			if m, err := link.Receive(conn); err != nil || proto.Unmarshal(m.Document, &document) != nil || stream.Send(&document) != nil {
				return
			}
		}
	}()
	for {
		document, err := stream.Recv()
		if err != nil {
			return
		}
		if text, err := proto.Marshal(document); err != nil || link.Send(conn, link.Message{Document: text}) != nil {
			return
		}
	}
}
