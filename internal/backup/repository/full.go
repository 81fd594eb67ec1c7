// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"context"
	"errors"
	"io"
	"sync"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
)

// WhenFull returns a repository that repeats a write to a full store for as long as makeRoom returns true. The calls
// of makeRoom do not overlap, and must not write to the returned repository.
func (r *Repository) WhenFull(makeRoom func(context.Context) bool) *Repository {
	changed := *r
	changed.store = &fullStore{Store: r.store, makeRoom: makeRoom}
	return &changed
}

type fullStore struct {
	objectstore.Store

	mu       sync.Mutex
	makeRoom func(context.Context) bool
}

func (s *fullStore) Put(ctx context.Context, key string, content io.ReaderAt, size int64) error {
	if err := s.Store.Put(ctx, key, content, size); !errors.Is(err, objectstore.ErrFull) {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	// The write comes first. Otherwise each of the parallel writes that failed would make room again.
	for {
		if err := s.Store.Put(ctx, key, content, size); !errors.Is(err, objectstore.ErrFull) || !s.makeRoom(ctx) {
			return err
		}
	}
}
