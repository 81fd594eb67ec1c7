// SPDX-License-Identifier: Apache-2.0

package indexes

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	driver "github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/index"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

const (
	sampleAccount = naming.AccountPrefix + "samples"
	sampleTimeout = 5 * time.Minute
	// failed is the row count of a sample that did not complete.
	failed = math.MaxInt64 / 4
	// noteRewritten is the code of the note that holds the rewritten query.
	noteRewritten = 1003
)

// runner runs samples on the copy. They are text of the cluster's users, so its account can only use tables.
type runner struct {
	db   *sql.DB
	conn *sql.Conn
}

func newRunner(ctx context.Context, admin *sql.DB, socket string) (*runner, error) {
	config := driver.NewConfig()
	// The suffix satisfies validate_password.
	config.Net, config.Addr, config.User, config.Passwd = "unix", socket, sampleAccount, rand.Text()+"aaa111---"
	// Rows that InnoDB rejects for a pushed condition would not be counted.
	config.Params = map[string]string{"optimizer_switch": "'index_condition_pushdown=off'"}
	config.Logger = &driver.NopLogger{}
	const account = sampleAccount + "@localhost"
	err := execAll(ctx, admin, "DROP USER IF EXISTS "+account, "CREATE USER "+account+" IDENTIFIED BY '"+config.Passwd+"'",
		"GRANT SELECT, UPDATE, DELETE, SHOW VIEW ON *.* TO "+account)
	if err != nil {
		return nil, fmt.Errorf("create the account for samples: %w", err)
	}
	connector, err := driver.NewConnector(config)
	if err != nil {
		return nil, err
	}
	r := &runner{db: sql.OpenDB(connector)}
	if r.conn, err = r.db.Conn(ctx); err != nil {
		return nil, errors.Join(err, r.db.Close())
	}
	return r, nil
}

func (r *runner) close() { _ = errors.Join(r.conn.Close(), r.db.Close()) } // the copy is discarded

// enter sets the default database of a query, and the modes that change how it is parsed.
func (r *runner) enter(ctx context.Context, q query) error {
	modes := slices.DeleteFunc([]string{"ANSI_QUOTES", "PIPES_AS_CONCAT", "NO_BACKSLASH_ESCAPES", "HIGH_NOT_PRECEDENCE", "IGNORE_SPACE"},
		func(mode string) bool { return !strings.Contains(q.mode, mode) })
	return execAll(ctx, r.conn, "USE "+identifier.Quote(cmp.Or(q.schema, "information_schema")), "SET sql_mode = '"+strings.Join(modes, ",")+"'")
}

// explain returns nothing for a sample that the server refuses, such as one that the instance has truncated.
func (r *runner) explain(ctx context.Context, q query) (accesses []*index.Access, err error) {
	if err = r.enter(ctx, q); err == nil {
		err = execWithin(ctx, r.db, r.conn, "EXPLAIN FORMAT=TRADITIONAL "+q.sample, sampleTimeout)
	}
	if err != nil {
		return nil, unlessRefused(err)
	}
	var (
		level, text string
		code        int
	)
	err = resultset.Each(ctx, r.conn, "SHOW WARNINGS", []any{&level, &code, &text}, func() {
		if code == noteRewritten {
			accesses = index.Accesses(text)
		}
	})
	return accesses, err
}

// rowsRead runs a sample in a transaction that it rolls back.
func (r *runner) rowsRead(ctx context.Context, q query) (int64, error) {
	if err := errors.Join(r.enter(ctx, q), execAll(ctx, r.conn, "BEGIN")); err != nil {
		return 0, err
	}
	before, beforeErr := r.reads(ctx)
	refusal := execWithin(ctx, r.db, r.conn, q.sample, sampleTimeout)
	after, afterErr := r.reads(ctx)
	err := errors.Join(beforeErr, unlessRefused(refusal), afterErr, execAll(ctx, r.conn, "ROLLBACK"))
	if refusal != nil {
		return failed, err
	}
	return after - before, err
}

func (r *runner) reads(ctx context.Context) (sum int64, err error) {
	var (
		name  string
		count int64
	)
	err = resultset.Each(ctx, r.conn, "SHOW SESSION STATUS LIKE 'Handler_read%'", []any{&name, &count}, func() { sum += count })
	return sum, err
}
