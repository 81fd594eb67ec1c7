// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
)

// maxBuilds limits the backups that one restore downloads. Each can take hours, and a cause that lies in the pod would
// fail all of them. Backups that fail the check before the download do not count.
const maxBuilds = 3

// unusableError is a failure that another backup may not have.
type unusableError struct {
	error
	backup string
}

func (e unusableError) Unwrap() error { return e.error }

// blameIfPermanent attributes an error to a backup, unless a retry may fix it.
func blameIfPermanent(backup plan.Manifest, err error) error {
	if !task.IsPermanent(err) {
		return err
	}
	return unusableError{backup: backup.ID, error: err}
}

// buildFromAnyBase builds the planned data. If a backup is unusable, it builds the same transactions from an older
// one. A drill does not, because its purpose is to report that backup.
func (w *restoration) buildFromAnyBase(ctx context.Context, request plan.Request) (*tempserver.Server, error) {
	var unusable []string
	var first error
	for {
		server, err := w.checkAndBuild(ctx)
		if err == nil {
			w.warnAboutBase(unusable, first)
			w.warnAboutSeries()
			return server, nil
		}
		failure, blamed := errors.AsType[unusableError](err)
		if !blamed || !w.mayFallBack(ctx, request, err) {
			return nil, joinFailures(first, err)
		}
		w.Log.Error(err, "A backup is unusable; looking for an older one", "backup", failure.backup)
		if w.usedSnapshot {
			w.snapshotRejection = cmp.Or(w.snapshotRejection, err.Error())
		}
		if unusable = append(unusable, failure.backup); first == nil {
			first = err
		}
		if refusal := w.fallBack(ctx, request, unusable); refusal != nil {
			return nil, joinFailures(first, refusal)
		}
	}
}

// warnAboutBase repeats the warnings of the backup that was used, and says why the first choice, if any, was not.
func (w *restoration) warnAboutBase(unusable []string, first error) {
	if base := w.plan.Backups[0]; len(base.Warnings) > 0 {
		w.warn("backup " + base.ID + " was used: " + strings.Join(base.Warnings, "; "))
	}
	if first != nil {
		w.warn(fmt.Sprintf("the same point was restored from backup %s, because backup %s is unusable: %v",
			w.plan.Backups[len(w.plan.Backups)-1].ID, unusable[0], first))
	}
}

func (w *restoration) mayFallBack(ctx context.Context, request plan.Request, cause error) bool {
	return w.Task.Kind != task.KindDrill && request.SnapshotID == "" && w.builds < maxBuilds && ctx.Err() == nil &&
		!volumeIsFull(cause)
}

// checkAndBuild first checks what can be checked without downloading the backups.
func (w *restoration) checkAndBuild(ctx context.Context) (*tempserver.Server, error) {
	w.pin.narrow(ctx, w.plan)
	w.Log.Info("Planned restore", "timeline", w.plan.Timeline, "backup", w.plan.Backups[0].ID, "gtidSet", w.plan.Set.String())
	if err := w.checkSettings(w.plan.Backups[0]); err != nil {
		return nil, fmt.Errorf("cannot restore from %s: %w", w.repo, err)
	}
	for _, backup := range w.plan.Backups {
		if err := w.repo.Check(ctx, backup); err != nil {
			return nil, blameIfPermanent(backup, fmt.Errorf("cannot restore from %s: %w", w.repo, err))
		}
	}
	w.builds++
	return w.build(ctx)
}

// fallBack replaces the plan, and deletes what the failed one has built.
func (w *restoration) fallBack(ctx context.Context, request plan.Request, unusable []string) error {
	timelines, err := w.repo.Timelines(ctx)
	if err != nil {
		return err
	}
	if w.plan, err = plan.Fallback(planStore(ctx, w.repo), timelines, request, w.plan, unusable); err != nil {
		return err
	}
	w.warnings, w.numbered, w.failedChecks, w.differences = nil, nil, nil, nil
	return os.RemoveAll(w.directory)
}

// joinFailures reports why the first backup and its replacement failed. The result is permanent only if both are, so it
// wraps neither.
func joinFailures(first, last error) error {
	if first == nil {
		return last
	}
	err := errors.New(first.Error() + "; no older backup could replace it: " + last.Error())
	if _, refused := errors.AsType[plan.RefusalError](last); task.IsPermanent(first) && (refused || task.IsPermanent(last)) {
		return task.Permanent(err)
	}
	return err
}
