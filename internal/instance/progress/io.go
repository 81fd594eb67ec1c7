// SPDX-License-Identifier: Apache-2.0

package progress

import (
	"fmt"
	"os"
	"time"
)

const (
	// window is how long one measurement of progress counts.
	window = 30 * time.Second
	// minTransfer is more than a process that only waits transfers within window.
	minTransfer = 4 << 20
)

// IO detects whether a process works through data. The zero value is ready to use.
type IO struct {
	// base is the number of bytes that the process had transferred at the time since.
	base            int64
	since, advanced time.Time
}

// Advancing takes a sample, and reports whether the process has recently transferred data.
func (m *IO) Advancing(pid int, now time.Time) bool { return m.observe(transferred(pid), now) }

func (m *IO) observe(total int64, now time.Time) bool {
	switch {
	case !m.since.IsZero() && total-m.base >= minTransfer:
		m.base, m.since, m.advanced = total, now, now
	case now.Sub(m.since) > window:
		m.base, m.since = total, now
	}
	return now.Sub(m.advanced) < window
}

// transferred returns 0 if the counters are unreadable. It needs those of the block layer for asynchronous I/O, and
// omits wchar, which a process that only logs errors would raise.
func transferred(pid int) int64 {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/io", pid))
	var read, fetched, stored, other int64
	_, _ = fmt.Sscanf(string(text), "rchar: %d\nwchar: %d\nsyscr: %d\nsyscw: %d\nread_bytes: %d\nwrite_bytes: %d",
		&read, &other, &other, &other, &fetched, &stored)
	return read + fetched + stored
}
