// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// HoldBinlogs tells an instance which binlogs to keep. It succeeds for a manager of release 0.2.0, which lacks the
// service and whose binlogs expire as configured.
func (p *Pool) HoldBinlogs(ctx context.Context, key Key, request *wire.HoldRequest) error {
	l := p.link(key)
	if l == nil {
		return ErrUnknown
	}
	l.mu.Lock()
	conn := l.conn
	l.mu.Unlock()
	if conn == nil {
		return status.Errorf(codes.Unavailable, "no connection to %s", key.Instance)
	}
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	_, err := wire.NewBinlogHoldClient(conn).Hold(ctx, request)
	if status.Code(err) == codes.Unimplemented {
		return nil
	}
	return err
}
