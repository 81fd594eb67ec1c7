// SPDX-License-Identifier: Apache-2.0

package feed

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
)

// ReadNoOps returns the transactions of a set that changed no data. MySQL executes XA COMMIT and XA ROLLBACK even
// under super_read_only, so only the binlogs tell. A transaction that they no longer have is not returned. login opens
// a session with the privilege REPLICATION SLAVE.
func ReadNoOps(ctx context.Context, login func() (*protocol.Conn, error), of gtid.Set) (gtid.Set, error) {
	search := noOpSearch{login: login, unread: of}
	err := search.read(ctx, "gtid_executed")
	if err == nil && !search.unread.IsEmpty() {
		// A commit without an XID is missing from Previous_gtids if the binlog rotates while it waits for its
		// acknowledgement. The server then begins the first dump too late.
		err = search.read(ctx, "gtid_purged")
	}
	return search.noOps.Set(), err
}

type noOpSearch struct {
	login  func() (*protocol.Conn, error)
	unread gtid.Set
	noOps  binlog.GTIDs
}

// read makes one dump, in which the server skips the other transactions of a variable.
func (s *noOpSearch) read(ctx context.Context, variable string) error {
	const untilEnd = 1
	session, err := s.login()
	if err != nil {
		return err
	}
	defer session.Close()
	defer context.AfterFunc(ctx, session.Close)()
	silence := time.AfterFunc(callTimeout, session.Close)
	defer silence.Stop()
	session.BeforeRead(func() { silence.Reset(callTimeout) })
	conn := &sourceConn{Conn: session}
	gone, err := conn.gtids("gtid_purged")
	if s.unread = s.unread.Subtract(gone); err != nil || s.unread.IsEmpty() {
		return err
	}
	skipped, err := conn.gtids(variable)
	if err == nil {
		err = conn.prepareDump()
	}
	if err == nil {
		err = conn.DumpByGTID(untilEnd, binlog.NewGTIDs(skipped.Subtract(s.unread)).Encode())
	}
	if err != nil {
		return err
	}
	return s.examine(binlog.NewDump(conn.Events()))
}

func (s *noOpSearch) examine(dump *binlog.Dump) error {
	var changes binlog.ChangeReader
	defer changes.Close()
	wanted, seen := binlog.NewGTIDs(s.unread), &binlog.GTIDs{}
	for !s.unread.IsEmpty() {
		item, err := dump.Next()
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil || item.Transaction == nil:
		case !wanted.Contains(item.Transaction.GTID):
			err = dump.CopyBody(io.Discard)
		default:
			var effect binlog.Effect
			if err = dump.ReadChanges(&changes, &effect); err == nil && !effect.ChangesData {
				s.noOps.Add(item.Transaction.GTID)
			}
			seen.Add(item.Transaction.GTID)
			s.unread = s.unread.Subtract(seen.Set())
		}
		if err != nil {
			return err
		}
	}
	return nil
}
