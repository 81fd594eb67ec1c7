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
	w := &restoration{Runner: Runner{Programs: tempserver.Programs{Dir: mysqld.Bin(t)}}}
	directory := filepath.Join(t.TempDir(), "data")
	g.Expect(w.Programs.Initialize(t.Context(), directory, "--innodb-flush-method=nosync")).To(gomega.Succeed())
	server, err := w.Programs.Start(t.Context(), directory, "--event-scheduler=ON")
	g.Expect(err).To(gomega.Succeed())
	defer server.Kill()
	t.Run("what a backup lacks is a finding", func(t *testing.T) { lacksAreFound(t, w, server) })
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
