// SPDX-License-Identifier: Apache-2.0

package signals

import (
	"strings"
)

// Waits counts how often sessions were seen in each wait class.
type Waits struct{ CPU, IO, Lock, Other int }

// WaitsForLock reports whether a state in the process list is a wait for another session. InnoDB's row locks have no
// state of their own.
func WaitsForLock(state string) bool {
	return strings.HasPrefix(state, "Waiting for") && (strings.HasSuffix(state, " lock") || strings.HasSuffix(state, " flush")) || state == "User lock"
}

// StateDisk stands for any state of a thread that the kernel reports as waiting for a disk.
const StateDisk = "disk"

// Observe adds one look at the running sessions, of which rowLocks wait for a row lock.
func (w *Waits) Observe(states []string, rowLocks int) {
	for _, state := range states {
		switch lower := strings.ToLower(state); {
		case WaitsForLock(state):
			w.Lock++
		case state == StateDisk || lower == "waiting for handler commit":
			w.IO++
		case lower == "user sleep" || strings.HasPrefix(lower, "waiting ") || strings.HasSuffix(lower, " client"):
			w.Other++
		case rowLocks > 0:
			w.Lock++
			rowLocks--
		default:
			w.CPU++
		}
	}
}

// Split divides the statement time of a sample in the proportions that were seen.
func (w *Waits) Split(s *Sample) {
	total := w.CPU + w.IO + w.Lock + w.Other
	each := ratio(s.StatementSeconds, float64(total))
	s.WaitsKnown, s.IOSeconds, s.LockSeconds, s.OtherSeconds = total > 0, each*float64(w.IO), each*float64(w.Lock), each*float64(w.Other)
}
