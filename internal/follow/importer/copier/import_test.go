// SPDX-License-Identifier: Apache-2.0

package copier

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/control"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/call"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func startShop(t *testing.T, o legacy.Options) *legacy.Server {
	t.Helper()
	script, err := os.ReadFile("testdata/shop.sql")
	must(t, err)
	s := legacy.Start(t, o)
	s.Exec(t, string(script))
	if !strings.HasPrefix(s.Value(t, "SELECT @@version"), "5.") {
		s.Exec(t, "CREATE ROLE caller; GRANT EXECUTE ON shop.* TO caller; GRANT caller TO web; SET DEFAULT ROLE caller TO web")
	} else {
		s.Exec(t, "GRANT EXECUTE ON shop.* TO web")
	}
	return s
}

// write commits overlapping transactions, so that the table is never without a writer. stop returns their number.
func (r *rig) write(t *testing.T) (stop func() int64) {
	t.Helper()
	var group sync.WaitGroup
	var acknowledged atomic.Int64
	var stopped atomic.Bool
	for writer := range 4 {
		conn, err := r.source.DB.Conn(t.Context())
		must(t, err)
		group.Go(func() {
			defer tables.Discard(conn)
			for !stopped.Load() {
				_, err := conn.ExecContext(context.WithoutCancel(t.Context()), `ROLLBACK; DO SLEEP(0.002); BEGIN;
					INSERT INTO shop.ledger (writer) VALUES (?); DO SLEEP(0.02 + RAND() / 20); COMMIT`, writer)
				if err == nil {
					acknowledged.Add(1)
				}
			}
		})
	}
	stop = func() int64 {
		stopped.Store(true)
		group.Wait()
		return acknowledged.Load()
	}
	t.Cleanup(func() { stop() })
	return stop
}

func expectValue(t *testing.T, db *sql.DB, query, want string) {
	t.Helper()
	rows, err := tables.Query(t.Context(), db, query)
	if got := strings.Trim(fmt.Sprint(rows), "[]"); err != nil || got != want {
		t.Errorf("%s gives %q (%v), want %q", query, got, err, want)
	}
}

func expectText(t *testing.T, got any, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(fmt.Sprint(got), part) {
			t.Errorf("%q is missing from %v", part, got)
		}
	}
}

func TestImportOfABusySourceLosesNothing(t *testing.T) {
	for method, options := range map[string]legacy.Options{
		check.Logical: {Bin: sourceBin(t), Privileges: legacy.MinimalPrivileges + ", SUPER", Flags: []string{
			"--sql-mode=ANSI,NO_BACKSLASH_ESCAPES", "--transaction-isolation=READ-COMMITTED", "--default-time-zone=+05:30",
		}},
		check.Clone: {Bin: mysqld.Bin(t), Flags: legacy.WithGTIDs("--plugin-load-add=mysql_clone.so", "--binlog-transaction-compression")},
	} {
		t.Run(method, func(t *testing.T) {
			r := newRig(t, startShop(t, options))
			if method == check.Logical {
				r.source.Exec(t, "CREATE TABLE shop.hits (n INT) ENGINE = MyISAM ROW_FORMAT = FIXED; INSERT INTO shop.hits VALUES (1)")
			}
			stop := r.write(t)
			found := r.run(t, task.KindImportCopy)
			if found.Method != method || len(found.Blockers) > 0 {
				t.Fatalf("the findings are %+v", found)
			}
			t.Log(strings.Join(found.Warnings, "\n"))
			expectText(t, found.Warnings, "key less?", "`root`@`localhost`", "`gone`")
			r.follow(t)
			r.verifiesEveryTable(t)
			r.abortsCutovers(t)
			r.findsPrivilegedWriters(t)
			r.cutsOver(t)
			expectValue(t, r.primary(), "SELECT COUNT(*) FROM shop.ledger JOIN shop.audit USING (id)", strconv.FormatInt(stop(), 10))
			r.hasAccountsAndPrograms(t)
			r.source.Exec(t, "SET GLOBAL read_only = OFF; INSERT INTO mysql.heartbeat VALUES (); DELETE FROM shop.parts")
			r.request.Status.Step = mysqlv1.ImportDone
			expectText(t, r.sync(t, func(report control.Report) bool { return report.Written != "" }), "DELETE `shop`.`parts`")
		})
	}
}

