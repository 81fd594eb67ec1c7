// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"io"
	"maps"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/replay"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
)

// repositoryStore lets the pure decisions of package plan read a repository.
type repositoryStore struct {
	ctx  context.Context //nolint:containedctx // it lives for one decision, whose package cannot take a context
	repo *repository.Repository
}

func planStore(ctx context.Context, repo *repository.Repository) plan.Store {
	return repositoryStore{ctx: ctx, repo: repo}
}

func (s repositoryStore) History(timeline plan.Timeline) (plan.History, error) {
	return s.repo.History(s.ctx, timeline)
}

func (s repositoryStore) Header(timeline string, segment plan.Segment) (plan.SegmentHeader, error) {
	return s.repo.ReadSegment(s.ctx, timeline, segment, nil)
}

func (s repositoryStore) Transactions(timeline string, segment plan.Segment, visit func(plan.Transaction)) (plan.SegmentHeader, error) {
	return s.repo.ReadSegment(s.ctx, timeline, segment, func(binlog io.Reader) error { return replay.Scan(binlog, visit) })
}

// inspectingStore also finds incomplete backups, so that retention does not take one for the last good copy.
type inspectingStore struct {
	repositoryStore

	// incomplete has the IDs of further incomplete backups.
	incomplete map[string]bool
}

func (s inspectingStore) History(timeline plan.Timeline) (plan.History, error) {
	h, err := s.repo.Inspect(s.ctx, timeline)
	if err == nil {
		maps.Copy(h.Incomplete, s.incomplete)
	}
	return h, err
}

// decide repeats a decision until the backups that replace the deleted data are complete. Inspect checks only some
// large backups.
func (s inspectingStore) decide(decision func() ([]plan.Expired, error)) ([]plan.Expired, error) {
	for {
		list, err := decision()
		known := len(s.incomplete)
		for _, expired := range list {
			if len(expired.Backups)+len(expired.Segments) == 0 {
				continue
			}
			if complete, failure := s.repo.Complete(s.ctx, expired.Base); failure != nil {
				return nil, failure
			} else if !complete {
				s.incomplete[expired.Base.ID] = true
			}
		}
		if len(s.incomplete) == known {
			return list, err
		}
	}
}
