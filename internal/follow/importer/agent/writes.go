// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/control"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const writesInterval = 2 * time.Second

// writeWatch finds a client that still writes to the source after the cutover, for example because a restart has ended
// the fence.
type writeWatch struct {
	mu      sync.Mutex
	written string
	problem error
}

func (a *Agent) watchWrites(ctx, life context.Context, status mysqlv1.ImportStatus, report *control.Report) error {
	if a.stopStream != nil {
		a.stopStream()
	}
	if status.Cutover == nil || status.Verification == nil {
		return errIncomplete
	}
	if a.writes == nil {
		position, err := binlog.ParsePosition(status.Cutover.FinalPosition)
		if err := errors.Join(err, a.connect(ctx)); err != nil {
			return err
		}
		from := outside.Point{Position: position, UUID: status.Verification.SourceUUID}
		a.writes = &writeWatch{}
		a.tasks.Go(func() { a.writes.run(life, a.source, from) })
	}
	a.writes.mu.Lock()
	defer a.writes.mu.Unlock()
	report.Written = a.writes.written
	return a.writes.problem
}

func (w *writeWatch) run(ctx context.Context, source *outside.Server, from outside.Point) {
	for w.written == "" && backoff.Sleep(ctx, writesInterval) {
		var change *outside.Change
		now, err := source.Point(ctx, source.DB)
		if err == nil && now.UUID != from.UUID {
			err = outside.ErrOtherServer // the name may lead to the cluster now
		}
		if err == nil {
			change, err = source.FindChange(ctx, from, now, func(c outside.Change) bool { return !c.Replicated })
		}
		w.mu.Lock()
		if w.problem = err; change != nil {
			w.written = fmt.Sprintf("%s, after %s", change, from.Position)
		}
		w.mu.Unlock()
		if problem, _ := errors.AsType[feed.Problem](err); problem.State == feed.BinlogsUnreadable { // the file has expired
			now.Position, err = nextFile(ctx, source, from.Position)
		}
		if err == nil {
			from = now
		}
	}
}

// nextFile returns the beginning of the file after a position, or the position if there is none.
func nextFile(ctx context.Context, source *outside.Server, after binlog.Position) (binlog.Position, error) {
	files, err := outside.Column(ctx, source.DB, "SHOW BINARY LOGS")
	for _, file := range files {
		if first := (binlog.Position{File: file, Offset: int64(len(binlog.Magic))}); first.Compare(after) > 0 {
			return first, nil
		}
	}
	return after, err
}
