// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"strconv"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// A client does more than insert one row when its write number is divisible by one of these intervals.
const (
	severalEvery = 10  // a transaction of several rows
	changeEvery  = 100 // a table and an account are created or dropped
	several      = 3
)

// retryPause is the delay before a client reconnects. Each attempt costs a TLS handshake, so without the delay the
// clients would take two cores from the servers during a failover.
const retryPause = 20 * time.Millisecond

// client writes through one session at a time.
type client struct {
	options
	next    int64 // the number of its last write
	objects []*object
}

// clients returns the configured number of clients. Each has one object of each kind.
func clients(how options, kinds []object) []*client {
	all := make([]*client, how.writers)
	for n := range all {
		all[n] = &client{options: how, next: int64(n) << 40}
		for _, o := range kinds {
			o.rename()
			all[n].objects = append(all[n].objects, &o)
		}
	}
	return all
}

// write commits writes through a session, and reconnects when the session is lost. A write with an unknown outcome is
// not retried, and its number is not reused.
func (w *client) write(ctx context.Context, hosts []*sql.DB, l *ledger.Ledger) {
	for at := 0; ctx.Err() == nil; at++ {
		if err := w.session(ctx, hosts[at%len(hosts)], l); err != nil && ctx.Err() == nil {
			time.Sleep(retryPause)
		}
	}
}

func (w *client) session(ctx context.Context, db *sql.DB, l *ledger.Ledger) error {
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	// A failed session must not be reused, because it may still be waiting for an acknowledgement.
	defer func() { _ = conn.Raw(func(any) error { return driver.ErrBadConn }); _ = conn.Close() }()
	var by ledger.Entry
	for ctx.Err() == nil {
		w.next++
		begin := time.Now()
		server, err := w.insert(context.WithoutCancel(ctx), conn)
		if err != nil {
			if _, refused := errors.AsType[*mysql.MySQLError](err); !refused {
				l.RecordUnknown()
			}
			return err
		}
		now := time.Now()
		if server != by.Server { // the router moves a session to another server, where it counts as a new one
			by = ledger.Entry{Server: server, Session: w.next}
		}
		l.Acknowledge(ledger.Entry{ID: w.next, Server: by.Server, Session: by.Session, At: now, Took: now.Sub(begin)})
		if err := w.change(context.WithoutCancel(ctx), conn, l, by); err != nil {
			return err
		}
		time.Sleep(w.pause)
	}
	return nil
}

// rows returns the number of rows in the current write.
func (w *client) rows() int {
	if !w.rowsOnly && w.next%severalEvery == 0 {
		return several
	}
	return 1
}

// change creates or drops the client's objects when that is due. After the first write of a session, which only a
// primary acknowledges, it verifies that the objects are in the expected state.
func (w *client) change(ctx context.Context, conn *sql.Conn, l *ledger.Ledger, by ledger.Entry) error {
	if w.rowsOnly {
		return nil
	}
	for _, o := range w.objects {
		if w.next == by.Session {
			if err := o.check(ctx, conn, l); err != nil {
				return err
			}
		}
		if w.next%changeEvery == 0 {
			if err := o.change(ctx, conn, l, by); err != nil {
				return err
			}
		}
	}
	return nil
}

// serverNumber identifies a server. It is a number, so that the reply to an INSERT can carry it.
const serverNumber = `CRC32(@@server_uuid)`

// insert commits the rows of one write in one transaction, and returns the server that did so.
func (w *client) insert(ctx context.Context, conn *sql.Conn) (server string, _ error) {
	// On MySQL 5.7, the column copy has no default.
	statement := `INSERT INTO ` + w.table + ` (id, part, parts, copy) VALUES (?, ?, ? + 0 * LAST_INSERT_ID(` + serverNumber + `), UUID_SHORT())`
	rows := w.rows()
	if rows == 1 {
		return serverOf(conn.ExecContext(ctx, statement, w.next, 1, 1))
	}
	tx, err := conn.BeginTx(ctx, nil)
	if err != nil {
		return "", err
	}
	defer func() { _ = tx.Rollback() }() // no-op after a commit
	for part := range rows {
		if server, err = serverOf(tx.ExecContext(ctx, statement, w.next, part+1, rows)); err != nil {
			return "", err
		}
	}
	return server, tx.Commit()
}

func serverOf(insert sql.Result, err error) (string, error) {
	if err != nil {
		return "", err
	}
	number, err := insert.LastInsertId()
	if err == nil && number == 0 {
		err = errors.New("the reply does not identify its server")
	}
	return strconv.FormatInt(number, 10), err
}
