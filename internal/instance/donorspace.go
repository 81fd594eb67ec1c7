// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/volume"
)

// A replica that is a donor keeps receiving but applies nothing. When its relay logs leave little space, it reports
// that, and the operator stops its receiver if the in-sync set can spare it. Otherwise the lease ends.

const (
	// donorSpaceInterval is short, because a bulk load fills a small volume within seconds.
	donorSpaceInterval = 250 * time.Millisecond

	donorSpaceExhausted = "the donor's volume has no space for more relay logs; raise storage.size or storage.maxSize"
)

// watchDonorSpace watches the volume for the current lease until ctx is canceled. It closes the channel if the lease
// must end. It runs in the background, because a stalled volume must not delay the end of a lease.
func watchDonorSpace(ctx context.Context, in *inbox, dir string, wake func()) <-chan struct{} {
	mustEnd := make(chan struct{})
	go func() {
		began, tick := time.Now(), time.NewTicker(donorSpaceInterval)
		defer tick.Stop()
		for headroom := (volume.Headroom{}); ctx.Err() == nil; <-tick.C {
			space, _ := volume.Stat(dir) // zero means unknown
			low, exhausted := headroom.Observe(space)
			if !low {
				continue
			}
			if in.noteDonorSpaceLow(ctx) && exhausted {
				in.mu.Lock()
				in.donorAvoidedUntil = time.Now().Add(donorCooldown(time.Since(began)))
				in.mu.Unlock()
				close(mustEnd)
				return
			}
			wake()
		}
	}()
	return mustEnd
}

// donorCooldown returns how long a donor is avoided whose volume was full after a time, because it would fail in the
// same way. That is long enough for it to catch up, and for every other replica to be tried before the primary is.
func donorCooldown(held time.Duration) time.Duration {
	const mostReplicas = 16
	return max(10*time.Minute, (mostReplicas+1)*held)
}

// noteDonorSpaceLow marks the lease that ctx belongs to, and reports whether its relay logs can grow.
func (in *inbox) noteDonorSpaceLow(ctx context.Context) bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	if ctx.Err() != nil || !in.lease.replica || in.lease.detached {
		return false
	}
	in.lease.spaceLow = true
	return true
}

// donorSpaceLow returns wire.Snapshot.DonorSpaceLow. The caller holds the lock.
func (in *inbox) donorSpaceLow() bool {
	if in.lease != nil {
		return in.lease.spaceLow
	}
	return time.Now().Before(in.donorAvoidedUntil)
}
