// SPDX-License-Identifier: Apache-2.0

package lanes

import (
	"sync"
	"time"

	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// Urgent is the lowest priority of the urgent lane.
const Urgent = 100

// Lane holds the requests of one kind.
type Lane = priorityqueue.PriorityQueue[reconcile.Request]

// Options describes a Queue.
type Options struct {
	// Routine and Urgent must share their rate limiter.
	Routine, Urgent Lane
	// Workers is the number of requests of each lane that are processed at once. The controller needs twice as many.
	Workers int
	// Priority returns the lowest priority that a request gets, or 0 for any.
	Priority func(reconcile.Request) int
	// Throttle applies to the routine lane while it has more requests than workers.
	Throttle *Throttle
}

// Queue merges two lanes. Like a single queue, it never hands out a request that is being processed.
type Queue struct {
	Lane // the routine one

	options Options
	ready   chan item
	stopped chan struct{}
	stop    sync.Once
	// active maps each request that is being processed to a channel that Done closes.
	active sync.Map
}

type item struct {
	request  reconcile.Request
	priority int
}

// New returns a queue that runs until ShutDown is called.
func New(options Options) *Queue {
	q := &Queue{Lane: options.Routine, options: options, ready: make(chan item), stopped: make(chan struct{})}
	for range options.Workers {
		go q.serve(options.Urgent, func() {})
		go q.serve(options.Routine, q.awaitThrottle)
	}
	return q
}

// serve hands out the requests of a lane, one at a time.
func (q *Queue) serve(lane Lane, before func()) {
	for {
		before()
		request, priority, shutdown := lane.GetWithPriority()
		if shutdown {
			return
		}
		done := make(chan struct{})
		if !q.claim(request, done) {
			return
		}
		select {
		case q.ready <- item{request, priority}:
		case <-q.stopped:
		}
		q.await(done)
		lane.Done(request)
	}
}

// claim waits until the other lane has finished with the request. It returns false after a shutdown.
func (q *Queue) claim(request reconcile.Request, done chan struct{}) bool {
	for {
		value, taken := q.active.LoadOrStore(request, done)
		if other, _ := value.(chan struct{}); !taken || !q.await(other) {
			return !taken
		}
	}
}

func (q *Queue) await(done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	case <-q.stopped:
		return false
	}
}

func (q *Queue) awaitThrottle() {
	for q.Len() > q.options.Workers && !q.options.Throttle.allow(time.Now()) {
		select {
		case <-time.After(throttledInterval):
		case <-q.stopped:
			return
		}
	}
}

// Add adds a request with the default priority.
func (q *Queue) Add(request reconcile.Request) { q.AddWithOpts(priorityqueue.AddOpts{}, request) }

// AddWithOpts adds each request to its lane.
func (q *Queue) AddWithOpts(o priorityqueue.AddOpts, requests ...reconcile.Request) {
	for _, request := range requests {
		lane, o := q.options.Routine, o
		if lowest := q.options.Priority(request); lowest > max(0, ptr.Deref(o.Priority, 0)) {
			o.Priority = &lowest
		}
		if ptr.Deref(o.Priority, 0) >= Urgent {
			lane = q.options.Urgent
		}
		lane.AddWithOpts(o, request)
	}
}

// Get waits for a request of either lane.
func (q *Queue) Get() (request reconcile.Request, shutdown bool) {
	request, _, shutdown = q.GetWithPriority()
	return request, shutdown
}

// GetWithPriority waits for a request of either lane.
func (q *Queue) GetWithPriority() (request reconcile.Request, priority int, shutdown bool) {
	select {
	case next := <-q.ready:
		return next.request, next.priority, false
	case <-q.stopped:
		return reconcile.Request{}, 0, true
	}
}

// Done ends the processing of a request.
func (q *Queue) Done(request reconcile.Request) {
	value, _ := q.active.LoadAndDelete(request)
	if done, ok := value.(chan struct{}); ok {
		close(done)
	}
}

// ShutDown stops both lanes.
func (q *Queue) ShutDown() {
	q.stop.Do(func() {
		close(q.stopped)
		q.options.Routine.ShutDown()
		q.options.Urgent.ShutDown()
	})
}
