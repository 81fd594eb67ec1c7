// SPDX-License-Identifier: Apache-2.0

package catchup

import (
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

const pass = 200 * time.Millisecond

// applier feeds a meter with one reading for each pass of a manager.
type applier struct {
	meter   Meter
	reading Reading
}

// run receives and applies the given numbers of transactions in each pass, and returns the last estimate.
func (a *applier) run(d time.Duration, received, applied int64) (estimate *wire.CatchUp) {
	for range d / pass {
		r := &a.reading
		n := min(applied, r.Backlog+received)
		r.At, r.Executed, r.Backlog = r.At.Add(pass), r.Executed+n, r.Backlog+received-n
		estimate = a.meter.Observe(*r)
	}
	return estimate
}

func newApplier() *applier {
	a := &applier{reading: Reading{At: time.Unix(1, 0), Applying: true}}
	a.run(time.Second, 2, 2)
	return a
}

func wantAbout(t *testing.T, got *wire.CatchUp, want time.Duration) {
	t.Helper()
	if (got.Time() - want).Abs() > want/10 {
		t.Errorf("estimate = %v, want about %s", got, want)
	}
}

func TestEstimateWithoutBacklogNeverChanges(t *testing.T) {
	if got := newApplier().run(time.Minute, 500, 500); got.String() != "" {
		t.Errorf("estimate = %v, which would cause new snapshots at rest", got)
	}
}

func TestEstimateIsTheBacklogAtTheAppliersRate(t *testing.T) {
	wantAbout(t, newApplier().run(time.Minute, 20, 10), time.Minute)
	wantAbout(t, newApplier().run(2*time.Second, 6000, 4000), time.Second)
}

func TestEstimateOfABurstIgnoresTheRateOfIdleWriters(t *testing.T) {
	a := newApplier()
	a.run(pass, 5000, 0)
	wantAbout(t, a.run(pass, 0, 1000), 800*time.Millisecond)
}

func TestEstimateGrowsDuringALongTransactionAndForgetsIt(t *testing.T) {
	a := newApplier()
	a.run(time.Second, 20, 10)
	got := a.run(time.Hour, 0, 0)
	if wantAbout(t, got, time.Hour); !got.InLongTransaction() {
		t.Errorf("estimate = %v, want a long transaction", got)
	}
	a.run(pass, 2000, 1)
	got = a.run(time.Second, 0, 200)
	if wantAbout(t, got, time.Second); got.InLongTransaction() {
		t.Errorf("estimate = %v after the transaction has ended", got)
	}
}

func TestPauseOfAnOverloadedApplierIsNoLongTransaction(t *testing.T) {
	a := newApplier()
	a.run(10*time.Second, 50, 1) // a backlog of eight minutes
	for range 3 {
		if got := a.run(10*time.Second, 5, 0); got.InLongTransaction() {
			t.Errorf("estimate = %v, want no long transaction", got)
		}
		a.run(pass, 5, 6)
	}
	if got := a.run(time.Hour, 5, 0); !got.InLongTransaction() {
		t.Errorf("estimate = %v, want a long transaction once it exceeds the earlier backlog", got)
	}
}

func TestSecondLongTransactionIsNoOverload(t *testing.T) {
	a := newApplier()
	a.run(time.Minute, 20, 0)
	a.run(pass, 20, 1)
	if got := a.run(3*time.Second, 20, 0); !got.InLongTransaction() {
		t.Errorf("estimate = %v, want a long transaction", got)
	}
}

func TestEstimateOfASeriesOfLongTransactionsCountsEach(t *testing.T) {
	a := newApplier()
	a.run(pass, 12, 0)
	var got *wire.CatchUp
	for range 2 {
		a.run(10*time.Second-pass, 0, 0)
		got = a.run(pass, 0, 1)
	}
	wantAbout(t, got, 100*time.Second)
}

func TestEstimateOfADonorIgnoresTheTimeThatItIsStopped(t *testing.T) {
	a := newApplier()
	a.reading.Applying = false
	got := a.run(100*time.Second, 10, 0)
	if wantAbout(t, got, 5*time.Second); !got.GetApplierStopped() || got.InLongTransaction() {
		t.Errorf("estimate = %v, want a stopped applier", got)
	}
	a.reading.Applying = true
	wantAbout(t, a.run(time.Second, 0, 100), 9*time.Second)
}
