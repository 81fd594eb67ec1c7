// SPDX-License-Identifier: Apache-2.0

package router

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/relay"
	"github.com/keelson-dev/mysql-operator/internal/mysql/sessions"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const redialInterval = 250 * time.Millisecond

var errNoManager = errors.New("the instance manager is not connected")

// peer is the instance at one address. It implements relay.Instance.
type peer struct {
	all  *instances
	host string
	drop context.CancelFunc
	// reports gets a value when the manager is due an answer.
	reports chan struct{}

	// The rest needs the mutex of all.
	view

	// manager is nil without a connection, which redial replaces.
	manager wire.RoutingClient
	redial  context.CancelFunc
	move    *move
	// finished is the last step of a move.
	finished *wire.Move
	logged   [2]bool
}

// follow keeps a connection to the manager until the context is canceled.
func (p *peer) follow(ctx context.Context) {
	for last := ""; ctx.Err() == nil; backoff.Sleep(ctx, redialInterval) {
		err := p.connect(ctx)
		p.all.change(func() {
			if p.route != nil {
				last = ""
			}
			p.route, p.manager, p.move, p.finished = nil, nil, nil, nil
		})
		if last == "" && ctx.Err() == nil {
			last = err.Error()
			p.all.Log.Info("No connection to an instance manager", "address", p.host, "err", last)
		}
	}
}

// connect returns the error that has ended the connection.
func (p *peer) connect(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	address, _ := p.all.Locate(p.host)
	conn, err := grpc.NewClient("passthrough:///"+address, grpc.WithNoProxy(),
		grpc.WithTransportCredentials(credentials.NewTLS(pki.ClientTLS(&p.all.certificates.own, p.accept, time.Now))))
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }() // nothing is waiting to be sent
	manager := wire.NewRoutingClient(conn)
	p.all.change(func() { p.manager, p.redial = manager, cancel })
	stream, err := manager.Guide(ctx)
	if err != nil {
		return err
	}
	go p.answer(ctx, stream)
	for {
		guidance, err := stream.Recv()
		if err != nil {
			return err
		}
		p.all.receive(ctx, p, guidance.GetRoute())
		p.notify()
	}
}

// accept learns the instance's name from its certificate. The address may by now be that of any pod.
func (p *peer) accept(id pki.Identity) error {
	if err := pki.AcceptOnly(p.identity(id.Instance))(id); err != nil {
		return err
	}
	p.all.change(func() { p.name = id.Instance })
	return nil
}

func (p *peer) identity(name string) pki.Identity {
	return pki.Identity{Namespace: p.all.Namespace, Cluster: p.all.Cluster, Role: naming.IdentityInstance, Instance: name}
}

func (p *peer) notify() {
	select {
	case p.reports <- struct{}{}:
	default:
	}
}

// report does nothing for a move that has been stopped.
func (p *peer) report(moving context.Context, finished *wire.Move) {
	p.all.mu.Lock()
	defer p.all.mu.Unlock()
	if moving.Err() == nil {
		p.finished = finished
		p.notify()
	}
}

func (p *peer) answer(ctx context.Context, stream wire.Routing_GuideClient) {
	for err := error(nil); err == nil; {
		select {
		case <-ctx.Done():
			return
		case <-p.reports:
		}
		p.all.mu.Lock()
		report := &wire.RouterReport{Finished: p.finished}
		p.all.mu.Unlock()
		err = stream.Send(report) // Recv returns the error too
	}
}

// assign returns the targets of a port, with the peer if it is one.
func (p *peer) assign(port *relay.Relay, u use, targets []relay.Instance) []relay.Instance {
	switch u {
	case sends:
		return append(targets, p)
	case closes:
		port.Disconnect(p)
	case keeps:
	}
	return targets
}

func (p *peer) logChange(writes, reads use) {
	if now := [2]bool{writes == sends, reads == sends}; now != p.logged {
		p.logged = now
		p.all.Log.Info("Changed where new sessions go", "instance", p.name, "address", p.host, "writes", now[0], "reads", now[1])
	}
}

// Dial implements relay.Instance.
func (p *peer) Dial(ctx context.Context) (net.Conn, *tls.Config, error) {
	_, address := p.all.Locate(p.host)
	socket, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	return socket, p.all.certificates.forServer(func() (pki.Identity, []byte) {
		p.all.mu.Lock()
		defer p.all.mu.Unlock()
		return p.identity(p.name), p.route.GetServerCertificate()
	}), err
}

func ask[T any](p *peer, call func(wire.RoutingClient) (*T, error)) (*T, error) {
	p.all.mu.Lock()
	manager := p.manager
	p.all.mu.Unlock()
	if manager == nil {
		return nil, errNoManager
	}
	return call(manager)
}

// Inspect implements relay.Instance.
func (p *peer) Inspect(ctx context.Context, ids []uint32) (map[uint32]*sessions.State, error) {
	reply, err := ask(p, func(manager wire.RoutingClient) (*wire.InspectSessionsReply, error) {
		return manager.InspectSessions(ctx, &wire.InspectSessionsRequest{Ids: ids})
	})
	states := map[uint32]*sessions.State{}
	for id, s := range reply.GetStates() {
		states[id] = &sessions.State{
			Isolation: s.GetIsolation(), Locks: s.GetLocks(), TemporaryTables: s.GetTemporaryTables(),
			NamedStatements: s.GetNamedStatements(), ResourceGroup: s.GetResourceGroup(), UserVariables: s.GetUserVariables(),
		}
	}
	return states, err
}

// Variables implements relay.Instance.
func (p *peer) Variables(ctx context.Context) (map[string]string, error) {
	reply, err := ask(p, func(manager wire.RoutingClient) (*wire.ListVariablesReply, error) {
		return manager.ListVariables(ctx, &wire.ListVariablesRequest{})
	})
	return reply.GetGlobal(), err
}

// Find implements relay.Instance.
func (p *peer) Find(ctx context.Context, id uint32) (uint32, error) {
	reply, err := ask(p, func(manager wire.RoutingClient) (*wire.FindSessionReply, error) {
		return manager.FindSession(ctx, &wire.FindSessionRequest{Id: id})
	})
	return reply.GetId(), err
}
