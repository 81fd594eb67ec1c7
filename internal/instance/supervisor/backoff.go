// SPDX-License-Identifier: Apache-2.0

package supervisor

import "time"

// Limits of the delay before a process that exited unexpectedly is restarted.
const (
	backoffFirst = 100 * time.Millisecond
	backoffMax   = 30 * time.Second
	// steady is how long a process must run to reset the backoff. One restart every ten seconds does no harm.
	steady = 10 * time.Second
)

// Backoff computes the delay before the next start. The first is almost immediate, so that a replica that crashed once
// is back before commits are affected. The zero value is ready to use.
type Backoff struct {
	next time.Duration
}

// After returns the delay after a process that ran for the given time.
func (b *Backoff) After(ran time.Duration) time.Duration {
	if b.next == 0 || ran >= steady {
		b.next = backoffFirst
	}
	wait := b.next
	b.next = min(2*b.next, backoffMax)
	return wait
}
