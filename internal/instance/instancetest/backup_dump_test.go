// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// volumeTasks is tasks with an encrypted store on a volume.
func (w *world) volumeTasks() tasks {
	k := w.localTasks(w.t.TempDir())
	k.base.Namespace, k.base.Source, k.base.IdentityFile = namespace, cluster, w.identityFile()
	k.base.Timeline = plan.Timeline{ID: w.ha.uid, Created: time.Now()}
	return k
}

func (k tasks) tryDump(id string) task.Status {
	t := k.base
	t.Kind, t.Backup = task.KindBackup, &task.Backup{ID: id, Method: plan.Logical, Donors: []string{"db-0"}, RetentionDays: 7}
	return k.run(t)
}

func TestLogicalBackupRestoresInvalidViews(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	w.script("db-0", "SET NAMES utf8mb4; USE app; CREATE TABLE t (id INT PRIMARY KEY, gone INT); INSERT INTO t VALUES (1, 1);"+
		"CREATE VIEW `it's ``é\\g` AS SELECT gone FROM t; CREATE VIEW dropped_later AS SELECT gone FROM t;"+
		`CREATE VIEW broken AS SELECT gone FROM t; CREATE VIEW a_nested AS SELECT * FROM broken; CREATE VIEW fine AS SELECT id FROM t;
		CREATE DEFINER = absent VIEW orphan AS SELECT id, 'a''\\\n' AS text FROM t;
		CREATE FUNCTION f() RETURNS INT DETERMINISTIC RETURN 7; CREATE SQL SECURITY INVOKER VIEW calls AS SELECT f() AS n;
		CREATE VIEW above AS SELECT n FROM calls; ALTER TABLE t DROP gone; CREATE TABLE Broken (id INT PRIMARY KEY);`)
	k := w.volumeTasks()
	if got := k.tryDump("ambiguous"); !got.Permanent || !strings.Contains(got.Error, "also omitting `app`.`Broken`") {
		t.Fatalf("a dump that would lose a table ends with %+v", got)
	}
	w.script("db-0", "DROP TABLE app.Broken")
	got := k.tryDump("logical")
	if got.Error != "" {
		t.Fatal(got.Error)
	}
	if warning := strings.Join(got.Backup.Warnings, ""); !strings.Contains(warning, "app.broken, app.a_nested") || strings.Contains(warning, "fine") {
		t.Errorf("the backup has the warning %q", warning)
	}
	w.script("db-0", "DROP VIEW app.dropped_later")
	k.backup("incremental", plan.Incremental)

	k.restoreInPlace(task.Restore{})
	w.script("db-0", "CREATE USER absent; GRANT SELECT ON app.* TO absent")
	admin := w.admin("db-0")
	admin.expect("SELECT id FROM app.fine", "1")
	admin.expect("SELECT n FROM app.above", "7")
	admin.expect("SELECT HEX(text) FROM app.orphan", "61275C0A")
	admin.expect("SELECT GROUP_CONCAT(TABLE_NAME ORDER BY TABLE_NAME) FROM information_schema.TABLES "+
		"WHERE TABLE_SCHEMA = 'app' AND TABLE_COMMENT <> 'VIEW'", "a_nested,broken,it's `é\\g,t")
	admin.expect("SELECT GROUP_CONCAT(ROUTINE_NAME) FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA = 'app'", "f")
}

// restrictiveSettings each end or truncate the work of a session that keeps them.
const restrictiveSettings = `SET GLOBAL max_execution_time = 1, GLOBAL sql_select_limit = 1, GLOBAL max_join_size = 10,
	GLOBAL sort_buffer_size = 32768, GLOBAL lock_wait_timeout = 1, GLOBAL net_write_timeout = 1, GLOBAL group_concat_max_len = 4,
	GLOBAL sql_safe_updates = 1, GLOBAL sql_mode = 'ANSI', GLOBAL connection_memory_limit = 2097152;`

const manyRows = `CREATE TABLE t (id INT PRIMARY KEY, v LONGTEXT); CREATE VIEW v AS SELECT id FROM t; SET cte_max_recursion_depth = 50000;
	INSERT INTO t WITH RECURSIVE s (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < 50000) SELECT i, 'text' FROM s;
	UPDATE t SET v = REPEAT('x', 4 << 20) WHERE id = 1;`

func TestLogicalBackupIgnoresTheLimitsOfTheServer(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	w.script("db-0", "USE app;"+manyRows+restrictiveSettings)
	k := w.volumeTasks()
	got := k.tryDump("logical")
	if mysqld.Version(t).Series() == version.Series80 {
		if !got.Permanent || !strings.Contains(got.Error, "sql_select_limit") {
			t.Errorf("a dump that would lack rows ends with %+v", got)
		}
		return
	}
	if got.Error != "" {
		t.Fatal(got.Error)
	}

	port := mysqld.FreePort(t)
	external := mysqld.StartBare(t, "--skip-networking=OFF", "--bind-address=127.0.0.1", "--port="+strconv.Itoa(port))
	external.Query(t, `CREATE DATABASE a; CREATE DATABASE z; USE z; CREATE USER dump IDENTIFIED BY 'p';
		GRANT SELECT, SHOW VIEW, TRIGGER, EVENT, SHOW_ROUTINE ON *.* TO dump;`+manyRows+restrictiveSettings+
		`SET GLOBAL connection_memory_limit = DEFAULT`)
	other := w.volumeTasks()
	other.base.Source, other.base.Timeline.ID = task.ExternalSource("legacy"), task.ExternalTimeline
	dump := other
	dump.base.Cluster, dump.base.External = nil, &task.External{
		Host: "127.0.0.1", Port: port, User: "dump", PasswordFile: w.file("p"), SSLMode: "REQUIRED",
	}
	if got := dump.tryDump("external"); got.Error != "" {
		t.Fatal(got.Error)
	}
	external.Query(t, "SET GLOBAL tls_version = ''; ALTER INSTANCE RELOAD TLS NO ROLLBACK ON ERROR")
	if got := dump.tryDump("plaintext").Error; !strings.Contains(got, "set spec.tls.mode to Disabled") {
		t.Errorf("the dump of a server without TLS ends with %q", got)
	}

	k.restoreInPlace(task.Restore{})
	w.admin("db-0").expect("SELECT COUNT(*) FROM app.v", "50000")
	other.restoreInPlace(task.Restore{})
	w.admin("db-0").expect("SELECT COUNT(*) FROM z.t", "50000")
}
