// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

// Database is a database and its defaults.
type Database struct{ Name, CharacterSet, Collation string }

// ApplyDatabase creates a database, or changes the defaults that want sets. It returns the result and what it changed.
func (s *Session) ApplyDatabase(ctx context.Context, want Database) (have Database, changes []string, err error) {
	if have, err = s.readDatabase(ctx, want.Name); err != nil {
		return have, nil, err
	}
	verb := "ALTER"
	if have.Name == "" {
		verb = "CREATE"
	} else if satisfies(have.CharacterSet, want.CharacterSet) && satisfies(have.Collation, want.Collation) {
		return have, nil, nil
	}
	statement := verb + " DATABASE " + identifier.Quote(want.Name)
	if want.CharacterSet != "" {
		statement += " CHARACTER SET " + mysql.Quote(want.CharacterSet)
	}
	if want.Collation != "" {
		statement += " COLLATE " + mysql.Quote(want.Collation)
	}
	if err := s.write(ctx, statement, statement); err != nil {
		return have, nil, err
	}
	have, err = s.readDatabase(ctx, want.Name)
	return have, []string{statement}, err
}

// satisfies compares character sets or collations. MySQL reports the alias utf8 as utf8mb3.
func satisfies(have, want string) bool {
	return want == "" || want == have || want == strings.Replace(have, "utf8mb3", "utf8", 1)
}

// DropDatabase drops a database if it exists.
func (s *Session) DropDatabase(ctx context.Context, name string) error {
	have, err := s.readDatabase(ctx, name)
	if err == nil && have.Name != "" {
		statement := "DROP DATABASE " + identifier.Quote(name)
		err = s.write(ctx, statement, statement)
	}
	if err != nil {
		return err
	}
	return s.InitialSQL(name).forget(ctx)
}

// MissingDatabases returns the databases that grants name but that do not exist. MySQL accepts such grants.
func (s *Session) MissingDatabases(ctx context.Context, list []grants.Grant) (missing []string, _ error) {
	for i, g := range list {
		if g.Database == "" || slices.ContainsFunc(list[:i], func(earlier grants.Grant) bool { return earlier.Database == g.Database }) {
			continue
		}
		have, err := s.readDatabase(ctx, g.Database)
		if err != nil {
			return nil, err
		}
		if have.Name == "" {
			missing = append(missing, g.Database)
		}
	}
	return missing, nil
}

// readDatabase returns the zero value if the database does not exist.
func (s *Session) readDatabase(ctx context.Context, name string) (d Database, err error) {
	if s.server.LowerCaseNames {
		name = strings.ToLower(name)
	}
	err = s.conn.QueryRowContext(ctx, `SELECT SCHEMA_NAME, DEFAULT_CHARACTER_SET_NAME, DEFAULT_COLLATION_NAME
		FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = ?`, name).Scan(&d.Name, &d.CharacterSet, &d.Collation)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return d, fmt.Errorf("read the database: %w", err)
	}
	return d, nil
}
