// SPDX-License-Identifier: Apache-2.0

package history

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/keelson-dev/mysql-operator/internal/backup/history/listing"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// files is an archive whose segments are the binlog files of a server.
type files map[string][]byte

func (f files) ReadSegments(_ context.Context, binlogs plan.Binlogs, consume func(io.Reader) error) error {
	for _, segment := range binlogs.Segments {
		if err := consume(bytes.NewReader(f[segment.Key])); err != nil {
			return err
		}
	}
	return nil
}

type server struct {
	*mysqld.Server

	files files
}

// write runs statements and returns a run that has only their transactions.
func (s server) write(t *testing.T, statements string) plan.ArchivedRun {
	t.Helper()
	before := gtid.MustParse(s.Query(t, `FLUSH BINARY LOGS; SELECT @@gtid_executed`))
	s.Query(t, "SET NAMES utf8mb4; "+statements)
	end := gtid.MustParse(s.Query(t, `SELECT @@gtid_executed`))
	name := strings.Fields(s.Query(t, `SHOW BINARY LOG STATUS`))[0]
	file, err := os.ReadFile(filepath.Join(s.Query(t, `SELECT @@datadir`), name))
	if err != nil {
		t.Fatal(err)
	}
	s.files[name] = file
	return plan.ArchivedRun{
		Epoch: 1, Start: before, PrimarySet: before, Begin: before, End: end,
		Segments: []plan.Segment{{Key: name, Last: time.Now()}},
	}
}

func (s server) list(t *testing.T, q listing.Query, runs ...plan.ArchivedRun) listing.Listing {
	t.Helper()
	if q.Limit == 0 {
		q.Limit = 100
	}
	got, err := Search{Query: q}.List(t.Context(), s.files, plan.History{Runs: runs})
	if err != nil {
		t.Fatal(err)
	}
	if text, err := json.Marshal(got); err != nil || bytes.Contains(text, []byte("secret")) {
		t.Errorf("the listing has a value or a literal: %s, %v", text, err)
	}
	return got
}

func summary(kind string, objects []listing.Object) string {
	for _, o := range objects {
		kind += " " + o.Database + "/" + o.Name
	}
	return kind
}

func expect(t *testing.T, got listing.Listing, want ...string) {
	t.Helper()
	var lines []string
	for _, c := range slices.Concat(got.Statements, got.RowChanges) {
		lines = append(lines, strings.TrimSuffix(fmt.Sprintf("%s %d", summary(c.Kind, c.Objects), c.Rows), " 0"))
	}
	if diff := cmp.Diff(want, lines); diff != "" {
		t.Error(diff)
	}
}

const everyType = `CREATE DATABASE d; USE d; CREATE TABLE n (id INT PRIMARY KEY);
	INSERT INTO n WITH RECURSIVE s (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < 900) SELECT i FROM s;
	CREATE TABLE t (id INT PRIMARY KEY, a TINYINT DEFAULT 1, b SMALLINT DEFAULT 1, c MEDIUMINT DEFAULT 1, d BIGINT DEFAULT 1,
		e FLOAT DEFAULT 1, f DOUBLE DEFAULT 1, g DECIMAL(65, 30) DEFAULT 1, h DECIMAL(12, 4) DEFAULT 1, i BIT(9) DEFAULT 1,
		j BIT(64) DEFAULT 1, k DATE DEFAULT '2020-01-01', l TIME(3) DEFAULT '1:00', m DATETIME(6) DEFAULT NOW(6),
		n TIMESTAMP(1) DEFAULT NOW(1), o YEAR DEFAULT 2020, p CHAR(3) DEFAULT 'a', q CHAR(255) DEFAULT 'secret',
		r VARCHAR(10) DEFAULT 'secret', s VARCHAR(300) DEFAULT 'secret', u BINARY(4) DEFAULT 'a', v TINYBLOB DEFAULT ('a'),
		w TEXT, x LONGBLOB DEFAULT ('secret'), y ENUM('a', 'b') DEFAULT 'b', z SET('a', 'b') DEFAULT 'a,b', empty_char CHAR(0) DEFAULT '',
		place POINT DEFAULT (POINT(1, 2)), other JSON DEFAULT ('[1]'), doc JSON DEFAULT (JSON_OBJECT('a', 1, 'b', REPEAT('x', 99))),
		twice INT AS (id * 2), /*!90000 vec VECTOR(2) DEFAULT (TO_VECTOR('[1,2]')), */
		KEY ((id + 1)), KEY ((CAST(other->'$[*]' AS UNSIGNED ARRAY))))`

