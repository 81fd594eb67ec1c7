// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// object is a table or an account that a client alternately creates and drops. Each statement therefore verifies that
// the previous acknowledged one was not lost, and only the last state has to be remembered.
type object struct {
	create, drop string // format strings that take the name
	count        string // query that counts the objects with a name
	name         string
	exists       bool
}

// kinds returns what the application may create: tables, and accounts if it has the CREATE USER privilege.
func kinds(ctx context.Context, db *sql.DB) ([]object, error) {
	all := []object{{
		create: "CREATE TABLE %s (id INT PRIMARY KEY)", drop: "DROP TABLE %s",
		count: "SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = DATABASE() AND table_name = ?",
	}}
	var accounts bool
	err := db.QueryRowContext(ctx, `SELECT COUNT(*) > 0 FROM information_schema.user_privileges WHERE privilege_type = 'CREATE USER'`).Scan(&accounts)
	if accounts {
		all = append(all, object{
			create: "CREATE USER %s IDENTIFIED BY 'Ledger-1-Account' ACCOUNT LOCK", drop: "DROP USER %s",
			count: "SELECT COUNT(*) FROM information_schema.user_attributes WHERE user = ?",
		})
	}
	return all, err
}

// rename continues with a new name. After a statement without a response, the state of the old name is unknown: a
// stalled server may still execute the statement after its client has disconnected.
func (o *object) rename() { o.name, o.exists = "load_"+rand.Text(), false }

// MySQL error numbers.
const (
	errReadOnly     = 1290 // ER_OPTION_PREVENTS_STATEMENT
	errTableExists  = 1050
	errTableUnknown = 1051
	errCannotUser   = 1396 // ER_CANNOT_USER: the account to create exists, or the one to drop does not
)

// check verifies that the last acknowledged statement was not lost. It must run before the next statement, whose
// outcome may be unknown.
func (o *object) check(ctx context.Context, conn *sql.Conn, l *ledger.Ledger) error {
	var exists bool
	if err := conn.QueryRowContext(ctx, o.count, o.name).Scan(&exists); err != nil {
		return err
	}
	if exists != o.exists {
		l.RecordLostChange()
		o.rename()
	}
	return nil
}

// change creates the object, or drops it if it exists. by identifies the server and session.
func (o *object) change(ctx context.Context, conn *sql.Conn, l *ledger.Ledger, by ledger.Entry) error {
	statement := o.create
	if o.exists {
		statement = o.drop
	}
	_, err := conn.ExecContext(ctx, fmt.Sprintf(statement, o.name))
	if err == nil {
		o.exists = !o.exists
		by.At = time.Now()
		var now string
		if conn.QueryRowContext(ctx, `SELECT `+serverNumber).Scan(&now) != nil || now != by.Server {
			by.Server = "" // the router may have moved the session, before or after the statement
		}
		l.AcknowledgeChange(by)
		return nil
	}
	refused, answered := errors.AsType[*mysql.MySQLError](err)
	switch {
	case !answered:
		l.RecordUnknown()
	case refused.Number == errReadOnly:
		return err // nothing was executed, so the state can still be verified on the next server
	case refused.Number == errTableExists || refused.Number == errTableUnknown || refused.Number == errCannotUser:
		l.RecordLostChange()
	}
	o.rename()
	return err
}

// finish verifies the last statement on each of the clients' objects, and drops the objects.
func finish(ctx context.Context, hosts []*sql.DB, l *ledger.Ledger, all []*client) error {
	db, err := primary(ctx, hosts)
	if err != nil {
		return err
	}
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }() // all writes are done
	var by ledger.Entry
	if err := conn.QueryRowContext(ctx, `SELECT `+serverNumber).Scan(&by.Server); err != nil {
		return err
	}
	for _, w := range all {
		if err := w.finish(ctx, conn, l, by); err != nil {
			return err
		}
	}
	return nil
}

func (w *client) finish(ctx context.Context, conn *sql.Conn, l *ledger.Ledger, by ledger.Entry) error {
	if w.rowsOnly {
		return nil
	}
	for _, o := range w.objects {
		for again := true; again; again = o.exists {
			if err := o.change(ctx, conn, l, by); err != nil {
				return err
			}
		}
	}
	return nil
}
