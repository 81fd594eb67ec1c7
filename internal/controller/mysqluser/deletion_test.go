// SPDX-License-Identifier: Apache-2.0

package mysqluser_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/onsi/gomega"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func (w *world) testNeverApplied(t *testing.T, g *gomega.WithT) {
	t.Helper()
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
	must(t, w.patch(t, user, `{"spec":{"grants":[{"privileges":["SUPER"]}]}}`)) // as if the webhook were down
	w.reports(t, user, mysqlv1.ReasonInvalidSpec)
	w.remove(t, user)
	g.Expect(w.mysqld.Query(t, "SELECT COUNT(*) FROM mysql.user WHERE User = 'partial'")).To(gomega.Equal("0"))
}

func (w *world) testDefiner(t *testing.T, g *gomega.WithT) {
	t.Helper()
	user := w.user(t, "author", `grants: [{privileges: [ALL], database: stored}]`)
	w.reports(t, user, mysqlv1.ReasonApplied)
	password := w.secret(t, "author", "password")
	w.mysqld.Query(t, "CREATE DATABASE `stored`; USE `stored`;"+`CREATE TABLE t (c INT);
		CREATE DEFINER = author TRIGGER g BEFORE INSERT ON t FOR EACH ROW SET NEW.c = 2;
		CREATE DEFINER = author VIEW v AS SELECT c FROM t; CREATE DEFINER = author PROCEDURE p() DO 1;
		CREATE DEFINER = author EVENT e ON SCHEDULE EVERY 1 DAY DISABLE DO SET @a = 1`)
	open := session(t, w.mysqld, "author", password)
	w.remove(t, user)
	eventually(t, open).ShouldNot(gomega.Succeed())
	g.Expect(w.events()).To(gomega.MatchRegexp("Did not drop author: .* event stored.e, routine stored.p, trigger stored.g, view stored.v;"))
	g.Expect(w.as(t, "author", password, "DO 1")).To(gomega.MatchError(gomega.ContainSubstring("locked")))
	g.Expect(w.mysqld.Query(t, "USE `stored`; INSERT INTO t VALUES (1); SELECT c FROM v")).To(gomega.Equal("2"))

	w.reports(t, w.user(t, "author", ""), mysqlv1.ReasonApplied)
	g.Expect(w.as(t, "author", password, "DO 1")).To(isDenied(), "the password of a locked account has no grace period")
}

// aheadOfCache is the uncached reader. It can show a deletion of the cluster that the cache does not show.
type aheadOfCache struct {
	client.Reader
	deleting *atomic.Bool
}

func (r aheadOfCache) Get(ctx context.Context, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
	err := r.Reader.Get(ctx, key, object, options...)
	if cluster, ok := object.(*mysqlv1.MySQLCluster); ok && r.deleting.Load() {
		cluster.DeletionTimestamp = new(metav1.Now())
	}
	return err
}

func (w *world) testStaleClusterCache(t *testing.T, g *gomega.WithT) {
	t.Helper()
	database := w.database(t, "pruned", `deletionPolicy: Delete`)
	w.reports(t, database, mysqlv1.ReasonApplied)
	w.clusterDeleting.Store(true)
	w.remove(t, database)
	w.clusterDeleting.Store(false)
	g.Expect(w.mysqld.Query(t, "SHOW DATABASES")).To(gomega.ContainSubstring("pruned"))
}

func (w *world) testBusyPrimary(t *testing.T, g *gomega.WithT) {
	t.Helper()
	user := w.user(t, "queued", "")
	w.reports(t, user, mysqlv1.ReasonApplied)
	w.refusal.Store(new(status.Error(codes.ResourceExhausted, "busy")))
	must(t, w.Delete(t.Context(), user))
	w.reports(t, user, mysqlv1.ReasonDeleting)
	w.clock.SetTime(w.clock.Now().Add(time.Hour))
	// The new message shows that an attempt after the timeout has kept the object.
	w.refusal.Store(new(status.Error(codes.ResourceExhausted, "still busy")))
	w.failOver(t)
	eventually(t, func() string {
		must(t, w.Get(t.Context(), w.key("queued"), user))
		return user.Status.Conditions[0].Message
	}).Should(gomega.ContainSubstring("still busy"))
	w.refusal.Store(nil)
	w.failOver(t)
	w.remove(t, user)
	g.Expect(w.mysqld.Query(t, "SELECT COUNT(*) FROM mysql.user WHERE User = 'queued'")).To(gomega.Equal("0"))
}
