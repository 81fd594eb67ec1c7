// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"sync"
	"time"
)

const (
	maxDials = 32
	// dialTurn is how long an attempt counts, so that frozen instances do not keep the others waiting.
	dialTurn = 300 * time.Millisecond
)

// dialLimit limits the TLS handshakes in progress. If all streams of a large fleet break at once, the handshakes
// would otherwise share the CPUs until each has timed out, and so would their repetitions.
type dialLimit chan struct{}

// await waits for a turn or for the end of ctx, and returns a function that ends the turn.
func (d dialLimit) await(ctx context.Context) (end func()) {
	select {
	case d <- struct{}{}:
	case <-ctx.Done():
		return func() {}
	}
	end = sync.OnceFunc(func() { <-d })
	time.AfterFunc(dialTurn, end)
	return end
}
