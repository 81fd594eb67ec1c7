// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"context"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/objectstore"
)

const (
	backupPollInterval = 5 * time.Second
	// historyMaxAge bounds the time until the effect of retention, or of a deleted segment, shows in the range.
	historyMaxAge = time.Hour
)

// historyWatcher keeps the recoverable range current. Reading the history lists every segment, so it is done rarely.
type historyWatcher struct {
	repo     *repository.Repository
	timeline plan.Timeline
	status   *status

	// backups is the listing at the last read, which is valid until expires.
	backups []objectstore.Object
	expires time.Time
}

func (w *historyWatcher) run(ctx context.Context) {
	tick := time.NewTicker(backupPollInterval)
	defer tick.Stop()
	for {
		if err := w.refresh(ctx); ctx.Err() == nil {
			w.status.historyPolled(err)
		}
		select {
		case <-ctx.Done():
			return
		case <-w.status.reread:
			w.expires = time.Time{}
		case <-tick.C:
		}
	}
}

func (w *historyWatcher) refresh(ctx context.Context) error {
	backups, err := w.repo.BackupKeys(ctx, w.timeline.ID)
	if err != nil || slices.Equal(backups, w.backups) && time.Now().Before(w.expires) {
		return err
	}
	before := w.status.written()
	history, err := w.repo.History(ctx, w.timeline)
	if err != nil {
		return err
	}
	w.backups, w.expires = backups, time.Now().Add(historyMaxAge)
	w.status.historyRead(before, history)
	return nil
}
