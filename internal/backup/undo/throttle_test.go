// SPDX-License-Identifier: Apache-2.0

package undo

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/task"
)

func TestThrottleWaitsForTheSlowestReplicaButNotForever(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var brake throttle
		expectDelay := func(want time.Duration) {
			t.Helper()
			began := time.Now()
			if brake.wait(t.Context()); time.Since(began) != want {
				t.Errorf("with %v, a transaction waited %s, want %s", brake.lags, time.Since(began), want)
			}
		}
		brake.set("a", maxLag)
		expectDelay(0)
		brake.set("b", time.Hour)
		expectDelay(maxDelay)
		time.AfterFunc(time.Second-time.Millisecond, func() { brake.set("b", 0) })
		expectDelay(time.Second)
	})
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
