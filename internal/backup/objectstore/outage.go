// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"syscall"
)

// transientError marks the error of a request that was or is being retried.
type transientError struct{ error }

func (e transientError) Unwrap() error { return e.error }

// Cause returns one of a few short texts for the error of a store, and "" for any other error.
func Cause(err error) string {
	_, transient := errors.AsType[transientError](err)
	_, refused := errors.AsType[finalError](err)
	switch {
	case errors.Is(err, ErrFull):
		return "no space left"
	case errors.Is(err, ErrConfiguration):
		return "wrong credentials or settings"
	case transient:
		return transientCause(err)
	case refused:
		return "request refused"
	}
	return ""
}

func transientCause(err error) string {
	_, unresolved := errors.AsType[*net.DNSError](err)
	network, isNetwork := errors.AsType[*net.OpError](err)
	switch {
	case unresolved:
		return "name not resolved"
	case errors.Is(err, syscall.ECONNREFUSED):
		return "connection refused"
	case errors.Is(err, errStalled), isNetwork && network.Timeout():
		return "timeout"
	case isNetwork:
		return "network error"
	}
	return "server error"
}

type retryWatchKey struct{}

// retryWatch holds the first errors of the requests that are being retried, oldest first.
type retryWatch struct {
	report func(error)

	mu      sync.Mutex
	failing []*transientError
}

// WatchRetries returns a context whose requests report their errors while they are retried. A request returns an error
// only after minutes, so without this an outage would look like a slow store. report receives the first error of the
// oldest such request, or nil when there is none.
func WatchRetries(ctx context.Context, report func(error)) context.Context {
	return context.WithValue(ctx, retryWatchKey{}, &retryWatch{report: report})
}

// reportRetry reports the first error of a request until the returned function is called.
func reportRetry(ctx context.Context, err error) (ended func()) {
	w, watched := ctx.Value(retryWatchKey{}).(*retryWatch)
	if !watched || isFinal(err) || ctx.Err() != nil {
		return func() {}
	}
	own := &transientError{err}
	w.update(func() { w.failing = append(w.failing, own) })
	return func() {
		w.update(func() { w.failing = slices.DeleteFunc(w.failing, func(e *transientError) bool { return e == own }) })
	}
}

func (w *retryWatch) update(change func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if change(); len(w.failing) == 0 {
		w.report(nil)
	} else {
		w.report(*w.failing[0])
	}
}
