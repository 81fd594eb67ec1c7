// SPDX-License-Identifier: Apache-2.0

package poll

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// A slow query must neither block the caller nor be started a second time.
func TestPollRunsOneQueryAtATime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var a Async[int]
		var tasks sync.WaitGroup
		runs := 0
		query := func() int {
			runs++
			n := runs
			time.Sleep(3 * Interval) // on the fake clock
			return n
		}
		for range 2 {
			if got := a.Poll(&tasks, query); got != nil {
				t.Fatalf("Poll() = %d before the query finished", *got)
			}
		}
		tasks.Wait()
		for range 2 {
			if got := a.Poll(&tasks, query); got == nil || *got != 1 {
				t.Errorf("Poll() = %v, want the first result until the second query finishes", got)
			}
		}
		tasks.Wait()
		if got := a.Poll(&tasks, query); *got != 2 {
			t.Errorf("Poll() = %d, want the second result", *got)
		}
		if tasks.Wait(); runs != 3 {
			t.Errorf("the query ran %d times, want 3", runs)
		}
	})
}
