// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"context"
	"database/sql"
	"errors"
	"strings"

	"github.com/go-sql-driver/mysql"
)

const (
	// largeRow is the size above which a row is written alone. The server needs five to ten times the size of a row to
	// insert it, so four attachments at once exhaust the memory of a small instance.
	largeRow = 1 << 20
	// pieceBytes is the size of the packets that carry a large row. The server keeps a buffer of the largest packet.
	pieceBytes = 256 << 10
)

// Target is a server that receives rows. All copies to a server must share one.
type Target struct {
	// DB is a pool as from Open.
	*sql.DB
	// Relay, if not nil, executes each INSERT in place of DB, in a time zone or "" for UTC.
	Relay func(ctx context.Context, statement []byte, zone string) error
	// Zone replaces the server's time_zone as the one in which generated columns are expected to have been computed.
	Zone string

	// large has the only session for large rows. Taking turns on several sessions would not do, because the server's
	// allocator keeps the memory of the largest row for each thread.
	large *sql.DB
}

// OpenTarget is Open for the server that receives the rows.
func OpenTarget(config *mysql.Config) (Target, error) {
	db, err := Open(config)
	if err != nil {
		return Target{}, err
	}
	large, err := open(config, sessionSetup, pieceBytes)
	if err != nil {
		return Target{}, errors.Join(err, db.Close())
	}
	large.SetMaxOpenConns(1)
	return Target{DB: db, large: large}, nil
}

// Close closes all sessions.
func (t Target) Close() error { return errors.Join(t.DB.Close(), t.large.Close()) }

// insert executes a batch on a server whose max_allowed_packet is packet.
func (t Target) insert(ctx context.Context, b *batch, packet int) error {
	if t.Relay != nil {
		return t.Relay(ctx, b.text, strings.Trim(b.zone, "'"))
	}
	if b.isLarge() {
		turn, err := t.large.Conn(ctx)
		if err != nil {
			return err
		}
		defer func() { _ = turn.Close() }() // to the next large row
		if packet >= pieceBytes && b.fitsPieces() {
			return b.executeInZone(ctx, turn)
		}
	}
	conn, err := t.Conn(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }() // back to the pool
	return b.executeInZone(ctx, conn)
}

// readerFor returns the sessions for a query that may return large rows.
func (t Target) readerFor(query string) *sql.DB {
	if len(query) < pieceBytes {
		return t.large
	}
	return t.DB
}

func (b *batch) isLarge() bool { return b.load > largeRow }

// fitsPieces reports whether the parts of a statement that the driver does not divide each fit into a piece: its text,
// and its short parameters together.
func (b *batch) fitsPieces() bool {
	const maxParameters = 200
	return len(b.text) < pieceBytes && len(b.parameters) <= maxParameters
}

func (b *batch) executeInZone(ctx context.Context, conn *sql.Conn) error {
	if b.zone == "" {
		return b.execute(ctx, conn)
	}
	err := Exec(ctx, conn, "SET time_zone = "+b.zone)
	if err == nil {
		err = b.execute(ctx, conn)
	}
	if Exec(ctx, conn, "SET time_zone = '+00:00'") != nil {
		Discard(conn)
	}
	return err
}

func (b *batch) execute(ctx context.Context, conn *sql.Conn) error {
	if len(b.parameters) == 0 {
		_, err := conn.ExecContext(ctx, string(b.text))
		return err
	}
	// ExecContext would put the parameters into the text.
	statement, err := conn.PrepareContext(ctx, string(b.text))
	if err != nil {
		return err
	}
	defer func() { _ = statement.Close() }() // the result is known
	_, err = statement.ExecContext(ctx, b.parameters...)
	return err
}
