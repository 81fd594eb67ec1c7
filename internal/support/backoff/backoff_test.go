// SPDX-License-Identifier: Apache-2.0

package backoff

import (
	"math"
	"testing"
	"time"
)

func TestDelayDoublesUpToTheLimit(t *testing.T) {
	p := Policy{First: time.Second, Max: 5 * time.Second}
	var delay time.Duration
	for i, want := range []time.Duration{time.Second, 2 * time.Second, 4 * time.Second, p.Max, p.Max} {
		if delay = p.Next(delay); delay != want || p.After(i+1) != want {
			t.Errorf("after %d failures, Next() = %s and After() = %s, want %s", i+1, delay, p.After(i+1), want)
		}
	}
	if got := p.After(math.MaxInt); got != p.Max {
		t.Errorf("After(MaxInt) = %s, want %s", got, p.Max)
	}
}
