// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// initialRuns is the replicated table of what became of each object's initial SQL (ADR 0071). It is created with its
// first row.
const initialRuns = "mysql.keelson_initial_sql"

const createInitialRuns = `CREATE TABLE IF NOT EXISTS ` + initialRuns + ` (
	id BIGINT UNSIGNED NOT NULL AUTO_INCREMENT PRIMARY KEY, database_name VARCHAR(64) NOT NULL, object_uid VARCHAR(64) NOT NULL,
	attempt INT NOT NULL, state VARCHAR(16) NOT NULL, failure TEXT NOT NULL, UNIQUE KEY (database_name, object_uid)
	) ENGINE = InnoDB, ROW_FORMAT = DYNAMIC, CHARSET = utf8mb4, COLLATE = utf8mb4_bin,
	COMMENT = 'Runs of initial SQL; maintained by the MySQL operator'`

// The states of an InitialRun. They are stored.
const (
	InitialRunning   = "Running"
	InitialCompleted = "Completed"
	InitialSkipped   = "Skipped"
	InitialFailed    = "Failed"
)

// InitialRun is the last attempt at the initial SQL of one Kubernetes object.
type InitialRun struct {
	ObjectUID      string
	Attempt        int32
	State, Failure string
}

// InitialSQL manages the records and the account of one database's initial SQL.
type InitialSQL struct {
	// Account has a reserved name without the prefix of the operator's own accounts, so a primary that closes kills its
	// sessions like those of any client.
	Account  Account
	session  *Session
	database string
}

// InitialSQL returns the initial SQL of a database.
func (s *Session) InitialSQL(database string) InitialSQL {
	if s.server.LowerCaseNames {
		database = strings.ToLower(database)
	}
	// Two databases with one account could reach each other, so the hash fills the 32 characters of a user name.
	name := fmt.Sprintf("keelson-init-%x", sha256.Sum256([]byte(database)))[:32]
	return InitialSQL{Account: Account{Name: name, Host: "localhost"}, session: s, database: database}
}

func (i InitialSQL) hasTable(ctx context.Context) (exists bool, _ error) {
	err := i.session.conn.QueryRowContext(ctx, `SELECT COUNT(*) FROM information_schema.TABLES
		WHERE TABLE_SCHEMA = 'mysql' AND TABLE_NAME = 'keelson_initial_sql'`).Scan(&exists)
	if err != nil {
		return false, fmt.Errorf("find %s: %w", initialRuns, err)
	}
	return exists, nil
}

// LastRun returns the record of an object, or else the database's latest record, or else the zero value.
func (i InitialSQL) LastRun(ctx context.Context, objectUID string) (run InitialRun, _ error) {
	if exists, err := i.hasTable(ctx); !exists {
		return run, err
	}
	err := i.session.conn.QueryRowContext(ctx, `SELECT object_uid, attempt, state, failure FROM `+initialRuns+
		` WHERE database_name = ? ORDER BY object_uid = ? DESC, id DESC LIMIT 1`, i.database, objectUID).
		Scan(&run.ObjectUID, &run.Attempt, &run.State, &run.Failure)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return run, fmt.Errorf("read %s: %w", initialRuns, err)
	}
	return run, nil
}

// Record stores a run. It returns when the replicas have acknowledged it.
func (i InitialSQL) Record(ctx context.Context, run InitialRun) error {
	const change = "record the initial SQL"
	exists, err := i.hasTable(ctx)
	if err == nil && !exists {
		err = i.session.write(ctx, change, createInitialRuns)
	}
	if err != nil {
		return err
	}
	return i.session.write(ctx, change, fmt.Sprintf(
		`REPLACE INTO %s (database_name, object_uid, attempt, state, failure) VALUES (%s, %s, %d, %s, %s)`,
		initialRuns, mysql.Quote(i.database), mysql.Quote(run.ObjectUID), run.Attempt, mysql.Quote(run.State), mysql.Quote(run.Failure)))
}

// IsEmpty reports whether the database exists and has no table, view, routine or event.
func (i InitialSQL) IsEmpty(ctx context.Context) (empty bool, _ error) {
	err := i.session.conn.QueryRowContext(ctx, `SELECT EXISTS (SELECT 1 FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = ?)
		AND NOT EXISTS (SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = ?)
		AND NOT EXISTS (SELECT 1 FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA = ?)
		AND NOT EXISTS (SELECT 1 FROM information_schema.EVENTS WHERE EVENT_SCHEMA = ?)`,
		i.database, i.database, i.database, i.database).Scan(&empty)
	if err != nil {
		return false, fmt.Errorf("check whether the database is empty: %w", err)
	}
	return empty, nil
}

// OpenAccount creates or unlocks the account.
func (i InitialSQL) OpenAccount(ctx context.Context, password string) error {
	definition := i.Account.String() + " " + mysql.IdentifiedBy("", password) + " PASSWORD EXPIRE NEVER ACCOUNT UNLOCK"
	for _, verb := range []string{"CREATE USER IF NOT EXISTS ", "ALTER USER "} {
		if err := i.session.write(ctx, "create the account of the initial SQL", verb+definition); err != nil {
			return err
		}
	}
	return i.SyncGrant(ctx)
}

// SyncGrant gives the account, if it exists, all privileges on exactly this database. A change of partial_revokes
// changes which databases an existing grant matches.
func (i InitialSQL) SyncGrant(ctx context.Context) error {
	if user, err := i.session.readUser(ctx, i.Account); err != nil || !user.exists {
		return err
	}
	have, err := i.session.readPrivileges(ctx, i.Account)
	if err != nil {
		return err
	}
	have = slices.DeleteFunc(have, func(p grants.Privilege) bool { return p.Level != grants.Database })
	want := grants.Expand([]grants.Grant{{Privileges: []string{"ALL"}, Database: i.database}}, i.session.server)
	for _, change := range grants.Diff(have, want) {
		if _, err := i.session.changePrivileges(ctx, i.Account, change); err != nil {
			return err
		}
	}
	return nil
}

// CloseAccount kills the account's session, whose statement would continue after a timeout. It then drops the account,
// or locks it if it is the definer of stored objects.
func (i InitialSQL) CloseAccount(ctx context.Context) error {
	var id sql.NullInt64
	err := i.session.conn.QueryRowContext(ctx, `SELECT MAX(PROCESSLIST_ID) FROM performance_schema.threads
		WHERE PROCESSLIST_USER = ? AND CONNECTION_TYPE = 'Socket'`, i.Account.Name).Scan(&id)
	if err != nil {
		return fmt.Errorf("find the session of the initial SQL: %w", err)
	}
	if id.Valid {
		_, _ = i.session.conn.ExecContext(ctx, "KILL ?", id.Int64) // it may have ended since
	}
	_, err = i.session.DropUser(ctx, i.Account, time.Time{})
	return err
}

// forget ends the run and removes the records of a database that was dropped. The locked account of a finished run
// stays, because a table restore can bring back the objects that it has defined.
func (i InitialSQL) forget(ctx context.Context) error {
	run, err := i.LastRun(ctx, "")
	if run.State == InitialRunning {
		err = i.CloseAccount(ctx)
	}
	if err != nil || run.State == "" {
		return err
	}
	return i.session.write(ctx, "delete the records of the initial SQL", `DELETE FROM `+initialRuns+` WHERE database_name = `+mysql.Quote(i.database))
}
