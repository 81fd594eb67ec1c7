// SPDX-License-Identifier: Apache-2.0

package rehearse

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/sandbox"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
)

// privileges omit FILE and everything that changes a schema, an account or the server.
const privileges = "SELECT, INSERT, UPDATE, DELETE, EXECUTE, SHOW VIEW"

// server is mysqld on the copy. Like every temporary server it has no network, no files of clients and no events.
type server struct {
	*tempserver.Server

	clients *sql.DB
	// mode is its sql_mode, and now the value of NOW() in its sessions.
	mode string
	now  int64
	// startup is how long it took to accept connections.
	startup time.Duration
}

func (j job) start(ctx context.Context, settings task.ServerSettings, now int64) (*server, error) {
	// A write that is rolled back must not change the statistics, and with them the plans of the second run.
	flags := slices.Concat(tempserver.LoadFlags(), mycnf.BehaviorFlags(j.Task.Rehearsal.Fixed, settings.Variables),
		mycnf.NativeKeysFlags(mycnf.Settings{Config: settings.Variables}),
		[]string{"--innodb-stats-auto-recalc=OFF", "--sysdate-is-now"})
	release, err := j.Programs.Version(ctx)
	if err != nil {
		return nil, err
	}
	began := time.Now()
	started, err := j.Programs.Start(ctx, j.datadir(), flags...)
	if err != nil {
		return nil, fmt.Errorf("start MySQL %s on the copy: %w", release, err)
	}
	s := &server{Server: started, now: now, startup: time.Since(began)}
	if err := s.configure(ctx, cmp.Or(settings.Variables[mycnf.TimeZone], "SYSTEM"), mycnf.Components(release, settings.Components)); err != nil {
		return nil, fmt.Errorf("configure MySQL %s on the copy: %w", release, s.Abandon(err))
	}
	return s, nil
}

func (s *server) configure(ctx context.Context, timeZone string, components []string) (err error) {
	if _, err := s.DB.ExecContext(ctx, mysql.SetTimeZone(timeZone)); err != nil {
		return err
	}
	for _, name := range components {
		var installed bool
		err := s.DB.QueryRowContext(ctx, "SELECT EXISTS (SELECT 1 FROM mysql.component WHERE component_urn = ?)", "file://"+name).Scan(&installed)
		if err == nil && !installed {
			_, err = s.DB.ExecContext(ctx, "INSTALL COMPONENT ?", "file://"+name)
		}
		if err != nil {
			return err
		}
	}
	if s.clients, err = sandbox.Open(ctx, s.DB, s.Socket, privileges); err != nil {
		return err
	}
	s.clients.SetMaxIdleConns(0) // no statement sees the variables or the locks of another
	return s.DB.QueryRowContext(ctx, "SELECT @@GLOBAL.sql_mode").Scan(&s.mode)
}

// inSession runs work in a new session, and rolls back what it has written. It returns the number of the error with
// which the server has refused something, and as an error only the loss of the server.
func (s *server) inSession(ctx context.Context, database, mode string, work func(*sql.Conn) error) (refusal uint16, _ error) {
	conn, err := s.clients.Conn(ctx)
	if err != nil {
		return 0, err
	}
	defer func() { _ = conn.Close() }() // it has no transaction left
	if err = sandbox.Enter(ctx, conn, database, mode); err == nil {
		_, err = conn.ExecContext(ctx, fmt.Sprint("SET autocommit = 0, timestamp = ", s.now))
	}
	if err == nil {
		err = work(conn)
	}
	if refusal = mysql.ErrorNumber(err); refusal != 0 {
		err = nil
	}
	_, undoErr := conn.ExecContext(ctx, "ROLLBACK")
	return refusal, errors.Join(err, undoErr)
}

// run runs one statement.
func (s *server) run(ctx context.Context, database, mode, statement string, limit time.Duration) (o outcome, err error) {
	o.Error, err = s.inSession(ctx, database, mode, func(conn *sql.Conn) error {
		before, err := sandbox.RowsRead(ctx, conn)
		if err != nil {
			return err
		}
		began := time.Now()
		err = sandbox.Within(ctx, s.clients, conn, limit, func() (err error) {
			o.Answer, err = query(ctx, conn, statement)
			return err
		})
		// A killed SLEEP() reports no error.
		if o.TimedOut = time.Since(began) >= limit; err != nil {
			return err
		}
		after, err := sandbox.RowsRead(ctx, conn)
		o.RowsRead, o.Answered = after-before, !o.TimedOut
		return err
	})
	return o, err
}

func query(ctx context.Context, conn *sql.Conn, statement string) (answer, error) {
	rows, err := conn.QueryContext(ctx, statement)
	if err != nil {
		return answer{}, err
	}
	defer func() { _ = rows.Close() }() // readAnswer reports the failure
	a, err := readAnswer(rows)
	if err == nil && a.Columns == 0 { // the end of the rows has freed the session
		err = conn.QueryRowContext(ctx, "SELECT ROW_COUNT()").Scan(&a.Rows)
	}
	return a, err
}

// errorName takes the place of an error's message, which can quote values.
func (s *server) errorName(ctx context.Context, number uint16) (name string, err error) {
	err = s.DB.QueryRowContext(ctx, `SELECT COALESCE(MAX(ERROR_NAME), 'unnamed')
		FROM performance_schema.events_errors_summary_global_by_error WHERE ERROR_NUMBER = ?`, number).Scan(&name)
	return name, err
}
