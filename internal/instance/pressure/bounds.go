// SPDX-License-Identifier: Apache-2.0

package pressure

import (
	"context"
	"errors"
	"fmt"
	"time"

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
	// sorts is true if the memory that MySQL counts for connections is bounded by sortRoom.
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
		err = g.boundSorts(ctx, sortRoom(used, limit), budget.RowChange)
	}
	if mycnf.BoundsTables(settings.Config) {
		err = errors.Join(err, g.boundTables(ctx, budget))
	}
	return err
}

// sortRoom returns how much sort buffers and rows may grow until the next adjustment. The last third of the free
// memory is for what their sessions allocate besides.
func sortRoom(used, limit int64) int64 { return max(limit-margin(limit)-used, 0) / 3 * 2 }

// boundSorts is needed because many sorts allocate faster than the manager can interrupt them.
func (g *guard) boundSorts(ctx context.Context, room, rowChange int64) error {
	//nolint:gosec // all parts are constants
	statement := `SET GLOBAL global_connection_memory_limit = CAST(GREATEST(` + status("Global_connection_memory") + ` + ?, ?) AS UNSIGNED)`
	if _, err := g.db.ExecContext(ctx, statement, room, 3*rowChange); err != nil {
		return fmt.Errorf("limit the memory of sorts: %w", err)
	}
	return nil
}
