// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// Unblock tells a replica to kill the sessions that block its applier.
func (p *Pool) Unblock(ctx context.Context, key Key, order *wire.UnblockOrder) error {
	c, err := service(p, key, wire.NewApplierClient)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	_, err = c.Unblock(ctx, order)
	return err
}
