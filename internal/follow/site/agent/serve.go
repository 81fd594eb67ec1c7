// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/engine"
	"github.com/keelson-dev/mysql-operator/internal/follow/site"
	"github.com/keelson-dev/mysql-operator/internal/follow/site/link"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

// This file answers the other site.

func (a *Agent) startLink(ctx context.Context, tasks *sync.WaitGroup) error {
	if a.Task.Site.Address == "" {
		return nil
	}
	listener, err := listen(ctx, naming.PortLink)
	if err != nil {
		return err
	}
	tasks.Go(func() { a.every(ctx, time.Second, tick, a.exchange) })
	tasks.Go(func() { a.every(ctx, time.Second, time.Second, a.offerSessions) })
	tasks.Go(func() {
		link.Serve(ctx, listener, func(socket net.Conn) {
			conn, request, err := link.Accept(socket, a.Task.Site.KeyFile)
			if err != nil {
				return // a load balancer's check, or a caller that reports the error itself
			}
			ctx, cancel := context.WithCancel(ctx)
			defer cancel()
			go a.closeOnNewKey(ctx, socket)
			if err := a.answer(ctx, conn, request); err != nil {
				_ = link.Send(conn, link.Message{Error: err.Error()}) // the caller may have left
			}
		})
	})
	return nil
}

// closeOnNewKey keeps a session from outlasting the key that has opened it.
func (a *Agent) closeOnNewKey(ctx context.Context, socket net.Conn) {
	old, _ := os.ReadFile(a.Task.Site.KeyFile) // after an error, the session is closed
	for backoff.Sleep(ctx, time.Second) {
		if key, err := os.ReadFile(a.Task.Site.KeyFile); err == nil && !bytes.Equal(key, old) {
			_ = socket.Close() // the handler returns
		}
	}
}

func (a *Agent) answer(ctx context.Context, conn net.Conn, request link.Message) error {
	self := a.published()
	refusal := site.CheckNames(self, a.Task.Site.Peer, request.Group, request.From)
	switch {
	case self.Ticket == "":
		return errors.New("the agent is waiting for its operator")
	case request.Kind == link.Exchange:
		// Only the address in the spec introduces a peer. Another caller must not displace its state.
		if state, err := decode(request.State); err == nil && self.Knows(*state) {
			a.locked(func() { a.contact.fromStream(time.Now(), state) })
		}
		return link.Send(conn, link.Message{State: encode(self)})
	case refusal != "":
		return errors.New(refusal)
	}
	return a.answerPeer(ctx, conn, request)
}

func (a *Agent) answerPeer(ctx context.Context, conn net.Conn, request link.Message) error {
	switch {
	case request.Kind == link.Binlog:
		return a.serveBinlogs(ctx, conn)
	case request.Kind == link.Lease:
		return a.lessor.Grant(ctx, conn, request.LeaseID, a.lend)
	case request.Kind == link.Resume:
		return a.lessor.Resume(conn, request.LeaseID)
	case request.Kind == link.Verify:
		return a.serveComparison(ctx, conn)
	case request.Kind == link.Clone && request.Offer != nil:
		return a.serveClone(ctx, conn, request.Offer.Instance)
	}
	return fmt.Errorf("the request %q is unknown", request.Kind)
}

func (a *Agent) lastRequest() (r site.Request) {
	a.locked(func() { r = a.request })
	return r
}

// while returns a context that ends with a condition.
func while(ctx context.Context, holds func() bool) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		defer cancel()
		for backoff.Sleep(ctx, 5*tick) && holds() {
			continue
		}
	}()
	return ctx, cancel
}

// serveBinlogs ends the session when the primary changes, because one on a failed node would hang.
func (a *Agent) serveBinlogs(ctx context.Context, conn net.Conn) error {
	name := a.lastRequest().Primary
	session, err := a.login(ctx, name, naming.AccountCatchup)
	if err != nil {
		return err
	}
	ctx, cancel := while(ctx, func() bool { return a.lastRequest().Primary == name })
	defer cancel()
	context.AfterFunc(ctx, session.Close)
	if _, err := committed(query(session, selectCommitted)); err != nil {
		return err
	}
	return passOn(session, conn)
}

func (a *Agent) serveClone(ctx context.Context, conn net.Conn, donor string) error {
	session, err := a.login(ctx, donor, naming.AccountBackup)
	if err != nil {
		return err
	}
	return passOn(session, conn)
}

func passOn(session *protocol.Conn, conn net.Conn) error {
	defer session.Close()
	if err := link.Send(conn, link.Message{}); err != nil {
		return err
	}
	session.Splice(conn)
	return nil
}

func (a *Agent) lend(ctx context.Context, use func(context.Context, link.Offer) error) error {
	r := a.lastRequest()
	var donors []string
	for _, m := range r.Members {
		if m.Name != r.Primary {
			donors = append(donors, m.Name)
		}
	}
	runner := engine.Runner{Task: a.Task, Log: a.Log}
	return runner.Lend(ctx, a.primary.Client, append(donors, r.Primary), use)
}
