// SPDX-License-Identifier: Apache-2.0

package mysqluser_test

import (
	"testing"

	"github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

func isDenied() gomega.OmegaMatcher { return gomega.MatchError(gomega.ContainSubstring("denied")) }

const debeziumGrants = `grants: [{privileges: [SELECT, RELOAD, SHOW DATABASES, REPLICATION SLAVE, REPLICATION CLIENT]}]`

func (w *world) testWideGrants(t *testing.T, g *gomega.WithT) {
	t.Helper()
	for _, name := range []string{"tenant_a", "tenant_b", "tenantry"} {
		w.mysqld.Query(t, "CREATE DATABASE "+name+"; CREATE TABLE "+name+".t (c INT)")
	}
	for name, test := range map[string]struct {
		spec            string
		allowed, denied []string
	}{
		"any-case": {
			`grants: [{privileges: [All privileges], database: tenantry}]`, []string{"DELETE FROM tenantry.t"}, []string{"TABLE tenant_a.t"},
		},
		"reader": {`grants: [{privileges: [select, show view]}]`, []string{"TABLE tenantry.t"}, []string{"DELETE FROM tenantry.t"}},
		"pattern": {
			`grants: [{privileges: [SELECT], databasePattern: tenant_%}, {privileges: [DELETE], database: tenant_b}]`,
			[]string{"TABLE tenant_a.t", "TABLE tenant_b.t", "DELETE FROM tenant_b.t"},
			[]string{"TABLE tenantry.t", "DELETE FROM tenant_a.t"},
		},
		"exporter": {
			`grants: [{privileges: [PROCESS, REPLICATION CLIENT]}, {privileges: [SELECT], database: performance_schema}, ` +
				`{privileges: [SELECT, EXECUTE], database: sys}, {privileges: [SELECT], database: mysql, table: innodb_index_stats}]`,
			[]string{"SHOW REPLICA STATUS", "TABLE performance_schema.threads", "TABLE sys.statement_analysis", "TABLE mysql.innodb_index_stats"},
			[]string{"TABLE tenantry.t", "TABLE mysql.user", "UPDATE performance_schema.setup_consumers SET ENABLED = 'NO'"},
		},
		"debezium": {
			debeziumGrants,
			[]string{"FLUSH TABLES WITH READ LOCK", "SHOW BINARY LOGS", "TABLE tenantry.t"},
			[]string{"SHOW BINLOG EVENTS LIMIT 1", "RESET REPLICA", "FLUSH LOGS", "SET sql_log_bin = 0", "SET GLOBAL read_only = 0"},
		},
	} {
		user := w.user(t, name, test.spec)
		w.reports(t, user, mysqlv1.ReasonApplied)
		password := w.secret(t, name, "password")
		for _, statement := range test.allowed {
			g.Expect(w.as(t, name, password, statement)).To(gomega.Succeed(), statement)
		}
		for _, statement := range test.denied {
			g.Expect(w.as(t, name, password, statement)).To(isDenied(), statement)
		}
		g.Expect(w.secret(t, name, "database")).NotTo(gomega.Equal("performance_schema"))
		w.staysAtRest(t, g, name)
		w.remove(t, user)
	}

	w.mysqld.Query(t, "SET GLOBAL partial_revokes = ON")
	user := w.user(t, "early", `grants: [{privileges: [SELECT], databasePattern: tenant_%}]`)
	w.reports(t, user, mysqlv1.ReasonStatementFailed)
	w.mysqld.Query(t, "SET GLOBAL partial_revokes = OFF")
	w.reports(t, user, mysqlv1.ReasonApplied)
	w.remove(t, user)
}

func (w *world) testAcknowledgingConsumer(t *testing.T, g *gomega.WithT) {
	t.Helper()
	user := w.user(t, "consumer", debeziumGrants)
	w.reports(t, user, mysqlv1.ReasonApplied)
	replicates := func() string {
		return w.mysqld.Query(t, "SELECT IF(Repl_slave_priv = 'Y', 'directly', IF("+mysql.HasBinlogRole+", 'Y', 'N')) FROM mysql.user WHERE User = 'consumer'")
	}
	isSafe := func(reason mysqlv1.Reason, message string) {
		t.Helper()
		eventually(t, func() *metav1.Condition {
			must(t, w.Get(t.Context(), w.key("consumer"), user))
			return meta.FindStatusCondition(user.Status.Conditions, string(mysqlv1.ConditionBinlogSafe))
		}).Should(gomega.And(gomega.HaveField("Reason", string(reason)), gomega.HaveField("Message", gomega.ContainSubstring(message))))
	}
	isSafe(mysqlv1.ReasonBinlogServiceOnly, "only at db-binlog.")

	// This is a consumer of release 0.5.0, which keeps its access until its Secret changes.
	w.setSecret(t, "consumer", "host", naming.ServiceHost(w.namespace, "db-rw"))
	isSafe(mysqlv1.ReasonBinlogServiceOnly, "remove the key host")
	w.mysqld.Query(t, "GRANT REPLICATION SLAVE ON *.* TO consumer")
	w.check(t, "consumer")
	isSafe(mysqlv1.ReasonAnyService, "remove the key host from Secret consumer")
	w.staysAtRest(t, g, "consumer")
	g.Expect(replicates()).To(gomega.Equal("directly"))
	must(t, w.patch(t, &corev1.Secret{Namespace: w.namespace, Name: "consumer"}, `{"data":{"host":null}}`))
	eventually(t, replicates).Should(gomega.Equal("Y"))

	w.mysqld.Query(t, "SET GLOBAL activate_all_roles_on_login = ON; SET DEFAULT ROLE ALL TO consumer")
	w.check(t, "consumer")
	g.Expect(w.mysqld.Query(t, "SELECT COUNT(*) FROM mysql.default_roles WHERE USER = 'consumer'")).To(gomega.Equal("0"))
	isSafe(mysqlv1.ReasonAnyService, "activate_all_roles_on_login")
	w.mysqld.Query(t, "SET GLOBAL activate_all_roles_on_login = OFF")

	const revoke = "REVOKE " + mysql.BinlogRole + " FROM consumer"
	w.mysqld.Query(t, revoke)
	w.check(t, "consumer")
	g.Expect(replicates()).To(gomega.Equal("Y"), "a manual REVOKE is drift")

	// These are the primary's statements when a client acknowledges. TestBinlogConsumers uses a real one.
	w.mysqld.Query(t, `SET sql_log_bin = 0; ALTER USER consumer ATTRIBUTE '{"`+mysql.AttributeAcknowledged+`": "`+mysql.AcknowledgedHere+`"}';`+revoke)
	w.check(t, "consumer")
	w.reports(t, user, mysqlv1.ReasonReplicationRevoked)
	w.staysAtRest(t, g, "consumer")
	g.Expect(replicates()).To(gomega.Equal("N"))
	g.Expect(w.events()).To(gomega.MatchRegexp("ReplicationRevoked: .*rpl_semi_sync_replica_enabled=OFF"))

	must(t, w.patch(t, user, `{"spec":{"maxConnections":5}}`))
	w.reports(t, user, mysqlv1.ReasonApplied)
	w.staysAtRest(t, g, "consumer")
	g.Expect(replicates()).To(gomega.Equal("Y"))
	w.remove(t, user)
}

func (w *world) testSecretTemplate(t *testing.T, g *gomega.WithT) {
	t.Helper()
	w.setSecret(t, "spring-source", "password", "p@ss 1")
	user := w.user(t, "spring", `passwordSecretRef: {name: spring-source}, secretTemplate: {labels: {team: a}, annotations: {note: b}, `+
		`data: {DATABASE_URL: "mysql://{{ .username }}:{{ .password | urlescape }}@{{ .host }}", CA: "{{ .ca }}", EMPTY: "{{ .database }}"}}`)
	w.reports(t, user, mysqlv1.ReasonApplied)
	value := func(key string) func() string { return func() string { return w.secret(t, "spring", key) } }
	g.Expect(value("DATABASE_URL")()).To(gomega.Equal("mysql://spring:p%40ss%201@" + value("host")()))
	w.staysAtRest(t, g, "spring")

	w.setSecret(t, "spring-source", "password", "second")
	eventually(t, value("DATABASE_URL")).Should(gomega.ContainSubstring(":second@"))
	w.setSecret(t, "spring-source", "password", "")
	w.reports(t, user, mysqlv1.ReasonSecretMissing)
	w.setSecret(t, "db-app", naming.KeyCACert, "the next CA")
	eventually(t, value("CA")).Should(gomega.Equal("the next CA"))
	w.setSecret(t, "spring-source", "password", "second")

	secret := &corev1.Secret{}
	must(t, w.Get(t.Context(), w.key("spring"), secret))
	g.Expect(secret.Labels["team"] + secret.Annotations["note"]).To(gomega.Equal("ab"))
	must(t, w.patch(t, secret, `{"stringData":{"own":"kept"}}`))
	must(t, w.patch(t, user, `{"spec":{"secretTemplate":null}}`))
	w.reports(t, user, mysqlv1.ReasonApplied)
	secret = &corev1.Secret{}
	must(t, w.Get(t.Context(), w.key("spring"), secret))
	g.Expect(secret.Labels["team"] + secret.Annotations["note"] + value("DATABASE_URL")() + value("own")()).To(gomega.Equal("kept"))
	w.remove(t, user)
}
