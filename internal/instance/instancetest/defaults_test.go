// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/support/cgroup"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

func (s *session) expect(query, want string) {
	s.w.t.Helper()
	if got := s.query(query); got != want {
		s.w.t.Errorf("%s returns %q, want %q", query, got, want)
	}
}

// behaviour shows the defaults that depend on the release that created the data, and whether zones are loaded.
const behaviour = `SELECT @@GLOBAL.sql_generate_invisible_primary_key, @@GLOBAL.sql_mode LIKE '%NO_ENGINE_SUBSTITUTION%',
	CONVERT_TZ('2026-07-01 12:00:00', 'UTC', 'Europe/Berlin')`

const (
	currentBehaviour = "0\t0\t2026-07-01 14:00:00"
	legacyBehaviour  = "1\t1\t2026-07-01 14:00:00"
)

func TestSettingsApplyFromCreationAndAfterCloneAndRestore(t *testing.T) {
	w := newWorld(t, 2)
	w.configure(map[string]string{
		"lower_case_table_names": "1", "innodb_page_size": "8k", "collation_server": "utf8mb4_unicode_ci",
		"character_set_server": "utf8mb4", "default_time_zone": "Europe/Berlin",
	})
	w.build(2)
	check := func(name string) {
		t.Helper()
		w.admin(name).expect(behaviour, currentBehaviour)
		w.admin(name).expect(`SELECT @@lower_case_table_names, @@innodb_page_size, @@time_zone, DEFAULT_COLLATION_NAME
			FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = 'app'`, "1\t8192\tEurope/Berlin\tutf8mb4_unicode_ci")
		w.admin(name).expect(`SELECT GROUP_CONCAT(DISTINCT ENGINE) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'app'`, "InnoDB")
		w.admin(name).expect("SELECT body FROM app.ARTICLE", "text")
	}
	k, app := w.tasks(), w.connect("db-0")
	k.base.Cluster.Settings = map[string]string{"lower_case_table_names": "1", "innodb_page_size": "8192"}
	app.exec("CREATE TABLE Ledger (id VARCHAR(36) NOT NULL)")
	app.exec("ALTER TABLE ledger ADD PRIMARY KEY (id)")
	k.backup("physical", plan.Physical)

	app.exec("CREATE TABLE tag (name VARCHAR(80))")
	app.exec("ALTER TABLE tag ADD id INT AUTO_INCREMENT PRIMARY KEY")
	app.db.SetMaxOpenConns(1)
	app.exec("CREATE TEMPORARY TABLE scratch (id INT) ENGINE=MEMORY")
	app.exec("INSERT INTO scratch VALUES (1)")
	app.exec("CREATE TABLE volatile (id INT) ENGINE=MEMORY")
	app.exec("CREATE TABLE article (id INT PRIMARY KEY, body TEXT, FULLTEXT (body)) ENGINE=MyISAM")
	if warnings := app.query("SHOW WARNINGS"); !strings.Contains(warnings, "Using storage engine InnoDB") {
		t.Errorf("the warnings of a MyISAM table are %q", warnings)
	}
	app.exec("ALTER TABLE article ENGINE=MyISAM")
	app.exec("INSERT INTO article VALUES (1, 'text')")
	w.equal() // also shows that loading the zones left no errant GTID
	check("db-0")
	check("db-1")
	k.backup("incremental", plan.Incremental)
	k.backup("logical", plan.Logical)

	other, plain := k.drill(task.Restore{SnapshotID: "physical"}), *k.base.Cluster
	plain.Settings = nil
	other.Kind, other.Cluster = task.KindRestore, &plain
	if got := k.run(other); !got.Permanent || !strings.Contains(got.Error, "has lower_case_table_names=1, but the cluster has 0") {
		t.Errorf("a restore into a cluster with other settings ends with %+v", got)
	}
	for _, id := range []string{"incremental", "logical"} {
		k.restoreInPlace(task.Restore{SnapshotID: id})
		check("db-0")
	}
}

