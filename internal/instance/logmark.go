// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
)

// logMarkInterval is how often it is looked whether the binlog was rotated. A mark that is late only makes a scan longer.
const logMarkInterval = 10 * time.Second

// logRotation is a rotation that is not marked yet.
type logRotation struct {
	at         time.Time
	file       string   // the current binlog file
	incomplete gtid.Set // what was not complete when file was first seen as the current one
}

// markLogs moves the point from which a scan must read, once everything in the files before the current one is
// complete. A commit may wait for its acknowledgement over rotations, and only what was complete is remembered.
func (m *Manager) markLogs(ctx context.Context) {
	if time.Since(m.logs.at) < logMarkInterval {
		return
	}
	m.logs.at = time.Now()
	file, err := m.server.DB.BinlogFile(ctx)
	if err != nil || file == "" {
		return
	}
	// Read after the name: what is in earlier files is executed or owned by now.
	st, err := m.server.DB.Status(ctx)
	if err != nil {
		return
	}
	if file != m.logs.file {
		m.logs.file, m.logs.incomplete = file, st.Owned
	}
	// What is neither owned nor executed any more was rolled back, and will never come (M3).
	m.logs.incomplete = m.logs.incomplete.Intersect(st.Owned)
	rec, _ := m.store.Get()
	if !m.logs.incomplete.IsEmpty() || rec.Logs != nil && rec.Logs.File == file {
		return
	}
	done := beyondBase(rec, st.Executed)
	if len(done) > maxMarkSize {
		return
	}
	err = m.store.Update(func(r marker.Record) (marker.Record, error) {
		r.Logs = &marker.LogMark{File: file, Executed: done}
		return r, nil
	})
	if err != nil {
		m.log.Error(err, "Marking binlogs")
	}
}

// maxMarkSize leaves room in the marker for orders. With a set of thousands of servers the marks filled it, and the order that was to make the instance primary did not fit.
const maxMarkSize = 64 << 10

// beyondBase writes what is not in the base set, which is stored already and cannot be forgotten.
func beyondBase(rec marker.Record, executed gtid.Set) string {
	if rec.Base == nil {
		return executed.String()
	}
	base, err := gtid.Parse(*rec.Base)
	if err != nil {
		return executed.String()
	}
	return executed.Subtract(base).String()
}
