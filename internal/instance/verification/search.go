// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// This file decides what the readings of the primary and one replica prove.

const (
	// lockRows is the most rows that are locked.
	lockRows = 16
	// hotAttempts is how often parts that keep changing are read before one of them is locked.
	hotAttempts = 8
)

// reading is what a server has read in one snapshot.
type reading struct {
	// Definition is empty if the object does not exist.
	Definition string `json:"definition,omitempty"`
	// Outline is compared instead if Coarse is true, which means that a replica runs the series before the primary's.
	Outline string `json:"outline,omitempty"`
	Coarse  bool   `json:"coarse,omitempty"`
	// Key is empty unless it has rows to compare. Sums are missing unless it is the Key of the request.
	Key  string            `json:"key,omitempty"`
	Sums []tables.Checksum `json:"sums,omitempty"`
	// First is the first key of a span that is open at its beginning.
	First tables.Bound `json:"first,omitempty"`
	// Executed was read after the snapshot. Exact is true if the snapshot has exactly the transactions of the request.
	Executed string `json:"executed"`
	Exact    bool   `json:"exact,omitempty"`
	// Waited is the time in nanoseconds until the server had those transactions.
	Waited int64 `json:"waited,omitempty"`
}

func (out *reading) rows() (n int64) {
	for _, sum := range out.Sums {
		n += sum.Rows
	}
	return n
}

// part is a span, or a bucket of a table without a key, that has not been equal yet.
type part struct {
	span   tables.Span
	bucket int
	// own and theirs are the last sums of the primary and the replica. steady is true if both were the same before.
	own, theirs tables.Checksum
	steady      bool
}

// search is what remains of a step for one replica. What has been equal once is settled.
type search struct {
	definition, keyless bool
	parts               []part
	attempts            int
}

func newSearch(r request) *search {
	s := &search{definition: true, keyless: r.Key != "" && len(r.Spans) == 0}
	for _, span := range r.Spans {
		s.parts = append(s.parts, part{span: span})
	}
	for bucket := 0; s.keyless && bucket < tables.Buckets; bucket++ {
		s.parts = append(s.parts, part{bucket: bucket})
	}
	return s
}

func (s *search) spans() (spans []tables.Span) {
	for i := 0; i < len(s.parts) && !s.keyless; i++ {
		spans = append(spans, s.parts[i].span)
	}
	return spans
}

// lock is what the primary keeps from changing until both servers have opened their snapshots.
type lock int

const (
	noLock lock = iota
	definitionLock
	tableLock
	// spanLock covers the first part.
	spanLock
)

func (l lock) covers(part int) bool { return l == tableLock || l == spanLock && part == 0 }

// absorb returns unsettled while something remains. held is the lock that has lasted until both snapshots were open.
func (s *search) absorb(own, theirs reading, held lock) kind {
	s.attempts++
	exact := own.Exact && theirs.Exact
	if sameDefinition(own, theirs) {
		s.definition = false
	} else if exact || held == definitionLock {
		return definitionKind(own, theirs)
	}
	if len(own.Sums) == len(theirs.Sums) {
		if found := s.absorbSums(own.Sums, theirs.Sums, func(i int) bool { return exact || held.covers(i) }); found != equal {
			return found
		}
	}
	if s.definition || len(s.parts) > 0 {
		return unsettled
	}
	return equal
}

func sameDefinition(own, theirs reading) bool {
	if theirs.Coarse {
		return own.Outline == theirs.Outline
	}
	return own.Definition == theirs.Definition
}

func definitionKind(own, theirs reading) kind {
	switch {
	case theirs.Definition == "":
		return objectMissing
	case own.Definition == "":
		return objectExtra
	}
	return definedDiffer
}

func (s *search) absorbSums(own, theirs []tables.Checksum, certain func(part int) bool) kind {
	var left []part
	for i, p := range s.parts {
		at := i
		if s.keyless {
			at = p.bucket
		}
		switch a, b := own[at], theirs[at]; {
		case a == b:
		case !certain(i):
			p.own, p.theirs, p.steady = a, b, p.own == a && p.theirs == b
			left = append(left, p)
		case a.SameValues(b):
			return generatedDiffer
		default:
			return rowsDiffer
		}
	}
	s.parts = left
	return equal
}

// closeFirst replaces a span that is open at its beginning, because it would never be equal while rows are appended.
// The new ones begin with the first row of each server.
func (s *search) closeFirst(own, theirs reading) {
	if s.keyless || len(s.parts) == 0 || s.parts[0].span.From != nil || len(own.Sums) != len(theirs.Sums) {
		return
	}
	open := s.parts[0]
	s.parts = s.parts[1:]
	for _, from := range slices.CompactFunc([]tables.Bound{own.First, theirs.First}, func(a, b tables.Bound) bool {
		return slices.EqualFunc(a, b, slices.Equal)
	}) {
		if open.span.From = from; from != nil {
			s.parts = append(s.parts, open)
		}
	}
}

// chooseLock returns the lock for the next attempt, and moves the part that it covers to the front. A part whose sums
// stay the same very likely differs. One that keeps changing is likely to be equal at some attempt, and is locked only
// after several.
func (s *search) chooseLock() lock {
	tired := s.attempts >= hotAttempts && s.attempts%2 == 0
	if s.definition {
		return map[bool]lock{true: definitionLock}[s.attempts > 1]
	}
	candidates := s.parts[s.attempts/2%max(len(s.parts), 1):] // each gets its turn
	if s.keyless {
		candidates = s.parts
	}
	at := slices.IndexFunc(candidates, func(p part) bool {
		return (p.steady || tired) && (s.keyless || p.own.Rows <= lockRows)
	})
	switch {
	case at < 0:
		return noLock
	case s.keyless:
		return tableLock
	}
	s.parts[0], candidates[at] = candidates[at], s.parts[0]
	return spanLock
}