func TestListFindsChangesInRealBinlogs(t *testing.T) {
	s := server{mysqld.StartBare(t, "--log-bin=binlog", "--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--sync-binlog=0"), files{}}
	s.write(t, everyType)
	for _, session := range []string{
		"binlog_row_image = FULL", "binlog_row_image = NOBLOB", "binlog_transaction_compression = ON",
		"binlog_row_value_options = PARTIAL_JSON", "binlog_row_image = MINIMAL, binlog_row_value_options = PARTIAL_JSON",
	} {
		t.Run(session, func(t *testing.T) {
			run := s.write(t, `USE d; SET binlog_rows_query_log_events = ON, `+session+`;
				INSERT INTO t (id, w) SELECT id, IF(id % 2, 'secret', NULL) FROM n;
				BEGIN; UPDATE t SET doc = JSON_SET(doc, '$.a', 2) WHERE id <= 300; DELETE FROM t WHERE id <= 7;
				UPDATE t SET w = 'x' WHERE id > 880; COMMIT; DELETE FROM t`)
			expect(t, s.list(t, listing.Query{}, run), "INSERT d/t 900", "DELETE d/t 893", "UPDATE d/t 320", "DELETE d/t 7")
		})
	}
	t.Run("names and filters", s.checkNames)
	t.Run("discarded, repeated and missing transactions", s.checkRuns)
	t.Run("memory", s.checkMemory)
}

func (s server) checkNames(t *testing.T) {
	run := s.write(t, "CREATE DATABASE `a.b é`; USE `a.b é`; CREATE TABLE `x``y` (id INT PRIMARY KEY, v TEXT) COMMENT 'secret';"+
		"INSERT INTO `x``y` VALUES (1, 'secret'), (2, ''); CREATE TABLE copy AS SELECT * FROM `x``y` LIMIT 1;"+
		"CREATE USER u IDENTIFIED BY 'secret'; ANALYZE TABLE copy; CREATE VIEW v AS SELECT 'secret';"+
		`SET sql_mode = 'ANSI_QUOTES,NO_BACKSLASH_ESCAPES'; ALTER TABLE "copy" COMMENT 'a\', COMMENT ' RENAME TO secret', DROP v, RENAME "b";`+
		"DROP TABLE b, `x``y`; DROP DATABASE `a.b é`")
	expect(t, s.list(t, listing.Query{}, run), "DROP DATABASE a.b é/", "DROP TABLE a.b é/b a.b é/x`y",
		"ALTER TABLE, DROP COLUMN a.b é/copy a.b é/b", "CREATE VIEW a.b é/v", "CREATE USER", "CREATE TABLE a.b é/copy",
		"CREATE TABLE a.b é/x`y", "CREATE DATABASE a.b é/", "INSERT a.b é/x`y 2", "INSERT a.b é/copy 1")
	got := s.list(t, listing.Query{Database: "a.b é", Table: "x`y", Limit: 2}, run)
	expect(t, got, "DROP DATABASE a.b é/", "DROP TABLE a.b é/b a.b é/x`y", "INSERT a.b é/x`y 2")
	if got.MoreStatements != 2 || got.Statements[0].GTID != fmt.Sprintf("%s:%d", run.End.NewestUUID(), run.End.Count()) {
		t.Errorf("got %+v; want the last GTID of %s first, and two more statements", got, run.End)
	}
	expect(t, s.list(t, listing.Query{Database: "d"}, run))
	at := got.Statements[1].Time
	expect(t, s.list(t, listing.Query{Since: at, Until: at}, run), "DROP TABLE a.b é/b a.b é/x`y")
}

