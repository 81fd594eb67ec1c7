// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/kube"
)

const (
	// maxYields is how many consecutive reconciles of a cluster may yield. Without a limit, an instance that keeps failing
	// would prevent the writes that could fix it.
	maxYields = 5
	// turnLength is when a turn ends at the latest. A reconcile that takes longer is waiting for the API server.
	turnLength = 50 * time.Millisecond
)

// rightOfWay makes the work on child objects give way to urgent clusters.
type rightOfWay struct {
	mu    sync.Mutex
	alarm chan struct{}
	turns chan struct{}
}

// next returns a channel that the next call of raise closes.
func (w *rightOfWay) next() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.alarm == nil {
		w.alarm = make(chan struct{})
	}
	return w.alarm
}

// raise tells the running reconciles that a cluster needs a worker.
func (w *rightOfWay) raise() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.alarm != nil {
		close(w.alarm)
		w.alarm = nil
	}
}

// awaitTurn limits how many reconciles compute at once, so that one CPU stays free. Goroutines have no priorities, so
// each step of a failover would otherwise wait for the time slices of all workers. ok is false after an alarm.
func (w *rightOfWay) awaitTurn(alarm <-chan struct{}) (release func(), ok bool) {
	w.mu.Lock()
	if w.turns == nil {
		w.turns = make(chan struct{}, max(1, runtime.GOMAXPROCS(0)-1))
	}
	turns := w.turns
	w.mu.Unlock()
	select {
	case turns <- struct{}{}:
	default:
		select {
		case turns <- struct{}{}:
		case <-alarm:
			return nil, false
		}
	}
	release = sync.OnceFunc(func() { <-turns })
	time.AfterFunc(turnLength, release)
	return release, true
}

// updateChildren writes the child objects of a bootstrapped cluster. It yields, and starts no further write, once any
// cluster is urgent. That cluster would otherwise wait for a free worker, or for its own reconcile.
func (r *Reconciler) updateChildren(ctx context.Context, s *scope) kube.Outcome {
	alarm := s.alarm
	if r.triage.get(client.ObjectKeyFromObject(s.cluster)).yields >= maxYields {
		alarm = nil
	}
	if !s.isUrgent() {
		release, ok := r.rightOfWay.awaitTurn(alarm)
		if !ok {
			return s.yield()
		}
		defer release()
	}
	var yielded atomic.Bool
	began := r.Clock.Now()
	out := r.runSteps(kube.WritesBeginWhile(ctx, func() bool {
		select {
		case <-alarm:
			yielded.Store(true)
			return false
		default:
			return r.Clock.Since(began) < childWriteWindow
		}
	}), s, r.children())
	if yielded.Load() {
		return s.yield()
	}
	return out
}

// yield ends the reconcile without a status, which would report the deferred writes as failures.
func (s *scope) yield() kube.Outcome {
	s.found.fastPath, s.found.yielded = true, true
	return kube.Wait(kube.SoonInterval, "")
}
