// SPDX-License-Identifier: Apache-2.0

package router

import (
	"context"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/relay"
)

// move is this router's part in a planned change of an instance.
type move struct {
	id uint64
	// hold begins the second step.
	hold, stop context.CancelFunc
}

// followMove needs the mutex, and targets that reflect the peer's route. The context ends with the peer's connection.
func (s *instances) followMove(ctx context.Context, p *peer) {
	want := p.route.GetMove()
	if p.move != nil && p.move.id != want.GetId() {
		p.move.stop()
		p.move = nil
	}
	if want == nil {
		return
	}
	if s.moved = time.Now(); p.move == nil {
		p.move = s.beginMove(ctx, p, want.GetId())
	}
	if want.GetStep() >= wire.MoveStep_MOVE_STEP_HOLD {
		p.move.hold()
	}
}

// beginMove also moves the readers of the next primary. That is a part of the first step, because no writer has to wait
// for it.
func (s *instances) beginMove(ctx context.Context, p *peer, id uint64) *move {
	ctx, stop := context.WithCancel(ctx)
	preparing, hold := context.WithCancel(ctx)
	var prepared, settled sync.WaitGroup
	begin := func(step *sync.WaitGroup) (end func()) {
		step.Add(1)
		return step.Done
	}
	for _, r := range []*relay.Relay{s.writes, s.reads} {
		go r.Drain(ctx, p, relay.Stages{Prepared: begin(&prepared), Hold: preparing.Done(), Settled: begin(&settled)})
	}
	atOnce := make(chan struct{})
	close(atOnce)
	for _, next := range s.peers {
		if next.name == p.route.GetPrimary() && next.name != p.name && p.route.GetWrites() != wire.Verdict_VERDICT_DOWN {
			go s.reads.Drain(ctx, next, relay.Stages{Prepared: func() {}, Hold: atOnce, Settled: begin(&prepared)})
		}
	}
	go func() {
		prepared.Wait()
		p.report(ctx, &wire.Move{Id: id, Step: wire.MoveStep_MOVE_STEP_PREPARE})
		settled.Wait()
		p.report(ctx, &wire.Move{Id: id, Step: wire.MoveStep_MOVE_STEP_HOLD})
	}()
	return &move{id: id, hold: hold, stop: stop}
}
