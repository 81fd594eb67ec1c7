// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/follow/site"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// maxMarks bounds the memory of a standby that is far behind.
const maxMarks = 256

// lagMeter finds the age of the oldest transaction that the standby lacks. The other site's states cover what has not
// been read, and commit times cover what was committed before this process started.
type lagMeter struct {
	pending                    []mark
	lastState, lastTransaction time.Time
	timeline                   string
}

// mark says that the other site had a set at a time.
type mark struct {
	at  time.Time
	set gtid.Set
}

func (m *lagMeter) addState(s *site.State) {
	if s.Timeline != m.timeline {
		*m = lagMeter{timeline: s.Timeline}
	}
	if s.Time.Equal(m.lastState) {
		return
	}
	// A site that has accepted the loss of transactions is never going to send them.
	m.pending = slices.DeleteFunc(m.pending, func(old mark) bool { return s.Time.Sub(old.at) > time.Minute && !s.Executed.Contains(old.set) })
	m.lastState = s.Time
	m.add(mark{s.Time, s.Data()})
}

func (m *lagMeter) addTransaction(tx *binlog.Transaction) {
	if tx.Committed.Sub(m.lastTransaction).Abs() >= time.Second {
		var one binlog.GTIDs
		one.Add(tx.GTID)
		m.lastTransaction = tx.Committed
		m.add(mark{tx.Committed, one.Set()})
	}
}

func (m *lagMeter) add(next mark) {
	if len(m.pending) == maxMarks {
		m.pending = slices.Delete(m.pending, maxMarks/2, maxMarks/2+1)
	}
	m.pending = append(m.pending, next)
}

func (m *lagMeter) advance(applied gtid.Set) {
	m.pending = slices.DeleteFunc(m.pending, func(old mark) bool { return applied.Contains(old.set) })
}

func (m *lagMeter) seconds(now time.Time) (lag int64) {
	for _, old := range m.pending {
		lag = max(lag, int64(now.Sub(old.at).Seconds()))
	}
	return lag
}
