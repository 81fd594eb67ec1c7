// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
)

// activity counts listed objects and reads of segments. They tell a slow archive from one that hangs, while there is no
// transaction to send yet.
type activity struct{ steps atomic.Int64 }

func (c *activity) watch(ctx context.Context, archive *repository.Repository) (context.Context, *repository.Repository) {
	return objectstore.CountListed(ctx, &c.steps), archive.CountingSegments(c)
}

func (c *activity) Write(p []byte) (int, error) {
	c.steps.Add(1)
	return len(p), nil
}

// noteActivity extends the wait of a forced promotion until an attempt that began during it has a result. If later ones
// counted, polling or a gap would block the promotion forever. The caller holds the lock.
func (a *Agent) noteActivity(now time.Time) {
	p := &a.progress
	locating := a.locating.steps.Swap(0) > 0 && !p.ended.After(p.began) && !p.aborted.After(p.began)
	searching := a.searching.steps.Swap(0) > 0 && !a.search.began.After(p.began)
	if locating || searching {
		p.sentAt = now
	}
}
