// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"
)

// standIns are locked accounts that replace the definers in a dump without accounts while it is loaded. The server
// would otherwise refuse a view that calls a function, and mark a view of another view as invalid.
type standIns struct {
	db            *sql.DB
	seen, created []string
}

// add takes a quoted account. One that cannot be created exists already, or is refused again by the load.
func (s *standIns) add(ctx context.Context, account string) {
	if slices.Contains(s.seen, account) {
		return
	}
	s.seen = append(s.seen, account)
	if _, err := s.db.ExecContext(ctx, "CREATE USER "+account+" IDENTIFIED BY RANDOM PASSWORD ACCOUNT LOCK"); err == nil {
		s.created = append(s.created, account)
		_, _ = s.db.ExecContext(ctx, "GRANT SELECT, EXECUTE ON *.* TO "+account) // the load reports a missing privilege
	}
}

func (s *standIns) drop(ctx context.Context, warn func(string)) error {
	if len(s.created) == 0 {
		return nil
	}
	warn("the backup has no accounts, so the views and stored programs of " + someOf(s.created) +
		" fail with error 1449 unless the cluster has these definers; create them, and grant them their privileges")
	if _, err := s.db.ExecContext(ctx, "DROP USER "+strings.Join(s.created, ", ")); err != nil {
		return fmt.Errorf("drop the stand-ins for definers: %w", err)
	}
	return nil
}
