// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// underLoad writes through -rw from several sessions while something happens, and then looks for every write that was
// acknowledged. It fails the test when one is missing, or for anything else that Check finds, and returns what came out.
func (a app) underLoad(t *testing.T, during func()) ledger.Report {
	t.Helper()
	return a.report(t, func(*framework.Load) { during() })
}

// report does the same for what must know the load. The arguments say how it writes.
func (a app) report(t *testing.T, during func(*framework.Load), how ...string) ledger.Report {
	t.Helper()
	got := judged(t, a.load(t, how...), during)
	keeps(t, a.bar, t.Name(), got, 0)
	return got
}

func (a app) load(t *testing.T, how ...string) *framework.Load {
	t.Helper()
	load, err := env.Load(t.Context(), a.Container, append(how, "-host", naming.ServiceHost(a.Namespace, naming.ServiceRW(a.cluster)))...)
	must(t, err)
	return load
}

// unnoticed is the bar of what clients are to notice nothing of.
const unnoticed = time.Millisecond

// within returns the same application with a bar for how long its clients may be unable to write; 0 is none.
func (a app) within(bar time.Duration) app {
	a.bar = bar
	return a
}

// took logs for how long something has lasted, and fails the test when that is longer than its bar.
func took(t *testing.T, what string, since time.Time, bar time.Duration) {
	t.Helper()
	lasted := time.Since(since).Round(100 * time.Millisecond)
	t.Logf("%s after %s (bar: %s)", what, lasted, bar)
	if lasted > bar+tolerance {
		t.Errorf("%s after %s, want %s at most, and %s more on this machine", what, lasted, bar, tolerance)
	}
}

// tolerance is by how much a pause may miss its bar here: kube-proxy gathers changes for a second, and three nodes share the processors of one machine.
// The benchmarks print what it takes without.
const tolerance = 2 * time.Second

// keeps fails the test when nobody could write for longer than the bar, and prints the numbers for a row in docs/benchmarks.md (`make evidence`). The
// time excused does not count: nobody could have led.
func keeps(t *testing.T, bar time.Duration, name string, got ledger.Report, excused time.Duration) {
	t.Helper()
	pause, promise := time.Duration(got.GapMilliseconds)*time.Millisecond-excused, ""
	if bar > 0 {
		promise = bar.Truncate(100 * time.Millisecond).String()
	}
	t.Logf("| %s | %d | %.1f s | %s |", strings.ReplaceAll(name, "_", " "), got.Acknowledged, pause.Seconds(), promise)
	more := tolerance
	if bar < time.Second { // the Service stays as it is
		more /= 2
	}
	if bar > 0 && pause > bar+more {
		t.Errorf("nobody could write for %s, want %s at most, and %s more on this machine", pause, bar, more)
	}
}

// judged does the same as report with a load that has begun, and knows no bar.
func judged(t *testing.T, load *framework.Load, during func(*framework.Load)) ledger.Report {
	t.Helper()
	t.Cleanup(func() {
		if !t.Failed() {
			return
		}
		// It would go on, and spoil the table of the next one.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), 10*time.Second)
		defer cancel()
		if got, err := load.Report(ctx); err == nil {
			t.Logf("what was acknowledged until it failed: %+v: %v", got, got.Check())
		}
	})
	must(t, load.Flows(t.Context()))
	during(load)
	must(t, load.Flows(t.Context())) // again: else a pause that has not ended would not count
	got, err := load.Report(t.Context())
	must(t, err)
	t.Logf("%+v", got)
	if err := got.Check(); err != nil {
		t.Error(err)
	}
	return got
}
