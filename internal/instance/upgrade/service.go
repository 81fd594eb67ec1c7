// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"context"

	"github.com/go-logr/logr"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/version"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// NewService returns the gRPC service. store is nil if the marker is damaged.
func NewService(paths layout.Paths, store *marker.Store, hub *server.Hub, log logr.Logger) server.Service {
	operator := []string{naming.IdentityOperator}
	return server.Service{
		Desc: &wire.Upgrade_ServiceDesc, Impl: &service{paths: paths, store: store, hub: hub, log: log},
		Callers: map[string][]string{"Preflight": operator, "ChangeVersion": operator},
	}
}

type service struct {
	wire.UnimplementedUpgradeServer
	paths layout.Paths
	store *marker.Store
	hub   *server.Hub
	log   logr.Logger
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
