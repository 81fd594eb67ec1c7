// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/backup/history/listing"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

const (
	earlierSeries, laterSeries = "8.4.2", "9.7.4"

	cascadeSchema = `USE app; CREATE TABLE shelves (id INT PRIMARY KEY);
		CREATE TABLE books (id INT PRIMARY KEY, shelf INT, FOREIGN KEY (shelf) REFERENCES shelves (id) ON DELETE CASCADE ON UPDATE CASCADE);
		CREATE TABLE loans (id INT PRIMARY KEY, book INT, FOREIGN KEY (book) REFERENCES books (id) ON DELETE SET NULL);
		CREATE TABLE pages (id INT PRIMARY KEY, book INT, FOREIGN KEY (book) REFERENCES books (id) ON DELETE CASCADE);
		CREATE TABLE labels (shelf INT PRIMARY KEY, FOREIGN KEY (shelf) REFERENCES shelves (id) ON DELETE CASCADE ON UPDATE CASCADE);
		CREATE TABLE prints (shelf INT PRIMARY KEY, FOREIGN KEY (shelf) REFERENCES labels (shelf) ON DELETE CASCADE ON UPDATE CASCADE)`
	cascadeRows = `SELECT CONCAT_WS(' / ', (SELECT GROUP_CONCAT(id ORDER BY id) FROM app.shelves),
		(SELECT GROUP_CONCAT(id, ':', shelf ORDER BY id) FROM app.books),
		(SELECT GROUP_CONCAT(id, ':', IFNULL(book, '-') ORDER BY id) FROM app.loans),
		(SELECT GROUP_CONCAT(id, ':', book ORDER BY id) FROM app.pages),
		(SELECT GROUP_CONCAT(shelf ORDER BY shelf) FROM app.prints))`
	listBooks = `SELECT GROUP_CONCAT(id, ':', shelf ORDER BY id) FROM app.`
)

// seriesWorld is a cluster that changes its series while it is backed up.
type seriesWorld struct {
	*world
	k       tasks
	archive *task.Reporter
	rounds  int
}

// archivedPoint is a transaction, and what the primary had after it.
type archivedPoint struct{ gtid, rows, books string }

// cascade writes a round of cascading changes, and waits until they are archived.
func (w *seriesWorld) cascade() archivedPoint {
	w.rounds++
	w.script(w.ha.primary, strings.ReplaceAll(`USE app; INSERT INTO shelves VALUES (#1), (#2), (#3);
		INSERT INTO books VALUES (#1, #1), (#2, #2), (#3, #2), (#4, #3);
		INSERT INTO loans VALUES (#1, #1), (#2, #2), (#3, #4); INSERT INTO pages VALUES (#1, #1), (#2, #2), (#3, #4);
		DELETE FROM shelves WHERE id = #1; UPDATE shelves SET id = #9 WHERE id = #2`, "#", fmt.Sprint(w.rounds)))
	admin := w.admin(w.ha.primary)
	before := set(admin.query("SELECT @@GLOBAL.gtid_executed"))
	admin.exec(fmt.Sprintf("DELETE FROM app.shelves WHERE id = %d3", w.rounds))
	all := set(admin.query("SELECT @@GLOBAL.gtid_executed"))
	w.eventually("everything is archived", func() bool {
		status := w.archive.Status().Archive
		return status != nil && set(status.GTIDSet).Contains(all)
	})
	return archivedPoint{gtid: all.Subtract(before).String(), rows: admin.query(cascadeRows), books: admin.query(listBooks + "books")}
}

// switchTo makes the other instance the primary. The former one follows it on its own series.
func (w *seriesWorld) switchTo(name string) {
	old := w.ha.primary
	w.closeGently()
	w.promote(name)
	w.sendReplica(old)
	w.grow(old)
}

// on makes the following tasks run a version of MySQL.
func (w *seriesWorld) on(version string) tasks {
	w.bin = mysqld.BinOf(w.t, version)
	return w.k
}

func (w *seriesWorld) backupOf(donor, id string, method plan.Method) task.Status {
	t := w.k.base
	t.Kind, t.Backup = task.KindBackup, &task.Backup{ID: id, Method: method, Donors: []string{donor}, RetentionDays: 7}
	return w.k.run(t)
}

func (w *seriesWorld) expectNoIncrement(parent string) {
	w.t.Helper()
	if got := w.backupOf("", "on-"+parent, plan.Incremental); !got.Permanent || !strings.Contains(got.Error, "newest backup "+parent+" is of MySQL") {
		w.t.Errorf("an incremental backup on another series reported %+v", got)
	}
}

func (w *seriesWorld) expectRestores(version string, point archivedPoint) {
	w.t.Helper()
	k := w.on(version)
	var rows string
	err := k.runner(k.drill(task.Restore{GTID: point.gtid})).OnCopy(w.t.Context(), func(server *tempserver.Server) error {
		return server.DB.QueryRowContext(w.t.Context(), cascadeRows).Scan(&rows)
	})
	if err != nil || rows != point.rows {
		w.t.Errorf("%s on MySQL %s: %v\n got %s\nwant %s", point.gtid, version, err, rows, point.rows)
	}
}

