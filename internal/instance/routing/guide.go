// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"context"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/sessions"
)

const (
	heartbeat = 250 * time.Millisecond
	// readTimeout limits how long a router takes the connection that it shares with other components.
	readTimeout = 2 * time.Second
	// trackingInterval is how long a check of the instrumentation holds. It takes longer than the inspection itself.
	trackingInterval = time.Second
)

// Guide implements wire.RoutingServer.
func (s *service) Guide(stream wire.Routing_GuideServer) error {
	env := s.env.Load()
	if env == nil {
		return status.Error(codes.Unavailable, "the manager is starting")
	}
	link := s.moves.Join()
	defer s.moves.Leave(link)
	go func() {
		for report, err := stream.Recv(); err == nil; report, err = stream.Recv() {
			s.moves.Report(link, report.GetFinished())
		}
	}()
	tick := time.NewTicker(heartbeat)
	defer tick.Stop()
	for sent, isDue := (*wire.Route)(nil), false; ; {
		latest, changed := env.Latest()
		move, successor := s.moves.Step()
		route, guidance := routeOf(latest, s.selected(), move, successor), &wire.Guidance{}
		if route.Addresses, route.ServerCertificate = env.Addresses(), env.UserCertificate(); !proto.Equal(route, sent) {
			guidance.Route, sent, isDue = route, route, true
		}
		if isDue {
			if err := stream.Send(guidance); err != nil {
				return err
			}
		}
		select {
		case <-stream.Context().Done():
			return stream.Context().Err()
		case <-changed:
			isDue = false
		case <-link.Changed:
		case <-tick.C:
			isDue = true
		}
	}
}

// read logs its errors, because the router only counts the sessions that it could not move.
func read[T any](ctx context.Context, s *service, from func(context.Context, sessions.Reader) (T, error)) (result T, err error) {
	db, env := s.db(), s.env.Load()
	if db == nil || env == nil {
		return result, status.Error(codes.Unavailable, "the manager is starting")
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), readTimeout) // a canceled query would cost the pool its connection
	defer cancel()
	if result, err = from(ctx, sessions.Reader{DB: db}); err != nil {
		env.Log.Error(err, "Failed to read the state of the router's sessions")
		return result, status.Error(codes.Unavailable, err.Error())
	}
	return result, nil
}

// InspectSessions implements wire.RoutingServer.
func (s *service) InspectSessions(ctx context.Context, request *wire.InspectSessionsRequest) (*wire.InspectSessionsReply, error) {
	return read(ctx, s, func(ctx context.Context, r sessions.Reader) (*wire.InspectSessionsReply, error) {
		if at := s.tracked.Load(); at == nil || time.Since(*at) > trackingInterval {
			if err := r.CheckTracking(ctx); err != nil {
				return nil, err
			}
			s.tracked.Store(new(time.Now()))
		}
		states, err := r.Inspect(ctx, request.GetIds())
		reply := &wire.InspectSessionsReply{States: map[uint32]*wire.SessionState{}}
		for id, state := range states {
			reply.States[id] = &wire.SessionState{
				Isolation: state.Isolation, Locks: state.Locks, TemporaryTables: state.TemporaryTables,
				NamedStatements: state.NamedStatements, ResourceGroup: state.ResourceGroup, UserVariables: state.UserVariables,
			}
		}
		return reply, err
	})
}

// ListVariables implements wire.RoutingServer.
func (s *service) ListVariables(ctx context.Context, _ *wire.ListVariablesRequest) (*wire.ListVariablesReply, error) {
	return read(ctx, s, func(ctx context.Context, r sessions.Reader) (*wire.ListVariablesReply, error) {
		global, err := r.Variables(ctx)
		return &wire.ListVariablesReply{Global: global}, err
	})
}

// FindSession implements wire.RoutingServer.
func (s *service) FindSession(ctx context.Context, request *wire.FindSessionRequest) (*wire.FindSessionReply, error) {
	return read(ctx, s, func(ctx context.Context, r sessions.Reader) (*wire.FindSessionReply, error) {
		id, err := r.Find(ctx, request.GetId())
		return &wire.FindSessionReply{Id: id}, err
	})
}
