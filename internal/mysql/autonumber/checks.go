// SPDX-License-Identifier: Apache-2.0

package autonumber

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

const (
	// Checks has a row for each table that was compared. It is replicated, so a new primary knows which checks are left.
	Checks = `mysql.keelson_row_checks`
	// Equal precedes the checksum in that row if the server had the rows of the primary. Releases up to 0.4.0 wrote a
	// single equals sign, also where a restore had other rows.
	Equal = "=="
	// Differs replaces the checksum if a restore had other rows. One that has a binlog keeps its own checksum.
	Differs = "differs"
)

// Quoted returns the qualified name.
func (t Table) Quoted() string { return identifier.Quote(t.Schema, t.Name) }

// IsMissing reports whether a table or its database does not exist.
func IsMissing(err error) bool {
	const badDatabase, noSuchTable = 1049, 1146
	e, ok := errors.AsType[*mysql.MySQLError](err)
	return ok && (e.Number == noSuchTable || e.Number == badDatabase)
}

// Querier is a pool or a session.
type Querier interface {
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

// IsSettled reports whether a table is empty, had a primary key, or has been compared. It fails if the table does not
// exist.
func IsSettled(ctx context.Context, db Querier, t Table) (bool, error) {
	return isSettledAs(ctx, db, t, "%")
}

// ProvenEqual is IsSettled for a restore, which replays a failed comparison too. A dropped table counts as equal.
func ProvenEqual(ctx context.Context, db Querier, t Table) (bool, error) {
	equal, err := isSettledAs(ctx, db, t, Equal+"%")
	if IsMissing(err) {
		return true, nil
	}
	return equal, err
}

func isSettledAs(ctx context.Context, db Querier, t Table, pattern string) (bool, error) {
	var settled bool
	if err := db.QueryRowContext(ctx, `SELECT NOT EXISTS (SELECT 1 FROM `+t.Quoted()+`)`).Scan(&settled); err != nil || settled {
		return settled, err
	}
	err := db.QueryRowContext(ctx, `SELECT ? AND COUNT(*) > 0 FROM information_schema.STATISTICS
		WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ? AND INDEX_NAME = 'PRIMARY'`, t.SameKeys, t.Schema, t.Name).Scan(&settled)
	if err != nil || settled {
		return settled, err
	}
	err = db.QueryRowContext(ctx, `SELECT COUNT(*) > 0 FROM `+Checks+` WHERE gtid = ? AND table_name = ? AND checksum_of_primary LIKE ?`,
		t.GTID, t.Quoted(), pattern).Scan(&settled)
	if IsMissing(err) {
		return false, nil
	}
	return settled, err
}

// Check is a row of Checks. Table is quoted.
type Check struct{ GTID, Table string }

// FailedChecks returns the comparisons that a restore has replayed on other rows. The result is never nil.
func FailedChecks(ctx context.Context, db resultset.Querier) (map[Check]bool, error) {
	rows, err := readChecks(ctx, db, `SELECT gtid, table_name FROM `+Checks+` WHERE checksum_of_primary NOT LIKE '=%'`)
	failed := map[Check]bool{}
	for _, row := range rows {
		failed[Check{row[0], row[1]}] = true
	}
	return failed, err
}

// LastChecked returns the GTID of the last statement of each server whose table has been compared.
func LastChecked(ctx context.Context, db resultset.Querier) (gtids []string, _ error) {
	rows, err := readChecks(ctx, db, `SELECT CONCAT(source, MAX(n)) FROM (SELECT REGEXP_REPLACE(gtid, '[0-9]+$', '') AS source,
		CAST(SUBSTRING_INDEX(gtid, ':', -1) AS UNSIGNED) AS n FROM `+Checks+`) AS parts GROUP BY source`)
	for _, row := range rows {
		gtids = append(gtids, row[0])
	}
	return gtids, err
}

func readChecks(ctx context.Context, db resultset.Querier, query string) ([][]string, error) {
	rows, err := resultset.Strings(ctx, db, query)
	if err != nil && !IsMissing(err) {
		return nil, fmt.Errorf("read %s: %w", Checks, err)
	}
	return rows, nil
}
