// SPDX-License-Identifier: Apache-2.0

package undo

import (
	"context"
	"database/sql"
	"fmt"
	"strconv"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// The marker is an empty table that is renamed by the statement that publishes the tables. Without it, an attempt after
// a lost connection or a killed pod could not tell its own tables from those of a client.
const (
	markerLoading   = "loading"
	markerPublished = "published"
)

// staging is the prefix of a restore's databases. The marker is in the database of exactly that name, and the tables
// are in PREFIX_ATTEMPT_NUMBER. With the attempt in the name, a pod on a lost node cannot write to its successor's
// tables.
type staging string

func (s staging) marker(state string) tables.Name {
	return tables.Name{Database: string(s), Table: state}
}

func (s staging) database(attempt, number int) string {
	return fmt.Sprintf("%s_%d_%d", s, attempt, number)
}

// attempts returns the attempt of each database with tables.
func (s staging) attempts(ctx context.Context, db *sql.DB) (map[string]int, error) {
	rows, err := tables.Query(ctx, db, "SELECT SCHEMA_NAME FROM information_schema.SCHEMATA")
	if err != nil {
		return nil, fmt.Errorf("list databases: %w", err)
	}
	found := map[string]int{}
	for _, row := range rows {
		rest, own := strings.CutPrefix(row[0], string(s)+"_")
		text, _, _ := strings.Cut(rest, "_")
		if attempt, err := strconv.Atoi(text); own && err == nil {
			found[row[0]] = attempt
		}
	}
	return found, nil
}

// dropBefore drops the tables of earlier attempts. It fails if a later attempt has begun.
func (s staging) dropBefore(ctx context.Context, db *sql.DB, current int) error {
	found, err := s.attempts(ctx, db)
	if err != nil {
		return err
	}
	for name, attempt := range found {
		if attempt > current {
			return refuse("attempt %d of this restore has replaced attempt %d", attempt, current)
		}
		if attempt == current {
			continue
		}
		if err := dropDatabase(ctx, db, name); err != nil {
			return err
		}
	}
	return nil
}

func dropDatabase(ctx context.Context, db *sql.DB, name string) error {
	if err := tables.Exec(ctx, db, "DROP DATABASE IF EXISTS "+identifier.Quote(name)); err != nil {
		return fmt.Errorf("drop database %s: %w", name, err)
	}
	return nil
}

// state returns the name of the marker, or "" if there is none.
func (s staging) state(ctx context.Context, db *sql.DB) (string, error) {
	rows, err := tables.Query(ctx, db, `SELECT MAX(TABLE_NAME) FROM information_schema.TABLES WHERE TABLE_SCHEMA = ?`, string(s))
	if err != nil {
		return "", fmt.Errorf("read the state of the restore: %w", err)
	}
	return rows[0][0], nil
}
