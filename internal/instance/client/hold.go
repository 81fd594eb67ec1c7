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
	c, err := service(p, key, wire.NewBinlogHoldClient)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	_, err = c.Hold(ctx, request)
	if status.Code(err) == codes.Unimplemented {
		return nil
	}
	return err
}
