// SPDX-License-Identifier: Apache-2.0

package xa

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"strconv"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

// Outcomes says what a start must do to each XA transaction that may have been prepared.
type Outcomes map[binlog.XID]binlog.Outcome

// ErrLost means that mysqld has not recovered in the way that this package relies on.
var ErrLost = errors.New("mysqld has lost a prepared XA transaction at its start")

// Settle checks that the transactions which must stay prepared are, and ends any other that is. Their end is in the
// binlog already, or nothing of them is, so the session must not log. No client may have connected yet.
func (o Outcomes) Settle(ctx context.Context, session *sql.Conn) error {
	recovered, err := List(ctx, session)
	if err != nil {
		return err
	}
	missing := maps.Clone(o)
	for _, xid := range recovered {
		delete(missing, xid)
		if outcome, known := o[xid]; known && outcome != binlog.Prepared {
			err = errors.Join(err, end(ctx, session, xid, outcome))
		}
	}
	for xid, outcome := range missing {
		if outcome == binlog.Prepared {
			return fmt.Errorf("%w: %s", ErrLost, xid)
		}
	}
	return err
}

func end(ctx context.Context, session *sql.Conn, xid binlog.XID, outcome binlog.Outcome) error {
	statement := "XA COMMIT "
	if outcome == binlog.RolledBack {
		statement = "XA ROLLBACK "
	}
	_, err := session.ExecContext(ctx, statement+xid.String())
	if err == nil {
		_, err = session.ExecContext(ctx, "FLUSH LOCAL ENGINE LOGS") // no later start could tell the outcome
	}
	if err != nil {
		return fmt.Errorf("end XA transaction %s: %w", xid, err)
	}
	return nil
}

// List returns the prepared XA transactions of a running server.
func List(ctx context.Context, db resultset.Querier) (xids []binlog.XID, _ error) {
	rows, err := resultset.Strings(ctx, db, "XA RECOVER")
	if err != nil {
		return nil, fmt.Errorf("list the prepared XA transactions: %w", err)
	}
	for _, row := range rows {
		format, _ := strconv.ParseUint(row[0], 10, 32) // both are integer columns
		length, _ := strconv.Atoi(row[1])
		xids = append(xids, binlog.XID{Format: uint32(format), Global: row[3][:length], Branch: row[3][length:]})
	}
	return xids, nil
}
