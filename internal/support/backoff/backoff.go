// SPDX-License-Identifier: Apache-2.0

package backoff

import (
	"context"
	"time"
)

// Policy doubles a delay after each failure, from First up to Max.
type Policy struct{ First, Max time.Duration }

// Next returns the delay that follows the previous one, which is 0 before the first failure.
func (p Policy) Next(previous time.Duration) time.Duration {
	return min(max(2*previous, p.First), p.Max)
}

// After returns the delay after a number of consecutive failures.
func (p Policy) After(failures int) time.Duration {
	var delay time.Duration
	for ; failures > 0 && delay < p.Max; failures-- {
		delay = p.Next(delay)
	}
	return delay
}

// Sleep waits until the delay has passed or the context ends, and reports whether the context is still active.
func Sleep(ctx context.Context, delay time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(delay): //nolint:forbidigo // Jobs and agents wait for real servers
	}
	return ctx.Err() == nil
}
