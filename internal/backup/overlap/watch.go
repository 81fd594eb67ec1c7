// SPDX-License-Identifier: Apache-2.0

package overlap

import (
	"context"
	"database/sql"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const watchInterval = 250 * time.Millisecond

// forecast says which parts are worth storing.
type forecast struct {
	horizon  uint64
	pageSize int
}

// Watch follows the donor's writes from just before the clone, whose progress is in report, until the returned function
// is called just after it. Nothing is stored without it.
func (u *Upload) Watch(ctx context.Context, donor *sql.DB, report *task.Reporter) (done func()) {
	start, pageSize, err := readRedo(ctx, donor)
	if err != nil {
		u.log.Error(err, "Failed to read the donor's redo log position; the upload will follow the clone")
		return func() {}
	}
	update := func(share float64) {
		if now, _, err := readRedo(ctx, donor); err == nil { // the clone reports a donor that has failed
			u.forecast.Store(&forecast{horizon: horizon(start, now, share), pageSize: pageSize})
		}
	}
	cloning, cancel := context.WithCancel(ctx)
	var watching sync.WaitGroup
	watching.Go(func() {
		for backoff.Sleep(cloning, watchInterval) {
			progress := report.Status().Progress
			update(float64(progress.Bytes) / float64(max(progress.Total, progress.Bytes, 1)))
		}
	})
	return func() {
		cancel()
		watching.Wait()
		update(1)
	}
}

func readRedo(ctx context.Context, donor *sql.DB) (r redo, pageSize int, err error) {
	ctx, cancel := context.WithTimeout(ctx, mysql.CallTimeout)
	defer cancel()
	err = donor.QueryRowContext(ctx, `SELECT @@innodb_page_size,
		MAX(IF(VARIABLE_NAME = 'Innodb_redo_log_checkpoint_lsn', VARIABLE_VALUE, NULL)),
		MAX(IF(VARIABLE_NAME = 'Innodb_redo_log_current_lsn', VARIABLE_VALUE, NULL))
		FROM performance_schema.global_status`).Scan(&pageSize, &r.checkpoint, &r.current)
	return r, pageSize, err
}
