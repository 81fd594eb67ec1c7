// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// noOpCheck reads the binlog to determine whether transactions changed data.
type noOpCheck struct {
	gtids    gtid.Set
	try      int // counts from 1
	finished doneChan
	// Valid once finished is closed.
	ended time.Time
	noOps bool
	err   error
}

// noOpCheckAttempts limits the attempts to read the binlog. A disk may recover, but a damaged file does not, and the
// caller must then continue without a result.
const noOpCheckAttempts = 3

// known reports whether the check has a result or has failed permanently, in which case err is set.
func (r *noOpCheck) known() bool {
	return r.finished.done() && (r.err == nil || r.try >= noOpCheckAttempts)
}

// covers reports whether the result of a finished check also applies to another set.
func (r *noOpCheck) covers(other gtid.Set) bool {
	if r.noOps {
		return r.gtids.Contains(other)
	}
	return other.Contains(r.gtids)
}

// next returns the number of the attempt that is due for these transactions, or 0 if none is.
func (r *noOpCheck) next(of gtid.Set, now time.Time) (try int) {
	switch {
	case r == nil || r.known() && !r.covers(of):
		return 1
	case r.finished.done() && !r.known() && now.Sub(r.ended) >= rescanInterval:
		return r.try + 1
	}
	return 0
}

// ensureNoOpCheck returns last, or starts a new check if one is due. The check runs in the background, because the disk
// may be slow.
func (m *Manager) ensureNoOpCheck(last *noOpCheck, of gtid.Set) *noOpCheck {
	try := last.next(of, time.Now())
	if try == 0 {
		return last
	}
	r := &noOpCheck{gtids: of, try: try, finished: make(chan struct{})}
	m.tasks.Go(func() {
		if r.noOps, r.err = binlog.AreNoOps(m.cfg.Paths.BinlogIndex(), of); r.err != nil {
			m.log.Error(r.err, "Failed to check whether transactions changed data", "gtid", of.String(), "try", try)
		}
		r.ended = time.Now()
		close(r.finished)
		m.wakeLoop()
	})
	return r
}
