// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	shortWordQuery = "SELECT COUNT(*) FROM app.post WHERE MATCH (body) AGAINST ('ox' IN BOOLEAN MODE)"
	hashQuery      = "SELECT hash FROM app.digest WHERE id = 1"
	hashOfPost     = "c43ca3db64af2a434adb813eea935578"
)

func shortWords() map[string]string { return map[string]string{"innodb_ft_min_token_size": "2"} }

// timelineDir returns the directory of the timeline in the bucket.
func (k tasks) timelineDir() string {
	return filepath.Join(k.s3.BucketDir, "prefix", namespace, cluster, k.base.Timeline.ID)
}

// asRelease030 removes from a manifest what release 0.3.0 did not record.
func (k tasks) asRelease030(id string) {
	file := filepath.Join(k.timelineDir(), "backups", id+".json")
	text, err := os.ReadFile(file)
	k.w.must(err)
	var manifest map[string]any
	k.w.must(json.Unmarshal(text, &manifest))
	delete(manifest, "variables")
	delete(manifest, "extensions")
	text, err = json.Marshal(manifest)
	k.w.must(err)
	k.w.must(os.WriteFile(file, text, 0o600))
}

func TestLogicalBackupRestoresWithTheSettingsOfItsSource(t *testing.T) {
	w := newWorld(t, 1)
	w.configure(shortWords())
	w.build(1)
	w.installHashing()
	w.script("db-0", `USE app; /*!80400 SET SESSION restrict_fk_on_non_standard_key = OFF */;
		CREATE TABLE post (id INT PRIMARY KEY, topic INT, body TEXT, KEY (topic), FULLTEXT (body));
		CREATE TABLE reply (id INT PRIMARY KEY, topic INT, body TEXT, FOREIGN KEY (topic) REFERENCES post (topic));
		CREATE VIEW digest AS SELECT id, MD5(body) AS hash FROM post;
		INSERT INTO post VALUES (1, 1, 'an ox'); INSERT INTO reply VALUES (1, 1, 'my ox');`)
	k := w.tasks()
	k.backup("logical", plan.Logical)
	w.script("db-0", "ALTER TABLE app.reply ADD FULLTEXT (body)")
	k.backup("incremental", plan.Incremental)

	// The task does not know the setting, so only the backups can supply it.
	if got := k.restoreInPlace(task.Restore{}); !strings.Contains(got.Warning, "set innodb_ft_min_token_size=2 in spec.mysql.config") {
		t.Errorf("a restore into a cluster without the setting has the warning %q", got.Warning)
	}
	w.admin("db-0").expect(shortWordQuery, "1")
	w.admin("db-0").expect(strings.Replace(shortWordQuery, "post", "reply", 1), "1")
	w.admin("db-0").expect(hashQuery, hashOfPost)

	k.asRelease030("logical")
	if got := k.configured(shortWords()).restoreInPlace(task.Restore{SnapshotID: "logical"}); got.Warning != "" {
		t.Errorf("a restore of a backup without a record has the warning %q", got.Warning)
	}
	w.admin("db-0").expect(shortWordQuery, "1")
	w.admin("db-0").expect(hashQuery, hashOfPost)
}

// storeExternalDump stores a dump as a MySQLBackupSchedule of an external server does.
func (k tasks) storeExternalDump(id, dump string) {
	w, ctx := k.w, k.w.t.Context()
	store, err := objectstore.Open(objectstore.Config(k.base.Stores[0]))
	w.must(err)
	repo := repository.New(store, k.base.Namespace, k.base.Source, repository.Keys{})
	_, err = repo.EnsureTimeline(ctx, k.base.Timeline)
	w.must(err)
	upload, err := repository.BeginUpload(ctx, []*repository.Repository{repo}, task.ExternalTimeline, id, time.Now())
	w.must(err)
	manifest := plan.Manifest{Method: plan.Logical, Time: time.Now(), MySQLVersion: "5.7.44", Database: database}
	manifest.Parts, manifest.DataSize, err = upload.Write(ctx, strings.NewReader(dump))
	w.must(err)
	_, err = upload.Commit(ctx, manifest)
	w.must(err)
	w.must(upload.Close(ctx))
}

func TestDumpOfMySQL57Restores(t *testing.T) {
	w := newWorld(t, 1)
	w.configure(shortWords())
	k := w.localTasks(t.TempDir()).configured(shortWords())
	k.base.Namespace, k.base.Source = namespace, task.ExternalSource("legacy")
	k.base.Timeline = plan.Timeline{ID: task.ExternalTimeline, Created: time.Now()}
	k.storeExternalDump("dump", w.objectsFile("mysql57.sql"))
	k.restoreInPlace(task.Restore{})

	app := w.connect("db-0")
	app.expect(shortWordQuery, "1")
	app.expect(hashQuery, hashOfPost)
	app.exec("INSERT INTO post VALUES (2, 'quiet', NOW())")
	app.expect("SELECT body FROM post WHERE id = 2", "QUIET")
	app.expect("SELECT TIME_ZONE FROM information_schema.EVENTS", "Europe/Berlin")
	w.admin("db-0").expect("SELECT COUNT(*) FROM mysql.plugin", "0")
}

func TestRestoreFallsBackToAnOlderBackup(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	k, app := w.tasks(), w.connect("db-0")
	awaitArchive := k.archive()
	app.exec("CREATE TABLE t (id INT, reading FLOAT)")
	app.exec("INSERT INTO t VALUES (1, 1.2345678)")
	k.backup("physical", plan.Physical)

	// The dump has another value, so that the replayed UPDATE does not find its row.
	w.script("db-0", "SET sql_log_bin = 0; UPDATE app.t SET reading = 1.23457")
	k.backup("rounded", plan.Logical)
	w.script("db-0", "SET sql_log_bin = 0; UPDATE app.t SET reading = 1.2345678")
	app.exec("UPDATE t SET id = 2")
	k.backup("damaged", plan.Physical)
	w.must(os.RemoveAll(filepath.Join(k.timelineDir(), "data", "damaged")))
	app.exec("INSERT INTO t VALUES (3, 0)")
	// A backup with another key must be able to read the archive for its retention.
	other := k
	own, err := os.ReadFile(k.base.IdentityFile)
	w.must(err)
	lost, err := os.ReadFile(w.identityFile())
	w.must(err)
	other.base.IdentityFile = w.file(string(lost) + string(own))
	other.backup("other-key", plan.Physical)
	app.exec("INSERT INTO t VALUES (4, 0)")
	all := awaitArchive()

	named := k.drill(task.Restore{SnapshotID: "other-key", GTIDSet: &all})
	named.Kind = task.KindRestore
	for name, refused := range map[string]task.Task{"a drill": k.drill(task.Restore{}), "a restore of that backup": named} {
		if got := k.run(refused); !got.Permanent || !strings.Contains(got.Error, "wrong encryption key") {
			t.Errorf("%s ends with %+v; want it to report the newest backup", name, got)
		}
	}

	if got := k.run(k.drill(task.Restore{SnapshotID: "rounded", GTIDSet: &all})); !strings.Contains(got.Error, "1032") {
		t.Errorf("binlogs after the rounded dump end with %+v; want the missing row reported", got)
	}

	got := k.restoreInPlace(task.Restore{})
	if got.SnapshotID != "physical" || !set(got.GTIDSet).Equal(set(all)) || !strings.Contains(got.Warning, "backup other-key is unusable") {
		t.Errorf("restored %+v; want %s from the backup physical, with a warning", got, all)
	}
	w.connect("db-0").expectRows("2,3,4")
}