func (w *seriesWorld) expectNeeds(version string, got task.Status) {
	w.t.Helper()
	if got.NeedsVersion != version || !got.Permanent || !strings.Contains(got.Error, "new cluster with version "+version) {
		w.t.Errorf("got %+v; want a refusal that names %s", got, version)
	}
}

func (w *seriesWorld) restoreBooks(version, as string, target task.Restore) task.Status {
	t := w.k.drill(target)
	t.Kind, t.Tables = task.KindTables, &task.Tables{
		Prefix: "_keelson_restore_" + as, Attempt: 1, ClusterUID: w.ha.uid,
		Objects:      []task.Object{{Database: database, Table: "books", AsTable: as}},
		PasswordFile: w.file(naming.LoaderPassword(w.secrets[naming.KeyClonePassword])),
	}
	return w.on(version).run(t)
}

func TestBackupRestoresEveryPointAcrossAnUpgradeAndAReturn(t *testing.T) {
	w := &seriesWorld{world: newWorld(t, 2)}
	w.on(earlierSeries)
	for _, n := range w.instances {
		n.setup.Paths.Mysqld = filepath.Join(w.bin, "mysqld")
	}
	w.build(2)
	w.k = w.tasks()
	archiver := w.k.base
	archiver.Kind = task.KindArchive
	w.archive, _ = w.k.start(archiver)

	w.script("db-0", cascadeSchema)
	w.k.backup("first", plan.Physical)
	w.k.backup("dump", plan.Logical)
	w.script("db-0", "CREATE TABLE app.hashed (id CHAR(8) PRIMARY KEY, sum CHAR(32) AS (MD5(id))); DROP TABLE app.hashed") // 9.7 refuses it
	before := w.cascade()
	w.k.backup("last", plan.Physical)
	w.script("db-0", `USE app; INSERT INTO shelves VALUES (1); INSERT INTO labels VALUES (1); INSERT INTO prints VALUES (1);
		UPDATE shelves SET id = 2 WHERE id = 1`) // through two foreign keys
	w.cascade()
	w.catchUp("db-1")

	w.shrink("db-1")
	w.restartWith("db-1", mysqld.BinOf(t, laterSeries), func(*wire.VersionOrder) {})
	w.learn("db-1")
	w.sendReplica("db-1")
	w.grow("db-1")
	w.switchTo("db-1")
	unbacked := w.cascade()
	w.cascade() // so that the next backup does not fit that point
	w.on(laterSeries)
	w.expectNoIncrement("last")
	if got := w.backupOf("db-1", "upgraded", plan.Physical); got.Error != "" || got.Backup.MySQLVersion != laterSeries {
		t.Fatalf("the backup after the upgrade: %s %+v", got.Error, got.Backup)
	}
	during := w.cascade()

	w.expectNeeds(earlierSeries, w.k.run(w.k.drill(task.Restore{GTID: before.gtid})))
	w.expectNeeds(earlierSeries, w.restoreBooks(laterSeries, "refused", task.Restore{GTID: before.gtid}))
	w.expectNeeds(laterSeries, w.on(earlierSeries).run(w.k.drill(task.Restore{GTID: during.gtid})))
	for _, base := range []string{"first", "dump"} {
		if got := w.restoreBooks(earlierSeries, base+"_books", task.Restore{SnapshotID: base, GTID: before.gtid}); got.Error != "" {
			t.Fatalf("the table restore from %s: %s", base, got.Error)
		}
		w.admin("db-1").expect(listBooks+base+"_books", before.books)
	}

	w.switchTo("db-0")
	returned := w.cascade()
	w.expectNoIncrement("upgraded")
	for point, want := range map[archivedPoint]string{before: earlierSeries, unbacked: laterSeries, during: laterSeries, returned: earlierSeries} {
		got, err := w.k.runner(archiver).ListChanges(t.Context(), listing.Query{Point: &listing.Point{GTID: point.gtid}})
		if err != nil || got.MySQLVersion != want {
			t.Errorf("the version of %s is %q, %v; want %s", point.gtid, got.MySQLVersion, err, want)
		}
	}
	w.expectRestores(laterSeries, returned)
	w.expectRestores(earlierSeries, during)
	if got := w.k.restoreInPlace(task.Restore{GTID: returned.gtid}); got.SnapshotID != "last" || got.Warning != "" {
		t.Errorf("the point after the return: %+v", got)
	}
	w.admin("db-0").expect(cascadeRows, returned.rows)

	k := w.on(laterSeries)
	w.instances["db-0"].setup.Paths.Mysqld = filepath.Join(w.bin, "mysqld")
	if got := k.restoreInPlace(task.Restore{GTID: unbacked.gtid}); got.SnapshotID != "last" || got.Warning != "" {
		t.Errorf("the point before the first backup of the new series: %+v", got)
	}
	w.admin("db-0").expect(cascadeRows, unbacked.rows)
}
