// SPDX-License-Identifier: Apache-2.0

package copytest

import (
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/testing/copytest/compare"
	"github.com/keelson-dev/mysql-operator/internal/testing/copytest/generate"
)

// Batch is the schemas on one source. Call Create, copy the source in WhilePrepared, call Change, and
// Check each copy once it has caught up.
type Batch struct {
	// Outside is that of generate.Options. Set it before Create.
	Outside bool
	// Schemas is set by Create.
	Schemas []generate.Schema

	group        string
	first, count int
	features     generate.Features
	// variables are further ones of the make target.
	variables string
	totals    map[string]*tally

	source *sql.DB
	want   map[int]compare.Contents
}

// Choose returns the batch's value of a server setting. Batches take the values in turn.
func Choose[T any](b *Batch, values ...T) T { return values[b.first/batchSize%len(values)] }

// Zone returns the time zone that the source is to have.
func (b *Batch) Zone() string {
	if !b.features.Has(generate.Zones) {
		return "UTC"
	}
	return Choose(b, "Europe/Berlin", "Asia/Tokyo", "America/New_York", "UTC", "Australia/Lord_Howe")
}

// Omit removes a feature that does not apply to a path.
func (b *Batch) Omit(feature generate.Feature) {
	b.features = slices.DeleteFunc(slices.Clone(b.features), func(f generate.Feature) bool { return f == feature })
}

// Create generates the schemas and loads them. From MySQL 8.0 on, the server needs the time zone tables.
func (b *Batch) Create(t *testing.T, source *sql.DB) {
	t.Helper()
	b.generate(b.readSeries(t, source))
	b.load(t, source, b.Schemas)
}

// CreateAcross loads half of the schemas before an upgrade, and the others on the server that it returns. They have
// the syntax of MySQL 8.4, which excludes the VECTOR type.
func (b *Batch) CreateAcross(t *testing.T, old *sql.DB, upgrade func() *sql.DB) {
	t.Helper()
	b.generate(84)
	var before, after []generate.Schema
	for _, s := range b.Schemas {
		if s.Seed%2 == 0 {
			after = append(after, s)
		} else {
			before = append(before, s)
		}
	}
	b.load(t, old, before)
	b.load(t, upgrade(), after)
}

func (b *Batch) readSeries(t *testing.T, source *sql.DB) int {
	t.Helper()
	var release string
	var major, minor int
	err := source.QueryRowContext(t.Context(), "SELECT @@version").Scan(&release)
	if _, invalid := fmt.Sscanf(release, "%d.%d", &major, &minor); err != nil || invalid != nil {
		t.Fatalf("read the source's version: %v", errors.Join(err, invalid))
	}
	if !b.Outside {
		b.variables = fmt.Sprintf(" MYSQL_SERIES=%d.%d", major, minor)
	}
	return 10*major + minor
}

func (b *Batch) generate(series int) {
	for i := range b.count {
		b.Schemas = append(b.Schemas, generate.New(b.first+i, generate.Options{Features: b.features, Series: series, Outside: b.Outside}))
	}
}

func (b *Batch) load(t *testing.T, source *sql.DB, loaded []generate.Schema) {
	t.Helper()
	b.source = source
	for _, s := range loaded {
		discard(b.session(t, s, s.Create))
	}
}

// Change runs the later statements, and reads what a copy must have.
func (b *Batch) Change(t *testing.T) {
	t.Helper()
	b.want = map[int]compare.Contents{}
	for _, s := range b.Schemas {
		discard(b.session(t, s, s.Later))
		b.want[s.Seed] = compare.Read(t, b.source, s.Database)
	}
}

func (b *Batch) session(t *testing.T, s generate.Schema, statements []string) *sql.Conn {
	t.Helper()
	conn, err := b.source.Conn(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	b.execute(t, conn, s, statements)
	return conn
}

// execute tolerates no error, because a generator whose statements are refused would test nothing.
func (b *Batch) execute(t *testing.T, conn *sql.Conn, s generate.Schema, statements []string) {
	t.Helper()
	for _, statement := range statements {
		if *schemas == 1 {
			_, _ = fmt.Fprintf(t.Output(), "%s;\n", statement) // it is the test's log
		}
		if _, err := conn.ExecContext(t.Context(), statement); err != nil {
			t.Errorf("seed %d: the source refuses a generated statement: %v\n%.1500s\n%s", s.Seed, err, statement, b.command(s.Seed, 1))
			return
		}
	}
}

// discard keeps a session's settings out of the pool.
func discard(conn *sql.Conn) { _ = conn.Raw(func(any) error { return driver.ErrBadConn }) }

// Open returns a pool for an account with no password, without the session settings of the product's pools.
func Open(t *testing.T, user, socket string) *sql.DB {
	t.Helper()
	connector, err := mysql.MySQLDriver{}.OpenConnector(user + "@unix(" + socket + ")/")
	if err != nil {
		t.Fatal(err)
	}
	db := sql.OpenDB(connector)
	t.Cleanup(func() { _ = db.Close() })
	return db
}
