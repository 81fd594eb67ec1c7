// SPDX-License-Identifier: Apache-2.0

package main

import (
	"strings"
	"testing"
	"time"
)

func swapped(from, to int64) operation { return operation{expected: from, proposed: to, found: from} }

func unanswered(from, to int64) operation {
	return operation{expected: from, proposed: to, unknown: true}
}

func observed(value int64) operation { return operation{expected: -1, proposed: -1, found: value} }

// inSequence returns a history in which no two operations overlap.
func inSequence(operations ...operation) *history {
	h := &history{}
	for n, o := range operations {
		o.called, o.returned = time.Duration(2*n), time.Duration(2*n+1)
		h.add(o)
	}
	return h
}

func TestHistoryAcceptsWhatAFailoverMayCause(t *testing.T) {
	overlapping := inSequence(observed(1), swapped(0, 1))
	overlapping.operations[0].returned = time.Second
	for name, h := range map[string]*history{
		"overlapping operations":              overlapping,
		"an unknown commit that was lost":     inSequence(unanswered(0, 1), swapped(0, 2), observed(2)),
		"an unknown commit that arrives late": inSequence(swapped(0, 1), unanswered(1, 2), observed(1), observed(2)),
		"separate registers":                  inSequence(swapped(0, 1), operation{register: 1, proposed: 2}, observed(1)),
	} {
		if err := h.check(); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestHistoryRejectsALostUpdate(t *testing.T) {
	var manyUnknown []operation
	for n := range int64(200) {
		manyUnknown = append(manyUnknown, unanswered(0, 10+n))
	}
	for name, h := range map[string]*history{
		"the last update":                 inSequence(swapped(0, 1), swapped(1, 2), observed(1)),
		"an overwritten update":           inSequence(swapped(0, 1), swapped(0, 2), observed(2)),
		"an unknown commit that was seen": inSequence(unanswered(0, 1), observed(1), observed(0)),
		"replaced by an unknown commit":   inSequence(unanswered(0, 1), swapped(0, 2), observed(1)),
		"among many unknown commits":      inSequence(append(manyUnknown, swapped(0, 1), observed(0))...),
	} {
		if err := h.check(); err == nil || !strings.Contains(err.Error(), "Illegal") {
			t.Errorf("%s: check() = %v, want an illegal history", name, err)
		}
	}
}
