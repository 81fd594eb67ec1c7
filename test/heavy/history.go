// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"math"
	"sync"
	"time"

	"github.com/anishathalye/porcupine"
)

// operation is one compare-and-set. Registers begin at 0, no value is proposed twice, and a client expects only values
// that an acknowledged operation has found or written.
type operation struct {
	register                  int
	expected, proposed, found int64
	called, returned          time.Duration
	// unknown is true if the client got no acknowledgement.
	unknown bool
}

// result returns the register's value after the operation.
func (o operation) result() int64 {
	if o.found == o.expected {
		return o.proposed
	}
	return o.found
}

// history is the operations of all clients.
type history struct {
	mutex      sync.Mutex
	operations []operation
}

func (h *history) add(o operation) {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	h.operations = append(h.operations, o)
}

// check returns an error unless porcupine proves the history linearizable.
func (h *history) check() error {
	model := porcupine.Model{
		Init: func() any { return int64(0) },
		Step: func(state, input, _ any) (bool, any) {
			o, ok := input.(operation)
			return ok && state == o.found, o.result()
		},
	}
	for register, operations := range h.byRegister() {
		if result := porcupine.CheckOperationsTimeout(model, operations, time.Minute); result != porcupine.Ok {
			return fmt.Errorf("the linearizability check of register %d, with %d operations, has the result %s", register, len(operations), result)
		}
	}
	return nil
}

// byRegister leaves an operation of unknown outcome open, so that it may take effect at any later time. If no client
// has found its value, it had no effect on the history and is omitted; each would double the search.
func (h *history) byRegister() map[int][]porcupine.Operation {
	found := map[int64]bool{}
	for _, o := range h.operations {
		if !o.unknown {
			found[o.found] = true
		}
	}
	all := map[int][]porcupine.Operation{}
	for _, o := range h.operations {
		if o.unknown {
			if !found[o.proposed] {
				continue
			}
			o.found, o.returned = o.expected, math.MaxInt64
		}
		all[o.register] = append(all[o.register], porcupine.Operation{Input: o, Call: int64(o.called), Return: int64(o.returned)})
	}
	return all
}
