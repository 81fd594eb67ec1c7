// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// HoldBinlogs tells an instance which binlogs to keep.
func (p *Pool) HoldBinlogs(ctx context.Context, key Key, request *wire.HoldRequest) error {
	c, err := service(p, key, wire.NewBinlogHoldClient)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	_, err = c.Hold(ctx, request)
	return err
}
