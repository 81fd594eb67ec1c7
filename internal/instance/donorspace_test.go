// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"slices"
	"testing"
	"time"
)

func TestCopyReachesThePrimaryAfterEveryReplicaHasRunOutOfSpace(t *testing.T) {
	for _, held := range []time.Duration{time.Second, 20 * time.Minute, 5 * time.Hour} {
		var now time.Duration
		avoidedUntil := make([]time.Duration, 16)
		for i := range avoidedUntil {
			now += held
			avoidedUntil[i] = now + donorCooldown(held)
		}
		if caughtUp := now + held; slices.Min(avoidedUntil) <= caughtUp {
			t.Errorf("with copies of %s, the first donor is used again at %s, before %s", held, slices.Min(avoidedUntil), caughtUp)
		}
	}
}
