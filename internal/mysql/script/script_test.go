// SPDX-License-Identifier: Apache-2.0

package script

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func TestScannerSplitsLikeTheClient(t *testing.T) {
	for text, want := range map[string]string{
		"":                                 "",
		"a;;\r\n\r\nb":                     "1:a|3:b|",
		"---- it's\n# ;\n/* ;\n*/ a; -- x": "4:a|",
		"a -- it's;\n, 1--1 /*/;*/;":       "1:a -- it's;\n, 1--1 /*/;*/|",
		`a ';\';''' ";";b`:                 `1:a ';\';''' ";"|1:b|`,
		"a `;\\`;b":                        "1:a `;\\`|1:b|",
		"/*!1 a '*/;' */;":                 "1:/*!1 a '*/;' */|",
		"a;\uFEFFb '\uFEFF'":               "1:a|1:b '\uFEFF'|",
		"a (\ndelimiter INT);":             "1:a (\ndelimiter INT)|",
		"a;\nb 'c;":                        "1:a|2:" + errUnclosed.Error(),
		"/* a;":                            "1:" + errUnclosed.Error(),
		"DELIMITER\na":                     "1:" + errDelimiter.Error(),

		"delimiter $$\r\na; END$$\nDELIMITER ;\nb;\nDELIMITER ;": "2:a; END|4:b|",
		"'" + strings.Repeat("a", maxStatement):                  "1:" + errTooLong.Error(),
	} {
		var got strings.Builder
		s := newScanner(strings.NewReader(text))
		statement, err := s.next()
		for ; err == nil; statement, err = s.next() {
			fmt.Fprintf(&got, "%d:%s|", s.start, statement)
		}
		if !errors.Is(err, io.EOF) {
			fmt.Fprintf(&got, "%d:%v", s.start, err)
		}
		if got.String() != want {
			t.Errorf("%.80q: got %.80q, want %q", text, got.String(), want)
		}
	}
}

func TestScannerStopsBetweenStatementsWhenCanceled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	text, err := File{Content: []byte("DO 1;" + strings.Repeat("#\n", 1<<20) + "DO 2;")}.open(ctx)
	if err != nil {
		t.Fatal(err)
	}
	s := newScanner(text)
	if _, err := s.next(); err != nil {
		t.Fatal(err)
	}
	cancel()
	if statement, err := s.next(); !errors.Is(err, context.Canceled) {
		t.Errorf("got %q, %v", statement, err)
	}
}

