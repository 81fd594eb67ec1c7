// SPDX-License-Identifier: Apache-2.0

package innodb

import (
	"errors"
	"io"
	"regexp"
	"strings"
	"testing"
	"testing/iotest"
)

// The sizes in which the lexer reads a long line.
const chunkSize, lookahead = 64 << 10, 1 << 10

// check converts a script in which <a|b> marks text that must change from a to b, and returns the note.
func check(t *testing.T, mode, script string) string {
	t.Helper()
	change := regexp.MustCompile(`<(\w+)\|(\w+)>`)
	c := NewConverter(strings.NewReader(change.ReplaceAllString(script, "$1")), mode)
	got, err := io.ReadAll(c)
	if want := change.ReplaceAllString(script, "$2"); err != nil || string(got) != want {
		t.Errorf("got %q, %v\nwant %q", got[max(0, len(got)-300):], err, want[max(0, len(want)-300):])
	}
	return c.Note()
}

const (
	converted = "CREATE TABLE t (a INT) ENGINE=<MyISAM|InnoDB>;"
	unchanged = "CREATE TABLE t (a INT) ENGINE=MyISAM;"
)

func TestConverterReplacesEngines(t *testing.T) {
	for _, script := range []string{
		"create temporary table if not exists d.`a``b` (a int)engine /* it's */\r\n <heap|InnoDB>",
		"CREATE TABLE engine (a INT) ROW_FORMAT=<FIXED|DYNAMIC> /*!50100 ENGINE = '<CSV|InnoDB>'*/",
		"ALTER TABLE t ADD b INT, ENGINE=`<ARCHIVE|InnoDB>`; ALTER TABLE d.order ENGINE <MEMORY|InnoDB>",
		"/*!50001 CREATE*/ /*!50001 TABLE t (a INT) ENGINE=<MyISAM|InnoDB> */",
		"CREATE TABLE t (a INT) PARTITION BY RANGE (a) SUBPARTITION BY HASH (a) " +
			"(PARTITION p VALUES LESS THAN (1) ENGINE = <MyISAM|InnoDB> (SUBPARTITION s ENGINE = <MyISAM|InnoDB>))",
		"\uFEFFSET @@default_storage_engine = '<MyISAM|InnoDB>', @@session.default_tmp_storage_engine := <MEMORY|InnoDB>",
		"DELIMITER $$\nCREATE PROCEDURE p() BEGIN " + converted + " END$$\nALTER TABLE t ENGINE=<CSV|InnoDB>$$\ndelimiter ;\n" + converted,
		"charset latin1\nDELIMITER //\nDO 1//CREATE TABLE a.b (a INT)//CREATE TABLE a.c (a INT) ENGINE=<CSV|InnoDB>",
		"--it's\n# it's\n/* it's\n*/ SELECT 1--1, 2*/* it's */3, `\\`; -- it's\n" + converted,
		`SET @note='expansion'; SELECT "5\" disk";` + converted,
		`SET sql_mode=ANSI, foreign_key_checks=1; INSERT INTO t VALUES ('gbk', 'NO_BACKSLASH_ESCAPES\'');` + converted,
		`SET sql_mode=NO_BACKSLASH_ESCAPES; SELECT 'a\b''';` + converted,
	} {
		check(t, "", script)
	}
}

