// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"

	"google.golang.org/grpc"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// Preflight asks an instance what would block an upgrade.
func (p *Pool) Preflight(ctx context.Context, key Key) (*wire.PreflightReply, error) {
	return callUpgrade(ctx, p, key, wire.UpgradeClient.Preflight, &wire.PreflightRequest{})
}

// CheckLogins asks an instance how its accounts depend on settings.
func (p *Pool) CheckLogins(ctx context.Context, key Key, request *wire.LoginsRequest) (*wire.LoginsReply, error) {
	return callUpgrade(ctx, p, key, wire.UpgradeClient.CheckLogins, request)
}

// FindCalls asks an instance what calls some functions.
func (p *Pool) FindCalls(ctx context.Context, key Key, request *wire.CallsRequest) (*wire.CallsReply, error) {
	return callUpgrade(ctx, p, key, wire.UpgradeClient.FindCalls, request)
}

// OpenTables asks an instance which tables and views it cannot open.
func (p *Pool) OpenTables(ctx context.Context, key Key, request *wire.OpenRequest) (*wire.OpenReply, error) {
	return callUpgrade(ctx, p, key, wire.UpgradeClient.OpenTables, request)
}

// ChangeVersion orders an instance to upgrade or to discard data that does not match its mysqld.
func (p *Pool) ChangeVersion(ctx context.Context, key Key, order *wire.VersionOrder) error {
	_, err := callUpgrade(ctx, p, key, wire.UpgradeClient.ChangeVersion, order)
	return err
}

func callUpgrade[Q, R any](ctx context.Context, p *Pool, key Key,
	method func(wire.UpgradeClient, context.Context, *Q, ...grpc.CallOption) (*R, error), request *Q,
) (*R, error) {
	c, err := service(p, key, wire.NewUpgradeClient)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	return method(c, ctx, request)
}
