// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/go-logr/logr"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// NewService returns the gRPC service. store is nil if the marker is damaged.
func NewService(paths layout.Paths, store *marker.Store, hub *server.Hub, log logr.Logger) []server.Service {
	return server.ForOperator(&wire.Upgrade_ServiceDesc, &service{paths: paths, store: store, hub: hub, log: log},
		"Preflight", "ChangeVersion", "CheckLogins", "FindCalls", "OpenTables")
}

type service struct {
	wire.UnimplementedUpgradeServer
	paths layout.Paths
	store *marker.Store
	hub   *server.Hub
	log   logr.Logger
	calls task[*wire.CallsReply]
	opens task[*wire.OpenReply]

	prepared preparedUses
}

// Preflight implements wire.UpgradeServer. It uses a connection of its own, so that it cannot delay the manager's loop.
func (s *service) Preflight(ctx context.Context, _ *wire.PreflightRequest) (*wire.PreflightReply, error) {
	credentials, err := s.paths.ReadCredentials()
	if err != nil {
		return nil, status.Error(codes.Internal, err.Error())
	}
	db, err := mysql.Open(mysql.Config{Socket: s.paths.Socket(), User: naming.AccountManager, Password: credentials.Manager})
	if err != nil {
		return nil, status.Error(codes.Internal, err.Error())
	}
	defer func() { _ = db.Close() }() // nothing was written
	reply := &wire.PreflightReply{}
	if reply.NativeAccounts, err = db.NativePasswordAccounts(ctx); err == nil {
		reply.PreparedXa, err = db.HasPreparedXA(ctx)
	}
	if err != nil {
		return nil, status.Error(codes.Unavailable, err.Error())
	}
	return reply, nil
}

// CheckLogins implements wire.UpgradeServer.
func (s *service) CheckLogins(ctx context.Context, request *wire.LoginsRequest) (*wire.LoginsReply, error) {
	return inSession(ctx, s.paths, naming.AccountManager, func(conn *sql.Conn) (*wire.LoginsReply, error) {
		return checkLogins(ctx, conn, request.GetInitConnect())
	})
}

// FindCalls implements wire.UpgradeServer.
func (s *service) FindCalls(ctx context.Context, request *wire.CallsRequest) (*wire.CallsReply, error) {
	key := s.taskKey([][]string{request.GetFunctions(), request.GetWords()})
	return s.calls.poll(ctx, key, &wire.CallsReply{Pending: true}, func(ctx context.Context) (*wire.CallsReply, error) {
		return inSession(ctx, s.paths, naming.AccountManager, func(conn *sql.Conn) (*wire.CallsReply, error) {
			return findCalls(ctx, conn, request, func(found, into *uses) { s.prepared.merge(key, found, into) })
		})
	})
}

// OpenTables implements wire.UpgradeServer. Opening a view can run a user's stored function with the privileges of the
// session, so it uses the account that may only read.
func (s *service) OpenTables(ctx context.Context, request *wire.OpenRequest) (*wire.OpenReply, error) {
	var tables []table
	for _, t := range request.GetTables() {
		tables = append(tables, table{t.GetSchema(), t.GetName()})
	}
	return s.opens.poll(ctx, s.taskKey(tables), &wire.OpenReply{Pending: true}, func(ctx context.Context) (*wire.OpenReply, error) {
		return inSession(ctx, s.paths, naming.AccountShellReader, func(conn *sql.Conn) (*wire.OpenReply, error) {
			return openTables(ctx, conn, tables)
		})
	})
}

// taskKey identifies a request to this mysqld process. An earlier process may have had other data.
func (s *service) taskKey(request any) string {
	snapshot, _ := s.hub.Latest()
	return fmt.Sprintf("%s %q", snapshot.GetServer().GetStartId(), request)
}

// ChangeVersion implements wire.UpgradeServer. The manager's loop sees the result at its next version check.
func (s *service) ChangeVersion(_ context.Context, order *wire.VersionOrder) (*wire.ChangeVersionReply, error) {
	snapshot, _ := s.hub.Latest()
	own, err := version.ParseMySQL(snapshot.GetMysqlVersion())
	if err != nil || version.Supported(own) != nil || s.store == nil {
		return nil, status.Error(codes.FailedPrecondition, "the instance has no supported mysqld or no readable marker")
	}
	err = s.store.Update(func(r marker.Record) (marker.Record, error) {
		return apply(r, order, snapshot.GetInstance(), own)
	})
	if err != nil {
		return nil, status.Error(codes.FailedPrecondition, err.Error())
	}
	s.log.Info("Stored the command to change the MySQL version", "version", own.String(), "discard", order.GetDiscard())
	return &wire.ChangeVersionReply{}, nil
}
