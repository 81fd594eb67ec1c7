// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/onsi/gomega"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func TestLoadOnARealServer(t *testing.T) {
	t.Parallel()
	g := gomega.NewWithT(t)
	w := &restoration{Programs: tempserver.Programs{Dir: mysqld.Bin(t)}}
	directory := filepath.Join(t.TempDir(), "data")
	g.Expect(w.Programs.Initialize(t.Context(), directory, "--innodb-flush-method=nosync")).To(gomega.Succeed())
	server, err := w.Programs.Start(t.Context(), directory, "--event-scheduler=ON")
	g.Expect(err).To(gomega.Succeed())
	defer server.Kill()
	t.Run("what a backup lacks is a finding", func(t *testing.T) { lacksAreFound(t, w, server) })
	t.Run("what a dump of 0.5.0 warns about is a finding", func(t *testing.T) { warningsAreFound(t, server) })
	t.Run("a failure shows no rows", func(t *testing.T) { failureShowsNoRows(t, w, server) })
}

func lacksAreFound(t *testing.T, w *restoration, server *tempserver.Server) {
	t.Helper()
	g := gomega.NewWithT(t)
	g.Expect(inSession(t.Context(), server.DB, "CREATE DATABASE a", "CREATE TABLE a.exact (v DOUBLE, e ENUM('x'))",
		"CREATE TABLE a.f (v FLOAT)", "CREATE TABLE a.j (v JSON)", "CREATE TABLE a.l (e ENUM('?'))",
		"CREATE TABLE a.m (v INT) ENGINE = MyISAM")).To(gomega.Succeed())
	g.Expect(w.noteLimitsOfDump(t.Context(), server.DB, plan.Manifest{ExactRows: true})).To(gomega.Succeed())
	g.Expect(w.differences).To(gomega.BeEmpty())
	g.Expect(w.noteLimitsOfDump(t.Context(), server.DB, plan.Manifest{})).To(gomega.Succeed())
	g.Expect(w.noteOtherEngines(t.Context(), server.DB)).To(gomega.Succeed())
	g.Expect(findingOf(w.Task, "", w.differences).Message).To(gomega.And(
		gomega.HavePrefix("columns of `a`.`f`, `a`.`j`, `a`.`l` may differ"), gomega.ContainSubstring("the rows of `a`.`m` are missing")))
}

func warningsAreFound(t *testing.T, server *tempserver.Server) {
	t.Helper()
	must(t, inSession(t.Context(), server.DB, "CREATE DATABASE b", "CREATE TABLE b.t (v INT)", "CREATE TABLE b.`u, v.w` (v INT)"))
	const invalid = ": bytes that are invalid in the column's character set become ?, because MySQL 8.0 and later refuse them"
	const xa = "the backup lacks the prepared XA transactions X'64',X'',1, X'65',X'',1, and cannot be restored past their end if they " +
		"changed rows, because MySQL shows those only in binlogs that the primary does not have; end them and back up again, or use the method Physical"
	whole, onlyT := task.Task{}, task.Task{Kind: task.KindTables, Tables: &task.Tables{Objects: []task.Object{{Database: "b", Table: "t"}}}}
	for _, test := range []struct {
		task          task.Task
		warning, want string
	}{
		{whole, "b.t.v, b.u, v.w.v" + invalid, "columns of `b`.`t`, `b`.`u, v.w` may differ"},
		{onlyT, "b.u, v.w.v" + invalid, ""},
		{onlyT, "b.u, v.w.v, and 3 more in the log of the Job" + invalid, "columns of any table may differ"},
		{whole, "B.T.v" + invalid, "columns of any table may differ"},
		{onlyT, "b.t.v: an ENUM or SET label that no row uses may differ, also in rows", "`b`.`t`"},
		{onlyT, "b.t.v: the default may differ, because MySQL shows it only in utf8mb3", "`b`.`t`"},
		{onlyT, "b.t.v: scalars in a very large JSON document keep their text", "`b`.`t`"},
		{onlyT, "b.t.v: some binary, YEAR or TIMESTAMP scalars in JSON keep their text", "`b`.`t`"},
		{onlyT, "b.t.v: stored generated values may differ, because MySQL computes them again", "`b`.`t`"},
		{whole, "b.t.v: rows that were written in another time zone than the default of the restored cluster may collide", ""},
		{whole, xa, "transactions X'64',X'',1, X'65',X'',1 are missing"},
		{whole, "the backup lacks any prepared XA transactions, because an instance manager before release 0.4.0", "if it had any, are missing"},
	} {
		w := &restoration{}
		must(t, w.noteLimitsOfDump(t.Context(), server.DB, plan.Manifest{ExactRows: true, Warnings: []string{test.warning}}))
		if got := findingOf(test.task, "", w.differences); !strings.Contains(got.Message, test.want) || (got.ID == "") != (test.want == "") {
			t.Errorf("%q has the finding %+v, want %q", test.warning, got, test.want)
		}
	}
}

func failureShowsNoRows(t *testing.T, w *restoration, server *tempserver.Server) {
	t.Helper()
	g := gomega.NewWithT(t)
	const insert = "INSERT INTO t VALUES ('hunter2'), ('hunter2');\n"
	err := w.runScript(t.Context(), server, plan.Manifest{}, strings.NewReader("CREATE DATABASE d; USE d;\n"+
		"CREATE TABLE t (v CHAR(9) PRIMARY KEY); CREATE EVENT e ON SCHEDULE EVERY 1 DAY DO "+insert+insert))
	g.Expect(err).To(gomega.And(gomega.Satisfy(task.IsPermanent), gomega.MatchError(gomega.And(
		gomega.ContainSubstring("ERROR 1062 (23000) at line 3: Duplicate entry [redacted]"), gomega.Not(gomega.ContainSubstring("hunter2"))))))

	g.Eventually(func() ([]string, error) {
		return queryStrings(t.Context(), server.DB, "SELECT DATA FROM performance_schema.error_log WHERE DATA LIKE '%hunter2%'")
	}, "1m").ShouldNot(gomega.BeEmpty())
	g.Expect(server.Stop(t.Context())).To(gomega.Succeed())
	g.Expect(server.ExitError()).To(gomega.MatchError(gomega.And(
		gomega.ContainSubstring("[d.e][redacted]"), gomega.Not(gomega.ContainSubstring("hunter2")))))
}
