// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"context"
	"errors"
	"io"
	"sync"
	"sync/atomic"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
)

// MakeRoom tries to free space for an object of a size, and reports whether to write it again. stored is the sum of the
// objects that have been written.
type MakeRoom func(ctx context.Context, stored, size int64) bool

// WhenFull returns a repository that repeats a write to a full store for as long as makeRoom returns true. The calls
// of makeRoom do not overlap with each other or with a write, and must not write to the returned repository.
func (r *Repository) WhenFull(makeRoom MakeRoom) *Repository {
	changed := *r
	changed.store = &fullStore{Store: r.store, makeRoom: makeRoom}
	return &changed
}

// withoutMakingRoom undoes WhenFull.
func (r *Repository) withoutMakingRoom() *Repository {
	changed := *r
	if full, ok := r.store.(*fullStore); ok {
		changed.store = full.Store
	}
	return &changed
}

// countStored tells makeRoom about bytes that were written without making room.
func (r *Repository) countStored(size int64) {
	if full, ok := r.store.(*fullStore); ok {
		full.stored.Add(size)
	}
}

type fullStore struct {
	objectstore.Store

	// mu keeps unfinished writes from taking space that makeRoom would count as neither stored nor free.
	mu       sync.RWMutex
	stored   atomic.Int64
	makeRoom MakeRoom
}

func (s *fullStore) Put(ctx context.Context, key string, content io.ReaderAt, size int64) error {
	s.mu.RLock()
	err := s.put(ctx, key, content, size)
	s.mu.RUnlock()
	if !errors.Is(err, objectstore.ErrFull) {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	// The write comes first. Otherwise each of the parallel writes that failed would make room again.
	for {
		err := s.put(ctx, key, content, size)
		if !errors.Is(err, objectstore.ErrFull) || !s.makeRoom(ctx, s.stored.Load(), size) {
			return err
		}
	}
}

func (s *fullStore) put(ctx context.Context, key string, content io.ReaderAt, size int64) error {
	err := s.Store.Put(ctx, key, content, size)
	if err == nil {
		s.stored.Add(size)
	}
	return err
}