func (r *rig) verifiesEveryTable(t *testing.T) {
	t.Helper()
	r.source.Exec(t, `INSERT INTO mysql.heartbeat VALUES (); FLUSH BINARY LOGS; DROP VIEW shop.broken; ALTER TABLE shop.parts ADD v TEXT;
		INSERT INTO shop.kinds (id, j) SELECT 6, j FROM shop.kinds WHERE id = 0`)
	if differing := r.verify(t); len(differing) > 0 {
		t.Fatalf("equal tables differ: %+v", differing)
	}
	r.restartAgent(t)
	r.source.Exec(t, "SET sql_log_bin = 0; UPDATE shop.kinds SET t = NULL WHERE id = 5; CREATE TABLE shop.unlogged (id INT)")
	expectText(t, r.verify(t), "`shop`.`kinds` the values of at least one row differ", "`shop`.`unlogged` the cluster lacks the table")
	if _, err := call.Send[control.Report](t.Context(), r.agentAddress, r.clientTLS(t, naming.IdentityBackup), r.request); err == nil {
		t.Error("the feed obeys a backup pod")
	}
}

func (r *rig) abortsCutovers(t *testing.T) {
	t.Helper()
	for _, c := range []struct{ cause, remedy, message string }{
		{"LOCK TABLES shop.parts WRITE", "DO 0", "LOCK TABLES"},
		{"XA START 'x'; INSERT INTO shop.spaced VALUES (1); XA END 'x'; XA PREPARE 'x'", "XA COMMIT 'x'", "XA transaction"},
	} {
		release := r.hold(t, c.cause)
		if report := r.step(t, mysqlv1.ImportFencing); report.Done || !strings.Contains(report.Problem, c.message) {
			t.Errorf("after %s, the fence gives %+v", c.cause, report)
		}
		release()
		r.source.Exec(t, "SET GLOBAL super_read_only = OFF") // read_only stays
		r.step(t, mysqlv1.ImportAborting)
		r.request.Status.Step = mysqlv1.ImportFencing
		expectText(t, r.sync(t, func(control.Report) bool { return true }), "outdated")
		expectValue(t, r.source.DB, "SELECT @@read_only", "0")
		r.source.Exec(t, c.remedy)
	}
}

// The test's writers are root, which read_only does not stop.
func (r *rig) findsPrivilegedWriters(t *testing.T) {
	t.Helper()
	r.source.Exec(t, "SET GLOBAL read_only = ON")
	stored := &r.request.Status
	stored.Step, stored.Cutover = mysqlv1.ImportFencing, &mysqlv1.ImportCutoverStatus{Number: stored.Cutover.Number + 1}
	expectText(t, r.sync(t, func(report control.Report) bool { return !report.Temporary }).Problem, "still writes")
}

func (r *rig) cutsOver(t *testing.T) {
	t.Helper()
	r.source.Exec(t, `ALTER USER web IDENTIFIED BY 'second'; REVOKE INSERT ON shop.* FROM web; DROP USER leaver;
		CREATE USER newcomer IDENTIFIED BY 'first'; GRANT ALL ON shop.* TO newcomer; ALTER EVENT shop.retired DISABLE;
		CREATE TABLE mysql.extra (id INT); GRANT SELECT ON mysql.extra TO newcomer;
		CREATE EVENT shop.added ON SCHEDULE AT '2035-01-01' DO SELECT 0`)
	report := r.step(t, mysqlv1.ImportFencing)
	if !report.Done {
		t.Fatalf("the fence gives %+v", report)
	}
	r.request.Status.Cutover.FinalPosition = report.Final.Position
	r.restartAgent(t)
	must(t, tables.Exec(t.Context(), r.primary(), "STOP REPLICA", "SET GLOBAL read_only = OFF"))
	r.request.Status.Step = mysqlv1.ImportOpening
	report = r.sync(t, func(report control.Report) bool { return report.Done || report.Warnings != nil })
	if report.Done || len(report.Warnings) != 1 || !strings.Contains(report.Warnings[0], "`extra`") {
		t.Errorf("before its warning is stored, the last step gives %+v", report)
	}
	r.request.Status.Warnings = report.Warnings
	for range 2 {
		r.sync(t, func(report control.Report) bool { return report.Done })
	}
}

