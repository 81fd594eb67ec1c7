// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"sync"
)

// notifier is an unbounded, deduplicating queue of changes.
type notifier struct {
	out   chan Change
	wake  chan struct{}
	state *pending
}

type pending struct {
	mu   sync.Mutex
	keys []Key
	in   map[Key]Change
}

func newNotifier() notifier {
	return notifier{out: make(chan Change), wake: make(chan struct{}, 1), state: &pending{in: map[Key]Change{}}}
}

func (n notifier) add(change Change) {
	n.state.mu.Lock()
	if earlier, queued := n.state.in[change.Key]; queued {
		change.Progress = change.Progress && earlier.Progress
	} else {
		n.state.keys = append(n.state.keys, change.Key)
	}
	n.state.in[change.Key] = change
	n.state.mu.Unlock()
	select {
	case n.wake <- struct{}{}:
	default:
	}
}

func (n notifier) next() (Change, bool) {
	n.state.mu.Lock()
	defer n.state.mu.Unlock()
	if len(n.state.keys) == 0 {
		return Change{}, false
	}
	change := n.state.in[n.state.keys[0]]
	n.state.keys = n.state.keys[1:]
	delete(n.state.in, change.Key)
	return change, true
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
