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
	// requests are independent, because the operator polls several in turn.
	requests map[string]*requestState[R]
}

type requestState[R any] struct {
	polled time.Time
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
	if t.requests == nil {
		t.requests = map[string]*requestState[R]{}
	}
	if t.requests[key] == nil {
		t.requests[key] = &requestState[R]{}
	}
	r := t.requests[key]
	r.polled = time.Now()
	t.dropAbandoned()
	if r.last != nil && time.Since(r.last.finished) > 2*r.last.rest+pollGrace {
		r.last = nil
	}
	if r.cancel == nil && (r.last == nil || time.Since(r.last.finished) >= r.last.rest) {
		ctx, r.cancel = context.WithCancel(context.WithoutCancel(ctx)) //nolint:gosec // run or dropAbandoned calls it
		go t.run(ctx, r, check)
	}
	if r.last == nil {
		return pending, nil
	}
	return r.last.result, r.last.err
}

// dropAbandoned cancels and forgets the requests that are no longer polled.
func (t *task[R]) dropAbandoned() {
	for key, r := range t.requests {
		if time.Since(r.polled) <= pollGrace {
			continue
		}
		if r.cancel != nil {
			r.cancel()
		}
		delete(t.requests, key)
	}
}

func (t *task[R]) run(ctx context.Context, r *requestState[R], check func(context.Context) (R, error)) {
	began := time.Now()
	result, err := check(ctx)
	t.mu.Lock()
	defer t.mu.Unlock()
	r.cancel()
	r.cancel, r.last = nil, &outcome[R]{result: result, err: err, finished: time.Now(), rest: minRest}
	if err == nil {
		r.last.rest = max(minRest, restFactor*time.Since(began))
	}
}
