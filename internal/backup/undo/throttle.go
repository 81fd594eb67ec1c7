// SPDX-License-Identifier: Apache-2.0

package undo

import (
	"context"
	"database/sql"
	"strconv"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const (
	// maxLag is how much lag the copy may add to a replica before it pauses.
	maxLag = 2 * time.Second
	// farBehind is the lag at which a replica is a poor candidate for a failover, because it must apply its backlog first.
	farBehind = 10 * time.Second
	// maxDelay is the longest delay of one transaction. Without it, lag that clients cause could stop the copy forever.
	maxDelay = 10 * time.Second
	// trial is how long a replica must fail to profit from a pause before its lag is attributed to something else.
	trial = 5 * time.Second
)

// lagSample is the state of a running applier.
type lagSample struct {
	at       time.Time
	lag      time.Duration
	position string
}

// reached returns when the primary wrote what the replica is applying.
func (s lagSample) reached() time.Time { return s.at.Add(-s.lag) }

// replicaLag separates the lag that the copy causes from the rest.
type replicaLag struct {
	lagSample
	unrelated time.Duration
	// began is the time of the first sample, moved that of the last new position, and paused that at which the copy
	// began to yield to this replica.
	began, moved, paused time.Time
	// earlier is the sample at the beginning of the current trial.
	earlier lagSample
}

// slowedByCopy is false for a replica that would be far behind anyway.
func (r replicaLag) slowedByCopy() bool {
	return r.lag > r.unrelated+maxLag && r.unrelated <= farBehind
}

func (r replicaLag) with(s lagSample) replicaLag {
	if r.began.IsZero() {
		r.began = s.at
	}
	if s.position != r.position || s.lag == 0 {
		r.moved = s.at
	}
	if !r.slowedByCopy() {
		r.paused, r.earlier = s.at, s
	}
	r.lagSample, r.unrelated = s, min(r.unrelated, s.lag)
	// The copy's transactions are small, so one that takes a whole trial is a client's.
	if s.reached().Before(r.began) || s.at.Sub(r.moved) >= trial {
		r.unrelated = s.lag
	}
	if s.at.Sub(r.earlier.at) >= trial {
		// Until the replica has applied the rows from before the pause, even a growing lag can be the copy's.
		if r.earlier.reached().After(r.paused) && s.lag >= r.earlier.lag {
			r.unrelated = s.lag
		}
		r.earlier = s
	}
	return r
}

// throttle delays transactions while they make a replica lag, or while every replica is far behind. Its zero value is
// ready.
type throttle struct {
	mu       sync.Mutex
	replicas map[string]replicaLag
}

// set forgets a replica without a sample.
func (t *throttle) set(replica string, s *lagSample) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.replicas == nil {
		t.replicas = map[string]replicaLag{}
	}
	if s == nil {
		delete(t.replicas, replica)
		return
	}
	t.replicas[replica] = t.replicas[replica].with(*s)
}

func (t *throttle) lagging() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	noCandidate := len(t.replicas) > 0
	for _, r := range t.replicas {
		if r.slowedByCopy() {
			return true
		}
		noCandidate = noCandidate && r.lag > farBehind
	}
	return noCandidate
}

func (t *throttle) wait(ctx context.Context) {
	const step = 100 * time.Millisecond
	for waited := time.Duration(0); waited < maxDelay && t.lagging(); waited += step {
		if !backoff.Sleep(ctx, step) {
			return
		}
	}
}

// follow records the lag of a replica until the context ends.
func (t *throttle) follow(ctx context.Context, replica string, db *sql.DB) {
	for more := true; more; more = backoff.Sleep(ctx, lagInterval) {
		t.set(replica, lagOf(ctx, db))
	}
}

// lagOf returns nil for a replica that is unreachable or whose applier is stopped, for example by a backup. A pause
// would not help it.
func lagOf(ctx context.Context, db *sql.DB) *lagSample {
	ctx, cancel := context.WithTimeout(ctx, lagTimeout)
	defer cancel()
	rows, err := resultset.Named(ctx, db, "SHOW REPLICA STATUS")
	if err != nil || len(rows) == 0 {
		return nil
	}
	seconds, err := strconv.Atoi(rows[0]["Seconds_Behind_Source"])
	if err != nil { // NULL means that replication is stopped
		return nil
	}
	position := rows[0]["Relay_Source_Log_File"] + ":" + rows[0]["Exec_Source_Log_Pos"]
	return &lagSample{at: time.Now(), lag: time.Duration(seconds) * time.Second, position: position}
}
