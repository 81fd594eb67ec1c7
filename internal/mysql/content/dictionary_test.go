// SPDX-License-Identifier: Apache-2.0

package content

import (
	"errors"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func TestDictionaryReadsEachDefinitionOnce(t *testing.T) {
	server := legacy.Start(t, legacy.Options{Bin: mysqld.Bin(t)})
	server.Exec(t, `CREATE DATABASE a; CREATE DATABASE b; CREATE TABLE a.t (id INT AUTO_INCREMENT PRIMARY KEY, s CHAR(9) NOT NULL);
		CREATE TABLE b.t LIKE a.t; INSERT INTO a.t VALUES (1, ''); INSERT INTO b.t VALUES (70, '')`)
	ctx := t.Context()
	conn, err := server.DB.Conn(ctx)
	if err != nil {
		t.Fatal(err)
	}
	defer tables.Discard(conn)
	selects := func() (n int) {
		if err := conn.QueryRowContext(ctx, "SHOW SESSION STATUS LIKE 'Com_select'").Scan(new(string), &n); err != nil {
			t.Fatal(err)
		}
		return n
	}
	// One SELECT locks the table. A new definition needs another, and four from the information schema.
	const known, unknown = 1, 6
	var d Dictionary
	digests := map[string]bool{}
	for _, step := range []struct {
		change, database string
		selects, digests int
	}{
		{"DO 1", "a", unknown, 1},
		{"INSERT INTO a.t VALUES (500, '')", "a", known, 1},
		{"DO 1", "b", known, 2},
		{"ALTER TABLE b.t MODIFY s CHAR(9) COLLATE utf8mb4_bin NOT NULL", "b", unknown, 3},
		{"ALTER TABLE b.t MODIFY id INT, DROP PRIMARY KEY, ADD PRIMARY KEY (s)", "b", unknown, 4},
		{"DROP TABLE b.t", "b", 0, 5},
		{"CREATE VIEW b.t AS SELECT * FROM a.t", "b", 0, 5},
	} {
		server.Exec(t, step.change)
		k, before := Key{KindTable, tables.Name{Database: step.database, Table: "t"}}, selects()
		errLearn := d.Learn(ctx, conn, k)
		got, errFind := d.Find(ctx, conn, k)
		used := selects() - before
		want, errWant := new(Dictionary).Find(ctx, conn, k)
		if err := errors.Join(errLearn, errFind, errWant); err != nil {
			t.Fatalf("after %s: %v", step.change, err)
		}
		if digests[got.Digest] = true; used != step.selects || len(digests) != step.digests {
			t.Errorf("after %s: %d SELECTs and %d digests, want %d and %d", step.change, used, len(digests), step.selects, step.digests)
		}
		if got.Digest != want.Digest || got.Outline != want.Outline || got.Rows != nil && got.Rows.Key() != want.Rows.Key() {
			t.Errorf("after %s: found %+v, and without the dictionary %+v", step.change, got, want)
		}
	}
}

func TestDefinitionKeyKeepsNamesThatLookLikeOptions(t *testing.T) {
	table := func(n string) string {
		return "CREATE TABLE `t` (\n  `\n) ENGINE=InnoDB AUTO_INCREMENT=" + n + "` int\n) ENGINE=InnoDB"
	}
	if definitionKey(table("1")) == definitionKey(table("2")) {
		t.Error("two tables with different columns have the same key")
	}
}

// A comparison reads the next table in the same session. Converted results would hide bytes that have no character.
func TestFindLeavesResultsUnconverted(t *testing.T) {
	server := legacy.Start(t, legacy.Options{Bin: mysqld.Bin(t)})
	server.Exec(t, `CREATE DATABASE a; CREATE VIEW a.v AS SELECT 'é'; CREATE TABLE a.t (s CHAR(1) CHARSET latin1); INSERT INTO a.t VALUES (x'e9')`)
	ctx := t.Context()
	conn, err := server.DB.Conn(ctx)
	if err == nil {
		defer tables.Discard(conn)
		err = tables.PrepareReader(ctx, conn)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, view := range []tables.Name{{Database: "a", Table: "v"}, {Database: "a", Table: "dropped"}, {Database: "dropped", Table: "v"}} {
		_, errFind := new(Dictionary).Find(ctx, conn, Key{KindView, view})
		row, errRead := tables.QueryRow(ctx, conn, "SELECT s FROM a.t")
		if err := errors.Join(errFind, errRead); err != nil || row[0] != "\xe9" {
			t.Errorf("after %s, read %q with error %v, want the byte e9", view, row, err)
		}
	}
}
