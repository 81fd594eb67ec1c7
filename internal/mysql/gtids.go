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

// fillSlice bounds one call of InjectEmpty: ten thousand would take longer than a manager may be silent.
const fillSlice = time.Second

// InjectEmpty commits an empty transaction for each GTID of missing: what it stood for has happened here already, or
// never will, and its number must not be given out again (A2). Semi-sync must be off, or it would wait for ever. It ends
// early after a while: call it until none are missing.
func (s *Server) InjectEmpty(ctx context.Context, missing []string) error {
	slice, cancel := context.WithTimeout(ctx, fillSlice)
	defer cancel()
	return s.numbered(ctx, func(conn *sql.Conn) error {
		if _, err := conn.ExecContext(ctx, `SET GLOBAL super_read_only = 0, GLOBAL read_only = 1`); err != nil {
			return err
		}
		for _, one := range missing {
			if slice.Err() != nil {
				break
			}
			if err := fillOne(ctx, conn, one); err != nil {
				return fmt.Errorf("%s: %w", one, err)
			}
		}
		_, err := conn.ExecContext(ctx, `SET GLOBAL super_read_only = 1`)
		return err
	})
}

// CommitEmpty commits one on an open server, as a client would: it returns once that is acknowledged, and has no deadline of its own. A
// server that is closed refuses.
func (s *Server) CommitEmpty(ctx context.Context, missing string) error {
	return s.numbered(ctx, func(conn *sql.Conn) error { return fillOne(ctx, conn, missing) })
}

// numbered runs f on a connection, and gives that up when f fails.
func (s *Server) numbered(ctx context.Context, f func(*sql.Conn) error) error {
	conn, err := s.db.Conn(ctx)
	if err != nil {
		return classify("fill empty transactions", err)
	}
	if err = f(conn); err != nil {
		// The session's gtid_next is unknown now: whoever came next would write under that number.
		_ = conn.Raw(func(any) error { return driver.ErrBadConn })
	}
	return classify("fill empty transactions", errors.Join(err, ignoreDone(conn.Close())))
}

func fillOne(ctx context.Context, conn *sql.Conn, one string) error {
	return execAll(ctx, conn, []string{
		// After a mere BEGIN a server under super_read_only would commit it, and have more than it has told.
		`SET SESSION gtid_next = ` + quote(one), `START TRANSACTION READ WRITE`, `COMMIT`, `SET SESSION gtid_next = AUTOMATIC`,
	})
}
