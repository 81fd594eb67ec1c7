// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// underLoad writes through -rw from several sessions while during runs, and then verifies every acknowledged write. It
// fails the test if Report.Check fails, and returns the report.
func (a app) underLoad(t *testing.T, during func()) ledger.Report {
	t.Helper()
	return a.report(t, func(*framework.Load) { during() })
}

// report is like underLoad, but passes the load to during and accepts arguments for test/load.
func (a app) report(t *testing.T, during func(*framework.Load), how ...string) ledger.Report {
	t.Helper()
	got := verifyLoad(t, a.load(t, how...), during)
	checkWriteGap(t, a.threshold, t.Name(), got, 0)
	return got
}

func (a app) load(t *testing.T, how ...string) *framework.Load {
	t.Helper()
	host := cmp.Or(a.loadHost, naming.ServiceHost(a.Namespace, naming.ServiceRW(a.cluster)))
	load, err := env.Load(t.Context(), a.Container, append(how, "-host", host)...)
	must(t, err)
	return load
}

// noGap is the threshold for faults that clients must not notice.
const noGap = time.Millisecond

// within returns the application with a threshold for its write gap. 0 means no threshold.
func (a app) within(threshold time.Duration) app {
	a.threshold = threshold
	return a
}

// took logs the time since a start time, and fails the test if it exceeds the threshold.
func took(t *testing.T, what string, since time.Time, threshold time.Duration) {
	t.Helper()
	lasted := time.Since(since).Round(100 * time.Millisecond)
	t.Logf("%s after %s (threshold: %s)", what, lasted, threshold)
	if lasted > threshold+tolerance {
		t.Errorf("%s after %s, want %s at most, and %s more on this machine", what, lasted, threshold, tolerance)
	}
}

// tolerance is how far a time may exceed its threshold in these tests: kube-proxy batches changes for a second, and
// three nodes share the CPUs of one machine. The benchmarks report the exact times.
const tolerance = 2 * time.Second

// checkWriteGap fails the test if the write gap exceeds the threshold, and logs a table row for `make evidence`. The
// excused time, during which no primary was possible, is subtracted.
func checkWriteGap(t *testing.T, threshold time.Duration, name string, got ledger.Report, excused time.Duration) {
	t.Helper()
	pause, limit := time.Duration(got.GapMilliseconds)*time.Millisecond-excused, ""
	if threshold > 0 {
		limit = threshold.Truncate(100 * time.Millisecond).String()
	}
	t.Logf("| %s | %d | %.1f s | %s |", strings.ReplaceAll(name, "_", " "), got.Acknowledged, pause.Seconds(), limit)
	more := tolerance
	if threshold < time.Second { // the Service's endpoints do not change
		more /= 2
	}
	if threshold > 0 && pause > threshold+more {
		t.Errorf("the write gap was %s, want %s at most, and %s more on this machine", pause, threshold, more)
	}
}

// verifyLoad is like report for a load that is already running, without a threshold.
func verifyLoad(t *testing.T, load *framework.Load, during func(*framework.Load)) ledger.Report {
	t.Helper()
	t.Cleanup(func() {
		if !t.Failed() {
			return
		}
		// Stop the load, which would otherwise write to the table of the next subtest.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), 10*time.Second)
		defer cancel()
		if got, err := load.Report(ctx); err == nil {
			t.Logf("ledger at the time of the failure: %+v: %v", got, got.Check())
		}
	})
	must(t, load.Flows(guarded(t)))
	during(load)
	must(t, load.Flows(guarded(t))) // otherwise a gap that is still open would not be measured
	got, err := load.Report(t.Context())
	must(t, err)
	t.Logf("%+v", got)
	if err := got.Check(); err != nil {
		t.Error(err)
	}
	return got
}
