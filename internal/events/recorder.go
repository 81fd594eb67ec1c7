// SPDX-License-Identifier: Apache-2.0

package events

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/clock"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
)

const (
	// quiet is how long the same event of the same cluster is said a few times at most. Said once only, an instance that failed soon after the first start
	// had left the in-sync set for good, as far as anybody could read.
	rateWindow   = 5 * time.Minute
	maxPerWindow = 3
	// moment is for how long it is not said again: a cache may be behind, and make the same change look new.
	minInterval = 5 * time.Second
	// remembered bounds the memory of what was said: 1,000 clusters with four events each.
	maxTracked = 4096
	// maxNote is the longest note the API server takes (events.k8s.io/v1).
	maxNote = 1024
)

// Recorder publishes events, each at most a few times in a while.
type Recorder struct {
	sink  events.EventRecorder
	clock clock.PassiveClock

	mu      sync.Mutex
	history map[key]history
}

// said is how often the same was said since first.
type history struct {
	first, last time.Time
	times       int
}

// key is what makes two events the same.
type key struct {
	cluster types.UID
	event   Event
}

// NewRecorder returns a recorder that publishes through sink.
func NewRecorder(sink events.EventRecorder, c clock.PassiveClock) *Recorder {
	return &Recorder{sink: sink, clock: c, history: map[key]history{}}
}

// Publish publishes the events of one cluster that were not published lately.
func (r *Recorder) Publish(cluster *mysqlv1.MySQLCluster, list []Event) {
	for _, e := range list {
		if r.allow(key{cluster.UID, e}) {
			r.sink.Eventf(cluster, nil, e.Type, string(e.Reason), e.Action, "%s", kube.Truncate(e.Note, maxNote))
		}
	}
}

func (r *Recorder) allow(k key) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.clock.Now()
	before := r.history[k]
	if now.Sub(before.first) >= rateWindow {
		before = history{first: now}
	}
	if before.times == maxPerWindow || before.times > 0 && now.Sub(before.last) < minInterval {
		return false
	}
	if len(r.history) >= maxTracked {
		r.forget(now)
	}
	r.history[k] = history{before.first, now, before.times + 1}
	return true
}

// forget drops what is older than quiet, or everything: saying something twice is better than growing for ever.
func (r *Recorder) forget(now time.Time) {
	for k, before := range r.history {
		if now.Sub(before.first) >= rateWindow {
			delete(r.history, k)
		}
	}
	if len(r.history) >= maxTracked {
		clear(r.history)
	}
}
