// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"fmt"
	"os"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// maxAttempts is how often mysqld may be killed on one transaction with a reduced buffer pool.
const maxAttempts = 2

// Shortage records that mysqld runs with a reduced buffer pool after an OOM kill. It is a file that outlives the
// container, because cgroup v2 kills the manager together with mysqld.
type Shortage struct {
	// Transaction is the GTID that the applier was last seen working on, and Limit the memory limit at that time.
	Transaction string `json:"transaction,omitempty"`
	Limit       int64  `json:"limit,omitempty"`
	// Attempts counts the mysqld processes that have worked on Transaction. StartID identifies the last one.
	Attempts int    `json:"attempts,omitempty"`
	StartID  string `json:"startID,omitempty"`
}

// ReadShortage returns the record, if there is one.
func ReadShortage(p layout.Paths) (s Shortage, exists bool) {
	return readRecord[Shortage](p.Shortage())
}

// Write stores the record.
func (s Shortage) Write(p layout.Paths) error { return writeRecord(p.Shortage(), s) }

// EndShortage removes the record, so that the buffer pool returns to its normal size.
func EndShortage(p layout.Paths) error { return os.RemoveAll(p.Shortage()) }

// Applying returns the record after a mysqld process was seen applying a transaction.
func (s Shortage) Applying(transaction, startID string, limit int64) Shortage {
	if s.Transaction != transaction || s.Limit != limit {
		s = Shortage{Transaction: transaction, Limit: limit}
	}
	if s.StartID != startID {
		s.StartID, s.Attempts = startID, s.Attempts+1
	}
	return s
}

// recordShortage decides whether the next mysqld starts with a reduced buffer pool.
func (l *Launcher) recordShortage() error {
	l.shortage = Shortage{}
	// A clean shutdown removes the PID file. If an earlier manager left one, the container was killed, and the cause is
	// not known here.
	killed := layout.Exists(l.Paths.PIDFile())
	if l.previous != nil {
		killed = !l.previous.Running() && l.previous.OutOfMemory()
	}
	if !killed || l.Paths.Cgroup.MemoryLimit() == 0 {
		return EndShortage(l.Paths)
	}
	l.shortage, _ = ReadShortage(l.Paths)
	l.Log.Info("Reducing the buffer pool for this start, because mysqld may have run out of memory")
	return l.shortage.Write(l.Paths)
}

// CannotApply explains why starting the applier would get the current mysqld killed again, or returns "".
func (l *Launcher) CannotApply(executed gtid.Set) string {
	s := l.shortage
	if s.Attempts < maxAttempts || l.Paths.Cgroup.MemoryLimit() > s.Limit {
		return ""
	}
	if transaction, err := gtid.Parse(s.Transaction); err != nil || executed.Contains(transaction) {
		return ""
	}
	return fmt.Sprintf("transaction %s does not fit into the memory limit of %d MiB; raise the limit to apply such rows",
		s.Transaction, s.Limit>>20)
}
