// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const (
	// catchUpSeconds is how long a replica may take to reach the position of a request.
	catchUpSeconds = 15
	// yieldInterval is how often a session checks whether it holds up a client.
	yieldInterval = 25 * time.Millisecond
	// connectTimeout covers an inspection of the schema, which uses the same connection.
	connectTimeout = 30 * time.Second
)

// unavailableError means that a server cannot be compared now, whatever the object.
type unavailableError string

func (e unavailableError) Error() string { return string(e) }

const errBehind = unavailableError("it is too far behind the primary")

var errYielded = errors.New("another statement needed the table")

// request asks a server for a reading.
type request struct {
	peerRequest

	// List asks for the names of all objects instead.
	List bool `json:"list,omitempty"`
	// Position is the GTID set that the snapshot must contain.
	Position string      `json:"position"`
	Object   content.Key `json:"object"`
	// Key is that of the primary's table. A table without Spans is summed in buckets.
	Key   string        `json:"key,omitempty"`
	Spans []tables.Span `json:"spans,omitempty"`
}

// session is a connection to the local mysqld.
type session struct {
	*sql.Conn

	// id is the session's connection ID, and thread its ID in the Performance Schema.
	id, thread uint64
	guard      *sql.DB
	dictionary *content.Dictionary
}

const (
	// uninstrument keeps the statements out of the users' statistics.
	uninstrument = `UPDATE performance_schema.threads SET INSTRUMENTED = 'NO', HISTORY = 'NO' WHERE THREAD_ID = PS_CURRENT_THREAD_ID()`
	// sessionSettings keeps the values of keys out of the slow query log.
	sessionSettings = `SET SESSION long_query_time = 31536000, min_examined_row_limit = 18446744073709551615,
		transaction_isolation = 'REPEATABLE-READ', wait_timeout = 3600`
)

func (p Pools) open(ctx context.Context, pool func() *sql.DB) (_ *session, err error) {
	db, s := pool(), &session{guard: p.Guarding(), dictionary: p.dictionary}
	if db == nil || s.guard == nil {
		return nil, unavailableError("its instance manager is starting")
	}
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	if s.Conn, err = db.Conn(ctx); err != nil {
		return nil, unavailableError("its mysqld accepts no connection")
	}
	if err = tables.PrepareReader(ctx, s.Conn); err == nil {
		err = tables.Exec(ctx, s, uninstrument, sessionSettings)
	}
	if err == nil {
		err = s.QueryRowContext(ctx, `SELECT CONNECTION_ID(), PS_CURRENT_THREAD_ID()`).Scan(&s.id, &s.thread)
	}
	if err != nil {
		s.close()
		return nil, unavailableError("its session cannot be set up: " + err.Error())
	}
	return s, nil
}

func (s *session) close() { tables.Discard(s.Conn) }

// kill ends a statement whose client has left. It would keep its locks until it next sends a row.
func (s *session) kill(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), mysql.CallTimeout)
	defer cancel()
	_, _ = s.guard.ExecContext(ctx, `KILL ?`, s.id) // the session may have ended
}

// yielding runs work, and ends the session as soon as another one waits for the table. Every client of the table would
// queue behind that one.
func (s *session) yielding(ctx context.Context, table tables.Name, work func(context.Context) error) error {
	working, cancel := context.WithCancelCause(ctx)
	watched := make(chan struct{})
	go func() {
		defer close(watched)
		for backoff.Sleep(working, yieldInterval) {
			if s.isAwaited(ctx, table) {
				cancel(errYielded)
			}
		}
	}()
	err := work(working)
	if cause := context.Cause(working); cause != nil {
		s.kill(ctx)
		err = cause
	}
	cancel(nil)
	<-watched
	return err
}

// isAwaited is true if that is unknown. Its query is not canceled with the work, which would close a shared connection.
func (s *session) isAwaited(ctx context.Context, table tables.Name) (awaited bool) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), mysql.CallTimeout)
	defer cancel()
	err := s.guard.QueryRowContext(ctx, `SELECT EXISTS (SELECT 1 FROM performance_schema.metadata_locks
			WHERE OBJECT_TYPE = 'TABLE' AND OBJECT_SCHEMA = ? AND OBJECT_NAME = ? AND LOCK_STATUS = 'PENDING'
				AND LOCK_TYPE IN ('EXCLUSIVE', 'SHARED_NO_READ_WRITE'))
		OR EXISTS (SELECT 1 FROM performance_schema.threads WHERE PROCESSLIST_STATE = 'Waiting for table flush') LIMIT 1`,
		table.Database, table.Table).Scan(&awaited)
	return awaited || err != nil
}

// positions returns gtid_executed, and the transactions that are being committed. Those are read first, so that none is
// missed on its way from one set to the other.
func (s *session) positions(ctx context.Context) (executed, owned gtid.Set, _ error) {
	var executedText, ownedText string
	if err := s.QueryRowContext(ctx, `SELECT @@GLOBAL.gtid_owned`).Scan(&ownedText); err != nil {
		return executed, owned, err
	}
	if err := s.QueryRowContext(ctx, `SELECT @@GLOBAL.gtid_executed`).Scan(&executedText); err != nil {
		return executed, owned, err
	}
	executed, errExecuted := gtid.Parse(executedText)
	owned, errOwned := gtid.Parse(gtid.WithoutOwners(ownedText))
	return executed, owned, errors.Join(errExecuted, errOwned)
}

// read calls pinned once later changes cannot affect the reading. After an error, the session is unusable.
func (s *session) read(ctx context.Context, r request, pinned func()) (out reading, err error) {
	began, timedOut := time.Now(), false
	if err := s.QueryRowContext(ctx, `SELECT WAIT_FOR_EXECUTED_GTID_SET(?, ?)`, r.Position, catchUpSeconds).Scan(&timedOut); err != nil {
		return out, err
	} else if timedOut {
		return out, errBehind
	}
	out.Waited = int64(time.Since(began))
	err = s.yielding(ctx, r.Object.Name, func(ctx context.Context) error {
		if err := s.dictionary.Learn(ctx, s.Conn, r.Object); err != nil {
			return fmt.Errorf("read the definition: %w", err)
		}
		if _, err := s.ExecContext(ctx, `START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY`); err != nil {
			return err
		}
		found, err := s.dictionary.Find(ctx, s.Conn, r.Object)
		if err != nil {
			return fmt.Errorf("read the definition: %w", err)
		}
		executed, owned, err := s.positions(ctx)
		if err != nil {
			return err
		}
		out.Definition, out.Outline, out.Executed = found.Digest, found.Outline, executed.Union(owned).String()
		out.Exact = owned.IsEmpty() && executed.String() == r.Position
		pinned()
		return out.sum(ctx, found.Rows, r)
	})
	if err == nil {
		_, err = s.ExecContext(ctx, `ROLLBACK`)
	}
	return out, err
}

func (out *reading) sum(ctx context.Context, rows *tables.Scanner, r request) (err error) {
	if rows == nil {
		return nil
	}
	if out.Key = rows.Key(); out.Key != r.Key {
		return nil
	}
	if !rows.HasKey() {
		out.Sums, err = rows.SumBuckets(ctx)
		return err
	}
	for _, span := range r.Spans {
		if span.From == nil {
			if out.First, err = rows.BoundAfter(ctx, span, 0); err != nil {
				return err
			}
		}
		sum, err := rows.Sum(ctx, span)
		if err != nil {
			return err
		}
		out.Sums = append(out.Sums, sum)
	}
	return nil
}
