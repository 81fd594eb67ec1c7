// SPDX-License-Identifier: Apache-2.0

package undo

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/task"
)

func (e *env) unusualDefinitions(t *testing.T) {
	t.Helper()
	e.query(t, e.source, `CREATE DATABASE other COLLATE utf8mb4_bin; USE other;
		CREATE TABLE t (id INT PRIMARY KEY, e ENUM('👍', '👎') DEFAULT '👍', note TEXT, g TEXT AS (CONCAT(id, '''')) STORED);
		INSERT INTO t (id) VALUES (1);
		SET sql_mode = 'NO_BACKSLASH_ESCAPES,HIGH_NOT_PRECEDENCE';
		CREATE DEFINER = clerk TRIGGER noted BEFORE INSERT ON t FOR EACH ROW SET NEW.note = 'a\n';
		CREATE DEFINER = clerk EVENT once ON SCHEDULE AT '2037-01-01' DISABLE DO SET @a = 1`)
	defer e.query(t, e.source, "DROP DATABASE other")
	e.query(t, e.target, "GRANT ALL ON other.* TO clerk")
	for _, object := range []task.Object{{Database: "other"}, {Database: "other", Table: "t", AsTable: "copy"}} {
		result := e.restore(t, object)
		if !strings.Contains(result.Warning, "NO_BACKSLASH_ESCAPES") || strings.Contains(result.Warning, "not created") {
			t.Errorf("got %+v; want only the changed SQL mode named", result)
		}
		e.query(t, e.target, "FLUSH LOCAL TABLES;\n"+result.PendingSQL) // as on a replica, the table is not open
	}
	for _, table := range []string{"other.t", "other.copy"} {
		e.expect(t, "INSERT INTO "+table+" (id, e) VALUES (2, 2); SELECT CONCAT_WS(' ', e, note, g) FROM "+table, "👍 1'\n👎 a\\n 2'")
	}
}

func (e *env) generatedInAnotherZone(t *testing.T) {
	t.Helper()
	e.query(t, e.target, "SET GLOBAL time_zone = 'America/New_York'")
	defer e.query(t, e.target, "SET GLOBAL time_zone = 'Europe/Berlin'")
	if result := e.restore(t, task.Object{Database: "vals", Table: "zoned"}); result.Warning != "" {
		t.Errorf("got %+v", result)
	}
	e.expectSame(t, "SELECT * FROM vals.zoned")
}
