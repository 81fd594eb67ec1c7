// SPDX-License-Identifier: Apache-2.0

package feed

import (
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

const unknownLag = -1

func atSecond(n int64) time.Time { return time.Unix(1e9+n, 0) }

func upTo(n int64) gtid.Set {
	return (&Numbering{UUID: "01000000-0000-0000-0000-000000000000"}).UpTo(n)
}

func sentUpTo(n int64) Status { return Status{State: Streaming, Sent: upTo(n)} }

func committedAt(number, second int64) *binlog.Transaction {
	return &binlog.Transaction{GTID: binlog.GTID{UUID: [16]byte{1}, Number: number}, Committed: atSecond(second)}
}

func expectLag(t *testing.T, m *LagMeter, second, sinceCurrent, oldestMissing int64) {
	t.Helper()
	got := [2]int64{unknownLag, unknownLag}
	for i, lag := range []*int64{m.SinceCurrent(atSecond(second)), m.OldestMissing(atSecond(second))} {
		if lag != nil {
			got[i] = *lag
		}
	}
	if want := [2]int64{sinceCurrent, oldestMissing}; got != want {
		t.Errorf("at second %d, SinceCurrent and OldestMissing are %d, want %d", second, got, want)
	}
}

func TestLagIncludesWhatTheFeedHasNotRead(t *testing.T) {
	var m LagMeter
	at := func(offset int64) binlog.Position { return binlog.Position{File: "b.1", Offset: offset} }
	m.AddPosition(atSecond(0), at(100))
	m.AddPosition(atSecond(9), at(200))
	for _, c := range []struct{ read, sent, applied, since, oldest int64 }{
		{50, 1, 1, unknownLag, unknownLag}, {100, 2, 1, unknownLag, unknownLag}, {200, 3, 2, 10, 1}, {200, 3, 3, 1, 0},
	} {
		m.Advance(Status{Read: at(c.read), Sent: upTo(c.sent)}, upTo(c.applied), time.Time{})
		expectLag(t, &m, 10, c.since, c.oldest)
	}
}

func TestLagIncludesTheBacklogOfTheCopy(t *testing.T) {
	var m LagMeter
	m.AddState(atSecond(0), upTo(9))
	m.Advance(Status{State: NoFollower}, upTo(1), time.Time{})
	expectLag(t, &m, 100, 100, 100)
	m.AddTransaction(committedAt(2, -7000))
	m.Advance(sentUpTo(1), upTo(1), time.Time{})
	expectLag(t, &m, 100, 7100, 7100)
	m.AddTransaction(committedAt(3, -3000))
	m.Advance(sentUpTo(3), upTo(2), time.Time{})
	expectLag(t, &m, 100, 3100, 3100)
}

func TestLagIncludesTheRelayLogAfterARestart(t *testing.T) {
	var m LagMeter
	m.AddState(atSecond(0), upTo(9))
	m.AddTransaction(committedAt(9, 0))
	m.Advance(sentUpTo(9), upTo(1), time.Time{})
	expectLag(t, &m, 1, unknownLag, unknownLag)
	m.Advance(sentUpTo(9), upTo(1), atSecond(-500))
	expectLag(t, &m, 1, 501, 501)
	m.Advance(sentUpTo(9), upTo(9), time.Time{})
	expectLag(t, &m, 2, 2, 0)
}

func TestLagOfAnImportDistrustsAClockThatIsAhead(t *testing.T) {
	var m LagMeter
	m.AddState(atSecond(0), upTo(9))
	m.AddTransaction(committedAt(2, 500))
	m.Advance(sentUpTo(1), upTo(1), time.Time{})
	expectLag(t, &m, 1, unknownLag, 1)
}

func TestLagIsNotSmallAfterALostLink(t *testing.T) {
	var m LagMeter
	m.AddState(atSecond(0), upTo(1))
	m.Advance(sentUpTo(1), upTo(1), time.Time{})
	m.AddState(atSecond(600), upTo(9))
	m.Advance(sentUpTo(1), upTo(1), time.Time{})
	expectLag(t, &m, 601, 601, unknownLag)
}

func TestLagIsNotSmallOnceWhatPrecededAGapIsApplied(t *testing.T) {
	var m LagMeter
	m.AddState(atSecond(1), upTo(2))
	m.AddTransaction(committedAt(2, 1))
	m.Advance(sentUpTo(2), upTo(1), time.Time{})
	m.AddState(atSecond(600), upTo(9000))
	m.Advance(Status{State: NoFollower}, upTo(2), time.Time{})
	expectLag(t, &m, 601, 600, unknownLag)
	m.Advance(sentUpTo(9000), upTo(9000), time.Time{})
	expectLag(t, &m, 601, 1, 0)
}

func TestLagOmitsWhatTheSourceHasLost(t *testing.T) {
	var m LagMeter
	m.AddState(atSecond(0), upTo(2))
	m.AddTransaction(committedAt(2, 0))
	m.AddState(atSecond(70), upTo(1))
	m.ForgetLost(atSecond(70), upTo(1))
	m.Advance(sentUpTo(1), upTo(1), time.Time{})
	expectLag(t, &m, 70, 0, 0)
}

func TestLagStaysAccurateThroughALongBacklog(t *testing.T) {
	const end, tolerance = 10000, 100
	var m LagMeter
	for n := int64(1); n <= end; n++ {
		m.AddState(atSecond(n), upTo(n))
	}
	if len(m.states) > maxMarks {
		t.Errorf("the meter keeps %d states", len(m.states))
	}
	for n := int64(1); n < end; n += 333 {
		m.Advance(sentUpTo(end), upTo(n), time.Time{})
		low, high := *m.OldestMissing(atSecond(end)), *m.SinceCurrent(atSecond(end))
		if want := end - n; low > want || high < want || high-low > tolerance {
			t.Errorf("a lag of %d is measured as %d to %d", want, low, high)
		}
	}
}
