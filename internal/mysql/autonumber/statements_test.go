// SPDX-License-Identifier: Apache-2.0

package autonumber

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

func TestNoteFindsTablesWhoseRowsWereNumbered(t *testing.T) {
	const number = "ALTER TABLE t ADD id INT AUTO_INCREMENT PRIMARY KEY"
	for statements, want := range map[string]string{
		number: "app.t",
		"/* tool */ alter table `a``b` . \"c d\" add id serial":            "a`b.c d",
		"-- x\n/*!40000 ALTER TABLE größe MODIFY id INT AUTO_INCREMENT */": "app.größe",
		"ALTER TABLE t AUTO_INCREMENT = 5":                                 "",
		"ALTER TABLE t AUTO_INCREMENT 5":                                   "",
		"ALTER TABLE t ADD `serial` INT COMMENT 'it\\'s AUTO_INCREMENT'":   "",
		"CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY)":               "",
		"ALTER TABLE":                                       "",
		number + ", RENAME TO b.u":                          "app.t b.u",
		number + ";ALTER TABLE t RENAME u":                  "app.t app.u",
		number + ";ALTER TABLE t RENAME COLUMN a TO b":      "app.t",
		number + ";RENAME TABLE live TO old, app.t TO live": "app.t app.live",
	} {
		var pending []Table
		for text := range strings.SplitSeq(statements, ";") {
			pending = Note(pending, binlog.Statement{GTID: "u:1", Database: "app", Text: text})
		}
		var got []string
		for _, p := range pending {
			got = append(got, p.Schema+"."+p.Name)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("after %q, pending are %q, want %q", statements, got, want)
		}
	}
}

func TestNoteRecordsWhetherTheKeysAreUnchanged(t *testing.T) {
	for text, want := range map[string]bool{
		"ALTER TABLE t MODIFY id BIGINT AUTO_INCREMENT COMMENT 'add a key'": true,
		"ALTER TABLE t MODIFY id INT AUTO_INCREMENT PRIMARY KEY":            false,
		"ALTER TABLE t ADD id SERIAL":                                       false,
	} {
		if got := Note(nil, binlog.Statement{Text: text}); len(got) != 1 || got[0].SameKeys != want {
			t.Errorf("after %q, pending are %+v, want SameKeys %v", text, got, want)
		}
	}
}

func TestNoteReadsQuotesInTheModeOfTheStatement(t *testing.T) {
	for text, mode := range map[string]lexer.Mode{
		`ALTER TABLE t ADD a INT COMMENT "5\" disk", ADD id SERIAL COMMENT "key"`: {},
		`ALTER TABLE t ADD a INT COMMENT 'C:\', ADD id SERIAL COMMENT 'key'`:      {NoBackslashEscapes: true},
		`ALTER TABLE "t" ADD "a\" INT, ADD id SERIAL, ADD "b" INT`:                {ANSIQuotes: true},
	} {
		if got := Note(nil, binlog.Statement{Text: text, Mode: mode}); len(got) != 1 || got[0].Name != "t" {
			t.Errorf("after %q, pending are %+v", text, got)
		}
	}
}
