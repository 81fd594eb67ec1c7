// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

// driftMaxAge is how long a reverted change is worth an event. An instance reports its last one for as long as it runs,
// and every operator that starts would otherwise record it again.
const driftMaxAge = 10 * time.Minute

// recordedDrift holds the time of each instance's last reverted change that has an event, by namespace/name.
type recordedDrift struct {
	mu   sync.Mutex
	last map[string]time.Time
}

// isNew reports whether a change that was reverted at a time needs an event, and notes that it has one.
func (d *recordedDrift) isNew(instance string, at, now time.Time) bool {
	if now.Sub(at) > driftMaxAge {
		return false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.last[instance].Equal(at) {
		return false
	}
	if d.last == nil {
		d.last = map[string]time.Time{}
	}
	maps.DeleteFunc(d.last, func(_ string, old time.Time) bool { return now.Sub(old) > driftMaxAge })
	d.last[instance] = at
	return true
}

// reportDrift records an event for each manual change of variables that an instance has reverted.
func (r *Reconciler) reportDrift(_ context.Context, s *scope) kube.Outcome {
	for _, name := range s.names() {
		drift := s.observations[name].Snapshot.GetDrift()
		if drift != nil && r.drift.isNew(s.cluster.Namespace+"/"+name, time.UnixMilli(drift.GetRevertedAtMilliseconds()), s.now) {
			s.found.events = append(s.found.events, events.DriftReverted(name, drift.GetVariables()))
		}
	}
	return kube.Done()
}
