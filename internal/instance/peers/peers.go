// SPDX-License-Identifier: Apache-2.0

package peers

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/hosts"
	"github.com/keelson-dev/mysql-operator/internal/instance/role"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

const (
	// askTimeout bounds one call. The peer answers from memory.
	askTimeout = 2 * time.Second
	// dialTimeout is short because the address may be that of a pod that was replaced.
	dialTimeout = time.Second
	retryMin    = 100 * time.Millisecond
	retryMax    = time.Second
	// keepaliveInterval is the minimum that gRPC allows for a client.
	keepaliveInterval = 10 * time.Second
	keepaliveTimeout  = 5 * time.Second
)

// Client keeps one connection to each peer that it has called.
type Client struct {
	// Self is this instance's name.
	Self string
	// Address returns host:port of a peer's manager.
	Address func(instance string) string
	// TLS returns a configuration that presents this instance's identity and accepts only that peer's.
	TLS func(instance string) *tls.Config
	// Hosts holds addresses that take precedence over DNS.
	Hosts *hosts.Book

	mu    sync.Mutex
	conns map[string]*grpc.ClientConn
	// dialed maps each instance to the address from Hosts that was dialed last. The dialer writes it and must not wait for
	// mu.
	dialed sync.Map
	// observer is true if the client must not change Hosts. unreachable then maps each instance to the address that failed
	// last, which is empty for DNS.
	observer    bool
	unreachable sync.Map
}

// Observer returns a client with its own connections that never changes Hosts. Without it, a failed call of a component
// would abort a call of the HA loop, or make mysqld depend on DNS.
func (c *Client) Observer() *Client {
	return &Client{Self: c.Self, Address: c.Address, TLS: c.TLS, Hosts: c.Hosts, observer: true}
}

// Close closes the connections.
func (c *Client) Close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	var errs []error
	for _, conn := range c.conns {
		errs = append(errs, conn.Close())
	}
	c.conns = nil
	return errors.Join(errs...)
}

// Conn returns the connection to a peer, which the caller must not close.
func (c *Client) Conn(instance string) (*grpc.ClientConn, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if conn := c.conns[instance]; conn != nil {
		return conn, nil
	}
	dialer := &net.Dialer{Timeout: dialTimeout}
	conn, err := grpc.NewClient("passthrough:///"+c.Address(instance),
		grpc.WithTransportCredentials(credentials.NewTLS(c.TLS(instance))),
		// Resolve at each dial, because a recreated pod has a new address.
		grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
			return dialer.DialContext(ctx, "tcp", c.resolve(instance, address))
		}),
		// Without keepalives, a donor whose node failed would block a clone for the kernel's two-hour timeout.
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: keepaliveInterval, Timeout: keepaliveTimeout}),
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff:           backoff.Config{BaseDelay: retryMin, Multiplier: 2, Jitter: 0.2, MaxDelay: retryMax},
			MinConnectTimeout: dialTimeout,
		}))
	if err != nil {
		return nil, fmt.Errorf("dial %s: %w", instance, err)
	}
	if c.conns == nil {
		c.conns = map[string]*grpc.ClientConn{}
	}
	c.conns[instance] = conn
	return conn, nil
}

// resolve replaces a peer's host name with its address, if that is known.
func (c *Client) resolve(instance, address string) string {
	known := c.Hosts.Address(instance)
	if failed, _ := c.unreachable.Load(instance); failed == known {
		known = ""
	}
	c.dialed.Store(instance, known)
	_, port, err := net.SplitHostPort(address)
	if known == "" || err != nil {
		return address
	}
	return net.JoinHostPort(known, port)
}

