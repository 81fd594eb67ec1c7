// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"time"
)

// injectTimeSlice limits one call of InjectEmpty. Ten thousand transactions would take longer than the manager's loop
// may block.
const injectTimeSlice = time.Second

// InjectEmpty commits an empty transaction for each missing GTID, whose change has already happened here or never
// will, so that the GTID is not generated again (HA rule A2). Semi-sync must be off, or it would wait forever. It
// returns early after injectTimeSlice; call it until none is missing.
func (s *Server) InjectEmpty(ctx context.Context, missing []string) error {
	slice, cancel := context.WithTimeout(ctx, injectTimeSlice)
	defer cancel()
	return s.withGTIDSession(ctx, func(conn *sql.Conn) error {
		if _, err := conn.ExecContext(ctx, `SET GLOBAL super_read_only = 0, GLOBAL read_only = 1`); err != nil {
			return err
		}
		for _, one := range missing {
			if slice.Err() != nil {
				break
			}
			if err := injectOne(ctx, conn, one); err != nil {
				return fmt.Errorf("%s: %w", one, err)
			}
		}
		_, err := conn.ExecContext(ctx, `SET GLOBAL super_read_only = 1`)
		return err
	})
}

// CommitEmpty commits one empty transaction on a writable server and waits for its acknowledgement, without a deadline
// of its own. A read-only server refuses it.
func (s *Server) CommitEmpty(ctx context.Context, missing string) error {
	return s.withGTIDSession(ctx, func(conn *sql.Conn) error { return injectOne(ctx, conn, missing) })
}

// withGTIDSession runs f on a connection, which is discarded if f fails.
func (s *Server) withGTIDSession(ctx context.Context, f func(*sql.Conn) error) error {
	conn, err := s.db.Conn(ctx)
	if err != nil {
		return classify("inject empty transactions", err)
	}
	if err = f(conn); err != nil {
		// The session's gtid_next is unknown now, and the next user of the connection would write under that GTID.
		_ = conn.Raw(func(any) error { return driver.ErrBadConn })
	}
	return classify("inject empty transactions", errors.Join(err, ignoreDone(conn.Close())))
}

func injectOne(ctx context.Context, conn *sql.Conn, one string) error {
	return execAll(ctx, conn, []string{
		// After a plain BEGIN, a server with super_read_only would commit it and hold more than it has reported.
		`SET SESSION gtid_next = ` + Quote(one), `START TRANSACTION READ WRITE`, `COMMIT`, `SET SESSION gtid_next = AUTOMATIC`,
	})
}
