// SPDX-License-Identifier: Apache-2.0

package drain

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

const (
	// Timeout bounds the closing of HAProxy's sessions. With a router, the operator allows a switchover at least twice as
	// long, so that the primary can close and the target catch up.
	Timeout = time.Second
	// pollInterval is short, because a busy pool leaves a connection idle for only a few milliseconds.
	pollInterval = time.Millisecond
)

var errUntracked = errors.New("performance_schema does not record transactions and statements")

// Drain is one drain. A nil Drain is not running.
type Drain struct {
	deadline time.Time
	ended    atomic.Bool
	move     *Move

	// The other fields belong to the drain's goroutine.

	// killed holds the closed sessions, which mysqld may still list.
	killed map[uint64]bool
	// firstAsked is when the sessions were first listed.
	firstAsked time.Time
	// fastest is the shortest time that listing the sessions has taken, or zero.
	fastest time.Duration
}

// Start starts a drain in the background. Without a router, it ends at once. It uses one connection of db at a time.
func Start(ctx context.Context, db *mysql.Server, routers *Routers, log logr.Logger) *Drain {
	began := time.Now()
	d := &Drain{deadline: began.Add(Timeout), killed: map[uint64]bool{}, move: routers.Moves.Begin(ctx, log)}
	if len(routers.current(began)) == 0 {
		d.ended.Store(true)
		return d
	}
	go func() {
		defer d.ended.Store(true)
		finished, err := d.run(ctx, db, routers)
		if err != nil {
			log.Error(err, "Failed to drain the router's sessions")
			return
		}
		log.Info("Drained the router's sessions", "closed", len(d.killed), "expired", !finished, "took", time.Since(began).String())
	}()
	return d
}

// Running reports whether the primary should stay open. It becomes false even if a query of the drain hangs.
func (d *Drain) Running() bool { return d != nil && (d.move.Running() || d.closesSessions()) }

func (d *Drain) closesSessions() bool { return !d.ended.Load() && time.Now().Before(d.deadline) }

// MovingTime returns how long the move has taken.
func (d *Drain) MovingTime() time.Duration {
	if d == nil {
		return 0
	}
	return d.move.Took()
}

// Stop ends the drain without waiting. It does not cancel a query, which would cost the pool a connection.
func (d *Drain) Stop() {
	if d != nil {
		d.ended.Store(true)
		d.move.Stop()
	}
}

// run reports whether it ended because nothing was left to wait for.
func (d *Drain) run(ctx context.Context, db *mysql.Server, routers *Routers) (finished bool, err error) {
	if tracks, err := db.TracksClients(ctx); err != nil {
		return false, err
	} else if !tracks {
		return false, errUntracked
	}
	for ; d.closesSessions(); time.Sleep(pollInterval) {
		now := time.Now()
		pods := routers.current(now)
		if !pods.hold(now) {
			continue
		}
		if finished, err = d.closeIdle(ctx, db, pods); finished || err != nil {
			break
		}
	}
	return finished, err
}

func (d *Drain) closeIdle(ctx context.Context, db *mysql.Server, pods routerPods) (finished bool, err error) {
	asked := time.Now()
	d.firstAsked = cmp.Or(d.firstAsked, asked)
	clients, err := db.Clients(ctx)
	if err != nil {
		return false, err
	}
	// The time that the query needs at best is no delay; otherwise a server with many sessions would close none.
	due, took := asked.Add(d.fastest), time.Since(asked)
	d.fastest = min(took, cmp.Or(d.fastest, took))
	idle, left := decide(clients, pods)
	for _, c := range idle {
		if !d.closesSessions() || !mayClose(c, time.Since(due), asked.Sub(d.firstAsked)) {
			left++
			continue
		}
		if err := db.KillSession(ctx, c.ID); err != nil {
			return false, err
		}
		d.killed[c.ID] = true
	}
	return left == 0, nil
}
