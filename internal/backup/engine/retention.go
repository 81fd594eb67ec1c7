// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	// abandonedAfter is longer than a backup is expected to run. One that loses its parts this way fails.
	abandonedAfter = 3 * day
	// pruneAttempts bounds how often retention decides again because a restore has begun.
	pruneAttempts = 3
)

var errPinAdded = errors.New("a restore began meanwhile; the next backup deletes the rest")

// pruneAll applies retention to each copy, and adds what it deleted from the first to the result.
func (r Runner) pruneAll(ctx context.Context, copies []*repository.Repository, result *task.BackupResult) error {
	r.begin(task.StagePruning, 0)
	var failures []error
	for i, repo := range copies {
		p := &pruning{repo: repo}
		failures = append(failures, p.apply(ctx, r.Task))
		if i == 0 {
			result.Deleted = append(result.Deleted, p.deleted...)
		}
	}
	return errors.Join(failures...)
}

// pruning applies retention to one repository. It needs no room in the store.
type pruning struct {
	repo *repository.Repository
	// yield is that of plan.Retention.
	yield string
	// pins are those that the decision was made with.
	pins    plan.Pins
	deleted []string
}

func (p *pruning) apply(ctx context.Context, t task.Task) error {
	err := errPinAdded
	for attempt := 0; attempt < pruneAttempts && errors.Is(err, errPinAdded); attempt++ {
		err = p.run(ctx, t)
	}
	if err != nil {
		return fmt.Errorf("retention in %s failed: %w", p.repo, err)
	}
	return nil
}

func (p *pruning) run(ctx context.Context, t task.Task) error {
	timelines, err := readTimelines(ctx, p.repo)
	if err != nil {
		return err
	}
	now, request := time.Now(), t.Backup
	if p.pins, err = p.repo.Pins(ctx, now); err != nil {
		return err
	}
	store := inspectingStore{ctx: ctx, repo: p.repo, incomplete: map[string]bool{}}
	policy := plan.Retention{
		Now: now, Writer: t.Writer, Window: time.Duration(request.WindowDays) * day,
		Schedule: request.Schedule, Keep: request.Keep, Shortened: request.Shortened, HandedOver: request.HandedOver,
		Suspect: t.Suspect, Pins: p.pins, Yield: p.yield, WayBack: request.WayBack,
	}
	list, err := store.decide(func() ([]plan.Expired, error) {
		return plan.ForRetention(store, timelines, currentTimeline(timelines, t.Timeline), policy)
	})
	for _, expired := range list {
		err = errors.Join(err, p.remove(ctx, expired))
	}
	return err
}

// readTimelines leaves out a corrupt record. That keeps retention away from its timeline, but not from the others.
func readTimelines(ctx context.Context, repo *repository.Repository) (plan.Timelines, error) {
	timelines, err := repo.Timelines(ctx)
	if errors.Is(err, plan.ErrDamaged) {
		err = nil
	}
	return timelines, err
}

// currentTimeline combines the stored record with the cluster's status. Either may be the only one to know what the
// timeline replaced, and a full store may not have accepted the record.
func currentTimeline(stored plan.Timelines, given plan.Timeline) plan.Timeline {
	timeline, found := stored.Find(given.ID)
	if !found {
		return given
	}
	timeline.Replaces = cmp.Or(timeline.Replaces, given.Replaces)
	return timeline
}

// remove deletes backups before the binlogs that follow them, so that no remaining backup appears to have a range.
func (p *pruning) remove(ctx context.Context, expired plan.Expired) error {
	for _, id := range expired.Backups {
		if err := p.checkPins(ctx); err != nil {
			return err
		}
		if err := p.repo.DeleteBackup(ctx, expired.Timeline, id, time.Now()); err != nil {
			return err
		}
		p.deleted = append(p.deleted, id)
	}
	if err := p.checkPins(ctx); err != nil {
		return err
	}
	if err := p.repo.DeleteSegments(ctx, expired.Timeline, expired.Segments); err != nil {
		return err
	}
	for _, run := range expired.Runs {
		if err := p.repo.DeleteRun(ctx, expired.Timeline, run); err != nil {
			return err
		}
	}
	return p.repo.DeleteAbandoned(ctx, expired.Timeline, time.Now().Add(-abandonedAfter))
}

// checkPins precedes each deletion, because deciding and deleting can take minutes.
func (p *pruning) checkPins(ctx context.Context) error {
	pins, err := p.repo.Pins(ctx, time.Now())
	if err == nil && pins.AddedSince(p.pins) {
		return errPinAdded
	}
	return err
}

// deleteUnfinished makes room for the next attempt by deleting the parts that killed uploads have left, without waiting
// for abandonedAfter. The backups of one writer run one at a time, so only another writer could be uploading.
func (r Runner) deleteUnfinished(ctx context.Context, copies []*repository.Repository) (err error) {
	for _, repo := range copies {
		h, failure := repo.History(ctx, r.Task.Timeline)
		if failure == nil && !h.Shared(r.Task.Writer, time.Now()) {
			failure = repo.DeleteAbandoned(ctx, r.Task.Timeline.ID, time.Now())
		}
		err = errors.Join(err, failure)
	}
	return err
}

// delete deletes one backup from every copy in which nothing depends on it.
func (r Runner) delete(ctx context.Context, copies []*repository.Repository) error {
	id := r.Task.Backup.ID
	result := &task.BackupResult{ID: id}
	for i, repo := range copies {
		h, err := repo.Inspect(ctx, r.Task.Timeline)
		if err != nil {
			return err
		}
		pins, err := repo.Pins(ctx, time.Now())
		if err != nil {
			return err
		}
		if refusal := plan.CheckDeletable(h, id, r.Task.Suspect, pins, time.Now()); refusal != nil {
			result.Warnings = append(result.Warnings, repo.String()+": "+refusal.Error())
			continue
		}
		if err := repo.DeleteBackup(ctx, r.Task.Timeline.ID, id, time.Now()); err != nil {
			return err
		}
		if i == 0 {
			result.Deleted = []string{id}
		}
	}
	r.Report.Update(func(s *task.Status) { s.Backup = result })
	return nil
}
