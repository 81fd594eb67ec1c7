// SPDX-License-Identifier: Apache-2.0

package task

import (
	"sync"
	"sync/atomic"
	"time"
)

// Reporter holds the Status of a running task. Its zero value is ready, and it is safe for concurrent use.
type Reporter struct {
	// Steps counts progress that the Status does not show, for the watchdog.
	Steps atomic.Int64

	mu     sync.Mutex
	status Status
	began  time.Time
}

// Begin starts a stage of total bytes, or of unknown size for zero.
func (r *Reporter) Begin(stage string, total int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.status.Progress, r.began = Progress{Stage: stage, Total: total}, time.Now()
}

// Add counts processed bytes.
func (r *Reporter) Add(bytes int64) {
	r.Update(func(s *Status) { s.Bytes += bytes })
}

// Update changes the status. The function must replace pointer fields, not modify what they point to.
func (r *Reporter) Update(change func(*Status)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(&r.status)
}

// Status returns the current status.
func (r *Reporter) Status() Status {
	r.mu.Lock()
	defer r.mu.Unlock()
	s := r.status
	if s.Bytes > s.Total {
		s.Total = 0 // it was an estimate, and the true size is unknown
	}
	s.SecondsLeft = estimate(s.Progress, time.Since(r.began))
	return s
}
