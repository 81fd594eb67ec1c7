// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"errors"
	"net/http"
	"sync/atomic"
)

// Requests counts the API requests made under one context.
type Requests struct{ reads, writes atomic.Int64 }

// Reads returns the number of read requests.
func (r *Requests) Reads() int64 { return r.reads.Load() }

// Writes returns the number of write requests, including failed ones.
func (r *Requests) Writes() int64 { return r.writes.Load() }

type requestsKey struct{}

// WithRequests returns a context under which API requests are counted, and the count.
func WithRequests(ctx context.Context) (context.Context, *Requests) {
	count := &Requests{}
	return context.WithValue(ctx, requestsKey{}, count), count
}

// CountRequests wraps a client transport so that each request is counted in its context's Requests. The cache's watches
// have no such context and are not counted.
func CountRequests(next http.RoundTripper) http.RoundTripper {
	return roundTripper(func(request *http.Request) (*http.Response, error) {
		if count, ok := request.Context().Value(requestsKey{}).(*Requests); ok {
			if request.Method == http.MethodGet {
				count.reads.Add(1)
			} else {
				count.writes.Add(1)
			}
		}
		return next.RoundTrip(request)
	})
}

// ErrDeferred is returned for a write that may no longer start (see WritesBeginWhile).
var ErrDeferred = errors.New("deferred because earlier writes took too long")

type mayBeginKey struct{}

// WritesBeginWhile returns a context in which a write starts only while may returns true. A write in progress is not
// canceled.
func WritesBeginWhile(ctx context.Context, may func() bool) context.Context {
	return context.WithValue(ctx, mayBeginKey{}, may)
}

// DeferWrites wraps a client transport so that it enforces WritesBeginWhile.
func DeferWrites(next http.RoundTripper) http.RoundTripper {
	return roundTripper(func(request *http.Request) (*http.Response, error) {
		may, bounded := request.Context().Value(mayBeginKey{}).(func() bool)
		if bounded && request.Method != http.MethodGet && !may() {
			return nil, ErrDeferred
		}
		return next.RoundTrip(request)
	})
}

type roundTripper func(*http.Request) (*http.Response, error)

// RoundTrip sends the request.
func (f roundTripper) RoundTrip(request *http.Request) (*http.Response, error) { return f(request) }