func (s server) checkRuns(t *testing.T) {
	first, second := s.write(t, `DELETE FROM d.n WHERE id <= 1`), s.write(t, `DELETE FROM d.n WHERE id <= 3`)
	third := s.write(t, `DELETE FROM d.n WHERE id <= 6`)
	expect(t, s.list(t, listing.Query{}, first, first, second), "DELETE d/n 2", "DELETE d/n 1")
	failover := plan.ArchivedRun{Epoch: 2, PrimarySet: first.End, Begin: first.End, End: first.End}
	expect(t, s.list(t, listing.Query{}, first, second, failover), "DELETE d/n 1")
	if got := s.list(t, listing.Query{}, first, third).Warnings; len(got) != 1 || !strings.Contains(got[0], "lacks 1 transactions") {
		t.Errorf("an archive with a gap has the warnings %q", got)
	}
	until := listing.Query{Until: first.Segments[0].Last}
	if got := s.list(t, until, first, third); got.Warnings != nil || got.Transactions != 1 {
		t.Errorf("a period before the gap gives %+v", got)
	}
	key := third.Segments[0].Key
	s.files[key] = s.files[key][:len(s.files[key])-40]
	if _, err := (Search{Limit: 1}).List(t.Context(), s.files, plan.History{Runs: []plan.ArchivedRun{third}}); err == nil {
		t.Error("a truncated segment was accepted")
	}
}

func (s server) checkMemory(t *testing.T) {
	run := s.write(t, `USE d; INSERT INTO t (id, x) VALUES (1, REPEAT('x', 30 << 20)); SET binlog_transaction_compression = ON; DELETE FROM t`)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	got := s.list(t, listing.Query{}, run)
	runtime.ReadMemStats(&after)
	expect(t, got, "DELETE d/t 1", "INSERT d/t 1")
	if allocated := after.TotalAlloc - before.TotalAlloc; allocated > 12<<20 {
		t.Errorf("rows of 30 MiB took %d MiB", allocated>>20)
	}
}

func TestDescribeNamesObjectsAndNoLiterals(t *testing.T) {
	for text, want := range map[string]string{
		"/* drop table x */ truncate t":                                           "TRUNCATE TABLE d/t",
		"-- a\n# b\nDROP TABLE IF EXISTS `a`,`o` . b /* by the server */":         "DROP TABLE d/a o/b",
		"/*!40000 ALTER TABLE `t` DISABLE KEYS */":                                "ALTER TABLE d/t",
		"RENAME TABLE a TO o.b, c TO a":                                           "RENAME TABLE d/a o/b d/c d/a",
		"ALTER TABLE t DROP KEY k, RENAME COLUMN a TO b, ALTER c DROP DEFAULT":    "ALTER TABLE d/t",
		`ALTER TABLE t COMMENT 'it''s \' RENAME x', COMMENT "DROP y"`:             "ALTER TABLE d/t",
		"ALTER TABLE t TRUNCATE PARTITION p":                                      "ALTER TABLE, TRUNCATE PARTITION d/t",
		"ALTER TABLE t EXCHANGE PARTITION p WITH TABLE o.u":                       "ALTER TABLE d/t o/u",
		"CREATE UNIQUE INDEX `on` USING BTREE ON t (a)":                           "CREATE INDEX d/t",
		"CREATE DEFINER=`table`@`%` TRIGGER o.g BEFORE INSERT ON t SET NEW.a = 1": "CREATE TRIGGER o/g o/t",
		"ALTER DATABASE CHARACTER SET utf8mb4":                                    "ALTER DATABASE d/",
		"DROP TABLE caf\xe9":                                                      "DROP TABLE d/café",
		"DELETE IGNORE FROM t WHERE a = 'x'":                                      "DELETE statement d/t",
		"GRANT ALL ON *.* TO 'u'":                                                 "GRANT",
		"XA COMMIT X'61'":                                                         "",
		"DROP TABLE `unfinished":                                                  "DROP TABLE",
	} {
		if got := summary(Describe(binlog.Query{Database: "d", Text: text})); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestTableRestoreIsListedOnlyByItsRename(t *testing.T) {
	c := newCollector(Search{Limit: 5})
	c.Statement(binlog.Query{Text: "CREATE DATABASE _keelson_restore_a"})
	c.Rows(binlog.Rows{Database: "_keelson_restore_a", Table: "t", Operation: "INSERT", Count: 5000})
	c.Statement(binlog.Query{Text: "RENAME TABLE _keelson_restore_a.t TO shop.t"})
	c.end()
	got := c.listing()
	if len(got.RowChanges) > 0 || len(got.Statements) != 1 ||
		!slices.Equal(got.Statements[0].Objects, []listing.Object{{Database: "shop", Name: "t"}}) {
		t.Errorf("the listing is %+v", got)
	}
}
