// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/backup/task"
)

// abandonedAfter is longer than any backup Job may run.
const abandonedAfter = 3 * day

// prune applies retention to the current timeline and its earlier relatives. Unrelated timelines belong to another
// cluster of the same name and are never touched. It returns the deleted backups and the range that remains.
func (r Runner) prune(ctx context.Context, repo *repository.Repository) ([]string, *plan.Range, error) {
	request := r.Task.Backup
	policy := plan.Retention{
		Now: time.Now(), Window: time.Duration(request.WindowDays) * day, Schedule: request.Schedule, Keep: request.Keep,
	}
	timelines, err := repo.Timelines(ctx)
	if err != nil {
		return nil, nil, err
	}
	current, err := repo.History(ctx, r.Task.Timeline)
	if err != nil {
		return nil, nil, err
	}
	store := planStore(ctx, repo)
	expired, err := plan.ForRetention(store, current, policy)
	if err != nil {
		return nil, nil, err
	}
	deleted, err := remove(ctx, repo, r.Task.Timeline.ID, expired)
	if err != nil {
		return deleted, nil, err
	}
	if current, err = repo.History(ctx, r.Task.Timeline); err != nil {
		return deleted, nil, err
	}
	stored, _ := plan.Timelines(timelines).Find(r.Task.Timeline.ID)
	for _, timeline := range plan.Timelines(timelines).Family(stored) {
		if timeline.ID != stored.ID {
			more, failure := pruneSuperseded(ctx, repo, timeline, current, policy)
			deleted, err = append(deleted, more...), errors.Join(err, failure)
		}
	}
	return deleted, new(current.Range()), errors.Join(err, current.Damaged)
}

func pruneSuperseded(
	ctx context.Context, repo *repository.Repository, timeline plan.Timeline, current plan.History, policy plan.Retention,
) ([]string, error) {
	h, err := repo.History(ctx, timeline)
	if err != nil {
		return nil, err
	}
	expired, err := plan.ForSupersededTimeline(planStore(ctx, repo), h, current, policy)
	if err != nil {
		return nil, err
	}
	return remove(ctx, repo, timeline.ID, expired)
}

// remove deletes backups before the binlogs that follow them, so that no remaining backup appears to have a range.
func remove(ctx context.Context, repo *repository.Repository, timeline string, expired plan.Expired) ([]string, error) {
	for i, id := range expired.Backups {
		if err := repo.DeleteBackup(ctx, timeline, id, time.Now()); err != nil {
			return expired.Backups[:i], err
		}
	}
	if err := repo.DeleteSegments(ctx, timeline, expired.Segments); err != nil {
		return expired.Backups, err
	}
	for _, run := range expired.Runs {
		if err := repo.DeleteRun(ctx, timeline, run); err != nil {
			return expired.Backups, err
		}
	}
	return expired.Backups, repo.DeleteAbandoned(ctx, timeline, time.Now().Add(-abandonedAfter))
}

// delete deletes one backup from every copy in which nothing depends on it.
func (r Runner) delete(ctx context.Context, copies []*repository.Repository) error {
	id := r.Task.Backup.ID
	result := &task.BackupResult{ID: id}
	for i, repo := range copies {
		h, err := repo.History(ctx, r.Task.Timeline)
		if err != nil {
			return err
		}
		if refusal := plan.CheckDeletable(h, id); refusal != nil {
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
