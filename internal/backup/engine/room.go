// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const expansionPollInterval = time.Second

// roomMaker makes room on a full backup volume (ADR 0094). It acts when a write fails, because the size of a backup is
// unknown until it is stored, and deleting by an estimate would remove backups that could have stayed.
type roomMaker struct {
	Runner

	repo   *repository.Repository
	result *task.BackupResult
	// The volume has been full at the size fullBytes since fullTime.
	fullBytes int64
	fullTime  time.Time
	// failure is the last error of making room.
	failure error
}

// prepare returns the copies to write the backup to.
func (m *roomMaker) prepare(ctx context.Context, copies []*repository.Repository) []*repository.Repository {
	if len(m.Task.Backup.Yielding) == 0 && m.Task.Backup.ExpansionTimeout == 0 {
		return copies
	}
	// Otherwise a good backup would yield to the parts of a killed upload. They cannot be deleted during this one.
	m.failure = m.deleteUnfinished(ctx, copies[:1])
	makeRoom := func(ctx context.Context, stored, size int64) bool {
		if m.awaitExpansion(ctx) {
			return true
		}
		m.failure = m.checkYield(ctx, stored, size)
		return m.failure == nil && m.yieldOldest(ctx)
	}
	return append([]*repository.Repository{m.repo.WhenFull(makeRoom)}, copies[1:]...)
}

// awaitExpansion pauses and returns true until the full volume has kept its size for the timeout.
func (m *roomMaker) awaitExpansion(ctx context.Context) bool {
	timeout := m.Task.Backup.ExpansionTimeout
	volume, err := measure(m.Task.Stores[0].Mount)
	if err != nil || timeout == 0 {
		return false
	}
	if volume.Bytes > m.fullBytes {
		m.fullBytes, m.fullTime = volume.Bytes, time.Now()
		m.Log.Info("Waiting for the full backup volume to be expanded", "timeout", timeout)
	}
	return time.Since(m.fullTime) < timeout && backoff.Sleep(ctx, expansionPollInterval)
}

// checkYield keeps a backup that fails from taking the older ones with it. Only a physical one knows its size.
func (m *roomMaker) checkYield(ctx context.Context, stored, size int64) error {
	h, errHistory := m.lastHistory(ctx)
	pins, errPins := m.repo.Pins(ctx, time.Now())
	volume, errVolume := measure(m.Task.Stores[0].Mount)
	if err := errors.Join(errHistory, errPins, errVolume); err != nil {
		return err
	}
	shortage := plan.Shortage{
		Yielding: m.Task.Backup.Yielding, Stored: stored, VolumeBytes: volume.Bytes,
		// A restored timeline pins what it was restored from until it has a backup.
		Pinned: len(pins) > 0 || h.Timeline.ID != m.Task.Timeline.ID,
		// More is reported as free if a quota or the inodes are exhausted.
		Free: min(volume.FreeBytes, size),
	}
	if progress := m.Report.Status().Progress; progress.Stage == task.StageUploading {
		shortage.DataBytes, shortage.ReadBytes = progress.Total, progress.Bytes
	}
	return h.CheckYield(shortage)
}

// lastHistory returns that of the current timeline, or of the one that it has replaced while it has no backup.
func (m *roomMaker) lastHistory(ctx context.Context) (plan.History, error) {
	timelines, err := readTimelines(ctx, m.repo)
	if err != nil {
		return plan.History{}, err
	}
	h, err := m.repo.History(ctx, currentTimeline(timelines, m.Task.Timeline))
	for range timelines {
		if replaced, found := timelines.Find(h.Timeline.Replaces); found && len(h.Backups) == 0 {
			h, err = m.repo.History(ctx, replaced)
		}
	}
	return h, err
}

// yieldOldest deletes the first yielding backup that retention can do without, and reports whether there was one.
func (m *roomMaker) yieldOldest(ctx context.Context) bool {
	for _, id := range m.Task.Backup.Yielding {
		if slices.Contains(m.result.Deleted, id) {
			continue
		}
		p := &pruning{repo: m.repo, yield: id}
		m.failure = p.apply(ctx, m.Task)
		m.result.Deleted = append(m.result.Deleted, p.deleted...)
		if slices.Contains(p.deleted, id) {
			m.Log.Info("Deleted a backup early because the backup volume is full", "backup", id)
			m.result.Yielded = append(m.result.Yielded, id)
		}
		if len(p.deleted) > 0 || ctx.Err() != nil {
			return len(p.deleted) > 0
		}
	}
	return false
}

// reserveForArchive makes room for the binlogs until the next backup, unless the volume can grow instead.
func (m *roomMaker) reserveForArchive(ctx context.Context) error {
	if request := m.Task.Backup; len(request.Yielding) == 0 || request.ExpansionTimeout > 0 || request.WindowDays == 0 {
		return nil
	}
	h, err := m.repo.History(ctx, m.Task.Timeline)
	for err == nil {
		var volume task.Volume
		volume, err = measure(m.Task.Stores[0].Mount)
		if err != nil || volume.FreeBytes >= h.ArchiveReserve(volume.Bytes) || !m.yieldOldest(ctx) {
			break
		}
	}
	return errors.Join(err, m.failure)
}