func compress(t *testing.T, text []byte) []byte {
	t.Helper()
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	_, err := w.Write(text)
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

const programs = `CREATE TABLE t (id INT PRIMARY KEY, b BLOB, s TEXT);
INSERT INTO t VALUES (1, 0xEFBBBF00FF275C0D0A3B, 'é; CREATE DEFINER=a@b');
CREATE VIEW v AS SELECT id, 'x' AS x FROM t;
CREATE FUNCTION f() RETURNS INT RETURN (SELECT MAX(id) FROM v);
CREATE EVENT e ON SCHEDULE EVERY 1 DAY DISABLE DO DELETE FROM t;
DELIMITER //
CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW BEGIN SET NEW.id = NEW.id * 2; SET NEW.s = ';'; END//`

func TestRunner(t *testing.T) {
	server := mysqld.StartBare(t, "--log-bin=binlog", "--sync-binlog=0", "--gtid-mode=ON", "--enforce-gtid-consistency=ON",
		"--log-bin-trust-function-creators", "--local-infile", "--disabled-storage-engines=MyISAM")
	server.Query(t, "CREATE DATABASE a; CREATE DATABASE b; CREATE USER u@localhost; GRANT ALL ON b.* TO u@localhost")
	run := func(t *testing.T, user, database string, files ...File) string {
		t.Helper()
		return fmt.Sprint(Runner{Socket: server.Socket, User: user, Database: database, StatementTimeout: time.Minute}.Run(t.Context(), files))
	}
	file := func(text string) File { return File{Name: "f.sql", Content: []byte(text)} }
	expect := func(t *testing.T, got, prefix string) {
		t.Helper()
		if !strings.HasPrefix(got, prefix) {
			t.Errorf("got %q, want %q", got, prefix)
		}
	}
	const success = "<nil>"

	t.Run("loads the output of mysqldump", func(t *testing.T) {
		expect(t, run(t, "root", "a", file(programs)), success)
		dump, err := exec.CommandContext(t.Context(), filepath.Join(mysqld.Bin(t), "mysqldump"),
			"--no-defaults", "-uroot", "--socket="+server.Socket, "--routines", "--events", "a").Output()
		if err != nil {
			t.Fatal(err)
		}
		expect(t, run(t, "u", "b", File{Name: "dump.sql.gz", Content: compress(t, dump)}), success)
		expect(t, server.Query(t, "INSERT INTO b.t (id) VALUES (2); SELECT b.f(), COUNT(*) FROM a.t NATURAL JOIN b.t"), "4\t1")
	})
	t.Run("names the line of a failure", func(t *testing.T) {
		local := filepath.Join(t.TempDir(), "rows")
		if err := os.WriteFile(local, []byte("1\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		server.Query(t, "CREATE TABLE b.n (id INT PRIMARY KEY)")
		for _, c := range [][2]string{
			{"\xff\xfeD\x00O\x00 \x001\x00", success},
			{"\uFEFFSET autocommit = 0; INSERT INTO n VALUES (7); SELECT 1", success},
			{`SET sql_mode = NO_BACKSLASH_ESCAPES; DO '\'; DO 1`, success},
			{"/*!50003 SET sql_mode  = 'STRICT_TRANS_TABLES,NO_AUTO_CREATE_USER' */ ;", success},
			{"SET sql_mode = TRADITIONAL; CREATE TABLE m (id INT) ENGINE=MyISAM ROW_FORMAT=FIXED", success},
			{`PREPARE s FROM 'SET sql_mode = NO_BACKSLASH_ESCAPES'; EXECUTE s; DO '\'`, success},
			{`SET @m = 'ANSI', sql_mode = TRADITIONAL; CREATE TABLE d (id INT COMMENT "\"") ENGINE=MyISAM`, "f.sql, line 1: the cluster has only InnoDB"},
			{"DELIMITER //\nDO 1; SELECT * FROM missing//", "f.sql, line 2: Error 1146"},
			{"DO 1;\n\\! true", "f.sql, line 2: Error 1064"},
			{"source " + local, "f.sql, line 1: Error 1064"},
			{"LOAD DATA LOCAL INFILE '" + local + "' INTO TABLE n", "f.sql, line 1: local file"},
		} {
			expect(t, run(t, "u", "b", file(c[0])), c[1])
		}
		cut := compress(t, []byte("DELETE FROM n"))
		expect(t, run(t, "u", "b", File{Name: "f.sql.gz", Content: cut[:len(cut)-4]}), "f.sql.gz, line 1: unexpected EOF")
		expect(t, server.Query(t, "SELECT SUM(id) FROM b.n"), "7")
	})
	t.Run("stores text exactly or not at all", func(t *testing.T) { storesTextExactlyOrNotAtAll(t, server) })
	t.Run("refuses a name of millions of parts", func(t *testing.T) {
		content := compress(t, []byte("DO 1;\nCREATE TABLE "+strings.Repeat("a.", 8_000_000)+"a (a INT)"))
		expect(t, run(t, "u", "b", File{Name: "f.sql.gz", Content: content}), "f.sql.gz, line 2: a table name has more than two parts")
	})
	t.Run("withholds messages after a confidential file", func(t *testing.T) {
		expect(t, run(t, "u", "b", File{Confidential: true}, file("hunter2")), "f.sql, line 1: MySQL error 1064; the message is withheld")
	})
	t.Run("limits the time of a statement", func(t *testing.T) {
		r := Runner{Socket: server.Socket, User: "u", StatementTimeout: time.Millisecond}
		expect(t, fmt.Sprint(r.Run(t.Context(), []File{file("DO SLEEP(600)")})), "f.sql, line 1: the statement did not finish within 1ms")
	})
}
