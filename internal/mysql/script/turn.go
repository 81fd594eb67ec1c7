// SPDX-License-Identifier: Apache-2.0

package script

import (
	"context"
	"runtime/debug"
)

// longStatement is above the length of the statements that mysqldump writes for small rows.
const longStatement = 2 << 20

// Turns lets the Runners that share it hold one long statement at a time. This process and mysqld each need several
// times its length, and share one memory limit. The zero value sets no limit.
type Turns chan struct{}

// NewTurns returns the Turns for the Runners of one server.
func NewTurns() Turns { return make(Turns, 1) }

// turn is the claim of one Runner.
type turn struct {
	of   Turns
	held bool
}

func (t *turn) take(ctx context.Context) error {
	if t.held || t.of == nil {
		return nil
	}
	select {
	case t.of <- struct{}{}:
		t.held = true
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// release first frees the copies of the statement, which the runtime would keep for minutes.
func (t *turn) release() {
	if t.held {
		debug.FreeOSMemory()
		<-t.of
		t.held = false
	}
}
