// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"context"
	"sync"
	"time"
)

const (
	// minRest and restFactor limit the load of a check: it is repeated after that time, or after that multiple of its
	// own duration.
	minRest    = 15 * time.Second
	restFactor = 10
	// pollGrace is several times the operator's longest interval between two calls.
	pollGrace = 2 * time.Minute
)

// task runs a check in the background, because with thousands of tables it takes longer than the operator can wait.
// The zero value is ready to use.
type task[R any] struct {
	mu sync.Mutex
	// key identifies the request that the other fields belong to.
	key string
	// cancel ends the current run, and is nil if there is none.
	cancel context.CancelFunc
	last   *outcome[R]
}

type outcome[R any] struct {
	result   R
	err      error
	finished time.Time
	rest     time.Duration
}

// poll returns the latest result for a request, or pending, and starts the check if it is due. A result stays valid
// while it is being renewed; otherwise the status would alternate between failed and pending. One that is no longer
// polled expires, so that a later upgrade does not pass on old evidence.
func (t *task[R]) poll(ctx context.Context, key string, pending R, check func(context.Context) (R, error)) (R, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if key != t.key {
		if t.cancel != nil {
			t.cancel()
		}
		t.key, t.cancel, t.last = key, nil, nil
	}
	if t.last != nil && time.Since(t.last.finished) > 2*t.last.rest+pollGrace {
		t.last = nil
	}
	if t.cancel == nil && (t.last == nil || time.Since(t.last.finished) >= t.last.rest) {
		ctx, t.cancel = context.WithCancel(context.WithoutCancel(ctx))
		go t.run(ctx, check)
	}
	if t.last == nil {
		return pending, nil
	}
	return t.last.result, t.last.err
}

func (t *task[R]) run(ctx context.Context, check func(context.Context) (R, error)) {
	began := time.Now()
	result, err := check(ctx)
	t.mu.Lock()
	defer t.mu.Unlock()
	if ctx.Err() != nil {
		return // another request has taken its place
	}
	t.cancel()
	t.cancel, t.last = nil, &outcome[R]{result: result, err: err, finished: time.Now(), rest: minRest}
	if err == nil {
		t.last.rest = max(minRest, restFactor*time.Since(began))
	}
}
