// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// DirectVerification tells a primary which replicas to compare with itself, and when.
func (p *Pool) DirectVerification(ctx context.Context, key Key, order *wire.VerificationOrder) error {
	_, err := call(ctx, p.target(key, orderTimeout), wire.NewVerificationClient, wire.VerificationClient.Direct, order)
	return err
}
