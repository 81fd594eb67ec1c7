// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"context"
	"io"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/instance/supply"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// spanValidity spares the store, because finding the span lists every segment.
const spanValidity = 5 * time.Second

// shelf reads the archive for binlog consumers.
type shelf struct {
	repo     *repository.Repository
	timeline string

	mu     sync.Mutex
	last   supply.Span
	listed time.Time
}

// offer repeats the offer after every error, which a manager of release 0.5.0 always returns.
func (a *archiver) offer(ctx context.Context, primary task.Instance) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	s := &shelf{repo: a.repo, timeline: a.task.Timeline.ID}
	var offering sync.WaitGroup
	offering.Go(func() {
		for ; ctx.Err() == nil; backoff.Sleep(ctx, maxPrimaryBackoff) {
			if conn, err := a.client.Manager(primary); err == nil {
				_ = supply.Supplier{Name: supply.Archive, Span: s.span, Read: s.read}.Offer(ctx, conn)
			}
		}
	})
	return func() {
		cancel()
		offering.Wait()
	}
}

func (s *shelf) span(ctx context.Context) (supply.Span, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if time.Since(s.listed) > spanValidity {
		runs, err := s.repo.Runs(ctx, s.timeline)
		if err != nil {
			return supply.Span{}, err
		}
		s.last.Lacked, s.last.End = plan.History{Runs: runs}.Span()
		s.listed = time.Now()
	}
	return s.last, nil
}

// read ends with a run. The primary then asks again.
func (s *shelf) read(ctx context.Context, after gtid.Set, consume func(io.Reader) error) error {
	_, err := (&repository.Tail{Repository: s.repo, Timeline: s.timeline}).Read(ctx, after, consume)
	return err
}
