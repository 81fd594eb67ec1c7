// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// SetBound tells an instance the longest catch-up time that it must allow as the primary.
func (p *Pool) SetBound(ctx context.Context, key Key, request *wire.SetBoundRequest) error {
	c, err := service(p, key, wire.NewFlowControlClient)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, orderTimeout)
	defer cancel()
	_, err = c.SetBound(ctx, request)
	return err
}
