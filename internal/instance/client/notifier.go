// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"sync"
)

// notifier is an unbounded, deduplicating queue of changes, in which mere progress comes last.
type notifier struct {
	out   chan Change
	wake  chan struct{}
	state *pending
}

type pending struct {
	mu sync.Mutex
	// A key can be in both lists. It is pending only if it is also in the map.
	states, progress []Key
	in               map[Key]Change
}

func newNotifier() notifier {
	return notifier{out: make(chan Change), wake: make(chan struct{}, 1), state: &pending{in: map[Key]Change{}}}
}

func (n notifier) add(change Change) {
	n.state.mu.Lock()
	switch earlier, queued := n.state.in[change.Key]; {
	case !queued && change.Progress:
		n.state.in[change.Key], n.state.progress = change, append(n.state.progress, change.Key)
	case !queued || earlier.Progress && !change.Progress:
		n.state.in[change.Key], n.state.states = change, append(n.state.states, change.Key)
	}
	n.state.mu.Unlock()
	select {
	case n.wake <- struct{}{}:
	default:
	}
}

func (n notifier) next() (Change, bool) {
	n.state.mu.Lock()
	defer n.state.mu.Unlock()
	for _, keys := range []*[]Key{&n.state.states, &n.state.progress} {
		for len(*keys) > 0 {
			change, queued := n.state.in[(*keys)[0]]
			if *keys = (*keys)[1:]; queued {
				delete(n.state.in, change.Key)
				return change, true
			}
		}
	}
	return Change{}, false
}

func (n notifier) run(ctx context.Context) {
	for {
		change, ok := n.next()
		if !ok {
			select {
			case <-ctx.Done():
				return
			case <-n.wake:
				continue
			}
		}
		select {
		case <-ctx.Done():
			return
		case n.out <- change:
		}
	}
}
