// SPDX-License-Identifier: Apache-2.0

package convert

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

const omitted = "(omitted)"

func edit(server, text string) string {
	q := binlog.QueryEvent{Database: "shop", Text: text, Server: server}
	if e := (&Editor{Cluster: version.MySQL{Major: 9, Minor: 7}}); !e.Edit(&q) {
		return omitted
	}
	return q.Text
}

func lines(text string) []string { return strings.Split(strings.ReplaceAll(text, "´", "`"), "\n\t") }

const administration = `GRANT SELECT ON *.* TO u IDENTIFIED WITH 'mysql_native_password' AS '*00'
	/* a */ /*!50100 flush */ hosts
	SET PASSWORD FOR u = 'x'
	ALTER INSTANCE ROTATE INNODB MASTER KEY
	CREATE FUNCTION f RETURNS INT SONAME 'f.so'
	CREATE AGGREGATE FUNCTION f RETURNS INT SONAME 'f.so'
	DROP TABLE mysql.a, sys.b
	CREATE DEFINER=´root´@´%´ PROCEDURE ´mysql´.´p´() DELETE FROM shop.t`

func TestAdministrationIsOmitted(t *testing.T) {
	for _, text := range lines(administration) {
		if got := edit("5.7.44-log", text); got != omitted {
			t.Errorf("%s becomes %s", text, got)
		}
	}
}

const unchanged = `BEGIN
	XA COMMIT X'78',X'',1
	UPDATE mysql.user, t SET t.engine = 'MyISAM'
	DROP TABLE user, role
	TRUNCATE user
	DROP DATABASE MySQL
	CREATE TABLE t LIKE mysql.user
	CREATE FUNCTION soname(a INT) RETURNS INT RETURN 1
	CREATE DEFINER=´u´@´%´ PROCEDURE p() GRANT SELECT ON *.* TO u
	CREATE TABLE tablespace (tablespace INT, encryption TEXT, directory INT, connection INT COMMENT 'rank') COMMENT 'ENGINE=MyISAM'
	CREATE TABLE t SELECT tablespace a FROM u WHERE engine = 'MyISAM'
	CREATE TABLE t (a INT, FOREIGN KEY (a) REFERENCES shop.check (a) ON DELETE SET NULL) ENGINE = InnoDB
	CREATE TABLE t (a INT) ENGINE = BLACKHOLE
	ALTER TABLE t ADD tablespace INT, CHANGE engine memory INT, DROP encryption, ALTER directory SET DEFAULT 1, ORDER BY a, tablespace DESC
	ALTER TABLE t DISCARD TABLESPACE
	ALTER TABLE t CHECK PARTITION p
	ALTER TABLE t EXCHANGE PARTITION tablespace WITH TABLE u
	CREATE INDEX tablespace ON directory (a)`

func TestStatementsThatResembleConvertedOnesPassUnchanged(t *testing.T) {
	for _, text := range lines(unchanged) {
		if got := edit("5.7.44-log", text); got != text {
			t.Errorf("%s becomes %s", text, got)
		}
	}
}

// conversions are the source's version, a statement and its result.
const conversions = `5.7.9|CREATE TABLE t (a INT) DATA DIRECTORY='/d', ENGINE'heap', ENCRYPTION 'Y' PARTITION BY KEY (a)|CREATE TABLE t (a INT) ENGINE InnoDB PARTITION BY KEY (a)
	5.7.9|ALTER TABLE t ADD PARTITION (PARTITION p VALUES IN (1) (SUBPARTITION s INDEX DIRECTORY '/d'))|ALTER TABLE t ADD PARTITION (PARTITION p VALUES IN (1) (SUBPARTITION s))
	5.7.9|ALTER TABLE t ADD CONSTRAINT c CHECK (a IN (1, 2)), ADD (b INT CHECK (b), c INT REFERENCES u (a))|ALTER TABLE t ADD (b INT, c INT)
	8.0.32|ALTER TABLE t ADD b INT REFERENCES u (a) ON DELETE SET NULL FIRST, ADD CHECK (b), ADD KEY (b DESC)|ALTER TABLE t ADD b INT FIRST, ADD CHECK (b), ADD KEY (b DESC)
	8.0.32|CREATE VIEW v AS SELECT RANK() OVER () manual|CREATE VIEW v AS SELECT RANK() OVER () ´manual´
	5.7.9|CREATE INDEX i ON row (rank DESC, a)|CREATE INDEX i ON ´row´ (´rank´, a)
	8.4.2|CREATE DATABASE encryption /*!80016 DEFAULT ENCRYPTION='Y' */|CREATE DATABASE encryption DEFAULT ENCRYPTION='N'
	8.4.2|CREATE TABLE t (a INT) ENGINE=FEDERATED CONNECTION='mysql://u:p@h/d/t'|CREATE TABLE t (a INT) ENGINE=FEDERATED CONNECTION=''
	8.4.2|DROP FUNCTION f|DROP FUNCTION IF EXISTS f
	8.4.2|ALTER TABLE mysql.t RENAME t|` + refuseMixed

func TestStatementsAreConverted(t *testing.T) {
	normal := func(text string) string {
		all := scan(text, lexer.Mode{})
		for i := range all {
			all[i].blanks = " "
		}
		return all.String()
	}
	for _, line := range lines(conversions) {
		if c := strings.Split(line, "|"); normal(edit(c[0], c[1])) != normal(c[2]) {
			t.Errorf("%s becomes %s", c[1], edit(c[0], c[1]))
		}
	}
}

func TestTextThatTheLexerMayMisreadIsNotConverted(t *testing.T) {
	const text, sjis = "ALTER TABLE t COMMENT '\x95\\', ADD a TEXT COMMENT 'a rank'", 13
	q := binlog.QueryEvent{Text: text, Server: "5.7.9", Charset: sjis}
	if e := (&Editor{Cluster: version.MySQL{Major: 9}}); !e.Edit(&q) || q.Text != text {
		t.Errorf("the statement becomes %q", q.Text)
	}
}

func TestTransactionWithoutAZoneGetsThatOfItsSession(t *testing.T) {
	e := &Editor{SystemZone: "Asia/Tokyo", DefaultZone: "+01:00"}
	for i, c := range []struct {
		thread       uint32
		stated, want string
	}{{1, "", "+01:00"}, {1, "SYSTEM", "Asia/Tokyo"}, {2, "posix/CET", "CET"}, {1, "", "Asia/Tokyo"}, {4097, "", "+01:00"}} {
		q := binlog.QueryEvent{Text: "BEGIN", Thread: c.thread, TimeZone: c.stated}
		if !e.Edit(&q) || q.TimeZone != c.want {
			t.Errorf("transaction %d has the zone %q", i, q.TimeZone)
		}
	}
}

func FuzzScanKeepsTheText(f *testing.F) {
	for _, line := range lines(administration + "\n\t" + unchanged) {
		f.Add(line)
	}
	for _, line := range lines(conversions) {
		f.Add(strings.Split(line, "|")[1])
	}
	f.Fuzz(func(t *testing.T, text string) {
		edit("5.7.9", text) // it must not panic
		if got := scan(text, lexer.Mode{}).String(); got != text {
			t.Errorf("%q becomes %q", text, got)
		}
	})
}
