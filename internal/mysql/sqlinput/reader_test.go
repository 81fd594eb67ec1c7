// SPDX-License-Identifier: Apache-2.0

package sqlinput

import (
	"fmt"
	"io"
	"strings"
	"testing"
)

func read(script string) (string, error) {
	got, err := io.ReadAll(NewReader(strings.NewReader(script), Session{Database: "d", Query: func(string) ([]string, error) { return nil, nil }}))
	return string(got), err
}

const table = "CREATE TABLE IF NOT EXISTS t (h INT /*!80023 INVISIBLE */, n DECIMAL(5,2), KEY (n), s CHAR(9) BINARY, `b` BINARY(1) DEFAULT '\xff');"

func TestReaderKeepsValidTextAndBinaryValues(t *testing.T) {
	for _, script := range []string{
		"\uFEFF-- \xeb\nDO /* \xeb */ 'ë😀', _binary '\xeb\n\\'\xeb', _LATIN1'\xeb'",
		"SET NAMES 'latin1' COLLATE latin1_bin; SET @s = @@SESSION.character_set_client, CHARSET utf8; SET character_set_client = @S; DO '\xeb'",
		"SET CHARACTER SET cp1251; DO '\xeb'", "charset latin1\nDO '\xeb'", "SET @@session.character_set_client=8/*!*/; DO '\xeb'",
		"use x\nDELIMITER //\nDO 1; SET NAMES latin1//DO '\xeb'",
		"SET NAMES gbk; SELECT '\xd6\xd0\\'\x81`', `\x81\\`, \x81@",
		"SET sql_mode = CONCAT(@@sql_mode, ',NO_BACKSLASH_ESCAPES'); DO '\\', _binary'\xeb'",
		"SET sql_mode = REPLACE(@@sql_mode, 'NO_BACKSLASH_ESCAPES', ''); DO '\\'', _binary'\xeb'",
		table + "ALTER TABLE t DISABLE KEYS; INSERT INTO d.t VALUES (POW(1, 2), ',', '\xeb'), (1, '', '\xeb'); REPLACE t (`B`) VALUE ('\xeb')",
		"SET @sql_mode = 'NO_AUTO_CREATE_USER'; UPDATE t SET sql_mode = 'NO_AUTO_CREATE_USER'",
	} {
		if got, err := read(script); got != script || err != nil {
			t.Errorf("%q became %q, %v", script, got, err)
		}
	}
}

func TestReaderRefusesTextThatWouldBeMisread(t *testing.T) {
	const invalid = "line 1 is not valid in the session's character set "
	for want, scripts := range map[string][]string{
		invalid + "utf8mb4": {
			"DO 'Zo\xeb'", "DELETE FROM t \xeb;", "DO _binary'', '\xeb'", "SELECT _id '\xeb'", "SET NAMES latin1, @a = '\xeb'",
			"SET @s = @@character_set_client; SET NAMES latin1; SET character_set_client = @s; DO '\xeb'",
			"SET @names = latin1, GLOBAL character_set_client = latin1; DO '\xeb'", "INSERT INTO unknown VALUES ('\xeb')",
			table + "INSERT t VALUES (1, '', ''), (1, '\xeb', '')", table + "INSERT t (n, b, s) VALUES (1, '', '\xeb')",
			table + "USE e; INSERT t VALUES (1, '', '\xeb')", table + "ALTER TABLE t MODIFY b TEXT; INSERT t VALUES (1, '', '\xeb')",
			table + "INSERT t (b) VALUES ('') ON DUPLICATE KEY UPDATE s = ('\xeb')",
		},
		"line 3 is not valid": {"DELIMITER //\nCREATE PROCEDURE p() BEGIN DO 1; SET NAMES latin1; END// DO '\n\xeb'"},
		invalid + "utf8,":     {"/*!40101 SET NAMES utf8 */; DO '😀'"},
		invalid + "ascii":     {"SET NAMES ascii; DO 'ë'"},
		"ends with the byte of a backslash": {
			"SET NAMES sjis; DO '\x95\\'", "SET NAMES cp932; DO _binary'\\\x95\x95\\'", "SET NAMES gbk; SELECT `\x81``",
			"SET NAMES gb18030; SELECT \x81`", "SET NAMES big5; SELECT \xb3\\;", "SET NAMES gbk;\nDELIMITER |\nSELECT \x81|",
		},
	} {
		for _, script := range scripts {
			if got, err := read(script); !strings.Contains(fmt.Sprint(err), want) || !strings.HasSuffix(got, " (") {
				t.Errorf("%q became %q, %v; want %q", script, got, err, want)
			}
		}
	}
}

func TestReaderJoinsCharactersAcrossChunks(t *testing.T) {
	for shift := range 4 {
		script := strings.Repeat(" ", shift) + "DO '" + strings.Repeat("😀", 50_000) + "'"
		if got, err := read(script); got != script || err != nil {
			t.Errorf("shifted by %d: %v", shift, err)
		}
	}
}

func FuzzReaderChangesOnlyTheRemovedMode(f *testing.F) {
	f.Add(table + "SET NAMES sjis, sql_mode = 'a,b'; INSERT t (b) VALUES ('\x95')")
	f.Fuzz(func(t *testing.T, script string) {
		if got, err := read(script); err == nil && got != script && !strings.Contains(strings.ToUpper(script), "NO_AUTO_CREATE_USER") {
			t.Errorf("%q became %q", script, got)
		}
	})
}
