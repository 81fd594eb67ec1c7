// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// A server that runs and gets nothing done is told as a hang, with how long it has lasted: others decide when another
// instance does better. Too many connections are none, since those of the manager are open already.

const (
	// noAnswer is what a server says that does not answer.
	noAnswer = "mysqld does not answer"
	// semaphoreWait is what it says whose storage engine stands still.
	semaphoreWait = "a thread of the storage engine waits for a semaphore for minutes"
	// commitHangThreshold is how long commits make no progress until that is told: an acknowledgement may be on its way.
	commitHangThreshold = time.Second
)

// hang returns what hangs, first what others wait the least for; nil when nothing does.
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
	found, lasts := m.commits.stall.Last(), time.Since(m.commits.since)
	if !m.commitsWait() || found == nil || found.hangs == "" || lasts < commitHangThreshold || m.memory.ConnectionsBlocked() { // then they go on as soon as somebody is left out
		return nil
	}
	return &wire.Hang{Kind: wire.HangKind_HANG_KIND_COMMIT, Milliseconds: milliseconds(lasts), Why: found.hangs}
}

func (m *Manager) diskHang() *wire.Hang {
	lasts, why := m.volume.Fault()
	if lasts == 0 {
		return nil
	}
	return &wire.Hang{Kind: wire.HangKind_HANG_KIND_DISK, Milliseconds: milliseconds(lasts), Why: why, Full: m.volume.Full()}
}

// loopBlockedAfter is how long the loop may be without a pass until somebody else tells of the disk.
const loopBlockedAfter = 2 * time.Second

// reportDiskHangs tells that the disk hangs while the loop cannot: an order that arrives then waits for the disk to store it, and the
// loop waits for the order. What was told last would stand, and say for ever that it hangs for a moment only.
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
