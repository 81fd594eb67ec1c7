// SPDX-License-Identifier: Apache-2.0

package xa

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
)

// keptCommits is the highest max_connections. Commits are ordered, and only a session's last one can be incomplete.
const keptCommits = 100_000

// Guard protects one start of mysqld.
type Guard struct {
	Datadir string
	// Index is the binlog index with which mysqld starts if Arm returns outcomes. It need not exist.
	Index string
	// Series80 reports whether the server is MySQL 8.0. It is called only if the data has XA transactions.
	Series80 func() bool
	// Progress, if it is set, is called while a large redo log is read.
	Progress func()
}

// Arm prepares a start. It returns nil, and adds no binlog, if mysqld cannot confuse the XIDs.
func (g Guard) Arm() (Outcomes, error) {
	outcomes, err := g.arm()
	if err != nil {
		return nil, fmt.Errorf("prepare the recovery of XA transactions: %w", err)
	}
	return outcomes, nil
}

func (g Guard) arm() (Outcomes, error) {
	if err := g.withdraw(); err != nil {
		return nil, err
	}
	if g.Progress == nil {
		g.Progress = func() {}
	}
	logs := undoLogs{prepared: map[address]transaction{}}
	last, err := g.lastBinlog()
	err = errors.Join(err, logs.readTablespaces(g.Datadir), logs.readRedo(g.Datadir, g.Progress))
	transactions := logs.transactions()
	// An error counts only for a guarded start. Otherwise mysqld can best tell whether it matters.
	if s, _, _ := decide(maps.Clone(transactions), last); !s.conflicts() && (!s.hasNUL || !g.Series80()) {
		return nil, nil //nolint:nilnil // no guard is needed
	}
	if err != nil {
		return nil, err
	}
	return g.standIn(transactions, last)
}

func (g Guard) standIn(transactions map[binlog.XID]transaction, last string) (Outcomes, error) {
	file, err := binlog.NewStandIn(last)
	if err != nil {
		return nil, err
	}
	_, commits, err := decide(transactions, last) // again, now that a partial transaction is gone
	if err != nil {
		return nil, err
	}
	for _, number := range commits {
		file.Commit(number)
	}
	compared := key
	if g.Series80() {
		compared = keyUpToNUL
	}
	listed := merge(transactions, compared)
	for _, xid := range arrange(slices.Collect(maps.Keys(listed)), compared) {
		file.XA(xid, listed[xid])
	}
	outcomes := Outcomes{}
	for xid, t := range transactions {
		if t.isChecked() {
			outcomes[xid] = t.outcome
		}
	}
	if err := os.MkdirAll(filepath.Dir(g.Index), 0o750); err != nil {
		return nil, err
	}
	return outcomes, g.install(file)
}

// decide gives XA transactions their last outcome in a binlog, which may be "". It returns a survey of all XIDs that
// mysqld would see, and the binlog's last commits of other transactions.
func decide(transactions map[binlog.XID]transaction, path string) (s *survey, commits []uint64, err error) {
	s = newSurvey()
	for xid := range transactions {
		s.add(xid)
	}
	if path == "" {
		return s, nil, nil
	}
	err = binlog.ReadOutcomes(path, binlog.Outcomes{
		XA: func(xid binlog.XID, outcome binlog.Outcome) {
			s.add(xid)
			if t, known := transactions[xid]; known {
				t.outcome, t.patternOnly = outcome, false
				transactions[xid] = t
			}
		},
		Commit: func(number uint64) { commits = append(commits[max(0, len(commits)-keptCommits):], number) },
	})
	return s, commits, err
}

// merge returns one of each set of XIDs that mysqld takes to be equal. They all stay prepared, for Outcomes.Settle.
func merge(transactions map[binlog.XID]transaction, key func(binlog.XID) string) Outcomes {
	order := func(a, b binlog.XID) int { return cmp.Or(cmp.Compare(a.Format, b.Format), cmp.Compare(key(a), key(b))) }
	merged := Outcomes{}
	var first binlog.XID
	for i, xid := range slices.SortedFunc(maps.Keys(transactions), order) {
		if outcome := transactions[xid].outcome; i == 0 || order(first, xid) != 0 {
			first, merged[xid] = xid, outcome
		} else if outcome != merged[first] {
			merged[first] = binlog.Prepared
		}
	}
	return merged
}
