// SPDX-License-Identifier: Apache-2.0

package content

import (
	"context"
	"database/sql"
	"errors"
	"strings"
	"sync"

	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// maxDictionaryRows keeps a Dictionary at about 4 MiB.
const maxDictionaryRows = 20_000

// Dictionary remembers what the information schema of one server says of each definition of a table. Those queries
// take several times as long as comparing a small table. A definition recurs in each step of a large table, and in each
// database of an application that has one for every tenant. The zero value is ready for concurrent use.
type Dictionary struct {
	mu      sync.Mutex
	entries map[string]entry
	rows    int
}

// entry has no engine if the table does not exist.
type entry struct {
	engine, collations string
	layout             tables.Layout
}

// Learn lets Find skip the information schema for a table. It needs a transaction of its own: in a snapshot from before
// the table was locked, the information schema could describe an earlier definition than SHOW CREATE TABLE.
func (d *Dictionary) Learn(ctx context.Context, conn *sql.Conn, k Key) error {
	if k.Kind != KindTable {
		return nil
	}
	shown, err := showTable(ctx, conn, k.Name)
	if _, known := d.lookUp(shown); shown == "" || known {
		return err
	}
	if err := tables.Exec(ctx, conn, "START TRANSACTION READ ONLY"); err != nil {
		return err
	}
	var e entry
	if shown, err = lockTable(ctx, conn, k.Name); shown != "" {
		e, err = readEntry(ctx, conn, k.Name)
	}
	if err == nil && e.engine != "" {
		d.add(shown, e)
	}
	return errors.Join(err, tables.Exec(ctx, conn, "ROLLBACK"))
}

func (d *Dictionary) lookUp(shown string) (entry, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	e, known := d.entries[definitionKey(shown)]
	return e, known
}

func (d *Dictionary) add(shown string, e entry) {
	d.mu.Lock()
	defer d.mu.Unlock()
	rows := 1 + len(e.layout.Columns) + len(e.layout.Keys)
	if d.rows += rows; d.entries == nil || d.rows > maxDictionaryRows {
		d.entries, d.rows = map[string]entry{}, rows
	}
	d.entries[definitionKey(shown)] = e
}

// definitionKey ignores the AUTO_INCREMENT counter, unless a name looks like the beginning of the table's options.
func definitionKey(shown string) string {
	const options = "\n) ENGINE=InnoDB AUTO_INCREMENT="
	if before, after, found := strings.Cut(shown, options); found && strings.Count(shown, "\n) ENGINE=") == 1 {
		shown = before + options + strings.TrimLeft(after, "0123456789")
	}
	return digest([]string{shown})
}

// showTable returns the output of SHOW CREATE TABLE, or "" for a view and for a table that does not exist.
func showTable(ctx context.Context, conn *sql.Conn, name tables.Name) (string, error) {
	const columnsOfTable = 2
	switch created, err := tables.QueryRow(ctx, conn, "SHOW CREATE TABLE "+name.String()); {
	case isAbsence(err):
		return "", nil
	case err != nil || len(created) != columnsOfTable:
		return "", err
	default:
		return created[1], nil
	}
}

// lockTable is showTable with a metadata lock that lasts until the transaction ends.
func lockTable(ctx context.Context, conn *sql.Conn, name tables.Name) (string, error) {
	if _, err := tables.Query(ctx, conn, "SELECT 1 FROM "+name.String()+" LIMIT 0"); isAbsence(err) {
		return "", nil
	} else if err != nil {
		return "", err
	}
	return showTable(ctx, conn, name)
}

func readEntry(ctx context.Context, conn *sql.Conn, name tables.Name) (e entry, _ error) {
	engines, err := tables.Query(ctx, conn, `SELECT ENGINE FROM information_schema.TABLES
		WHERE TABLE_TYPE = 'BASE TABLE' AND TABLE_SCHEMA = ? AND TABLE_NAME = ?`, name.Database, name.Table)
	if err != nil || len(engines) == 0 {
		return e, err
	}
	if e.layout, err = tables.ReadLayout(ctx, conn, name); err == nil {
		e.engine = engines[0][0]
		e.collations, err = readCollations(ctx, conn, name)
	}
	return e, err
}
