// SPDX-License-Identifier: Apache-2.0

package pressure

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

const (
	// notableChange is the change of the usage at which the bounds are adjusted.
	notableChange = 8 * miB
	// boundInterval is how often they are adjusted otherwise.
	boundInterval = 10 * time.Second
)

// bounds is what the limits of mysqld were last derived from.
type bounds struct {
	used int64
	at   time.Time
	// sorts is true if the memory that MySQL counts for connections is bounded by sortLimit.
	sorts bool
}

// adjustBounds lets mysqld itself limit what interrupting a session cannot free, or not in time.
func (g *guard) adjustBounds(ctx context.Context, used, limit int64) error {
	if max(used-g.bounds.used, g.bounds.used-used) < notableChange && time.Since(g.bounds.at) < boundInterval {
		return nil
	}
	settings, err := g.paths.ReadSettings()
	if err != nil {
		return err
	}
	g.bounds = bounds{used, time.Now(), mycnf.LimitsRows(settings.Config)}
	budget := mycnf.DivideMemory(limit, settings.Config)
	if g.bounds.sorts {
		err = g.boundSorts(ctx, limit, budget.RowChange)
	}
	if mycnf.BoundsTables(settings.Config) {
		err = errors.Join(err, g.boundTables(ctx, budget))
	}
	return err
}

// sortLimit returns the limit for sort buffers and rows, which hold counted bytes now. A quarter of those may not be
// resident yet. The last third of the free memory is for what their sessions allocate besides.
func sortLimit(counted, used, limit int64) int64 {
	return counted/4*3 + (limit-mycnf.Margin(limit)-used)/3*2
}

// boundSorts is needed because many sorts allocate faster than the manager can interrupt them.
func (g *guard) boundSorts(ctx context.Context, limit, rowChange int64) error {
	var counted int64
	err := g.db.QueryRowContext(ctx, `SELECT `+mysql.StatusValue("Global_connection_memory")).Scan(&counted)
	if err == nil {
		// The usage is read last. Otherwise, what the sorts allocate in between would raise their limit.
		bytes := max(sortLimit(counted, g.paths.Cgroup.MemoryInUse(), limit), 3*rowChange)
		_, err = g.db.ExecContext(ctx, `SET GLOBAL global_connection_memory_limit = ?`, bytes)
	}
	if err != nil {
		return fmt.Errorf("limit the memory of sorts: %w", err)
	}
	return nil
}
