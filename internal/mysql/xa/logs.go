// SPDX-License-Identifier: Apache-2.0

package xa

import "github.com/keelson-dev/mysql-operator/internal/mysql/binlog"

// The states of a prepared undo log: before MySQL 8.0.29, in InnoDB only, and also in the binlog.
const stateOldPrepared, statePreparedInEngine, statePreparedInBinlog = 5, 6, 7

// keptEnded is more than the number of logs that one atomic group of redo records ends.
const keptEnded = 8

// address is the first page of an undo log.
type address struct{ space, page uint32 }

// transaction may be prepared in InnoDB.
type transaction struct {
	xid     binlog.XID
	outcome binlog.Outcome
	// doubtful is true if InnoDB probably lacks it. Listing too many for mysqld is harmless, unlike listing too few.
	doubtful bool
	// patternOnly is true if only the redo log names it, where the data of a row can look the same.
	patternOnly bool
}

// isChecked reports whether Settle compares the transaction with what mysqld has recovered.
func (t transaction) isChecked() bool {
	return !isInternal(t.xid) && (!t.doubtful && !t.patternOnly || t.outcome != binlog.Prepared)
}

// undoLogs follows the undo logs of prepared transactions, from the tablespaces through the redo log.
type undoLogs struct {
	prepared map[address]transaction
	// ended has the last ones that have ended, because InnoDB ignores an incomplete group at the end of the redo log.
	ended []transaction
}

func isPrepared(state uint32) bool {
	return state >= stateOldPrepared && state <= statePreparedInBinlog
}

func (l *undoLogs) setState(at address, state uint32) {
	t, known := l.prepared[at]
	switch {
	case !known:
	case !isPrepared(state):
		delete(l.prepared, at)
		t.doubtful = true
		l.ended = append(l.ended[max(0, len(l.ended)-keptEnded):], t)
	case state != statePreparedInEngine:
		t.outcome = binlog.Prepared
		l.prepared[at] = t
	}
}

// transactions returns each with the outcome that it has unless the last binlog names it.
func (l *undoLogs) transactions() map[binlog.XID]transaction {
	all := map[binlog.XID]transaction{}
	for _, t := range l.ended {
		all[t.xid] = t
	}
	for _, t := range l.prepared {
		if other, seen := all[t.xid]; !seen || other.doubtful || !t.doubtful && t.outcome == binlog.Prepared {
			all[t.xid] = t
		}
	}
	return all
}

func newXID(format, global, branch uint32, parts []byte) (_ binlog.XID, valid bool) {
	if global > longestPart || branch > longestPart {
		return binlog.XID{}, false
	}
	return binlog.XID{Format: format, Global: string(parts[:global]), Branch: string(parts[global : global+branch])}, true
}
