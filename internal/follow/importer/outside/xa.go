// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

var errXAHidden = errors.New("the account cannot list prepared XA transactions; grant it XA_RECOVER_ADMIN")

// HasPreparedXA reports whether an XA transaction is prepared. It fails if the account may not ask.
func HasPreparedXA(ctx context.Context, db tables.Querier) (bool, error) {
	const denied, failed = 1227, 1401
	rows, err := tables.Query(ctx, db, "XA RECOVER")
	if tables.IsError(err, denied, failed) {
		return false, errXAHidden
	}
	return len(rows) > 0, err
}

// XA reads whether the source uses XA transactions, and whether the account can see them.
func (s *Server) XA(ctx context.Context) (x check.XA, _ error) {
	counters, err := tables.Query(ctx, s.DB, `SHOW GLOBAL STATUS WHERE Variable_name IN ('Com_xa_start', 'Com_xa_commit', 'Com_xa_rollback')`)
	x.Used = len(counters) == 0 || slices.ContainsFunc(counters, func(row []string) bool { return row[1] != "0" })
	if err == nil {
		_, err = HasPreparedXA(ctx, s.DB)
	}
	if x.Hidden = errors.Is(err, errXAHidden); err != nil && !x.Hidden {
		return x, fmt.Errorf("list the source's XA transactions: %w", err)
	}
	return x, nil
}

// findXA leaves hidden transactions to the check, which makes them a blocker.
func (s *Snapshot) findXA(ctx context.Context, db tables.Querier) error {
	prepared, err := HasPreparedXA(ctx, db)
	if s.PreparedXA = s.PreparedXA || prepared; errors.Is(err, errXAHidden) {
		return nil
	}
	return err
}
