// SPDX-License-Identifier: Apache-2.0

package script

import (
	"bytes"
	"compress/gzip"
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/mysql/innodb"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
	"github.com/keelson-dev/mysql-operator/internal/mysql/sqlinput"
	"github.com/keelson-dev/mysql-operator/internal/support/textfile"
)

const readSQLMode = `SELECT @@SESSION.sql_mode LIMIT 1`

// File is one SQL file. It is compressed if its name ends in .gz.
type File struct {
	Name    string
	Content []byte
	// Confidential keeps MySQL's messages out of errors, because they quote statements and values. That includes the
	// errors of later files, which can quote the rows of this one.
	Confidential bool
}

// Runner runs files as one account.
type Runner struct {
	Socket, User, Password, Database string
	// StatementTimeout limits the wait for each statement. The caller must kill the session after a timeout.
	StatementTimeout time.Duration
	Turns            Turns

	confidential bool
}

// Run runs each file in its own session, and stops at the first error. The error names the file and the line.
func (r Runner) Run(ctx context.Context, files []File) error {
	cfg := mysql.NewConfig() // without AllowAllFiles, the driver sends no file for LOAD DATA LOCAL
	cfg.Net, cfg.Addr, cfg.User, cfg.Passwd, cfg.DBName = "unix", r.Socket, r.User, r.Password, r.Database
	cfg.MultiStatements, cfg.Logger = true, &mysql.NopLogger{}
	// Views and routines would keep the driver's collation, which cannot be compared with the server's default.
	cfg.Collation = "utf8mb4_0900_ai_ci"
	connector, err := mysql.NewConnector(cfg)
	if err != nil {
		return fmt.Errorf("configure connection: %w", err)
	}
	db := sql.OpenDB(connector)
	defer func() { _ = db.Close() }() // it has no connection left
	db.SetMaxIdleConns(0)
	session := sqlinput.Session{Database: r.Database, Query: func(query string) ([]string, error) {
		rows, err := resultset.Strings(ctx, db, query)
		if err != nil {
			return nil, r.explain(ctx, err)
		}
		return slices.Concat(rows...), nil
	}}
	const readSession = `SELECT @@SESSION.sql_mode, @@SESSION.character_set_client LIMIT 1`
	if err := db.QueryRowContext(ctx, readSession).Scan(&session.SQLMode, &session.CharacterSet); err != nil {
		return fmt.Errorf("connect to mysqld: %w", err)
	}
	for _, file := range files {
		r.confidential = r.confidential || file.Confidential
		text, err := file.open(ctx)
		if err != nil {
			return fmt.Errorf("%s: %w", file.Name, err)
		}
		statements := newScanner(innodb.NewConverter(sqlinput.NewReader(text, session), session.SQLMode))
		if err := r.runSession(ctx, db, statements); err != nil {
			return fmt.Errorf("%s, line %d: %w", file.Name, max(statements.start, 1), err)
		}
	}
	return nil
}

func (f File) open(ctx context.Context) (text io.Reader, err error) {
	text = bytes.NewReader(f.Content)
	if strings.HasSuffix(f.Name, ".gz") {
		if text, err = gzip.NewReader(text); err != nil {
			return nil, fmt.Errorf("decompress: %w", err)
		}
	}
	return textfile.NewReader(cancelable{text, func() error { return context.Cause(ctx) }}), nil
}

// cancelable fails once it is canceled. A small compressed file can have a gigabyte of comments and no statement.
type cancelable struct {
	input io.Reader
	cause func() error
}

func (c cancelable) Read(p []byte) (int, error) {
	if err := c.cause(); err != nil {
		return 0, err
	}
	return c.input.Read(p)
}

// runSession holds one connection, because a pool would repeat a statement on a new one. It ends with COMMIT; with
// autocommit off, a file would otherwise succeed without its rows.
func (r Runner) runSession(ctx context.Context, db *sql.DB, statements *scanner) error {
	conn, err := db.Conn(ctx)
	if err != nil {
		return fmt.Errorf("connect to mysqld: %w", err)
	}
	defer func() { _ = conn.Close() }() // the server may have closed it
	long := turn{of: r.Turns}
	defer long.release()
	statements.onLong = func() error { return long.take(ctx) }
	var mode string
	for readMode := true; ; long.release() {
		if readMode {
			if err := conn.QueryRowContext(ctx, readSQLMode).Scan(&mode); err != nil {
				return r.explain(ctx, err)
			}
			statements.script.SetMode(lexer.ParseMode(mode))
		}
		statement, err := statements.next()
		if errors.Is(err, io.EOF) {
			return r.exec(ctx, conn, "COMMIT")
		}
		if err == nil {
			err = r.execInMode(ctx, conn, statement, mode)
		}
		if err != nil {
			return err
		}
		const longestSet = 4096
		readMode = len(statement) < longestSet && mayChangeMode(statement)
	}
}

func mayChangeMode(statement string) bool {
	return strings.Contains(strings.ToLower(statement), "sql_mode") || lexer.New(statement, lexer.Mode{}).NextSQL().Is("EXECUTE")
}

// execInMode fails if a column has not taken the statement's text, which is only a warning without a strict SQL mode.
func (r Runner) execInMode(ctx context.Context, conn *sql.Conn, statement, mode string) error {
	err := r.exec(ctx, conn, adapt(statement, lexer.ParseMode(mode)))
	if err != nil || strings.Contains(mode, "STRICT_") || !strings.ContainsFunc(statement, func(c rune) bool { return c > unicode.MaxASCII }) {
		return err
	}
	warnings, err := resultset.Strings(ctx, conn, "SHOW WARNINGS")
	if err != nil {
		return r.explain(ctx, err)
	}
	if slices.ContainsFunc(warnings, func(w []string) bool { return w[1] == "1366" && strings.Contains(w[2], " string ") }) {
		return errors.New("MySQL has changed text that is not valid in its column's character set (warning 1366); " +
			"give the column the character set utf8mb4, or a binary type for binary data")
	}
	return nil
}

func (r Runner) exec(ctx context.Context, conn *sql.Conn, statement string) error {
	ctx, cancel := context.WithTimeoutCause(ctx, r.StatementTimeout, fmt.Errorf("the statement did not finish within %s", r.StatementTimeout))
	defer cancel()
	if _, err := conn.ExecContext(ctx, statement); err != nil {
		return r.explain(ctx, err)
	}
	return nil
}

// explain returns the error to show to users.
func (r Runner) explain(ctx context.Context, err error) error {
	const engineDisabled = 3161
	const withheld = "the message is withheld, because it could quote the Secret"
	switch refusal, refused := errors.AsType[*mysql.MySQLError](err); {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case errors.Is(err, mysql.ErrInvalidConn), errors.Is(err, driver.ErrBadConn):
		return errors.New("the session was interrupted, for example by a switchover or a restart")
	case refused && refusal.Number == engineDisabled:
		return errors.New("the cluster has only InnoDB tables, and this statement could not be converted (MySQL error 3161); use ENGINE=InnoDB")
	case !r.confidential:
		return err
	case refused:
		return fmt.Errorf("MySQL error %d; %s", refusal.Number, withheld)
	}
	return errors.New("the statement failed; " + withheld)
}
