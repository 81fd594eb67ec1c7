// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"slices"
	"time"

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
	makeRoom := func(ctx context.Context) bool { return m.awaitExpansion(ctx) || m.mayFit(ctx) && m.yieldOldest(ctx) }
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

// mayFit keeps a backup that would fail anyway from taking the older ones with it. Only a physical one knows its size.
func (m *roomMaker) mayFit(ctx context.Context) bool {
	progress := m.Report.Status().Progress
	if progress.Stage != task.StageUploading || progress.Total == 0 {
		return true
	}
	h, err := m.repo.History(ctx, m.Task.Timeline)
	volume, errVolume := measure(m.Task.Stores[0].Mount)
	m.failure = errors.Join(err, errVolume)
	if m.failure == nil && h.CannotMakeRoom(m.Task.Backup.Yielding, progress.Total-progress.Bytes, volume.FreeBytes) {
		m.failure = errors.New("the remaining backups are kept, because deleting them would not make enough room")
	}
	return m.failure == nil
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
