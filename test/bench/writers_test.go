// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"flag"
	"strconv"
	"testing"
	"time"
)

var writersTime = flag.Duration("writers.time", time.Minute, "how long the writers of a fault run before it is injected")

// startWriters runs the statement of sysbench's oltp_update_index at full speed, and returns when the replicas have had
// time to fall behind. sysbench itself cannot follow a change of the primary in Group Replication.
func (b observers) startWriters(t *testing.T, s subject, writers int) (stop func()) {
	t.Helper()
	if writers == 0 {
		return func() {}
	}
	heavy, err := env.Heavy(t.Context(), b.clients[s], "-host", s.hosts(), "-only", "update", "-clients", strconv.Itoa(writers))
	must(t, err)
	_, err = heavy.Prepare(t.Context())
	must(t, err)
	run, err := heavy.Start(t.Context())
	must(t, err)
	probe, err := env.Load(t.Context(), b.clients[s], "-host", s.hosts(), "-pause", thinkTime, "-rows-only", "-at-most", writersTime.String())
	must(t, err)
	before, err := probe.Wait(t.Context())
	must(t, err)
	return func() {
		counts, err := run.Stop(t.Context())
		t.Logf("%s, %d writers: %s; the longest write gap before the fault was %d ms", s, writers, counts, before.GapMilliseconds)
		must(t, err)
	}
}
