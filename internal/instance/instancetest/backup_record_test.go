// SPDX-License-Identifier: Apache-2.0

//go:build record

package instancetest

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

var recordInto = flag.String("into", "", "the directory that TestRecordBackups creates")

const testIdentity = `# FOR TESTS ONLY. This key is public and protects nothing: each of its 32 bytes is 0x42.
AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX
`

var recordedSchema = []string{
	`CREATE TABLE items (id INT PRIMARY KEY, name VARCHAR(40) NOT NULL, price DECIMAL(10, 2), content BLOB,
		attributes JSON, created DATETIME(6), doubled INT AS (id * 2) STORED, KEY (name))`,
	`CREATE TABLE bulk (id INT PRIMARY KEY, item INT NOT NULL, digest CHAR(64) NOT NULL,
		FOREIGN KEY (item) REFERENCES items (id))`,
	`CREATE VIEW totals AS SELECT COUNT(*) AS items, SUM(price) AS price FROM items`,
	`CREATE PROCEDURE item_name(n INT) SELECT name FROM items WHERE id = n`,
}

var recordedQueries = []string{
	"SELECT id, name, price, HEX(content), attributes, created, doubled FROM app.items ORDER BY id",
	"SELECT COUNT(*), SUM(CRC32(CONCAT_WS(',', id, item, digest))) FROM app.bulk",
	"SELECT items, price FROM app.totals",
	"SELECT ROUTINE_NAME, ROUTINE_DEFINITION FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA = 'app'",
	"SELECT User, Host, Db, Select_priv, Insert_priv FROM mysql.db WHERE User = 'reader'",
}

// recorder writes a store, and notes what the source cluster holds at each target.
type recorder struct {
	tasks
	app, admin *session
	items      int
	restores   []recordedRestore
}

// TestRecordBackups writes what TestReleasedBackupsRestore reads. `make release-backups` runs it in a release's code.
func TestRecordBackups(t *testing.T) {
	if _, err := os.Stat(*recordInto); *recordInto == "" || err == nil {
		t.Fatalf("-into must name a directory that does not exist, not %q", *recordInto)
	}
	w, dir := newWorld(t, 2), t.TempDir()
	w.build(2)
	w.must(os.WriteFile(filepath.Join(dir, keyFile), []byte(testIdentity), 0o600))
	r := &recorder{tasks: w.localTasks(dir), app: w.connect("db-0"), admin: w.admin("db-0")}
	r.base.Namespace, r.base.Source = namespace, cluster
	r.base.Timeline = plan.Timeline{ID: w.ha.uid, Created: time.Now()}

	r.archiving(r.writeUnencrypted)
	// The first run is merged, and the second keeps its small segments.
	w.compact(repository.New(objectstore.NewDirectory(filepath.Join(dir, storeDir)), namespace, cluster, repository.Keys{}), r.base.Timeline)
	r.base.IdentityFile = filepath.Join(dir, keyFile)
	r.archiving(r.writeEncrypted)

	text, err := json.MarshalIndent(storeRecord{
		MySQLVersion: mysqld.Version(t).String(), Namespace: namespace, Cluster: cluster, Restores: r.restores,
	}, "", "  ")
	w.must(err)
	w.must(os.WriteFile(filepath.Join(dir, restoresFile), append(text, '\n'), 0o600))
	w.must(os.WriteFile(filepath.Join(dir, sumsFile), []byte(listChecksums(t, dir)), 0o600))
	w.must(os.CopyFS(*recordInto, os.DirFS(dir)))
}

