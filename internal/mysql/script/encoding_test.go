// SPDX-License-Identifier: Apache-2.0

package script

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/innodb"
	"github.com/keelson-dev/mysql-operator/internal/mysql/sqlinput"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func storesTextExactlyOrNotAtAll(t *testing.T, server *mysqld.Server) {
	t.Helper()
	server.Query(t, "CREATE TABLE b.people (id SERIAL INVISIBLE, name TEXT, photo BLOB)")
	const invalid, mode = "line 2 is not valid in the session's character set ", "; INSERT people VALUES (@@sql_mode, '')"
	for _, c := range []struct{ script, stored, failure string }{
		{"INSERT people VALUES ('Zo\xeb M\xfcller', '')", "", invalid + "utf8mb4"},
		{"SET NAMES utf8; INSERT people VALUES ('a😀b', '')", "", invalid + "utf8"},
		{"SET NAMES ujis; INSERT people VALUES ('Zo\xeb M', '')", "", invalid + "ujis"},
		{"SET NAMES sjis; INSERT people VALUES ('\x95\\', ';')", "", "a sjis character on line 2"},
		{"BEGIN; INSERT people VALUES (_binary 'Zo\xeb M', '')", "", "line 2: MySQL has changed text"},
		{"CREATE TEMPORARY TABLE old (t TEXT) CHARSET latin1; INSERT old VALUES ('中')", "", "line 2: MySQL has changed text"},
		{"SET NAMES gbk; INSERT people VALUES ('\xd6\xd0', '')", "中:", ""},
		{"SET NAMES latin1; INSERT people VALUES ('Zo\xeb M\xfcller', '')", "Zoë Müller:", ""},
		{"INSERT people VALUES ('ë', _binary '\xeb'), ('ü', '\xff\\0')", "ë:EB,ü:FF00", ""},
		{"SET @a = 1, SQL_MODE = 'NO_AUTO_CREATE_USER,ANSI_QUOTES', @b = 2" + mode, "ANSI_QUOTES:", ""},
		{`/*!40101 SET @a = @@sql_mode, @@SESSION.sql_mode := "ANSI_QUOTES,no_auto_create_user" */` + mode, "ANSI_QUOTES:", ""},
		{"SET NAMES utf8, SESSION sql_mode = NO_AUTO_CREATE_USER" + mode, ":", ""},
	} {
		r := Runner{Socket: server.Socket, User: "u", Database: "b", StatementTimeout: time.Minute}
		err := r.Run(t.Context(), []File{{Name: "f.sql", Content: []byte("SET sql_mode = ''; DELETE FROM people;\n" + c.script)}})
		stored := server.Query(t, "SET NAMES utf8mb4; SELECT COALESCE(GROUP_CONCAT(name, ':', HEX(photo) ORDER BY id), '') FROM b.people")
		if stored != c.stored || (err == nil) != (c.failure == "") || !strings.Contains(fmt.Sprint(err), c.failure) {
			t.Errorf("%q stored %q with %v; want %q with %q", c.script, stored, err, c.stored, c.failure)
		}
	}
}

func TestNameOfManyPartsIsRefusedBeforeItsEnd(t *testing.T) {
	input := strings.NewReader("CREATE TABLE " + strings.Repeat("a.", 8e6) + "a (id INT)")
	_, err := io.Copy(io.Discard, innodb.NewConverter(sqlinput.NewReader(input, sqlinput.Session{}), ""))
	if err == nil || input.Len() < 15e6 {
		t.Errorf("got %v with %d bytes left", err, input.Len())
	}
}
