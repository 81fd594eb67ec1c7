// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
)

const (
	// flushTimeout bounds the last upload after cancellation. It is below a pod's default termination grace period.
	flushTimeout = 15 * time.Second

	minBackoff = 250 * time.Millisecond
	// maxPrimaryBackoff is short because the writes of a new primary are unprotected until it is found.
	maxPrimaryBackoff = time.Second
	maxStoreBackoff   = 8 * time.Second
	// stableSession is how long a connection must have lasted for its end to reset the backoff.
	stableSession = 5 * time.Second

	compactInterval = 2 * time.Minute
)

type archiver struct {
	task   task.Task
	repo   *repository.Repository
	status *status
	log    logr.Logger

	// client and writer are nil until they have been set up.
	client *source.Client
	writer *writer
}

// Run archives binlogs until ctx ends, uploads what the primary has committed by then, and returns nil. It retries
// after every error, which it reports in Status.Archive. It fails only if the task has no cluster or timeline.
func Run(ctx context.Context, t task.Task, repo *repository.Repository, report *task.Reporter, log logr.Logger) error {
	if t.Cluster == nil || t.Timeline.ID == "" {
		return task.Permanent(errors.New("the archive task has no cluster or no timeline"))
	}
	a := &archiver{task: t, repo: repo, status: newStatus(t.Timeline.ID, report, log), log: log}
	var group sync.WaitGroup
	defer group.Wait()
	group.Go(func() { a.status.refreshLag(ctx) })
	group.Go(func() { a.compact(ctx) })
	group.Go(func() {
		(&historyWatcher{repo: repo, timeline: t.Timeline, writer: t.Writer, status: a.status}).run(ctx)
	})

	for delay := time.Duration(0); ctx.Err() == nil; {
		limit, began := maxStoreBackoff, time.Now()
		err := a.setUp(ctx)
		if err == nil {
			limit, err = a.follow(ctx)
		}
		if err != nil && !errors.Is(err, context.Canceled) {
			a.status.failed(err)
		}
		if time.Since(began) > stableSession {
			delay = 0
		}
		delay = backoff.Policy{First: minBackoff, Max: limit}.Next(delay)
		backoff.Sleep(ctx, delay)
	}
	if a.client != nil {
		_ = a.client.Close() // everything has been uploaded or reported
	}
	return nil
}

// setUp reads the credentials and the end of the archive, unless that has been done.
func (a *archiver) setUp(ctx context.Context) (err error) {
	if a.client == nil {
		if a.client, err = source.New(*a.task.Cluster, a.task.Timeline.ID); err != nil {
			return err
		}
	}
	if a.writer != nil && !a.status.runLost() {
		return nil
	}
	// A container that was killed leaves the segment that it was assembling.
	dir := filepath.Join(a.task.WorkDir, "archive")
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o700)); err != nil {
		return fmt.Errorf("prepare the work directory: %w", err)
	}
	timeline, err := a.repo.EnsureTimeline(ctx, a.task.Timeline)
	if err != nil {
		return fmt.Errorf("record the timeline: %w", err)
	}
	stored, err := readPosition(ctx, a.repo, timeline.ID)
	if err != nil {
		return fmt.Errorf("read the archive: %w", err)
	}
	a.writer = &writer{
		repo: a.repo, timeline: timeline, id: a.task.Writer.ID, dir: dir, status: a.status, log: a.log, stored: stored,
	}
	a.status.loaded(a.writer.stored.archived)
	return nil
}

// readPosition needs only the newest run, because each run starts from everything that was archived before it.
func readPosition(ctx context.Context, repo *repository.Repository, timeline string) (position, error) {
	run, err := repo.NewestRun(ctx, timeline)
	if errors.Is(err, objectstore.ErrNotFound) {
		return position{}, nil
	}
	return position{exists: true, archived: run.End, epoch: run.Epoch, created: run.Created}, err
}

// compact merges small segments, once this process has begun a run. The format of that run's record keeps earlier
// releases from reading the timeline: they would ignore merged segments, and restore too little.
func (a *archiver) compact(ctx context.Context) {
	compactor := &repository.Compactor{Repo: a.repo, Timeline: a.task.Timeline.ID, WorkDir: a.task.WorkDir}
	for backoff.Sleep(ctx, compactInterval) {
		if a.status.written().run == "" {
			continue
		}
		if err := compactor.Compact(ctx, time.Now()); err != nil && ctx.Err() == nil {
			a.log.Error(err, "Failed to compact the archive; the segments stay as they are")
		}
	}
}

// follow archives from the current primary for as long as possible. It returns the limit of the next backoff.
func (a *archiver) follow(ctx context.Context) (time.Duration, error) {
	at := time.Now()
	connection, primary, err := a.client.Connect(ctx)
	if err != nil {
		return maxPrimaryBackoff, err
	}
	defer connection.Close()
	if err := a.writer.resume(primary); err != nil {
		return maxPrimaryBackoff, err
	}
	a.log.Info("Archiving binlogs", "primary", primary.Instance.Name, "epoch", primary.Epoch)
	a.status.connected(primary.Instance.Name)
	defer a.status.connected("")

	defer a.offer(ctx, primary.Instance)()

	work, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	defer cancel(nil)
	defer context.AfterFunc(ctx, func() {
		if backoff.Sleep(work, flushTimeout) {
			cancel(fmt.Errorf("the last upload did not finish within %s", flushTimeout))
		}
	})()
	s := &session{
		client: a.client, primary: connection, writer: a.writer, status: a.status, spool: newSpool(a.writer.dir),
		interval: a.task.ArchiveInterval,
	}
	// A dump that keeps failing, for example on a damaged binlog, makes the primary search its files each time.
	return maxStoreBackoff, s.run(work, ctx.Done(), observation{Primary: primary, at: at})
}
