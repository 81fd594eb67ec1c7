// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// checkSourceTimeout exceeds the instance's own limit, so that dropped packets result in an answer.
const checkSourceTimeout = 6 * time.Second

// CheckSource returns why an instance cannot connect to a restore Job, or "".
func (p *Pool) CheckSource(ctx context.Context, key Key, address string) (failure string, _ error) {
	c, err := service(p, key, wire.NewRestoreClient)
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, checkSourceTimeout)
	defer cancel()
	reply, err := c.CheckSource(ctx, &wire.CheckSourceRequest{Address: address})
	return reply.GetFailure(), err
}
