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

// The operator asks a replica to open all tables, and in turn to open those that failed.
func TestTaskAnswersAlternatingRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var background task[string]
		for _, step := range [][2]string{{"all", "pending"}, {"all", "all"}, {"failed", "pending"}, {"all", "all"}, {"failed", "failed"}} {
			key, want := step[0], step[1]
			got, err := background.poll(t.Context(), key, "pending", func(context.Context) (string, error) { return key, nil })
			if synctest.Wait(); got != want || err != nil {
				t.Errorf("poll(%s) = %s, %v; want %s", key, got, err, want)
			}
		}
	})
}

func TestTaskCancelsAnAbandonedRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var background task[int]
		canceled := false
		_, _ = background.poll(t.Context(), "a", 0, func(ctx context.Context) (int, error) {
			<-ctx.Done()
			canceled = true
			return 0, ctx.Err()
		})
		time.Sleep(2 * pollGrace) // on the fake clock
		_, _ = background.poll(t.Context(), "b", 0, func(context.Context) (int, error) { return 1, nil })
		if synctest.Wait(); !canceled {
			t.Error("the first check still runs")
		}
	})
}
