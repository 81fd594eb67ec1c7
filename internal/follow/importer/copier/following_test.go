// SPDX-License-Identifier: Apache-2.0

package copier

import (
	"database/sql"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/control"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

const (
	newYork  = "America/New_York"
	marksDDL = "CREATE DATABASE shop; USE shop; CREATE TABLE marks (id CHAR(36) PRIMARY KEY);"
)

// runLines runs each line of a file in a session of its own. A line that begins with a list such as "5.7 8.0:" is only
// for those series, and one that ends with "-- fails" may fail.
func (r *rig) runLines(t *testing.T, file string) {
	t.Helper()
	script, err := os.ReadFile("testdata/" + file)
	must(t, err)
	series := r.source.Value(t, "SELECT LEFT(@@version, 3)")
	for line := range strings.Lines(string(script)) {
		list := series
		if line[0] >= '0' && line[0] <= '9' {
			list, line, _ = strings.Cut(line, ":")
		}
		if strings.HasPrefix(line, "--") || !strings.Contains(list, series) {
			continue
		}
		if _, err := r.source.DB.ExecContext(t.Context(), "USE shop; "+line); err != nil && !strings.HasSuffix(line, "-- fails\n") {
			t.Errorf("%s%v", line, err)
		}
	}
}

func TestFollowedStatementsHaveTheEffectThatTheyHadOnTheSource(t *testing.T) {
	for method, options := range map[string]legacy.Options{
		check.Logical: {Bin: sourceBin(t)},
		check.Clone:   {Bin: mysqld.Bin(t), Flags: legacy.WithGTIDs("--plugin-load-add=mysql_clone.so", "--binlog-transaction-compression")},
	} {
		t.Run(method, func(t *testing.T) {
			options.Env = []string{"TZ=" + newYork}
			r := newRig(t, legacy.Start(t, options))
			r.source.Exec(t, marksDDL)
			r.runLines(t, "before_copy.sql")
			expectText(t, r.run(t, task.KindImportCheck).Blockers, `"shop.sales.day"`, `default_time_zone: "`+newYork)
			r.task.Import.Config[mycnf.TimeZone] = newYork
			replica := r.copiesPreparedXA(t, method)
			r.keepsLocalTimes(t, replica)
			r.runLines(t, "administration.sql")
			r.convertsDDL(t, replica)
			r.cascadesAsTheSourceDid(t, replica)
			if differing := r.verify(t); len(differing) > 0 {
				t.Errorf("the comparison finds %+v", differing)
			}
			r.endsWithTheAccounts(t)
		})
	}
}

// copiesPreparedXA expects a logical copy to wait for the transaction, and a clone to contain it.
func (r *rig) copiesPreparedXA(t *testing.T, method string) (replica *sql.DB) {
	t.Helper()
	r.source.Exec(t, "XA START 'x'; INSERT INTO shop.marks VALUES ('prepared'); XA END 'x'; XA PREPARE 'x'")
	r.start(t, task.KindImportCopy)
	if method == check.Logical {
		must(t, r.reaches(t, task.StageLocking))
		asked := func() any {
			rows, err := tables.Query(t.Context(), r.source.DB, "SHOW GLOBAL STATUS LIKE 'Com_xa_recover'")
			return fmt.Sprint(rows, err)
		}
		before := asked()
		await(t, func() bool { return asked() != before }, asked)
		r.source.Exec(t, "XA COMMIT 'x'")
	}
	must(t, r.reaches(t, task.StageServing))
	found := r.job.Report.Status().Import
	if found.Method != method || len(found.Blockers) > 0 || strings.Contains(fmt.Sprint(found.Warnings), mycnf.TimeZone) {
		t.Fatalf("the findings are %+v", found)
	}
	if replica = r.followWithMembers(t); method == check.Clone {
		r.source.Exec(t, "XA COMMIT 'x'")
	}
	r.expectAsOnSource(t, replica, "SELECT * FROM shop.marks")
	return replica
}

func (r *rig) keepsLocalTimes(t *testing.T, replica *sql.DB) {
	t.Helper()
	r.runLines(t, "local_times.sql")
	r.expectAsOnSource(t, replica, "SELECT id, UNIX_TIMESTAMP(at), day, hour FROM shop.sales FORCE INDEX (hour) ORDER BY hour, id",
		"SELECT id, created, UNIX_TIMESTAMP(seen), UNIX_TIMESTAMP(due), LENGTH(content), CRC32(content) FROM shop.late",
		"SELECT EVENT_NAME, DEFINER, SQL_MODE LIKE '%ANSI%', EXECUTE_AT, STARTS, ENDS, INTERVAL_FIELD FROM information_schema.EVENTS ORDER BY 1")
	for _, db := range []*sql.DB{r.primary(), replica} {
		expectValue(t, db, "SELECT EVENT_NAME, TIME_ZONE FROM information_schema.EVENTS WHERE TIME_ZONE <> '"+newYork+"'", "fixed +02:00")
	}
}

func (r *rig) convertsDDL(t *testing.T, replica *sql.DB) {
	t.Helper()
	r.runLines(t, "old_ddl.sql")
	r.expectAsOnSource(t, replica,
		"SELECT HEX(TABLE_NAME), TABLE_COMMENT FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'shop' ORDER BY 1",
		"SELECT TABLE_NAME, INDEX_NAME, COLUMN_NAME, COLLATION <=> 'D' FROM information_schema.STATISTICS WHERE TABLE_NAME LIKE 'child%' ORDER BY 1, 2, 3",
		"SELECT * FROM shop.child1", "SELECT * FROM shop.hits", "SELECT * FROM MySQL.t")
}

// With its default, MySQL 9.7 keeps the children of a replaced parent, which InnoDB's own cascades would delete.
func (r *rig) cascadesAsTheSourceDid(t *testing.T, replica *sql.DB) {
	t.Helper()
	r.source.Exec(t, `USE shop; CREATE TABLE owners (id INT PRIMARY KEY, n INT);
		CREATE TABLE pets (id INT PRIMARY KEY, owner INT, FOREIGN KEY (owner) REFERENCES owners (id) ON DELETE CASCADE ON UPDATE CASCADE);
		CREATE TABLE cars (id INT PRIMARY KEY, owner INT, FOREIGN KEY (owner) REFERENCES owners (id) ON DELETE SET NULL ON UPDATE SET NULL);
		INSERT INTO owners VALUES (1, 0), (2, 0), (3, 0), (4, 0); INSERT INTO pets SELECT id, id FROM owners; INSERT INTO cars SELECT * FROM pets;
		REPLACE INTO owners VALUES (1, 1); DELETE FROM owners WHERE id = 2; UPDATE owners SET id = 30 WHERE id = 3`)
	r.expectAsOnSource(t, replica, "SELECT * FROM shop.owners ORDER BY id", "SELECT * FROM shop.pets ORDER BY id", "SELECT * FROM shop.cars ORDER BY id")
}

func (r *rig) endsWithTheAccounts(t *testing.T) {
	t.Helper()
	if report := r.step(t, mysqlv1.ImportFencing); !report.Done {
		t.Fatalf("the fence gives %+v", report)
	}
	must(t, tables.Exec(t.Context(), r.primary(), "STOP REPLICA", "SET GLOBAL read_only = OFF"))
	r.request.Status.Step = mysqlv1.ImportOpening
	if report := r.sync(t, func(report control.Report) bool { return report.Done || report.Warnings != nil }); !report.Done {
		t.Errorf("the last step gives %+v", report)
	}
	for _, login := range []string{"report:second", "o'neil:first", "mover:first", "direct:first"} {
		db, err := sql.Open("mysql", login+"@unix("+r.job.server.Socket+")/shop")
		must(t, err)
		expectValue(t, db, "SELECT COUNT(`rank` + `a, b)`) + zero() FROM scores", "0")
		must(t, db.Close())
	}
}

func TestImportNeitherGuessesNorSkips(t *testing.T) {
	r := newRig(t, legacy.Start(t, legacy.Options{
		Bin: mysqld.Bin(t), Privileges: legacy.MinimalPrivileges, Env: []string{"TZ=AAA-1BBB,M2.1.0,M11.1.0"},
		Flags: []string{"--block-encryption-mode=aes-256-ecb", "--innodb-ft-min-token-size=2", "--binlog-checksum=NONE"},
	}))
	r.source.Exec(t, marksDDL+"XA START 'x'; XA END 'x'; XA ROLLBACK 'x'; CREATE TABLE shop.visits (at TIMESTAMP, day DATE AS (at) STORED)")
	r.task.Import.AcceptDifferences = nil
	found := r.run(t, task.KindImportCheck)
	r.source.Exec(t, "DROP TABLE shop.visits")
	expectText(t, found.Blockers, `"session_time_zone"`, "`visits`.`day`", `"system_time_zone"`, `"xa_transactions"`, "XA_RECOVER_ADMIN")
	expectText(t, found.Warnings, `set block_encryption_mode: "aes-256-ecb", `, `, default_time_zone: `, `, innodb_ft_min_token_size: "2" in`)
	r.task.Import.AcceptDifferences = []string{"system_time_zone", "xa_transactions"}
	expectText(t, r.run(t, task.KindImportCopy).Warnings, `accepted for "system_time_zone"`)
	r.follow(t)
	r.sync(t, func(report control.Report) bool { return report.Problem == "" })

	r.source.Exec(t, "SET sql_log_bin = 0; CREATE DATABASE unlogged; SET sql_log_bin = 1; FLUSH PRIVILEGES;"+
		"CREATE PROCEDURE unlogged.p() CREATE USER u IDENTIFIED BY 'example-password'")
	if cause := r.awaitFailure(t); !strings.Contains(cause, "unlogged") || strings.Contains(cause, "example-password") {
		t.Errorf("the applier's failure is reported as %s", cause)
	}
	must(t, tables.Exec(t.Context(), r.primary(), "STOP REPLICA", "SET GLOBAL super_read_only = OFF", "CREATE DATABASE unlogged", "START REPLICA"))
	r.source.Exec(t, "RENAME TABLE shop.marks TO mysql.marks")
	expectText(t, r.awaitFailure(t), "both an imported table and one in mysql")
}

func TestImportAsksHowForeignKeysShouldCascade(t *testing.T) {
	r := newRig(t, legacy.Start(t, legacy.Options{Bin: mysqld.BinOf(t, "9.7.4")}))
	delete(r.task.Import.Config, mycnf.NativeKeys)
	asks := func() bool {
		return strings.Contains(fmt.Sprint(r.run(t, task.KindImportCheck).Blockers), mycnf.NativeKeys)
	}
	r.source.Exec(t, "CREATE DATABASE shop; CREATE TABLE shop.staff (id INT PRIMARY KEY, boss INT REFERENCES shop.staff (id))")
	if asks() {
		t.Error("a foreign key that does not cascade is a blocker")
	}
	r.source.Exec(t, "CREATE TABLE shop.desks (id INT PRIMARY KEY, staff INT REFERENCES shop.staff (id) ON DELETE SET NULL)")
	if !asks() {
		t.Error("a foreign key that cascades is no blocker")
	}
}

func (r *rig) awaitFailure(t *testing.T) (cause string) {
	t.Helper()
	await(t, func() bool {
		applier, err := feed.ReadApplier(t.Context(), r.primary())
		must(t, err)
		var failure feed.ApplierFailure
		failure.Record(applier.Failures, gtid.Set{}, time.Now())
		cause, _ = failure.Cause()
		return cause != ""
	}, func() any { return "an applier that does not stop" })
	return cause
}