func TestConverterKeepsDataAndNames(t *testing.T) {
	for _, script := range []string{
		"INSERT INTO t VALUES ('\\';\n" + unchanged + "\x00\xff\r\n', \"\"\";" + unchanged + "\", '\\\\', ';" + unchanged + "')",
		"CREATE TABLE t (engine TEXT CHECK (engine = 'MyISAM')) COMMENT 'ENGINE=MyISAM'",
		"CREATE TABLE t AS SELECT engine memory FROM u WHERE engine = 'MyISAM'",
		"CREATE TABLE t (TABLE u) ORDER BY engine = 'MyISAM'",
		"ALTER TABLE t CHANGE engine memory INT, CHANGE COLUMN row_format fixed INT",
		"DELIMITER //\nCREATE TABLE t (a INT)//\nUPDATE t SET engine='MyISAM', default_storage_engine='MyISAM'//",
		`SHOW CREATE TABLE t\G UPDATE t SET engine='MyISAM'`,
		"SET @default_storage_engine='MyISAM', @a = @@default_storage_engine = 'MyISAM'",
		"CREATE TABLE t (a INT) ENGINE=MRG_MyISAM; /* " + unchanged + " */ -- " + unchanged,
		`SELECT '\`, "/*", "'", `\`, "DELIMITER", "",
	} {
		if note := check(t, "", script); note != "" {
			t.Errorf("%q has the note %q", script, note)
		}
	}
}

func TestConverterStopsAtAmbiguousString(t *testing.T) {
	const data = "INSERT INTO t VALUES ('\x95\\', ';" + unchanged + "');"
	for script, mode := range map[string]string{
		data: "no_backslash_escapes",
		"SET @m = 'NO_BACKSLASH_ESCAPES'; SET sql_mode = @m;" + data:              "",
		"SET @@session.sql_mode=1048576;" + data:                                  "",
		"/*!40101 SET NAMES sjis */;" + data:                                      "",
		"charset gbk\n" + data:                                                    "",
		`/*!\C big5 */;` + data:                                                   "",
		`SELECT 1 AS "\", '";` + unchanged + "'":                                  "ANSI",
		"CREATE PROCEDURE p() LANGUAGE JAVASCRIPT AS $js$ " + unchanged + " $js$": "",
	} {
		if note := check(t, mode, converted+"\n"+script); !strings.Contains(note, "not converted from line 2") {
			t.Errorf("%q has the note %q", script, note)
		}
	}
}

func TestConverterHandlesEveryChunkBoundary(t *testing.T) {
	for opening, rest := range map[string]string{"DO '": `\';'';` + unchanged + `\\';`, "/*": "'*/", "": ""} {
		rest += converted
		for _, boundary := range []int{chunkSize - lookahead, chunkSize} {
			for shift := range len(rest) {
				check(t, "", opening+strings.Repeat(" ", boundary-shift)+rest+strings.Repeat(" ", lookahead))
			}
		}
	}
}

func TestConverterStreamsLongLineAndReportsReadError(t *testing.T) {
	failure, line := errors.New("disk failed"), strings.NewReader("DO '"+strings.Repeat("x", 100*chunkSize))
	c := NewConverter(io.MultiReader(line, iotest.ErrReader(failure)), "")
	if _, err := c.Read(make([]byte, 1)); err != nil || line.Len() < 98*chunkSize {
		t.Errorf("the first read left %d bytes and returned %v", line.Len(), err)
	}
	if n, err := io.Copy(io.Discard, c); n != line.Size()-1 || !errors.Is(err, failure) {
		t.Errorf("copied %d bytes with %v", n, err)
	}
}

func TestConverterRefusesNameOfManyPartsWithoutReadingIt(t *testing.T) {
	input := strings.NewReader("CREATE TABLE " + strings.Repeat("a.", 8_000_000) + "a (a INT)")
	got, err := io.ReadAll(NewConverter(input, ""))
	if read := int(input.Size()) - input.Len(); string(got) != "CREATE TABLE a.a." || !errors.Is(err, errNameParts) || read > chunkSize {
		t.Errorf("got %.80q and %v after %d bytes", got, err, read)
	}
}

func TestConverterLimitsNote(t *testing.T) {
	note := check(t, "", strings.Repeat(converted+"\n", maxListed+2))
	if !strings.HasSuffix(note, "line 50: \"t\" from MyISAM to InnoDB\n  and 2 more") {
		t.Errorf("the note is %q", note)
	}
}

func FuzzConverterKeepsLiteral(f *testing.F) {
	f.Add("';\n" + unchanged + `\`)
	f.Fuzz(func(t *testing.T, data string) {
		literal := strings.NewReplacer(`\`, `\\`, "'", `\'`, "<", "").Replace(data)
		check(t, "", "DO '"+literal+"';"+converted)
		got, err := io.ReadAll(NewConverter(strings.NewReader(data), ""))
		if !errors.Is(err, errNameParts) && strings.Count(string(got), "\n") != strings.Count(data, "\n") {
			t.Errorf("%q has other lines than %q", got, data)
		}
	})
}
