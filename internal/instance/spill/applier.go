// SPDX-License-Identifier: Apache-2.0

package spill

import (
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

const (
	causeApplier = "a replicated transaction would fill /tmp; free space there, or give the pods a larger volume tmp"
	// retryAfter ends a pause without more room, because the transaction may have been skipped or may fit on its own.
	retryAfter = 10 * time.Minute
)

// pause keeps an applier stopped that was killed while it held too many bytes. The zero value lets it run.
type pause struct {
	since time.Time
	held  int64
}

func (p pause) isOver(now time.Time, files quota) bool {
	return files.limit-files.used > p.held || now.Sub(p.since) >= retryAfter
}

func (p pause) why() string {
	if p.held == 0 {
		return ""
	}
	return fmt.Sprintf("%s (it needs more than %d MiB)", causeApplier, p.held/miB)
}

// mayPause reports whether neither commits nor an election can be waiting for the applier.
func mayPause(s *wire.Snapshot) bool {
	m := s.GetMarker()
	if m.GetRole() == wire.Role_ROLE_PRIMARY {
		return s.GetServer().GetFeed() != nil
	}
	return m.GetSource() != "" && !m.GetAcking()
}

// overflowingApplier returns the applier thread to kill, or 0, and the bytes of all of them. STOP REPLICA would let it
// finish its transaction. Clients are killed first, so only the applier's own files count.
func overflowingApplier(now sample) (id, held int64) {
	var largest session
	for _, s := range now.sessions {
		if !s.applier {
			continue
		}
		if held += s.files; s.files > largest.files {
			largest = s
		}
	}
	if held <= now.files.limit || largest.files < notable || largest.isEnding() {
		return 0, held
	}
	return largest.id, held
}
