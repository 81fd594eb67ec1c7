// SPDX-License-Identifier: Apache-2.0

package mysqluser_test

import (
	"database/sql"
	"fmt"
	"testing"

	"github.com/onsi/gomega"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/initialsql"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

func (w *world) InitialSQL(instances.Key) (wire.InitialSQLClient, error) { return w.initial, nil }

func (w *world) serveInitialSQL(t *testing.T, rpc *grpc.Server, db *sql.DB) {
	t.Helper()
	registration := initialsql.New(w.mysqld.Socket, func() *sql.DB { return db })
	rpc.RegisterService(registration.Services[0].Desc, registration.Services[0].Impl)
	done := make(chan error)
	go func() {
		done <- registration.Component.Run(t.Context(), component.Env{Latest: func() (*wire.Snapshot, <-chan struct{}) {
			return &wire.Snapshot{
				Marker: &wire.Marker{Role: wire.Role_ROLE_PRIMARY, Open: true, Epoch: w.epoch.Load(), ClusterUid: w.timeline()}, Server: &wire.Server{Open: true},
			}, nil
		}})
	}()
	t.Cleanup(func() { must(t, <-done) })
}

func initialSQLState(conditions []metav1.Condition) string {
	if c := meta.FindStatusCondition(conditions, string(mysqlv1.ConditionInitialSQLApplied)); c != nil {
		return fmt.Sprintf("%d %s: %s", c.ObservedGeneration, c.Reason, c.Message)
	}
	return "none"
}

func (w *world) testInitialSQLOfDatabase(t *testing.T, g *gomega.WithT) {
	t.Helper()
	const spec = "name: shop_eu, initialSQL: {configMapRef: {name: files}, secretRef: {name: files}}"
	shop := w.database(t, "shop", spec)
	expect := func(ready mysqlv1.Reason, state string) {
		t.Helper()
		w.reports(t, shop, ready)
		g.Expect(initialSQLState(shop.Status.Conditions)).To(gomega.ContainSubstring(state))
	}
	recreate := func() {
		w.remove(t, shop)
		shop = w.database(t, "shop", spec)
	}
	expect(mysqlv1.ReasonInitialSQLSourceInvalid, "ConfigMap files")

	w.setSecret(t, "files", "2.sql", "DO 1;\nCREATE DATABASE shopXeu")
	must(t, w.Create(t.Context(), &corev1.ConfigMap{
		Namespace: w.namespace, Name: "files",
		Data:       map[string]string{"1.sql": "CREATE TABLE t (n INT); CREATE VIEW v AS TABLE t", "README": "not SQL"},
		BinaryData: map[string][]byte{"3.sql": []byte("UPDATE t SET n = n * 2")},
	}))
	const failure = "2.sql, line 2: MySQL error 1044"
	expect(mysqlv1.ReasonInitialSQLFailed, failure)
	g.Expect(fmt.Sprint(w.events(), shop.Status)).NotTo(gomega.ContainSubstring("shopXeu"))

	w.setSecret(t, "files", "2.sql", "INSERT INTO t VALUES (21)")
	recreate()
	expect(mysqlv1.ReasonInitialSQLFailed, failure)
	must(t, w.patch(t, shop, `{"spec": {"initialSQL": {"attempt": 2}}}`))
	expect(mysqlv1.ReasonInitialSQLFailed, "Attempt 2 starts when")
	w.mysqld.Query(t, "DROP DATABASE shop_eu")
	expect(mysqlv1.ReasonApplied, "InitialSQLCompleted")

	recreate()
	expect(mysqlv1.ReasonApplied, "InitialSQLSkipped")
	g.Expect(w.mysqld.Query(t, "TABLE shop_eu.v")).To(gomega.Equal("42"))
	must(t, w.patch(t, shop, `{"spec": {"initialSQL": null, "deletionPolicy": "Delete"}}`))
	expect(mysqlv1.ReasonApplied, "none")
	w.remove(t, shop)
	g.Expect(w.mysqld.Query(t, "SELECT account_locked FROM mysql.user WHERE User LIKE 'keelson-init%'")).
		To(gomega.Equal("Y"), "a restored view needs its definer")

	// Deletion also drops a database that was never Ready, and ends its run.
	w.setSecret(t, "files", "2.sql", "DO SLEEP(3600)")
	shop = w.database(t, "shop", "deletionPolicy: Delete, "+spec)
	expect(mysqlv1.ReasonInitialSQLRunning, "running")
	meanwhile := w.user(t, "meanwhile", "grants: [{privileges: [SELECT], database: shop_eu}]")
	w.reports(t, meanwhile, mysqlv1.ReasonApplied)
	w.remove(t, meanwhile)
	w.remove(t, shop)
	eventually(t, func() string {
		return w.mysqld.Query(t, `SHOW DATABASES LIKE 'shop%'; TABLE mysql.keelson_initial_sql;
			SELECT User FROM mysql.user WHERE User LIKE 'keelson-init%';
			SELECT ID FROM performance_schema.processlist WHERE USER LIKE 'keelson-init%'`)
	}).Should(gomega.BeEmpty())
}

func (w *world) testInitialSQLOfCluster(t *testing.T, g *gomega.WithT) {
	t.Helper()
	cluster := &mysqlv1.MySQLCluster{Namespace: w.namespace, Name: "db"}
	change := func(spec, want string) {
		t.Helper()
		must(t, w.patch(t, cluster, `{"spec": {"initialSQL": `+spec+`}}`))
		eventually(t, func() string {
			must(t, w.Get(t.Context(), w.key("db"), cluster))
			return initialSQLState(cluster.Status.Conditions)
		}).Should(gomega.MatchRegexp(want))
	}
	w.mysqld.Query(t, "CREATE DATABASE app")
	w.setSecret(t, "shell", "a.sh", "true")
	w.setSecret(t, "files", "a.sql", "CREATE TABLE t (n INT)")

	change(`{"secretRef": {"name": "db-app"}}`, "InitialSQLSourceInvalid.*has no key")
	change(`{"secretRef": {"name": "shell"}}`, "InitialSQLSourceInvalid.*cannot run a.sh")
	must(t, w.patch(t, cluster, `{"spec": {"hibernate": true}}`))
	change(`{"secretRef": {"name": "files"}}`, "InitialSQLPending.*hibernated")
	must(t, w.patch(t, cluster, `{"spec": {"hibernate": false}}`))
	change(`{"secretRef": {"name": "files"}}`, "InitialSQLCompleted")
	g.Expect(w.mysqld.Query(t, "SHOW TABLES FROM app; SELECT User FROM mysql.user WHERE User LIKE 'keelson-init%'")).
		To(gomega.Equal("t"))

	change(`{"secretRef": {"name": "missing"}}`, fmt.Sprint(cluster.Generation+1, " InitialSQLCompleted"))
	w.refusal.Store(new(status.Error(codes.Unavailable, "down")))
	change(`{"attempt": 2}`, fmt.Sprint(cluster.Generation+1, " InitialSQLCompleted"))
	change(`null`, "none")
	w.refusal.Store(nil)
}
