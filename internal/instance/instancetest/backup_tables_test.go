// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

func TestTableRestoreContinuesAfterAFailover(t *testing.T) {
	const rows, digest = "30000", "SELECT CONCAT(COUNT(*), '/', SUM(CRC32(CONCAT(id, body)))) FROM documents"
	w := newWorld(t, 2)
	w.build(2)
	k, app := w.tasks(), w.connect("db-0")
	// The decimals in these documents make the copy slow enough to interrupt, with little data.
	app.exec("CREATE TABLE documents (id INT PRIMARY KEY, body JSON)")
	for first := 1; first < 30000; first += 1000 {
		app.exec(fmt.Sprintf(`INSERT INTO documents WITH RECURSIVE r (i) AS (SELECT %d UNION ALL SELECT i + 1 FROM r WHERE i < %d)
			SELECT i, JSON_ARRAY(i / 4, i / 5) FROM r`, first, first+999))
	}
	want := app.query(digest)
	w.script("db-0", "XA START 'x'; DELETE FROM app.documents WHERE id = 1; XA END 'x'; XA PREPARE 'x'")
	w.equal()
	k.backup("only", plan.Physical)
	w.script("db-0", "XA COMMIT 'x'")
	app.exec("DROP TABLE documents")

	restore := k.base
	restore.Kind, restore.Restore = task.KindTables, &task.Restore{SnapshotID: "only"}
	restore.Tables = &task.Tables{
		Prefix: "_keelson_restore_test", Attempt: 1, ClusterUID: w.ha.uid, Objects: []task.Object{{Database: database, Table: "documents"}},
		PasswordFile: w.file(naming.LoaderPassword(w.secrets[naming.KeyClonePassword])),
	}
	report, _ := k.start(restore)
	awaitStatus := func(what string, cond func(task.Status) bool) {
		w.eventually(what, func() bool { return cond(report.Status()) || report.Status().Error != "" })
		if failure := report.Status().Error; failure != "" {
			t.Fatal(failure)
		}
	}
	awaitStatus("the copy has begun", func(s task.Status) bool { return s.Stage == task.StageCopying })
	awaitStatus("some rows are copied", func(s task.Status) bool { return s.Stage != task.StageCopying || s.Bytes > 0 })
	w.instances["db-0"].kill()

	survivor := w.admin("db-1")
	const staged = "SELECT COUNT(*) FROM _keelson_restore_test_1_0.documents"
	w.eventually("the replica has applied some rows", func() bool { return survivor.try(staged) == nil && survivor.query(staged) != "0" })
	if survivor.query(staged) == rows {
		t.Fatal("the copy ended before it could be interrupted")
	}
	survivor.expect("SHOW TABLES FROM "+database+" LIKE 'documents'", "")
	w.stopReceivers("db-1")
	w.promote("db-1")
	awaitStatus("the table is restored", func(s task.Status) bool { return s.Tables.Tables == 1 })
	w.connect("db-1").expect(digest, want)
	awaitStatus("the prepared transaction is named", func(s task.Status) bool {
		return s.Restore != nil && strings.Contains(s.Restore.Warning, "X'78',X'',1")
	})

	restore.Kind, restore.Stores = task.KindTablesCleanup, nil
	if status := k.run(restore); status.Error != "" || !status.Tables.Published {
		t.Errorf("the cleanup reported %+v", status)
	}
	w.admin("db-1").expect("SHOW DATABASES LIKE '%keelson%'", "")
}
