// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// A mysqld that runs but makes no progress is reported as a hang, with its duration. The operator decides whether to
// fail over. Reaching max_connections is not a hang, because the manager's connections are already open.

const (
	// noAnswer is the message for an unresponsive server.
	noAnswer = "mysqld is not responding"
	// semaphoreWait is the message for a stalled storage engine.
	semaphoreWait = "an InnoDB thread has been waiting for a semaphore for several minutes"
	// commitHangThreshold is how long commits must stall before that is reported; an acknowledgement may be in transit.
	commitHangThreshold = time.Second
)

// hang returns the current hang, or nil. The kinds that the operator tolerates for the shortest time come first.
func (m *Manager) hang() *wire.Hang {
	if m.server == nil || !m.served {
		return nil
	}
	if !m.answering {
		return &wire.Hang{Kind: wire.HangKind_HANG_KIND_PROBE, Milliseconds: milliseconds(time.Since(m.downSince)), Why: noAnswer}
	}
	if h := m.commitHang(); h != nil {
		return h
	}
	if h := m.diskHang(); h != nil {
		return h
	}
	if lasts, is := m.server.SemaphoreWait(); is {
		return &wire.Hang{Kind: wire.HangKind_HANG_KIND_ENGINE, Milliseconds: milliseconds(lasts), Why: semaphoreWait}
	}
	return nil
}

func (m *Manager) commitHang() *wire.Hang {
	why, lasts := m.commits.hangs(m.commits.stall.Last(), time.Now())
	// While connections are blocked, a member is being removed, which releases the commits.
	if !m.commitsWait() || why == "" || lasts < commitHangThreshold || m.memory.ConnectionsBlocked() {
		return nil
	}
	return &wire.Hang{Kind: wire.HangKind_HANG_KIND_COMMIT, Milliseconds: milliseconds(lasts), Why: why}
}

func (m *Manager) diskHang() *wire.Hang {
	lasts, why := m.volume.Fault()
	if lasts == 0 {
		return nil
	}
	return &wire.Hang{Kind: wire.HangKind_HANG_KIND_DISK, Milliseconds: milliseconds(lasts), Why: why, Full: m.volume.Full()}
}

// loopBlockedAfter is how long the loop may go without a pass before reportDiskHangs publishes in its place.
const loopBlockedAfter = 2 * time.Second

// reportDiskHangs publishes disk hangs while the loop is blocked. An order that arrives during a disk stall waits for
// the marker write, and the loop waits for the order. The last snapshot would then report a short stall forever.
func (m *Manager) reportDiskHangs(ctx context.Context) {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if h := m.diskHang(); h != nil && time.Since(m.LastPass()) > loopBlockedAfter {
			m.hub.Amend(func(s *wire.Snapshot) { s.Hang = h })
		}
	}
}
