// SPDX-License-Identifier: Apache-2.0

package supervisor

import (
	"testing"
	"time"
)

func TestBackoff(t *testing.T) {
	var b Backoff
	want := []int64{100, 200, 400, 800, 1600, 3200, 6400, 12800, 25600, 30000, 30000}
	for i, w := range want {
		if got := b.After(time.Second); got.Milliseconds() != w {
			t.Errorf("wait %d is %s, want %d ms", i, got, w)
		}
	}
	// A mysqld that is killed repeatedly, but serves in between, must not build up a long restart delay.
	if got := b.After(13 * time.Second); got != backoffFirst {
		t.Errorf("after a steady run the wait is %s, want %s", got, backoffFirst)
	}
}
