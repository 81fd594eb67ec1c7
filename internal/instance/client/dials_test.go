// SPDX-License-Identifier: Apache-2.0

package client

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestDialWaitsOneTurnForAFrozenInstance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dials, start := make(dialLimit, 1), time.Now()
		dials.await(t.Context())()
		dials.await(t.Context()) // never ended
		dials.await(t.Context())()
		if waited := time.Since(start); waited != dialTurn {
			t.Errorf("the attempts waited for %s, want %s", waited, dialTurn)
		}
	})
}
