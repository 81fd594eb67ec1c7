// SPDX-License-Identifier: Apache-2.0

package mysqluser_test

import (
	"testing"

	"github.com/onsi/gomega"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func (w *world) testNeverApplied(t *testing.T, g *gomega.WithT) {
	w.mysqld.Query(t, "CREATE DATABASE prior; CREATE TABLE prior.t (c INT); CREATE USER prior IDENTIFIED BY 'theirs'")
	database := w.database(t, "prior", `collation: utf8mb4_unknown, deletionPolicy: Delete`)
	w.reports(t, database, mysqlv1.ReasonStatementFailed)
	w.remove(t, database)
	g.Expect(w.mysqld.Query(t, "SHOW TABLES FROM prior")).To(gomega.Equal("t"))

	w.refusal.Store(new(status.Error(codes.Unimplemented, "unknown service")))
	user := w.user(t, "prior", "")
	w.reports(t, user, mysqlv1.ReasonRestartRequired)
	w.remove(t, user)
	w.refusal.Store(nil)
	g.Expect(w.as(t, "prior", "theirs", "DO 1")).To(gomega.Succeed())
	g.Expect(w.events()).To(gomega.ContainSubstring("Did not drop prior: this object was never applied"))

	user = w.user(t, "partial", `grants: [{privileges: [SELECT], database: prior, table: missing}]`)
	w.reports(t, user, mysqlv1.ReasonStatementFailed)
	w.remove(t, user)
	g.Expect(w.mysqld.Query(t, "SELECT COUNT(*) FROM mysql.user WHERE User = 'partial'")).To(gomega.Equal("0"))
}

func (w *world) testDefiner(t *testing.T, g *gomega.WithT) {
	user := w.user(t, "author", `grants: [{privileges: [ALL], database: stored}]`)
	w.reports(t, user, mysqlv1.ReasonApplied)
	password := w.secret(t, "author", "password")
	w.mysqld.Query(t, "CREATE DATABASE `stored`; USE `stored`;"+`CREATE TABLE t (c INT);
		CREATE DEFINER = author TRIGGER g BEFORE INSERT ON t FOR EACH ROW SET NEW.c = 2;
		CREATE DEFINER = author VIEW v AS SELECT c FROM t; CREATE DEFINER = author PROCEDURE p() DO 1;
		CREATE DEFINER = author EVENT e ON SCHEDULE EVERY 1 DAY DISABLE DO DO 1`)
	w.remove(t, user)
	g.Expect(w.events()).To(gomega.MatchRegexp("Did not drop author: .* event stored.e, routine stored.p, trigger stored.g, view stored.v;"))
	g.Expect(w.as(t, "author", password, "DO 1")).To(gomega.MatchError(gomega.ContainSubstring("locked")))
	g.Expect(w.mysqld.Query(t, "USE `stored`; INSERT INTO t VALUES (1); SELECT c FROM v")).To(gomega.Equal("2"))
}
