// SPDX-License-Identifier: Apache-2.0

package metrics

import (
	"maps"
	"sync"
)

// states holds the latest state of each object, from which a collector derives all its series at once.
type states[K comparable, S any] struct {
	mu     sync.Mutex
	latest map[K]S
}

// Observe replaces the series of an object.
func (s *states[K, S]) Observe(key K, state S) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.latest == nil {
		s.latest = map[K]S{}
	}
	s.latest[key] = state
}

// Forget removes the series of an object.
func (s *states[K, S]) Forget(key K) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.latest, key)
}

func (s *states[K, S]) all() map[K]S {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.latest)
}
