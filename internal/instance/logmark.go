// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// logMarkInterval is how often the loop checks for a binlog rotation. A late mark only makes a scan longer.
const logMarkInterval = 10 * time.Second

// logRotation is a binlog rotation that has not been marked yet.
type logRotation struct {
	at         time.Time
	file       string   // the current binlog file
	incomplete gtid.Set // transactions in flight when file was first seen
}

// markLogs advances the point where an offline scan starts, once all transactions in the earlier binlog files are
// complete. A commit can wait for its acknowledgement across rotations, and only complete ones may be recorded.
func (m *Manager) markLogs(ctx context.Context) {
	if time.Since(m.logs.at) < logMarkInterval {
		return
	}
	m.logs.at = time.Now()
	file, err := m.server.DB.BinlogFile(ctx)
	if err != nil {
		m.log.Error(err, "Failed to read the name of the current binlog file")
	}
	if file == "" {
		return
	}
	// Read the status after the file name, so that everything in earlier files is either executed or owned.
	st, err := m.server.DB.Status(ctx)
	if err != nil {
		return
	}
	if file != m.logs.file {
		m.logs.file, m.logs.incomplete = file, st.Owned
	}
	// A transaction that is neither owned nor executed was rolled back and will never complete (HA rule M3).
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
		m.log.Error(err, "Failed to store the binlog mark")
	}
}

// maxMarkSize leaves room in the marker for orders. A GTID set with thousands of server UUIDs could otherwise fill it,
// and the order to promote the instance would not fit.
const maxMarkSize = 64 << 10

// beyondBase formats the executed set without the base set, which is already stored.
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
