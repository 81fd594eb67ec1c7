// SPDX-License-Identifier: Apache-2.0

package longwrite

import (
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// history turns samples into reports. The zero value is ready to use.
type history struct {
	// running is the age of the oldest statement at the last sample, or 0.
	running time.Duration
	sampled time.Time
	// ended is the duration of a statement that executed contains. It is reported until expires.
	ended    time.Duration
	executed string
	expires  time.Time
}

// hasEnded reports whether the statement of the last sample is gone, given the age of the oldest one now.
func (h *history) hasEnded(oldest time.Duration) bool { return oldest < h.running }

// observe returns the report for a sample, or nil. executed is needed only if hasEnded.
//
// An ended statement is reported for twice its duration. A replica that has not applied it by then has that much lag.
func (h *history) observe(now time.Time, oldest time.Duration, executed string) *wire.LongWrite {
	if took := h.running + now.Sub(h.sampled); h.hasEnded(oldest) && now.Add(2*took).After(h.expires) {
		h.ended, h.executed, h.expires = took, executed, now.Add(2*took)
	}
	if now.After(h.expires) {
		h.ended, h.executed = 0, ""
	}
	if h.running, h.sampled = oldest, now; h.running == 0 && h.ended == 0 {
		return nil
	}
	return &wire.LongWrite{RunningMilliseconds: h.running.Milliseconds(), EndedMilliseconds: h.ended.Milliseconds(), Executed: h.executed}
}
