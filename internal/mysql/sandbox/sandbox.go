// SPDX-License-Identifier: Apache-2.0

package sandbox

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"time"

	driver "github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

const (
	user        = naming.AccountPrefix + "samples"
	killTimeout = 5 * time.Second
	// noteRewritten is the code of the note that holds the rewritten query.
	noteRewritten = 1003
)

// Open creates the account with global privileges, such as "SELECT, UPDATE", and returns a pool for it.
func Open(ctx context.Context, admin *sql.DB, socket, privileges string) (*sql.DB, error) {
	config := driver.NewConfig()
	// The suffix satisfies validate_password.
	config.Net, config.Addr, config.User, config.Passwd = "unix", socket, user, rand.Text()+"aaa111---"
	// Rows that InnoDB rejects for a pushed condition would not be counted.
	config.Params = map[string]string{"optimizer_switch": "'index_condition_pushdown=off'"}
	config.Logger = &driver.NopLogger{}
	const account = user + "@localhost"
	for _, statement := range []string{
		"DROP USER IF EXISTS " + account, "CREATE USER " + account + " IDENTIFIED BY '" + config.Passwd + "'",
		"GRANT " + privileges + " ON *.* TO " + account,
	} {
		if _, err := admin.ExecContext(ctx, statement); err != nil {
			return nil, fmt.Errorf("create the account for samples: %w", err)
		}
	}
	connector, err := driver.NewConnector(config)
	if err != nil {
		return nil, err
	}
	return sql.OpenDB(connector), nil
}

// ParsingModes returns the parts of a sql_mode that change how a statement is parsed.
func ParsingModes(sqlMode string) string {
	modes := []string{"ANSI_QUOTES", "PIPES_AS_CONCAT", "NO_BACKSLASH_ESCAPES", "HIGH_NOT_PRECEDENCE", "IGNORE_SPACE"}
	return strings.Join(slices.DeleteFunc(modes, func(mode string) bool { return !strings.Contains(sqlMode, mode) }), ",")
}

// Enter sets the default database of a session, which may be "", and its sql_mode.
func Enter(ctx context.Context, conn *sql.Conn, database, sqlMode string) error {
	_, err := conn.ExecContext(ctx, "USE "+identifier.Quote(cmp.Or(database, "information_schema")))
	if err == nil {
		_, err = conn.ExecContext(ctx, "SET sql_mode = "+mysql.Quote(sqlMode))
	}
	return err
}

// Within kills the statement that run sends on conn when its time is up or the context ends. Closing its connection
// would not stop it. db is the pool of conn.
func Within(ctx context.Context, db *sql.DB, conn *sql.Conn, limit time.Duration, run func() error) error {
	var id int64
	if err := conn.QueryRowContext(ctx, "SELECT CONNECTION_ID()").Scan(&id); err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	killed := make(chan struct{})
	stop := context.AfterFunc(limited, func() {
		defer close(killed)
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), killTimeout)
		defer cancel()
		_, _ = db.ExecContext(ctx, fmt.Sprint("KILL QUERY ", id)) // the statement reports what happened to it
	})
	err := run()
	if ctx.Err() != nil || !stop() {
		<-killed
	}
	return err
}

// Rewritten returns a statement as the optimizer sees it, with its names and views resolved.
func Rewritten(ctx context.Context, db *sql.DB, conn *sql.Conn, statement string, limit time.Duration) (rewritten string, err error) {
	err = Within(ctx, db, conn, limit, func() error {
		_, err := conn.ExecContext(ctx, "EXPLAIN FORMAT=TRADITIONAL "+statement)
		return err
	})
	if err != nil {
		return "", err
	}
	var (
		level, text string
		code        int
	)
	err = resultset.Each(ctx, conn, "SHOW WARNINGS", []any{&level, &code, &text}, func() {
		if code == noteRewritten {
			rewritten = text
		}
	})
	return rewritten, err
}

// RowsRead returns how many rows a session has read so far.
func RowsRead(ctx context.Context, conn *sql.Conn) (sum int64, err error) {
	var (
		name  string
		count int64
	)
	err = resultset.Each(ctx, conn, "SHOW SESSION STATUS LIKE 'Handler_read%'", []any{&name, &count}, func() { sum += count })
	return sum, err
}
