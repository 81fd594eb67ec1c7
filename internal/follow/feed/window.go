// SPDX-License-Identifier: Apache-2.0

package feed

import (
	"context"
	"io"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

// windowSteps is the number of parts in which a Window is released.
const windowSteps = 16

// window counts what a follower has received and not yet applied. Only the follower's goroutine uses it.
type window struct {
	out io.Writer
	// marks end the parts that are outstanding, and open is the size of the part after them.
	marks []mark
	open  int64
	total int64
}

type mark struct {
	id    binlog.GTID
	bytes int64
}

func (w *window) Write(p []byte) (int, error) {
	w.open += int64(len(p))
	return w.out.Write(p)
}

// Applied tells the feed what the follower has executed, which makes room in the Window.
func (f *Feed) Applied(set gtid.Set) { f.applied.Store(binlog.NewGTIDs(set)) }

// awaitRoom follows each transaction, and waits while the follower has a full Window to apply.
func (w *follower) awaitRoom(ctx context.Context, sent binlog.GTID) error {
	size, pending := w.feed.config.Window, &w.window
	if size == 0 {
		return nil
	}
	if pending.open > size/windowSteps {
		pending.marks, pending.total = append(pending.marks, mark{sent, pending.open}), pending.total+pending.open
		pending.open = 0
	}
	for pending.total > size {
		if applied := w.feed.applied.Load(); applied != nil && applied.Contains(pending.marks[0].id) {
			pending.marks, pending.total = pending.marks[1:], pending.total-pending.marks[0].bytes
			continue
		}
		if w.out.Flush(); !backoff.Sleep(ctx, firstRetry) {
			return ctx.Err()
		}
	}
	return nil
}
