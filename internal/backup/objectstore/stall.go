// SPDX-License-Identifier: Apache-2.0

package objectstore

import (
	"context"
	"errors"
	"io"
	"net/http"
	"sync/atomic"
	"time"
)

var errStalled = errors.New("the transfer stalled")

// stallGuard cancels a request that makes no progress for the timeout. A deadline for the whole request would either
// break large transfers on a slow link or detect a dead connection late.
type stallGuard struct {
	next    http.RoundTripper
	timeout time.Duration
}

func (g stallGuard) RoundTrip(request *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithCancelCause(request.Context())
	w := &watchdog{timeout: g.timeout, cancel: cancel, timer: time.AfterFunc(g.timeout, func() { cancel(errStalled) })}
	request = request.WithContext(ctx)
	if request.Body != nil && request.Body != http.NoBody {
		request.Body = requestBody{request.Body, w}
	}
	response, err := g.next.RoundTrip(request)
	w.answered.Store(true)
	w.timer.Stop()
	if err != nil {
		cancel(nil)
		return nil, err
	}
	response.Body = responseBody{response.Body, w}
	return response, nil
}

// watchdog is the timer of one request.
type watchdog struct {
	timeout  time.Duration
	timer    *time.Timer
	cancel   context.CancelCauseFunc
	answered atomic.Bool
}

// requestBody restarts the timer whenever the connection accepts more data.
type requestBody struct {
	io.ReadCloser
	watchdog *watchdog
}

func (b requestBody) Read(p []byte) (int, error) {
	if !b.watchdog.answered.Load() {
		b.watchdog.timer.Reset(b.watchdog.timeout)
	}
	return b.ReadCloser.Read(p)
}

// responseBody runs the timer only during a read, so a slow consumer does not count as a stall.
type responseBody struct {
	io.ReadCloser
	watchdog *watchdog
}

func (b responseBody) Read(p []byte) (int, error) {
	b.watchdog.timer.Reset(b.watchdog.timeout)
	defer b.watchdog.timer.Stop()
	return b.ReadCloser.Read(p)
}

func (b responseBody) Close() error {
	defer b.watchdog.cancel(nil)
	return b.ReadCloser.Close()
}
