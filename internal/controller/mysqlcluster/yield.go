// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"sync"
	"sync/atomic"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/lanes"
)

// maxYields is how many consecutive reconciles of a cluster may yield. Without a limit, an instance that keeps failing
// would prevent the writes that could fix it.
const maxYields = 5

// rightOfWay makes the work on child objects give way to urgent clusters.
type rightOfWay struct {
	mu       sync.Mutex
	alarm    chan struct{}
	throttle lanes.Throttle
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

// raise tells the running reconciles that a cluster is urgent.
func (w *rightOfWay) raise() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.alarm != nil {
		close(w.alarm)
		w.alarm = nil
	}
}

// updateChildren writes the child objects of a bootstrapped cluster. It yields, and starts no further write, once any
// cluster is urgent. That cluster would otherwise wait for the API server, or for its own reconcile.
func (r *Reconciler) updateChildren(ctx context.Context, s *scope) kube.Outcome {
	alarm := s.alarm
	if r.triage.get(client.ObjectKeyFromObject(s.cluster)).yields >= maxYields {
		alarm = nil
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
