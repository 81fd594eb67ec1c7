// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
)

// errantCheck finds out from the binlog whether transactions have changed data.
type noOpCheck struct {
	gtids    gtid.Set
	try      int // counts from 1
	finished doneChan
	// Valid once finished is closed.
	ended time.Time
	noOps bool
	err   error
}

// noOpCheckAttempts is how often a binlog is read that cannot be read. A disk may recover; a damaged file does not, and then whoever asks must go on without
// an answer.
const noOpCheckAttempts = 3

// known tells that there is an answer, or that there will be none: then err is set.
func (r *noOpCheck) known() bool {
	return r.finished.done() && (r.err == nil || r.try >= noOpCheckAttempts)
}

// ping tells that a review which is done says it of other transactions too.
func (r *noOpCheck) covers(other gtid.Set) bool {
	if r.noOps {
		return r.gtids.Contains(other)
	}
	return other.Contains(r.gtids)
}

// next returns which try is due for these transactions; 0 when none is.
func (r *noOpCheck) next(of gtid.Set, now time.Time) (try int) {
	switch {
	case r == nil || r.known() && !r.covers(of):
		return 1
	case r.finished.done() && !r.known() && now.Sub(r.ended) >= rescanInterval:
		return r.try + 1
	}
	return 0
}

// ensureNoOpCheck returns last, or a new review where one is due. It reads the binlog on another goroutine: it may be on a slow disk.
func (m *Manager) ensureNoOpCheck(last *noOpCheck, of gtid.Set) *noOpCheck {
	try := last.next(of, time.Now())
	if try == 0 {
		return last
	}
	r := &noOpCheck{gtids: of, try: try, finished: make(chan struct{})}
	m.tasks.Go(func() {
		if r.noOps, r.err = binlog.AreNoOps(m.cfg.Paths.BinlogIndex(), of); r.err != nil {
			m.log.Error(r.err, "Looking whether transactions have changed data", "gtid", of.String(), "try", try)
		}
		r.ended = time.Now()
		close(r.finished)
		m.wakeLoop()
	})
	return r
}
