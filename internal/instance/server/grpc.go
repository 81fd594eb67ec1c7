// SPDX-License-Identifier: Apache-2.0

package server

import (
	"context"
	"crypto/tls"
	"time"

	"github.com/go-logr/logr"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// heartbeat is how often an unchanged snapshot is sent again.
const heartbeat = time.Second

// Orders is the manager's implementation of the Instance service. Errors are gRPC statuses.
type Orders interface {
	Initialize(ctx context.Context, order *wire.InitializeOrder) error
	Clone(ctx context.Context, order *wire.CloneOrder) error
	SetRole(ctx context.Context, order *wire.RoleOrder) error
	Rewind(ctx context.Context, order *wire.RewindOrder) error
	Ask(ctx context.Context, req *wire.AskRequest) (*wire.AskReply, error)
	// LendClone prepares the donor, calls ready, and holds the lease until ctx is canceled.
	LendClone(ctx context.Context, req *wire.LendCloneRequest, ready func(settings map[string]string) error) error
	CommitEmpty(ctx context.Context, req *wire.CommitEmptyRequest) error
}

// Config configures the gRPC server of one instance.
type Config struct {
	Namespace, Cluster string
	// TLS must require and verify client certificates.
	TLS    *tls.Config
	Hub    *Hub
	Orders Orders
	// Services are served in addition to the Instance service.
	Services []Service
	Log      logr.Logger
}

// New returns the gRPC server of one instance.
func New(c Config) *grpc.Server {
	g := guard{namespace: c.Namespace, cluster: c.Cluster, table: callers()}
	s := grpc.NewServer(append(Transport(c.TLS), grpc.UnaryInterceptor(g.unary), grpc.StreamInterceptor(g.stream))...)
	wire.RegisterInstanceServer(s, &service{hub: c.Hub, orders: c.Orders})
	for _, extra := range c.Services {
		extra.addCallers(g.table)
		s.RegisterService(extra.recovering(c.Log), extra.Impl)
	}
	return s
}

type service struct {
	wire.UnimplementedInstanceServer
	hub    *Hub
	orders Orders
}

// Watch sends the newest snapshot at once, at each change, and as a heartbeat.
func (s *service) Watch(request *wire.WatchRequest, stream wire.Instance_WatchServer) error {
	if !request.GetStandby() {
		defer s.hub.Join()()
		s.hub.failover.Store(request.GetFailover())
	}
	tick := time.NewTicker(heartbeat)
	defer tick.Stop()
	for {
		snapshot, changed := s.hub.Latest()
		if err := stream.Send(snapshot); err != nil {
			return err
		}
		tick.Reset(heartbeat)
		select {
		case <-stream.Context().Done():
			return stream.Context().Err()
		case <-changed:
		case <-tick.C:
		}
	}
}

// Ping implements wire.InstanceServer.
func (s *service) Ping(context.Context, *wire.PingRequest) (*wire.PingReply, error) {
	s.hub.pings.Add(1)
	return &wire.PingReply{}, nil
}

// Initialize implements wire.InstanceServer.
func (s *service) Initialize(ctx context.Context, order *wire.InitializeOrder) (*wire.OrderReply, error) {
	return s.reply(s.orders.Initialize(ctx, order))
}

// Clone implements wire.InstanceServer.
func (s *service) Clone(ctx context.Context, order *wire.CloneOrder) (*wire.OrderReply, error) {
	return s.reply(s.orders.Clone(ctx, order))
}

// SetRole implements wire.InstanceServer.
func (s *service) SetRole(ctx context.Context, order *wire.RoleOrder) (*wire.OrderReply, error) {
	return s.reply(s.orders.SetRole(ctx, order))
}

// Rewind implements wire.InstanceServer.
func (s *service) Rewind(ctx context.Context, order *wire.RewindOrder) (*wire.OrderReply, error) {
	return s.reply(s.orders.Rewind(ctx, order))
}

func (s *service) reply(err error) (*wire.OrderReply, error) {
	if err != nil {
		return nil, err
	}
	snapshot, _ := s.hub.Latest()
	return &wire.OrderReply{Snapshot: snapshot}, nil
}

// Ask implements wire.InstanceServer.
func (s *service) Ask(ctx context.Context, req *wire.AskRequest) (*wire.AskReply, error) {
	return s.orders.Ask(ctx, req)
}

// LendClone holds the donor lease while the stream is open.
func (s *service) LendClone(req *wire.LendCloneRequest, stream wire.Instance_LendCloneServer) error {
	return s.orders.LendClone(stream.Context(), req, func(settings map[string]string) error {
		return stream.Send(&wire.LendCloneReply{Ready: true, Settings: settings})
	})
}

// CommitEmpty implements wire.InstanceServer.
func (s *service) CommitEmpty(ctx context.Context, req *wire.CommitEmptyRequest) (*wire.CommitEmptyReply, error) {
	if err := s.orders.CommitEmpty(ctx, req); err != nil {
		return nil, err
	}
	return &wire.CommitEmptyReply{}, nil
}

// recordSize limits TLS records. The operator keeps a buffer of twice the largest record for each instance.
const recordSize = 1 << 10

// Transport returns the connection settings of an instance's gRPC server.
func Transport(config *tls.Config) []grpc.ServerOption {
	return []grpc.ServerOption{
		grpc.Creds(credentials.NewTLS(config)),
		grpc.WriteBufferSize(recordSize),
		// Without keepalives, a caller whose node failed would hold a donor lease for the kernel's two-hour timeout.
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: 5 * time.Second, Timeout: 5 * time.Second}),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: time.Second, PermitWithoutStream: true}),
	}
}
