// SPDX-License-Identifier: Apache-2.0

package undo

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/task"
)

func TestThrottleWaitsForTheLastCandidateButNotForever(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var brake throttle
		expectDelay := func(want time.Duration) {
			t.Helper()
			began := time.Now()
			if brake.wait(t.Context()); time.Since(began) != want {
				t.Errorf("with %v, a transaction waited %s, want %s", brake.replicas, time.Since(began), want)
			}
		}
		brake.set("a", &lagSample{at: time.Now(), lag: farBehind})
		expectDelay(0)
		brake.set("a", &lagSample{at: time.Now(), lag: time.Hour})
		expectDelay(maxDelay)
		time.AfterFunc(time.Second-time.Millisecond, func() { brake.set("b", &lagSample{at: time.Now()}) })
		expectDelay(time.Second)
	})
}

// simulateCopy runs a copy beside a healthy replica and a second one. For each tick, that one needs clients ticks to
// apply the clients' writes, and rows ticks for the copy's. It returns the share of the time in which the copy ran.
func simulateCopy(backlog int, clients, rows float64) (share float64, highest time.Duration) {
	const ticks, tick = 6000, 100 * time.Millisecond
	var brake throttle
	queue, applied, now := slices.Repeat([]float64{clients}, backlog), 0, time.Now()
	for range ticks {
		now = now.Add(tick)
		lag := (time.Duration(len(queue)) * tick).Truncate(time.Second)
		highest = max(highest, lag)
		brake.set("healthy", &lagSample{at: now})
		brake.set("other", &lagSample{at: now, lag: lag, position: strconv.Itoa(applied)})
		if queue = append(queue, clients); !brake.lagging() {
			queue[len(queue)-1] += rows
			share += 1.0 / ticks
		}
		for left := 1.0; left > 0 && len(queue) > 0; {
			if queue[0], left = queue[0]-left, left-queue[0]; queue[0] <= 0 {
				queue, applied = queue[1:], applied+1
			}
		}
	}
	return share, highest
}

func TestThrottleYieldsOnlyToLagThatTheCopyCauses(t *testing.T) {
	for name, c := range map[string]struct {
		backlog                 int
		clients, rows, minShare float64
		maxLag                  time.Duration
	}{
		"a steady lag":              {30, 1, 0, 0.99, 3 * time.Second},
		"an old backlog":            {3000, 0.5, 0.2, 0.99, time.Hour},
		"a long statement":          {0, 1e6, 0.2, 0.95, time.Hour},
		"an overloaded replica":     {0, 1.5, 0.2, 0.9, time.Hour},
		"the copy is too fast":      {0, 0.3, 2, 0.3, farBehind},
		"the copy is much too fast": {0, 0.3, 10, 0.06, time.Minute},
	} {
		if share, lag := simulateCopy(c.backlog, c.clients, c.rows); share < c.minShare || lag > c.maxLag {
			t.Errorf("%s: the copy ran for %.2f of the time, and the lag reached %s; want %+v", name, share, lag, c)
		}
	}
}

func TestLargeResultFitsIntoATerminationMessage(t *testing.T) {
	l := &load{selection: &selection{}}
	var pending []definition
	for range 500 {
		pending, l.warnings = append(pending, definition{statement: "DO 1 <> 2"}), append(l.warnings, "<warning>")
	}
	long := strings.Repeat("x", 5000)
	text := task.Status{Tables: new(l.result(pending)), Restore: &task.RestoreResult{GTIDSet: long, Warning: long}}.TerminationMessage()
	status, _ := task.ParseStatus(text)
	if len(text) > 4096 || !status.Tables.Truncated || !strings.HasSuffix(status.Tables.PendingSQL, " more statements are in the log of the Job.\n") {
		t.Errorf("the message has %d bytes: %s", len(text), text)
	}
}
