// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const stopInterval = 10 * time.Millisecond

// Stop closes each session between transactions, and returns when none is left or the context is canceled. For the
// lenient time, it closes only those that have been idle for so long that a pool checks them before their next use.
func (r *Relay) Stop(ctx context.Context, lenient time.Duration) {
	defer time.AfterFunc(lenient, func() { r.isStopping.Store(true) }).Stop()
	for r.Sessions() > 0 && backoff.Sleep(ctx, stopInterval) {
		r.mu.Lock()
		list := slices.Collect(maps.Values(r.sessions))
		r.mu.Unlock()
		for _, s := range list {
			if (r.isStopping.Load() || s.active.since() >= longIdle) && s.tryLock() {
				s.finish(s.mayStop())
			}
		}
	}
}

// mayStop returns CauseStopping if a locked session is between transactions.
func (s *session) mayStop() error {
	if s.last.reply.phase == wantsFile {
		return nil
	} else if s.state.apply(&s.last); s.state.inTransaction {
		return nil
	}
	return CauseStopping
}
