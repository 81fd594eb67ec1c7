// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"slices"
	"strings"
)

// tries is how many seeds a smaller scenario is played with before it counts as passing. Removing a fault changes the
// timing of everything after it.
const tries = 20

// Minimise returns the result of a minimal scenario that fails in the same way.
func Minimise(r Result, o Options) Result {
	o.Trace = false
	for smaller := true; smaller; {
		smaller = false
		for _, s := range smallerThan(r.Scenario) {
			if found, same := reproduce(s, r, o); same {
				r, smaller = found, true
				break
			}
		}
	}
	o.Trace = true
	return Play(r.Scenario, o)
}

// smallerThan returns each scenario that has one element fewer.
func smallerThan(s Scenario) []Scenario {
	var out []Scenario
	for n := range s.Faults {
		less := s
		less.Faults = slices.Delete(slices.Clone(s.Faults), n, n+1)
		out = append(out, less)
	}
	if s.Operators > 1 {
		less := s
		less.Operators--
		out = append(out, less)
	}
	if len(s.Clients) > 0 {
		less := s
		less.Clients = s.Clients[1:]
		out = append(out, less)
	}
	if s.Fresh {
		less := s
		less.Fresh = false
		out = append(out, less)
	}
	return out
}

// reproduce plays a scenario with successive seeds until it fails in the same way as r.
func reproduce(s Scenario, r Result, o Options) (found Result, same bool) {
	for range tries {
		if found = Play(s, o); found.Err != nil && symptom(found.Err) == symptom(r.Err) {
			return found, true
		}
		s.Seed++
	}
	return found, false
}

// symptom returns the prefix of an error, which names the violated invariant.
func symptom(err error) string {
	text, _, _ := strings.Cut(err.Error(), ":")
	return text
}