func (r *recorder) writeUnencrypted() {
	for _, statement := range recordedSchema {
		r.app.exec(statement)
	}
	r.admin.exec("CREATE USER reader ACCOUNT LOCK")
	r.admin.exec("GRANT SELECT ON app.* TO reader")
	r.changeAndBackUp("1-physical", plan.Physical)
	r.note(recordedRestore{Name: "physical", SnapshotID: "1-physical", Base: "1-physical"})

	r.app.exec("ALTER TABLE bulk ADD KEY (digest)")
	r.changeAndBackUp("2-incremental", plan.Incremental)
	r.note(recordedRestore{Name: "incremental", SnapshotID: "2-incremental", Base: "1-physical"})

	r.change()
	before := set(r.executed())
	r.app.exec("UPDATE items SET name = 'target' WHERE id = 1")
	r.note(recordedRestore{Name: "gtid", GTID: set(r.executed()).Subtract(before).String(), Base: "1-physical"})

	r.changeAndBackUp("3-logical", plan.Logical)
	r.note(recordedRestore{Name: "logical", SnapshotID: "3-logical", Base: "3-logical"})
}

// writeEncrypted takes no physical backup, which would nearly double the size of the record.
func (r *recorder) writeEncrypted() {
	r.changeAndBackUp("4-encrypted-logical", plan.Logical)
	r.changeAndBackUp("5-encrypted-incremental", plan.Incremental)
	r.note(recordedRestore{
		Name: "encrypted", SnapshotID: "5-encrypted-incremental", Encrypted: true, Base: "4-encrypted-logical",
	})

	// From the oldest backup, the restore needs both the unencrypted and the encrypted run of the archive.
	r.change()
	r.note(recordedRestore{Name: "time", SnapshotID: "1-physical", Time: time.Now().UTC(), Encrypted: true, Base: "1-physical"})
	r.app.exec("DROP TABLE bulk")
}

// archiving runs an archiver until it has stored every transaction of write.
func (r *recorder) archiving(write func()) {
	archiver := r.base
	archiver.Kind = task.KindArchive
	report, stop := r.start(archiver)
	defer stop()
	r.w.eventually("the archiver reads the primary", func() bool {
		s := report.Status().Archive
		return s != nil && s.Primary != ""
	})
	write()
	all := set(r.executed())
	r.w.eventually("everything is archived", func() bool { return set(report.Status().Archive.GTIDSet).Equal(all) })
}

// change inserts, updates and deletes rows, so that no two targets have the same data.
func (r *recorder) change() {
	r.items++
	for _, statement := range []string{
		`INSERT INTO items (id, name, price, content, attributes, created) VALUES (%[1]d, 'ü€🐬 ''%[1]d''', %[1]d.25,
			x'00ff5c270a', JSON_OBJECT('n', %[1]d, 'none', NULL), '2001-02-03 04:05:06.789012' + INTERVAL %[1]d DAY)`,
		`INSERT INTO bulk WITH RECURSIVE s (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s WHERE n < 50)
			SELECT %[1]d * 100 + n, %[1]d, SHA2(%[1]d * 100 + n, 256) FROM s`,
		`UPDATE items SET price = price + 1 WHERE id < %d`,
		`DELETE FROM bulk WHERE id = 100 + %d`,
	} {
		r.app.exec(fmt.Sprintf(statement, r.items))
	}
}

func (r *recorder) changeAndBackUp(id string, method plan.Method) {
	r.change()
	all := set(r.executed())
	r.w.await("db-1", "the donor has applied everything", func(s *wire.Snapshot) bool {
		return set(s.GetGtid().GetExecuted()).Equal(all) && !s.GetLending()
	})
	if got := r.backup(id, method); !set(got.GTIDSet).Equal(all) {
		r.w.t.Fatalf("backup %s has %s; want %s", id, got.GTIDSet, all)
	}
}

func (r *recorder) executed() string { return r.admin.query("SELECT @@GLOBAL.gtid_executed") }

// note adds a restore that must give the current state of the primary.
func (r *recorder) note(restore recordedRestore) {
	restore.GTIDSet, restore.Rows = r.executed(), map[string][]string{}
	for _, query := range recordedQueries {
		restore.Rows[query] = r.admin.rows(query)
	}
	r.restores = append(r.restores, restore)
}
