// SPDX-License-Identifier: Apache-2.0

package consumers

import (
	"context"
	"maps"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/positions"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/relay"
)

// follow does the work of the instance's role.
func (s *service) follow(ctx context.Context, env component.Env, r *relay.Relay) {
	defer s.recoverPanic()
	for ctx.Err() == nil {
		switch latest, changed := env.Latest(); {
		case isOpen(latest):
			s.serve(ctx, env, r, latest)
		case primaryOf(latest) != "":
			s.while(ctx, env, func(now *wire.Snapshot) bool { return primaryOf(now) == primaryOf(latest) },
				func(ctx context.Context) { s.offer(ctx, env, latest.GetInstance(), primaryOf(latest)) })
		default:
			select {
			case <-ctx.Done():
			case <-changed:
			}
		}
	}
}

func isOpen(s *wire.Snapshot) bool {
	return isPrimary(s) && s.GetReady() && s.GetState() == wire.State_STATE_RUNNING && !s.GetServer().GetOfflineMode()
}

// serve admits sessions while the instance is the open primary, and closes them when it loses the role.
func (s *service) serve(ctx context.Context, env component.Env, r *relay.Relay, opened *wire.Snapshot) {
	book := positions.Load(s.Paths)
	p := &primary{
		service: s, latest: env.Latest, startID: opened.GetServer().GetStartId(), epoch: opened.GetMarker().GetEpoch(), opened: time.Now(),
		tracker: tracker{book: positions.Book{}, wasLoaded: book != nil, dumps: map[*progress]bool{}, began: make(chan struct{}, 1)},
	}
	maps.Copy(p.tracker.book, book)
	s.while(ctx, env, func(now *wire.Snapshot) bool {
		switch {
		case p.hasEnded(now):
			r.SetTargets()
			r.Disconnect(p)
			return false
		case now.GetReady():
			r.SetTargets(p)
		default:
			r.SetTargets()
		}
		return true
	}, func(ctx context.Context) { p.keepRecords(ctx, env) })
}

// while runs work until a snapshot fails a condition, and waits for it.
func (s *service) while(ctx context.Context, env component.Env, holds func(*wire.Snapshot) bool, work func(context.Context)) {
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer s.recoverPanic()
		work(ctx)
	}()
	for latest, changed := env.Latest(); ctx.Err() == nil && holds(latest); latest, changed = env.Latest() {
		select {
		case <-ctx.Done():
		case <-changed:
		}
	}
	cancel()
	<-done
}
