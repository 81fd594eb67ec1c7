// SPDX-License-Identifier: Apache-2.0

package poll

import (
	"sync"
	"time"
)

// Interval is the minimum time between the starts of two runs of a query.
const Interval = time.Second

// Async runs one query at a time in the background and caches the latest result. The zero value is ready to use. It is
// not safe for concurrent use.
type Async[T any] struct {
	started time.Time
	result  chan T // nil while no query is running
	last    *T
}

// Poll returns the latest result, or nil if there is none yet. It starts the query again if none is running and
// Interval has passed since the last start.
func (a *Async[T]) Poll(tasks *sync.WaitGroup, query func() T) (latest *T) {
	select {
	case r := <-a.result:
		a.last, a.result = &r, nil
	default:
	}
	if a.result == nil && time.Since(a.started) >= Interval {
		result := make(chan T, 1) // buffered, because Poll may never be called again
		a.started, a.result = time.Now(), result
		tasks.Go(func() { result <- query() })
	}
	return a.last
}

// Last returns the result that Poll last returned.
func (a *Async[T]) Last() *T { return a.last }

// Started returns when the query was last started, or the zero time if it never was.
func (a *Async[T]) Started() time.Time { return a.started }
