// SPDX-License-Identifier: Apache-2.0

package copier

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
)

func TestLogicalCopyIsExactExceptForAcceptedColumns(t *testing.T) {
	s := legacy.Start(t, legacy.Options{Bin: sourceBin(t)})
	s.Exec(t, `CREATE DATABASE shop COLLATE utf8mb4_bin; USE shop;
		CREATE TABLE votes (id INT PRIMARY KEY, e ENUM('👍', '👎'), icon VARCHAR(4) NOT NULL DEFAULT '📁', g TEXT AS (CONCAT(id, '''')));
		CREATE TABLE audit (who INT, doc JSON); INSERT INTO audit VALUES (1, JSON_OBJECT('at', NOW()));
		CREATE TABLE odd (id INT PRIMARY KEY, j JSON);
		INSERT INTO odd VALUES (1, JSON_OBJECT(`+strings.Join(longKeys(), ", ")+`));
		INSERT INTO votes (id, e) VALUES (1, '👍'), (2, '👎'); SET sql_mode = 'NO_BACKSLASH_ESCAPES';
		CREATE TRIGGER voted BEFORE INSERT ON votes FOR EACH ROW SET @a = 1`)
	r := newRig(t, s)
	r.task.Import.Method = check.Logical
	expectText(t, r.run(t, task.KindImportCopy).Blockers, `"shop.odd.j"`, "because MySQL", "acceptDifferences")

	r = newRig(t, s)
	r.task.Import.Method, r.task.Import.AcceptDifferences = check.Logical, []string{"shop.odd.j", check.SessionTimeZone}
	found := r.run(t, task.KindImportCopy)
	if expectText(t, found.Warnings, `accepted for "shop.odd.j"`); len(found.Blockers) > 0 {
		t.Fatal(found.Blockers)
	}
	r.follow(t)
	s.Exec(t, "DELETE FROM shop.audit")
	if differing := r.verify(t); len(differing) > 0 {
		t.Errorf("equal tables differ: %+v", differing)
	}
	expectValue(t, r.primary(), "SELECT e, DEFAULT(icon) FROM shop.votes", "👍 📁] [👎 📁")
}

// longKeys returns members whose paths are too long for the types to be read.
func longKeys() (members []string) {
	for key := 'a'; key <= 'z'; key++ {
		members = append(members, "REPEAT('"+string(key)+"', 50000), 1")
	}
	return members
}
