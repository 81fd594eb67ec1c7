// SPDX-License-Identifier: Apache-2.0

package compare

import (
	"database/sql"
	"database/sql/driver"
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/testing/copytest/generate"
)

type reader struct {
	t    *testing.T
	conn *sql.Conn
	// database is the name as a literal.
	database string
	found    Contents
}

// Read returns the contents of a database. It writes only temporary tables, so the server may be read-only.
func Read(t *testing.T, db *sql.DB, database string) Contents {
	t.Helper()
	conn, err := db.Conn(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Raw(func(any) error { return driver.ErrBadConn }) }() // keeps the session out of the pool
	r := reader{t: t, conn: conn, database: literal(database), found: Contents{}}
	r.exec(`SET NAMES utf8mb4, sql_mode = 'ALLOW_INVALID_DATES', time_zone = '+00:00', timestamp = 1700000000.5, sql_log_bin = 0,
		explicit_defaults_for_timestamp = 1 /*!80030 , information_schema_stats_expiry = 0, sql_generate_invisible_primary_key = 0 */`)
	r.exec("USE " + generate.Quote(database))
	r.readCatalog()
	r.readPrograms()
	r.readTables()
	for _, lines := range r.found {
		slices.Sort(lines)
	}
	return r.found
}

func literal(text string) string {
	return "'" + strings.NewReplacer(`\`, `\\`, "'", "''").Replace(text) + "'"
}

func (r reader) add(key Key, fields ...string) {
	r.found[key] = append(r.found[key], strings.Join(fields, " | "))
}

func (r reader) must(statement string, err error) {
	if err != nil {
		r.t.Fatalf("read database %s: %.500s: %v", r.database, statement, err)
	}
}

func (r reader) exec(statement string) {
	_, err := r.conn.ExecContext(r.t.Context(), statement)
	r.must(statement, err)
}

// query uses the text protocol.
func (r reader) query(statement string) [][]string {
	rows, err := r.conn.QueryContext(r.t.Context(), statement)
	r.must(statement, err)
	return r.scan(statement, rows)
}

// queryExactly uses the binary protocol, in which the server does not round floats.
func (r reader) queryExactly(statement string) [][]string {
	prepared, err := r.conn.PrepareContext(r.t.Context(), statement)
	r.must(statement, err)
	defer func() { r.must(statement, prepared.Close()) }()
	rows, err := prepared.QueryContext(r.t.Context())
	r.must(statement, err)
	return r.scan(statement, rows)
}

func (r reader) scan(statement string, rows *sql.Rows) (result [][]string) {
	defer func() { r.must(statement, rows.Close()) }()
	names, err := rows.Columns()
	r.must(statement, err)
	for rows.Next() {
		row, targets := make([]string, len(names)), make([]any, len(names))
		for i := range row {
			targets[i] = (*field)(&row[i])
		}
		r.must(statement, rows.Scan(targets...))
		result = append(result, row)
	}
	r.must(statement, rows.Err())
	return result
}

// null differs from every generated value.
const null = "(null)"

type field string

func (f *field) Scan(value any) error {
	switch v := value.(type) {
	case nil:
		*f = null
	case []byte:
		*f = field(v)
	case float32:
		*f = field(fmt.Sprintf("%v (%08x)", v, math.Float32bits(v)))
	case float64:
		*f = field(double(v))
	default:
		*f = field(fmt.Sprint(v))
	}
	return nil
}

func double(v float64) string { return fmt.Sprintf("%v (%016x)", v, math.Float64bits(v)) }
