// SPDX-License-Identifier: Apache-2.0

package lanes

import (
	"sync"
	"time"
)

const (
	// holdTime is how long one call of Hold lasts. The next step of a failover follows sooner.
	holdTime = 2 * time.Second
	// throttledInterval is the time between two routine requests meanwhile.
	throttledInterval = 500 * time.Millisecond
	// maxDebt lets holds follow each other without a pause for about that long.
	maxDebt = 30 * time.Second
)

// Throttle leaves the CPUs and the API server to urgent work. In the long run it applies for at most half of the time,
// so that clusters that keep failing cannot starve the others. The zero value is ready to use.
type Throttle struct {
	mu    sync.Mutex
	until time.Time
	// paidAt advances by twice the length of each hold.
	paidAt    time.Time
	allowedAt time.Time
}

// Hold applies the throttle for holdTime.
func (t *Throttle) Hold() { t.hold(time.Now()) }

func (t *Throttle) hold(now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	debt, left := max(0, t.paidAt.Sub(now)), max(0, t.until.Sub(now))
	if debt > maxDebt {
		return
	}
	if left == 0 {
		t.allowedAt = now
	}
	t.until, t.paidAt = now.Add(holdTime), now.Add(debt+2*(holdTime-left))
}

// allow reports whether a routine request may start.
func (t *Throttle) allow(now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if now.Before(t.until) && now.Sub(t.allowedAt) < throttledInterval {
		return false
	}
	t.allowedAt = now
	return true
}