// forget closes a failed connection, which may lead to a failed node. It also drops the address if connecting failed,
// as it does after the pod is recreated. A peer that was merely slow keeps its address.
func (c *Client) forget(instance string, why error) {
	switch tried, ok := c.dialed.Load(instance); {
	case ok && c.observer:
		c.unreachable.Store(instance, tried)
	case ok && status.Code(why) == codes.Unavailable:
		_ = c.Hosts.Forget(instance, fmt.Sprint(tried)) // only the file write can fail, and it is retried
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if conn := c.conns[instance]; conn != nil {
		_ = conn.Close() // the connection has already failed
		delete(c.conns, instance)
	}
}

// AskRaw calls Ask on a peer and returns the unparsed reply.
func (c *Client) AskRaw(ctx context.Context, instance string) (*wire.AskReply, error) {
	return c.ask(ctx, instance, &wire.AskRequest{Instance: c.Self})
}

// Marker returns the marker of a peer, or nil if it has none or does not respond.
func (c *Client) Marker(ctx context.Context, instance string) *wire.Marker {
	reply, _ := c.ask(ctx, instance, &wire.AskRequest{Instance: c.Self, MarkerOnly: true}) // nil on an error
	return reply.GetMarker()
}

func (c *Client) ask(ctx context.Context, instance string, request *wire.AskRequest) (*wire.AskReply, error) {
	conn, err := c.Conn(instance)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	reply, err := wire.NewInstanceClient(conn).Ask(ctx, request)
	if err != nil {
		c.forget(instance, err)
		return nil, fmt.Errorf("ask %s: %w", instance, err)
	}
	return reply, nil
}

// Ask implements role.Asker.
func (c *Client) Ask(ctx context.Context, instance string) (role.Answer, error) {
	reply, err := c.AskRaw(ctx, instance)
	if err != nil {
		return role.Answer{}, err
	}
	a := role.Answer{
		ClusterUID: reply.GetMarker().GetClusterUid(), Incarnation: reply.GetMarker().GetIncarnation(),
		SourceUUID: reply.GetSourceUuid(), Primary: reply.GetMarker().GetRole() == wire.Role_ROLE_PRIMARY,
		Locked: reply.GetLocked(), RelayLogSuspect: reply.GetMarker().GetDoubt(), Epoch: reply.GetMarker().GetEpoch(),
	}
	var invalid error
	a.Executed, invalid = gtid.Parse(reply.GetGtid().GetExecuted())
	a.Held, a.Known, err = Held(reply)
	if err := errors.Join(invalid, err); err != nil {
		return role.Answer{}, fmt.Errorf("parse the GTID sets of %s: %w", instance, err)
	}
	return a, nil
}

// Held returns all transactions that the peer has or, as the primary, is about to commit. known is false if it could
// not report them. A replica's applier owns a GTID from the first event on, when the rest may still be in transit.
func Held(reply *wire.AskReply) (held gtid.Set, known bool, err error) {
	sets := reply.GetGtid()
	if sets == nil {
		return gtid.Set{}, false, nil
	}
	parts := []string{sets.GetExecuted(), sets.GetReceived()}
	if reply.GetMarker().GetRole() == wire.Role_ROLE_PRIMARY {
		parts = append(parts, sets.GetOwned())
	}
	for _, text := range parts {
		set, err := gtid.Parse(text)
		if err != nil {
			return gtid.Set{}, false, err
		}
		held = held.Union(set)
	}
	return held, true, nil
}

// CommitEmpty asks the primary of a cluster to commit an empty transaction for each GTID of a set.
func (c *Client) CommitEmpty(ctx context.Context, primary, clusterUID string, all gtid.Set) error {
	conn, err := c.Conn(primary)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	_, err = wire.NewInstanceClient(conn).CommitEmpty(ctx, &wire.CommitEmptyRequest{ClusterUid: clusterUID, Gtid: all.String()})
	return err
}

// DonorLease keeps a donor ready for a clone.
type DonorLease struct {
	Settings map[string]string // donor variables that must match on the recipient
	Lost     <-chan struct{}   // closed when the donor ends the lease
	Cause    func() error      // why it ended; valid once Lost is closed
	Release  func()            // ends the lease
}

// LeaseDonor asks a donor to prepare for a clone and waits until it is ready.
func (c *Client) LeaseDonor(ctx context.Context, donor string, memoryLimit int64) (DonorLease, error) {
	conn, err := c.Conn(donor)
	if err != nil {
		return DonorLease{}, err
	}
	ctx, cancel := context.WithCancel(ctx)
	stream, err := wire.NewInstanceClient(conn).LendClone(ctx, &wire.LendCloneRequest{Recipient: c.Self, MemoryLimitBytes: memoryLimit})
	var reply *wire.LendCloneReply
	if err == nil {
		reply, err = stream.Recv()
	}
	if err != nil {
		cancel()
		if refusal := wire.MemoryRefusal(err); refusal != nil {
			return DonorLease{}, refusal
		}
		return DonorLease{}, fmt.Errorf("get a donor lease from %s: %w", donor, err)
	}
	gone := make(chan struct{})
	var cause error
	go func() {
		defer close(gone)
		_, cause = stream.Recv() // no further message is sent, so this returns when the stream closes
	}()
	return DonorLease{Settings: reply.GetSettings(), Lost: gone, Cause: func() error { return cause }, Release: func() { cancel(); <-gone }}, nil
}
