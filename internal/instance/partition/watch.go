// SPDX-License-Identifier: Apache-2.0

package partition

import (
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/poll"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// Watch polls the members of an open primary. The zero value is ready to use. It is not safe for concurrent use.
type Watch struct {
	epoch    int64
	checked  time.Time
	silences silences
	// polls are separate, so that a lost member does not delay the replies of the others.
	polls map[marker.Member]*poll.Async[*wire.Marker]
}

// Check is called in each pass of the manager, and does not wait. ask returns an instance's marker, or nil.
func (w *Watch) Check(tasks *sync.WaitGroup, in Input, ask func(instance string) *wire.Marker) Verdict {
	now := time.Now()
	if epoch := in.Record.Order.Epoch; epoch != w.epoch {
		*w = Watch{epoch: epoch, checked: now}
	}
	polls, reported := map[marker.Member]*poll.Async[*wire.Marker]{}, map[marker.Member]*wire.Marker{}
	for _, member := range in.Record.Order.Members {
		if member.Name == in.Self {
			continue
		}
		p := w.polls[member]
		if p == nil {
			p = &poll.Async[*wire.Marker]{}
		}
		polls[member] = p
		before := p.Last()
		if latest := p.Poll(tasks, func() *wire.Marker { return ask(member.Name) }); latest != before {
			reported[member] = *latest
		}
	}
	elapsed := now.Sub(w.checked)
	w.polls, w.checked = polls, now
	return w.silences.step(in, elapsed, reported)
}
