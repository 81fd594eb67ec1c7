// SPDX-License-Identifier: Apache-2.0

package online

import (
	"testing"
	"time"
)

func TestFlushLastsWhileDirtyPagesFall(t *testing.T) {
	for floor, want := range map[int64]int64{0: 3600 - defaultFlushTo/miB, 3000: 615, 3600: 15} {
		f := flush{read: make(chan struct{})}
		var second int64
		for ; second < 7200; second++ {
			now := time.Unix(1e9+second, 0)
			if f.observe(max(3600-second, floor)*miB, defaultFlushTo, now); !f.isAdvancing(now) {
				break
			}
		}
		if second != want {
			t.Errorf("dirty pages that level off at %d MiB were flushed for %d s, want %d", floor, second, want)
		}
	}
}