func (r *rig) hasAccountsAndPrograms(t *testing.T) {
	t.Helper()
	for login, query := range map[string]string{
		"web:second": "SELECT twice(MIN(n)) FROM a_outer", "newcomer:first": "SELECT twice(0)", "dba:first": "SELECT @@max_user_connections - 7",
	} {
		db, err := sql.Open("mysql", login+"@unix("+r.job.server.Socket+")/shop")
		must(t, err)
		expectValue(t, db, query, "0")
		must(t, db.Close())
	}
	for query, want := range map[string]string{
		"SELECT User FROM mysql.user WHERE User IN ('root', 'leaver', '" + naming.AccountImporter + "') AND account_locked = 'N'": "",
		"SELECT Super_priv, Create_user_priv, Grant_priv FROM mysql.user WHERE User = 'dba'":                                      "N Y Y",
		"SELECT Select_priv, Insert_priv FROM mysql.db WHERE User = 'web'":                                                        "Y N",
		"SELECT x509_subject FROM mysql.user WHERE User = 'open'":                                                                 "/CN=o'pen",
		"SELECT EVENT_NAME, DEFINER FROM information_schema.EVENTS WHERE STATUS = 'ENABLED' ORDER BY 1":                           "added root@localhost] [nightly root@localhost",
		"SELECT ENGINE, TABLE_COMMENT FROM information_schema.TABLES WHERE TABLE_NAME = 'kinds'":                                  "InnoDB ENGINE=MyISAM",
		"SELECT j->'$.price' FROM shop.kinds WHERE id = 0":                                                                        "1.50",
		"SELECT COUNT(*) FROM SYS.t": "0",
		"CALL shop.greet()":          "Grüße?",
	} {
		expectValue(t, r.primary(), query, want)
	}
}

func TestImportReportsTheAgeOfItsBacklog(t *testing.T) {
	r := newRig(t, legacy.Start(t, legacy.Options{Bin: mysqld.Bin(t)}))
	r.source.Exec(t, "CREATE DATABASE shop; CREATE TABLE shop.t (id INT PRIMARY KEY); INSERT INTO shop.t VALUES (1)")
	r.run(t, task.KindImportCopy)
	r.source.Exec(t, fmt.Sprintf("SET original_commit_timestamp = %d; DELETE FROM shop.t", time.Now().Add(-time.Hour).UnixMicro()))
	blocker, err := r.primary().Conn(t.Context())
	must(t, err)
	defer tables.Discard(blocker)
	must(t, tables.Exec(t.Context(), blocker, "BEGIN", "SELECT * FROM shop.t FOR SHARE"))
	r.follow(t)
	for _, when := range []string{"after the copy", "after a restart"} {
		if lag := *r.sync(t, func(report control.Report) bool { return report.LagSeconds != nil }).LagSeconds; lag/3600 != 1 {
			t.Errorf("%s, the lag is %d s, want an hour", when, lag)
		}
		r.restartAgent(t)
	}
	must(t, tables.Exec(t.Context(), blocker, "ROLLBACK"))
	r.sync(t, func(report control.Report) bool {
		return report.LagSeconds != nil && *report.LagSeconds < control.MaxLag
	})
}

func TestJobRefusesWhatItCannotCopyExactly(t *testing.T) {
	s := startShop(t, legacy.Options{Bin: sourceBin(t), Privileges: legacy.MinimalPrivileges})
	t.Run("the check creates every definition", func(t *testing.T) {
		s.Exec(t, "CREATE TABLE shop.grouped (a INT, b INT AUTO_INCREMENT, PRIMARY KEY (a, b)) ENGINE = MyISAM")
		defer s.Exec(t, "DROP TABLE shop.grouped")
		if found := newRig(t, s).run(t, task.KindImportCheck); len(found.Blockers) != 1 || !strings.Contains(found.Blockers[0], "`grouped`") {
			t.Errorf("the blockers are %q", found.Blockers)
		}
	})
	t.Run("DDL fails the copy", func(t *testing.T) {
		r := newRig(t, s)
		defer r.hold(t, "BEGIN; DELETE FROM shop.parts")()
		r.start(t, task.KindImportCopy)
		must(t, r.reaches(t, task.StageLocking))
		s.Exec(t, "CREATE TABLE IF NOT EXISTS shop.kinds (id INT); TRUNCATE shop.spaced; RENAME TABLE shop.spaced TO shop.moved")
		expectText(t, r.reaches(t, task.StageServing), "altered", "RENAME TABLE `shop`.`spaced`")
	})
	t.Run("a deleted binlog is named", func(t *testing.T) {
		files, _ := filepath.Glob(s.DataDir + "/binlog.0*")
		must(t, os.Remove(files[len(files)-1]))
		expectText(t, newRig(t, s).run(t, task.KindImportCheck).Blockers, "purged or unreadable")
	})
}
