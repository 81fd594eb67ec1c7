// SPDX-License-Identifier: Apache-2.0

package feed

import (
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

const (
	// maxMarks bounds the memory for a follower that is far behind.
	maxMarks = 256
	// maxStateGap is the longest time between two states for which the second dates the transactions between them.
	maxStateGap = 30 * time.Second
	// farBehind is the least lag that is reported on weak evidence. A smaller one could let a cutover or a switchover
	// begin.
	farBehind = time.Minute
)

// LagMeter measures how far a follower is behind. The source's states cover what the feed has not read, commit times
// cover what is older than the first state, and the applier covers what an earlier process has sent. It does no I/O.
type LagMeter struct {
	// states and transactions are those that the follower lacks, in the order of their arrival.
	states, transactions       []lagMark
	lastState, lastTransaction time.Time
	reached, applying          time.Time
	// complete is true if the follower lacks nothing that is much older than the marks.
	complete bool
	// gaps counts the interruptions of the states. A mark from before one says nothing about what was written in it.
	gaps int
}

// lagMark says that the source had a set at a time.
type lagMark struct {
	at time.Time
	// set is nil until the feed has numbered the transactions before the position.
	set      *gtid.Set
	position binlog.Position
	gaps     int
}

// AddState records what the source had at a time.
func (m *LagMeter) AddState(at time.Time, set gtid.Set) {
	if at.Equal(m.lastState) {
		return
	}
	if at.Sub(m.lastState) > maxStateGap {
		m.complete = false
		m.gaps++
	}
	m.states, m.lastState = m.addMark(m.states, lagMark{at: at, set: &set}), at
}

// AddPosition is AddState for a source without GTIDs.
func (m *LagMeter) AddPosition(at time.Time, position binlog.Position) {
	m.states = m.addMark(m.states, lagMark{at: at, position: position})
}

// AddTransaction records the next transaction to be sent.
func (m *LagMeter) AddTransaction(tx *binlog.Transaction) {
	if tx.Committed.Sub(m.lastTransaction).Abs() >= time.Second {
		var one binlog.GTIDs
		one.Add(tx.GTID)
		m.lastTransaction = tx.Committed
		m.transactions = m.addMark(m.transactions, lagMark{at: tx.Committed, set: new(one.Set())})
	}
}

// addMark thins a full list where it is densest, because the lag is wrong by up to the gap between two marks.
func (m *LagMeter) addMark(marks []lagMark, next lagMark) []lagMark {
	next.gaps = m.gaps
	if marks = append(marks, next); len(marks) <= maxMarks {
		return marks
	}
	gap := func(i int) time.Duration { return marks[i+1].at.Sub(marks[i-1].at).Abs() }
	densest := 1
	for i := 2; i < maxMarks; i++ {
		if gap(i) < gap(densest) {
			densest = i
		}
	}
	return slices.Delete(marks, densest, densest+1)
}

// ForgetLost drops what the source had well before a time and lacked then. It is never going to send that.
func (m *LagMeter) ForgetLost(at time.Time, executed gtid.Set) {
	lost := func(old lagMark) bool { return at.Sub(old.at) > time.Minute && !old.isIn(executed) }
	m.states, m.transactions = slices.DeleteFunc(m.states, lost), slices.DeleteFunc(m.transactions, lost)
}

func (k lagMark) isIn(set gtid.Set) bool { return k.set != nil && set.Contains(*k.set) }

// Advance takes what the follower has applied, and Applier.Applying.
func (m *LagMeter) Advance(status Status, applied gtid.Set, applying time.Time) {
	for i := range m.states {
		state := &m.states[i]
		if state.set == nil && status.Read.Compare(state.position) >= 0 {
			state.set = &status.Sent
		}
		if state.isIn(applied) {
			m.reached, m.complete = state.at, m.complete || state.gaps == m.gaps
		}
	}
	isApplied := func(k lagMark) bool { return k.isIn(applied) }
	idle := status.State != NoFollower && applied.Contains(status.Sent)
	if len(m.transactions) > 0 && m.transactions[0].gaps == m.gaps && (idle || isApplied(m.transactions[0])) {
		m.complete = true
	}
	m.states, m.transactions = slices.DeleteFunc(m.states, isApplied), slices.DeleteFunc(m.transactions, isApplied)
	m.applying = applying
}

// Reached returns the time of the latest state that the follower has applied, or zero.
func (m *LagMeter) Reached() time.Time { return m.reached }

// oldest returns the age of the oldest missing transaction. Unless that is known, it returns a lower bound.
func (m *LagMeter) oldest(now time.Time) (age time.Duration, known bool) {
	for _, k := range slices.Concat(m.states, m.transactions) {
		age = max(age, now.Sub(k.at))
	}
	if !m.complete && !m.applying.IsZero() {
		return max(age, now.Sub(m.applying)), true
	}
	return age, m.complete
}

// OldestMissing returns the age in seconds of the oldest transaction that the follower lacks, or nil. It suits a source
// whose states arrive late. A large lower bound is returned too, or a follower that receives nothing would raise no
// alert.
func (m *LagMeter) OldestMissing(now time.Time) *int64 {
	if age, known := m.oldest(now); known || age >= farBehind {
		return new(int64(age.Seconds()))
	}
	return nil
}

// SinceCurrent returns the seconds since the source had nothing that the follower lacks now, or nil. It grows while the
// source is unreachable, and depends on the source's clock only until the follower has reached a state.
func (m *LagMeter) SinceCurrent(now time.Time) *int64 {
	if !m.reached.IsZero() {
		return new(int64(now.Sub(m.reached).Seconds()))
	}
	if age, _ := m.oldest(now); age >= farBehind {
		return new(int64(age.Seconds()))
	}
	return nil
}
