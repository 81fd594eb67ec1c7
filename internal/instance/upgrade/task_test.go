// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestTaskServesOnlyRecentResultsOfTheSameRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const pending = 0
		var background task[int]
		runs := 0
		for _, step := range []struct {
			what  string
			after time.Duration
			key   string
			want  int
		}{
			{"the first call", 0, "a", pending},
			{"the result", time.Second, "a", 1},
			{"while it is renewed", minRest, "a", 1},
			{"the renewed result", time.Second, "a", 2},
			{"an hour later", time.Hour, "a", pending},
			{"another request", time.Second, "b", pending},
			{"its result", time.Second, "b", 4},
		} {
			time.Sleep(step.after) // on the fake clock
			got, err := background.poll(t.Context(), step.key, pending, func(context.Context) (int, error) { runs++; return runs, nil })
			if synctest.Wait(); got != step.want || err != nil {
				t.Errorf("%s: poll() = %d, %v; want %d", step.what, got, err, step.want)
			}
		}
	})
}
