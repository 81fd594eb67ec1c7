// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// Preflight asks an instance what would block an upgrade. A manager of release 0.2.0 answers Unimplemented.
func (p *Pool) Preflight(ctx context.Context, key Key) (*wire.PreflightReply, error) {
	c, err := p.upgradeClient(key)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	return c.Preflight(ctx, &wire.PreflightRequest{})
}

// ChangeVersion orders an instance to upgrade or to discard data that does not match its mysqld.
func (p *Pool) ChangeVersion(ctx context.Context, key Key, order *wire.VersionOrder) error {
	c, err := p.upgradeClient(key)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	_, err = c.ChangeVersion(ctx, order)
	return err
}

func (p *Pool) upgradeClient(key Key) (wire.UpgradeClient, error) {
	l := p.link(key)
	if l == nil {
		return nil, ErrUnknown
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.conn == nil {
		return nil, status.Errorf(codes.Unavailable, "no connection to %s", key.Instance)
	}
	return wire.NewUpgradeClient(l.conn), nil
}
