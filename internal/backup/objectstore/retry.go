// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

// limits are the sizes and timeouts of an object store. Tests reduce them.
type limits struct {
	// singlePut is the size of the largest object that is sent in one request. Larger ones are split into parts.
	singlePut, part int64
	// retryFor is how long a request is retried after its first failure.
	retryFor, firstDelay, maxDelay time.Duration
	// stall is how long a request may make no progress.
	stall time.Duration
	// drain bounds the wait for the parts in flight of a failed upload, and abort its cleanup. Together they are
	// shorter than a pod's default termination grace period.
	drain, abort time.Duration
}

func defaultLimits() limits {
	return limits{
		singlePut: 64 << 20, part: 32 << 20,
		retryFor: 2 * time.Minute, firstDelay: 200 * time.Millisecond, maxDelay: 10 * time.Second,
		stall: 30 * time.Second, drain: 5 * time.Second, abort: 20 * time.Second,
	}
}

// minAttempts is how often a request is tried even if limits.retryFor has passed. On a slow link, one attempt to upload
// an object can make progress for longer than that before its connection breaks.
const minAttempts = 5

type finalError struct{ error }

func (e finalError) Unwrap() error { return e.error }

// final marks an error that is not retried.
func final(err error) error { return finalError{err} }

func isFinal(err error) bool {
	_, marked := errors.AsType[finalError](err)
	return marked || errors.Is(err, ErrConfiguration) || errors.Is(err, ErrNotFound)
}

// retry runs attempt until it succeeds or fails with a final error, with exponential backoff and jitter. The time limit
// starts at the first failure and does not interrupt an attempt, so a slow transfer that makes progress can finish.
func (l limits) retry(ctx context.Context, attempt func() error) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	err := attempt()
	if err == nil {
		return nil
	}
	defer reportRetry(ctx, err)()
	budget, cancel := context.WithTimeout(ctx, l.retryFor)
	defer cancel()
	delays := backoff.Policy{First: l.firstDelay, Max: l.maxDelay}
	for delay, attempts := delays.First, 1; err != nil && !isFinal(err); delay, attempts = delays.Next(delay), attempts+1 {
		pause, stop := context.WithTimeout(ctx, delay/2+rand.N(delay/2)) //nolint:gosec // jitter
		<-pause.Done()
		stop()
		switch {
		case ctx.Err() != nil:
			return interrupted(ctx.Err(), err)
		case budget.Err() != nil && attempts >= minAttempts:
			return fmt.Errorf("still failing after %s of retries; check the endpoint and the network: %w", l.retryFor, transientError{err})
		}
		err = attempt()
	}
	return err
}

func interrupted(cause, last error) error {
	if errors.Is(last, cause) {
		return last
	}
	return fmt.Errorf("%w; last error: %w", cause, last)
}