// bootstrapAsRelease020 creates a primary whose data has neither time zones nor a record of its defaults.
func (w *world) bootstrapAsRelease020() {
	w.t.Helper()
	w.bootstrap()
	w.openAll()
	w.must(w.inOneSession("db-0", "SET sql_log_bin = 0", "DROP TABLE mysql.keelson_defaults",
		"DELETE FROM mysql.time_zone_name", "DELETE FROM mysql.time_zone", "DELETE FROM mysql.time_zone_transition",
		"DELETE FROM mysql.time_zone_transition_type"))
}

func TestExistingClusterKeepsItsDefaultsAndGetsTimeZones(t *testing.T) {
	w := newWorld(t, 2)
	w.bootstrapAsRelease020()
	w.configure(map[string]string{"default_time_zone": "UTC"})
	restart := func() {
		w.crash("db-0")()
		w.openAll()
	}
	restart()
	w.connect("db-0").exec("CREATE TABLE ledger (v INT)")
	w.connect("db-0").expect("SELECT COUNT(my_row_id), @@time_zone FROM ledger", "0\tUTC")
	w.clone("db-1")
	w.grow("db-1")
	w.equal()
	w.admin("db-0").expect(behaviour, legacyBehaviour)
	w.admin("db-1").expect(behaviour, legacyBehaviour)

	k := w.tasks()
	k.backup("logical", plan.Logical)
	k.restoreInPlace(task.Restore{})
	w.admin("db-0").expect(behaviour, legacyBehaviour)

	// As in the upgrade notes.
	w.configure(map[string]string{"sql_generate_invisible_primary_key": "OFF", "sql_mode": "STRICT_TRANS_TABLES"})
	restart()
	w.admin("db-0").expect(behaviour, currentBehaviour)
}

func TestDefaultsFitTheVolumeAndTheCgroup(t *testing.T) {
	w := newWorld(t, 1)
	n := w.instances["db-0"]
	n.mountVolume("512m")
	n.setup.Paths.Cgroup = cgroup.Dir(t.TempDir())
	w.must(os.WriteFile(filepath.Join(string(n.setup.Paths.Cgroup), "memory.max"), []byte("4294967296\n"), 0o600))
	w.build(1)
	app := w.connect("db-0")
	app.expect(`SELECT @@innodb_buffer_pool_size >> 20, @@innodb_redo_log_capacity >> 20, @@innodb_max_undo_log_size >> 20,
		@@max_binlog_size >> 20, @@innodb_temp_data_file_path`, "1792\t64\t32\t16\tibtmp1:12M:autoextend:max:64M")
	app.exec("CREATE TABLE ledger (id INT PRIMARY KEY AUTO_INCREMENT, v LONGBLOB)")
	for range 10 {
		app.exec("INSERT INTO ledger (v) VALUES (REPEAT('x', 5000000))")
	}
	var used int64
	w.must(filepath.Walk(n.setup.Paths.Data, func(_ string, info fs.FileInfo, err error) error {
		if err == nil { // redo log files are renamed meanwhile
			used += info.Size()
		}
		return nil
	}))
	if used > 350<<20 {
		t.Errorf("50 MB of rows and their binlog take %d MiB", used>>20)
	}
}

func TestManagerFindsTheReceiverWithPreviousTerminology(t *testing.T) {
	w := newWorld(t, 2)
	w.configure(map[string]string{"terminology_use_previous": "BEFORE_8_0_26"})
	w.build(2)
	w.connect("db-0").exec("CREATE TABLE ledger (id INT PRIMARY KEY)")
	db, err := mysql.Open(mysql.Config{
		Socket: w.instances["db-1"].setup.Paths.Socket(), User: "keelson", Password: "manager-1",
	})
	w.must(err)
	defer func() { _ = db.Close() }() // only read
	if thread, _, err := db.ReceiverThread(t.Context()); err != nil || thread == 0 {
		t.Errorf("ReceiverThread() = %d, %v", thread, err)
	}
	w.changePrimary()
	w.equal()
}

// With no worker, MySQL 8 would apply without the coordinator that abortPartialTransaction looks for.
func TestPromotionWithoutParallelWorkersAbortsAPartialTransaction(t *testing.T) {
	w := newWorld(t, 3)
	w.configure(map[string]string{"replica_parallel_workers": "0"})
	w.build(3)
	w.connect("db-0").exec("CREATE TABLE ledger (id INT PRIMARY KEY)")
	partialTransaction(w)
}
