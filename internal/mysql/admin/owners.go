// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

// owners is the replicated table of the names that tenants have taken (ADR 0070). It is created with its first row.
const owners = "mysql.keelson_owners"

// createOwners has two columns that apply only to users. allowed_grants is what their open sessions may have, and
// restricted_at is when that was last reduced, in Unix microseconds.
const createOwners = `CREATE TABLE IF NOT EXISTS ` + owners + ` (
	kind ENUM('database', 'user') NOT NULL, name VARCHAR(64) NOT NULL, namespace VARCHAR(63) NOT NULL,
	allowed_grants MEDIUMTEXT, restricted_at BIGINT NOT NULL DEFAULT 0, PRIMARY KEY (kind, name), KEY (namespace)
	) ENGINE = InnoDB, ROW_FORMAT = DYNAMIC, CHARSET = utf8mb4, COLLATE = utf8mb4_0900_as_ci,
	COMMENT = 'Databases and user names of other namespaces; maintained by the MySQL operator'`

// The kinds of Name.
const (
	KindDatabase = "database"
	KindUser     = "user"
)

// Name is the name of a database, or of the accounts of one user under all hosts.
type Name struct{ Kind, Text string }

// Requester is the namespace of a MySQLUser or MySQLDatabase.
type Requester struct {
	Namespace string
	// Tenant is true if the cluster is in another namespace.
	Tenant bool
	// Allowed is what a tenant may have outside its own databases.
	Allowed []grants.Grant
}

// TakenError means that a name is not the requester's.
type TakenError struct {
	Name
	// Owner is the namespace that has the name. Tenants are not told.
	Owner string
	// Granted is true if only the privileges of another account refer to the name.
	Granted bool
}

// Error names the cause and the remedy.
func (e *TakenError) Error() string {
	if e.Granted {
		return fmt.Sprintf("an account outside this namespace may write to a database named %s, possibly through a pattern; "+
			"recreate this object with another spec.name, or, unless that database exists, ask the cluster's owner to narrow that grant", e.Text)
	}
	if e.Owner != "" {
		return fmt.Sprintf("the %s name %s belongs to namespace %s; recreate this object with another spec.name, or release the name as docs/sharing.md describes",
			e.Kind, e.Text, e.Owner)
	}
	return fmt.Sprintf("the %s name %s is in use in this cluster, possibly in another letter case, and this namespace "+
		"did not create it; recreate this object with another spec.name", e.Kind, e.Text)
}

// queryOwners runs a query that reads the table of owners. It returns no rows if the table does not exist.
func (s *Session) queryOwners(ctx context.Context, query string, args ...any) ([][]string, error) {
	return queryIfExists(ctx, s.conn, owners, query, args...)
}

// queryIfExists runs a query that reads one of the operator's tables, and returns no rows if that does not exist.
func queryIfExists(ctx context.Context, db resultset.Querier, table, query string, args ...any) ([][]string, error) {
	rows, err := resultset.Strings(ctx, db, `SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'mysql' AND TABLE_NAME = ?`,
		strings.TrimPrefix(table, "mysql."))
	if len(rows) > 0 {
		rows, err = resultset.Strings(ctx, db, query, args...)
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", table, err)
	}
	return rows, nil
}

// Owns reports whether the requester may change and drop what has this name. It returns a *TakenError if a tenant other
// than the requester has the name. The cluster's own namespace has every name that no tenant has.
func (s *Session) Owns(ctx context.Context, r Requester, name Name) (bool, error) {
	rows, err := s.queryOwners(ctx, `SELECT name, namespace FROM `+owners+` WHERE kind = ? AND name = ?`, name.Kind, name.Text)
	if err != nil || len(rows) == 0 {
		return !r.Tenant && err == nil, err
	}
	switch text, owner := rows[0][0], rows[0][1]; {
	case owner == r.Namespace && text == name.Text:
		return true, nil
	case r.Tenant:
		return false, &TakenError{Name: name}
	default:
		return false, &TakenError{Name: name, Owner: owner}
	}
}

// WithName calls apply if the name is the requester's or unused. A tenant's name is recorded before it is created, so
// that a failover in between leaves nothing without an owner.
func (s *Session) WithName(ctx context.Context, r Requester, name Name, apply func() error) error {
	switch owns, err := s.Owns(ctx, r, name); {
	case err != nil:
		return err
	case owns:
		return apply()
	}
	if err := s.checkUnused(ctx, r, name); err != nil {
		return err
	}
	if err := s.record(ctx, r, name); err != nil {
		return err
	}
	// A table restore creates its database and then reads the owners. Without a second check, both could succeed.
	err := s.checkUnused(ctx, r, name)
	_, taken := errors.AsType[*TakenError](err)
	if err == nil {
		err = apply()
	}
	if _, refused := errors.AsType[*RefusedError](err); refused || taken {
		// The tenant has not created it, and must not get what someone else creates under this name.
		return errors.Join(err, s.write(ctx, "release the name", `DELETE FROM `+owners+
			` WHERE kind = `+mysql.Quote(name.Kind)+` AND name = `+mysql.Quote(name.Text)))
	}
	return err
}

func (s *Session) record(ctx context.Context, r Requester, name Name) error {
	const change = "record the owner of the name"
	allowed, err := json.Marshal(r.Allowed)
	if err != nil {
		return fmt.Errorf("%s: %w", change, err)
	}
	exists, err := s.queryOwners(ctx, `SELECT 1`)
	if err == nil && len(exists) == 0 {
		err = s.write(ctx, change, createOwners)
	}
	if err != nil {
		return err
	}
	return s.write(ctx, change, fmt.Sprintf(`INSERT INTO %s (kind, name, namespace, allowed_grants) VALUES (%s, %s, %s, %s)`,
		owners, mysql.Quote(name.Kind), mysql.Quote(name.Text), mysql.Quote(r.Namespace), mysql.Quote(string(allowed))))
}

// checkUnused also counts names that are only referred to. An application that may create a database would put its
// data into the tenant's, and a new account would become the definer of others' stored objects.
func (s *Session) checkUnused(ctx context.Context, r Requester, name Name) error {
	is := " = " + mysql.Quote(strings.ToLower(name.Text))
	uses := []string{`information_schema.SCHEMATA WHERE LOWER(SCHEMA_NAME)` + is}
	if name.Kind == KindUser {
		uses = []string{`mysql.user WHERE LOWER(User)` + is}
		for _, table := range []string{"TRIGGERS", "VIEWS", "ROUTINES", "EVENTS"} {
			uses = append(uses, `information_schema.`+table+` WHERE LOWER(SUBSTRING_INDEX(DEFINER, '@', 1))`+is)
		}
	}
	rows, err := s.query(ctx, "SELECT 1 FROM "+strings.Join(uses, " UNION SELECT 1 FROM "))
	if err != nil {
		return fmt.Errorf("check whether the name is in use: %w", err)
	}
	if len(rows) > 0 {
		return &TakenError{Name: name}
	}
	if name.Kind == KindDatabase {
		return s.checkNoWriter(ctx, r, name)
	}
	return nil
}
