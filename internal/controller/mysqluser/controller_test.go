// SPDX-License-Identifier: Apache-2.0

package mysqluser_test

import (
	"slices"
	"testing"
	"time"

	"github.com/onsi/gomega"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestUsersAndDatabases(t *testing.T) {
	w := newWorld(t)
	for _, test := range []struct {
		name string
		run  func(*testing.T, *gomega.WithT)
	}{
		{"admission", w.testAdmission},
		{"initial SQL of a database", w.testInitialSQLOfDatabase},
		{"initial SQL of a cluster", w.testInitialSQLOfCluster},
		{"names stay text", w.testNamesStayText},
		{"drift", w.testDrift},
		{"missing databases", w.testMissingDatabases},
		{"rotation", w.testRotation},
		{"adoption", w.testAdoption},
		{"conflicts", w.testConflicts},
		{"names of Secrets", w.testSecretNames},
		{"never applied", w.testNeverApplied},
		{"definer", w.testDefiner},
		{"stale cluster cache", w.testStaleClusterCache},
		{"busy primary", w.testBusyPrimary},
		{"secrets", w.testSecrets},
		{"secret template", w.testSecretTemplate},
		{"router", w.testRouterHost},
		{"wide grants", w.testWideGrants},
		{"acknowledging consumer", w.testAcknowledgingConsumer},
		{"tenants", w.testTenants},
		{"patterns of others", w.testPatternsOfOthers},
		{"withdrawal at a standby", w.testWithdrawalAtStandby},
		{"unavailable cluster", w.testUnavailableCluster},
		{"uninstallation", w.testUninstallation}, // deletes a CRD, so it comes last
	} {
		if !t.Run(test.name, func(t *testing.T) { test.run(t, gomega.NewWithT(t)) }) {
			return // the later ones share its state
		}
	}
}

func (w *world) testAdmission(t *testing.T, g *gomega.WithT) {
	t.Helper()
	for _, test := range [][3]string{
		{"root", ``, "reserved"},
		{"keelson-admin", ``, "reserved"},
		{"a-name-with-more-than-32-characters", ``, "at most 32"},
		{"u", `name: Mysql.sys`, "reserved"},
		{"u", `passwordSecretRef: {name: u}`, "another name"},
	} {
		g.Expect(w.tryCreate(t, &mysqlv1.MySQLUser{}, test[0], "{mysqlClusterRef: {name: db}, "+test[1]+"}")).
			To(gomega.MatchError(gomega.ContainSubstring(test[2])))
	}
	g.Expect(w.tryCreate(t, &mysqlv1.MySQLDatabase{}, "sys", "{mysqlClusterRef: {name: db}}")).To(gomega.MatchError(gomega.ContainSubstring("system schema")))
	super := w.user(t, "super", `grants: [{privileges: [SUPER]}]`) // as if the webhook were down
	w.reports(t, super, mysqlv1.ReasonInvalidSpec)
	w.remove(t, super)
	owner := w.user(t, "app", "")
	w.reports(t, owner, mysqlv1.ReasonInvalidSpec)
	for _, spec := range []string{`{"name":"x"}`, `{"host":"10.%"}`, `{"mysqlClusterRef":{"name":"x"}}`} {
		g.Expect(w.patch(t, owner, `{"spec":`+spec+`}`)).To(gomega.MatchError(gomega.ContainSubstring("immutable")))
	}
	w.remove(t, owner)
}

func (w *world) testNamesStayText(t *testing.T, g *gomega.WithT) {
	t.Helper()
	const name, password, quoted = `o'\ü?`, `p'"\?%ü`, "`a_c``'?`"
	w.setSecret(t, "text-password", "password", password+"\n")
	database := w.database(t, "text", `name: "a_c`+"`"+`'?", characterSet: utf8, deletionPolicy: Delete`)
	user := w.user(t, "text", `name: "o'\\ü?", passwordSecretRef: {name: text-password}, grants: [{privileges: [ALL], database: "a_c`+"`"+`'?"}]`)
	w.reports(t, database, mysqlv1.ReasonApplied)
	w.mysqld.Query(t, "CREATE DATABASE `abc``'?`")
	for _, partialRevokes := range []string{"ON", "OFF"} {
		w.mysqld.Query(t, "SET GLOBAL partial_revokes = "+partialRevokes)
		w.check(t, name)
		g.Expect(w.as(t, name, password, "CREATE TABLE "+quoted+"."+partialRevokes+"1 (id INT)")).To(gomega.Succeed())
		g.Expect(w.as(t, name, password, "CREATE TABLE `abc``'?`.t (id INT)")).To(gomega.MatchError(gomega.ContainSubstring("denied")))
	}
	w.staysAtRest(t, g, name)
	g.Expect(w.secret(t, "text", "password")).To(gomega.Equal(password))
	g.Expect(w.secret(t, "text", "ca.crt")).To(gomega.Equal("the CA"))
	w.remove(t, user)
	w.remove(t, database)
	g.Expect(w.as(t, name, password, "DO 1")).NotTo(gomega.Succeed())
	g.Expect(w.secret(t, "text", "password")).To(gomega.BeEmpty())
	g.Expect(w.secret(t, "text-password", "password")).NotTo(gomega.BeEmpty())
	g.Expect(w.mysqld.Query(t, "SHOW DATABASES")).NotTo(gomega.ContainSubstring("a_c"))
}

func (w *world) staysAtRest(t *testing.T, g *gomega.WithT, user string) {
	t.Helper()
	writes, executed := w.writes.Load(), w.mysqld.Query(t, "SELECT @@gtid_executed")
	w.check(t, user)
	g.Expect(w.writes.Load()).To(gomega.Equal(writes), "API writes")
	g.Expect(w.mysqld.Query(t, "SELECT @@gtid_executed")).To(gomega.Equal(executed))
}

func (w *world) testDrift(t *testing.T, g *gomega.WithT) {
	t.Helper()
	user := w.user(t, "drift", `maxConnections: 7, grants: [{privileges: [PROCESS, REPLICATION CLIENT, SHOW DATABASES]},
      {privileges: [INSERT], database: d}, {privileges: [ALL], database: d, table: t}, {privileges: [SELECT], database: d, table: later}]`)
	w.reports(t, user, mysqlv1.ReasonStatementFailed)
	w.mysqld.Query(t, `CREATE DATABASE d; CREATE TABLE d.t (c INT); CREATE TABLE d.later (c INT); CREATE ROLE r;
		CREATE PROCEDURE d.p() DO 1; CREATE FUNCTION d.f() RETURNS INT DETERMINISTIC RETURN 1`)
	w.check(t, "drift")
	w.reports(t, user, mysqlv1.ReasonApplied)
	g.Expect(user.Status.LastDrift).To(gomega.BeEmpty())
	const show = "SHOW GRANTS FOR drift; SELECT max_user_connections FROM mysql.user WHERE User = 'drift'"
	want := w.mysqld.Query(t, show)
	for _, manual := range []string{
		`GRANT ALL ON *.* TO drift WITH GRANT OPTION; GRANT ALL ON d.* TO drift WITH GRANT OPTION; GRANT USAGE ON e.* TO drift WITH GRANT OPTION;
		GRANT SELECT (c), UPDATE (c) ON d.later TO drift WITH GRANT OPTION; GRANT UPDATE ON d.later TO drift; GRANT r TO drift;
		SET DEFAULT ROLE r TO drift; GRANT EXECUTE ON PROCEDURE d.p TO drift WITH GRANT OPTION; GRANT ALL ON FUNCTION d.f TO drift;
		GRANT PROXY ON r TO drift; REVOKE DROP ON d.t FROM drift`,
		`GRANT BACKUP_ADMIN ON *.* TO drift WITH GRANT OPTION; ALTER USER drift IDENTIFIED BY 'manual' WITH MAX_USER_CONNECTIONS 1 ACCOUNT LOCK`,
		`SET GLOBAL partial_revokes = ON; GRANT SELECT, INSERT ON *.* TO drift; REVOKE SELECT ON e.* FROM drift`,
		`SET GLOBAL partial_revokes = OFF; ALTER USER drift PASSWORD EXPIRE`,
		`DROP USER drift`,
	} {
		w.mysqld.Query(t, manual)
		w.check(t, "drift")
		g.Expect(w.mysqld.Query(t, show)).To(gomega.Equal(want), manual)
		g.Expect(w.as(t, "drift", w.secret(t, "drift", "password"), "INSERT INTO d.t VALUES (1)")).To(gomega.Succeed(), manual)
		w.check(t, "drift")
		w.staysAtRest(t, g, "drift")
	}
	w.reports(t, user, mysqlv1.ReasonApplied)
	g.Expect(user.Status.LastDrift).To(gomega.ContainSubstring("CREATE USER"))
	g.Expect(w.events()).To(gomega.MatchRegexp("DriftReverted: .*REVOKE 'r'@'%'"))
	w.remove(t, user)
}

func (w *world) testMissingDatabases(t *testing.T, g *gomega.WithT) {
	t.Helper()
	w.mysqld.Query(t, "CREATE DATABASE my_wiki")
	user := w.user(t, "wiki", `grants: [{privileges: [ALL], database: "*.*"}, {privileges: [ALL], database: 'my\_wiki'},
      {privileges: [ALL], database: my_wiki}, {privileges: [PROCESS]}, {privileges: [ALL], database: next}]`)
	w.reports(t, user, mysqlv1.ReasonApplied)
	g.Expect(user.Status.Conditions).To(gomega.ContainElement(gomega.And(gomega.HaveField("Type", "DatabaseMissing"),
		gomega.HaveField("Message", gomega.And(gomega.ContainSubstring(`: *.*, my\_wiki, next;`), gomega.ContainSubstring("wildcards"))))))
	w.staysAtRest(t, g, "wiki")
	w.mysqld.Query(t, "CREATE DATABASE next")
	must(t, w.patch(t, user, `{"spec":{"grants":[{"privileges":["ALL"],"database":"next"}]}}`))
	w.reports(t, user, mysqlv1.ReasonApplied)
	g.Expect(user.Status.Conditions).To(gomega.HaveLen(1))
	w.remove(t, user)
}

func (w *world) testRotation(t *testing.T, g *gomega.WithT) {
	t.Helper()
	all := []string{"secret-a", "secret-b", "secret-c", "secret-d"}
	valid := func() []string {
		return slices.DeleteFunc(slices.Clone(all), func(password string) bool { return w.as(t, "rotate", password, "DO 1") != nil })
	}
	published := func() string { return w.secret(t, "rotate", "password") }
	set := func(password string) { w.setSecret(t, "source", "key", password) }
	user := w.user(t, "rotate", `passwordSecretRef: {name: source, key: key}`)
	w.reports(t, user, mysqlv1.ReasonSecretMissing)
	set("two\nlines")
	w.reports(t, user, mysqlv1.ReasonPasswordInvalid)
	set("secret-a")
	w.check(t, "rotate")

	// The operator never learns that MySQL has accepted these two.
	w.lostReply.Store(new(status.Error(codes.Unavailable, "lost")))
	for _, password := range []string{"secret-b", "secret-c"} {
		set(password)
		eventually(t, valid).Should(gomega.Equal([]string{"secret-a", password}))
	}
	g.Expect(published()).To(gomega.Equal("secret-a"))
	w.lostReply.Store(nil)
	eventually(t, published).Should(gomega.Equal("secret-c"))

	set("secret-d")
	w.reports(t, user, mysqlv1.ReasonPasswordChangePending)
	g.Expect(user.Status.OldPasswordExpiryTime.Time).To(gomega.BeTemporally("==", w.clock.Now().Add(time.Hour)))
	g.Expect(valid()).To(gomega.Equal([]string{"secret-a", "secret-c"}))
	g.Expect(published()).To(gomega.Equal("secret-c"))
	for _, want := range [][]string{{"secret-c", "secret-d"}, {"secret-d"}} {
		w.clock.SetTime(w.clock.Now().Add(time.Hour))
		w.check(t, "rotate")
		g.Expect(valid()).To(gomega.Equal(want))
		g.Expect(published()).To(gomega.Equal("secret-d"))
	}
	w.staysAtRest(t, g, "rotate")
	g.Expect(w.events()).NotTo(gomega.Or(gomega.ContainSubstring("secret-"), gomega.ContainSubstring("$A$")))
	w.remove(t, user)
}

func (w *world) testAdoption(t *testing.T, g *gomega.WithT) {
	t.Helper()
	w.mysqld.Query(t, `CREATE DATABASE old; CREATE TABLE old.t (c INT); CREATE USER old IDENTIFIED BY 'before'; GRANT ALL ON old.* TO old`)
	database := w.database(t, "old", `collation: latin1_bin`)
	user := w.user(t, "old", `deletionPolicy: Retain, grants: [{privileges: [SELECT], database: old}]`)
	w.reports(t, database, mysqlv1.ReasonApplied)
	w.reports(t, user, mysqlv1.ReasonApplied)
	g.Expect(database.Status.CharacterSet).To(gomega.Equal("latin1"))
	g.Expect(w.as(t, "old", "before", "SELECT * FROM old.t")).To(gomega.Succeed())
	g.Expect(w.as(t, "old", "before", "DELETE FROM old.t")).NotTo(gomega.Succeed())
	password := w.secret(t, "old", "password")
	w.remove(t, user)
	w.remove(t, database)
	g.Expect(w.as(t, "old", password, "SELECT * FROM old.t")).To(gomega.Succeed())

	user = w.user(t, "old", `passwordGracePeriod: 0s`)
	w.check(t, "old")
	g.Expect(w.secret(t, "old", "password")).To(gomega.Equal(password))
	must(t, w.Delete(t.Context(), &corev1.Secret{Namespace: w.namespace, Name: "old-generated-password"}))
	eventually(t, func() error { return w.as(t, "old", password, "DO 1") }).ShouldNot(gomega.Succeed())
	g.Expect(w.as(t, "old", w.secret(t, "old", "password"), "DO 1")).To(gomega.Succeed())
	w.remove(t, user)
}

func (w *world) testConflicts(t *testing.T, g *gomega.WithT) {
	t.Helper()
	const spec = `name: claimed, deletionPolicy: Delete`
	first := w.database(t, "z-first", spec)
	w.reports(t, first, mysqlv1.ReasonApplied)
	w.mysqld.Query(t, "CREATE TABLE claimed.t (c INT)")
	second, third := w.database(t, "second", spec), w.database(t, "third", spec)
	w.reports(t, second, mysqlv1.ReasonAlreadyClaimed)
	w.reports(t, third, mysqlv1.ReasonAlreadyClaimed)
	w.remove(t, third)
	w.remove(t, first)
	w.reports(t, second, mysqlv1.ReasonApplied)
	g.Expect(w.mysqld.Query(t, "SHOW TABLES FROM claimed")).To(gomega.Equal("t"))
	w.remove(t, second)

	w.mysqld.Query(t, "CREATE USER taken IDENTIFIED BY 'theirs'")
	w.setSecret(t, "taken", "password", "theirs")
	user := w.user(t, "taken", "")
	w.reports(t, user, mysqlv1.ReasonSecretConflict)
	w.remove(t, user)
	g.Expect(w.as(t, "taken", w.secret(t, "taken", "password"), "DO 1")).To(gomega.Succeed())
}

// No webhook runs here, as during an outage.
func (w *world) testSecretNames(t *testing.T, g *gomega.WithT) {
	t.Helper()
	w.create(t, &mysqlv1.MySQLCluster{}, "next", `{version: 9.7.4, replicas: 1, storage: {size: 1Gi}}`)
	first := w.user(t, "first", "")
	w.reports(t, first, mysqlv1.ReasonApplied)
	password := w.secret(t, "first", "password")
	for name, owner := range map[string]string{
		"db-app": "MySQLCluster db", "db-backup-client": "MySQLCluster db", "next-ca": "MySQLCluster next",
		"first-generated-password": "MySQLUser first",
	} {
		user := w.user(t, name, "")
		w.reports(t, user, mysqlv1.ReasonSecretConflict)
		g.Expect(user.Status.Conditions[0].Message).To(gomega.And(
			gomega.ContainSubstring("belongs to "+owner), gomega.Not(gomega.ContainSubstring("delete"))))
		g.Expect(w.secret(t, name, "username")).To(gomega.BeEmpty())
		w.remove(t, user)
	}
	g.Expect(w.secret(t, "db-app", naming.KeyCACert)).To(gomega.Equal("the CA"))
	g.Expect(w.secret(t, "first-generated-password", "password")).To(gomega.Equal(password))
	w.remove(t, first)

	// A user that has its Secret keeps it, and the cluster that came later is told whose it is.
	early := w.user(t, "late-app", "")
	w.reports(t, early, mysqlv1.ReasonApplied)
	w.create(t, &mysqlv1.MySQLCluster{}, "late", `{version: 9.7.4, replicas: 1, storage: {size: 1Gi}}`)
	w.check(t, "late-app")
	_, _, err := kube.Apply(t.Context(), kube.NewClient(w, w), naming.OwnerCluster, kube.Secrets(), corev1ac.Secret("late-app", w.namespace))
	g.Expect(err).To(gomega.MatchError(gomega.ContainSubstring("Secret late-app belongs to MySQLUser late-app: give the cluster another name")))
	w.remove(t, early)
}

func (w *world) testSecrets(t *testing.T, g *gomega.WithT) {
	t.Helper()
	w.setSecret(t, "own", "password", "mine")
	user := w.user(t, "reader", `passwordSecretRef: {name: own}`)
	w.reports(t, user, mysqlv1.ReasonApplied)
	for name, labels := range map[string]map[string]string{
		"other-ca":       {naming.LabelAppManagedBy: naming.AppManagedBy},
		"other-internal": {naming.LabelCluster: "other"},
	} {
		must(t, w.Create(t.Context(), &corev1.Secret{
			Namespace: w.namespace, Name: name, Labels: labels, StringData: map[string]string{"password": "reserved"},
		}))
		must(t, w.patch(t, user, `{"spec":{"passwordSecretRef":{"name":"`+name+`"}}}`))
		w.reports(t, user, mysqlv1.ReasonInvalidSpec)
		g.Expect(w.secret(t, "reader", "password")).To(gomega.Equal("mine"))
	}
	must(t, w.patch(t, user, `{"spec":{"passwordSecretRef":{"name":"absent"}}}`))
	w.reports(t, user, mysqlv1.ReasonSecretMissing)
	w.setSecret(t, "db-app", naming.KeyCACert, "the next CA")
	eventually(t, func() string { return w.secret(t, "reader", naming.KeyCACert) }).Should(gomega.Equal("the next CA"))
	w.remove(t, user)
}

func (w *world) testUnavailableCluster(t *testing.T, g *gomega.WithT) {
	t.Helper()
	orphan := &mysqlv1.MySQLUser{}
	w.create(t, orphan, "orphan", `{mysqlClusterRef: {name: missing}}`)
	w.reports(t, orphan, mysqlv1.ReasonWaitingForCluster)
	w.remove(t, orphan)

	w.refusal.Store(new(status.Error(codes.Unimplemented, "unknown service")))
	user := w.user(t, "waits", "")
	w.reports(t, user, mysqlv1.ReasonRestartRequired)
	w.refusal.Store(nil)
	database := w.database(t, "waits", "deletionPolicy: Delete")
	w.reports(t, user, mysqlv1.ReasonApplied)
	w.reports(t, database, mysqlv1.ReasonApplied)

	cluster := &mysqlv1.MySQLCluster{Namespace: w.namespace, Name: "db"}
	must(t, w.patch(t, cluster, `{"metadata":{"annotations":{"mysql.keelson.dev/paused":"true"}}}`))
	w.reports(t, user, mysqlv1.ReasonWaitingForCluster)
	must(t, w.Delete(t.Context(), database))
	w.reports(t, database, mysqlv1.ReasonDeleting)
	w.clock.SetTime(w.clock.Now().Add(time.Hour))
	w.remove(t, database)
	g.Expect(w.events()).To(gomega.ContainSubstring("Did not drop waits: MySQLCluster db is paused"))
	must(t, w.patch(t, cluster, `{"metadata":{"annotations":null}}`))
}

func (w *world) testUninstallation(t *testing.T, g *gomega.WithT) {
	t.Helper()
	database := w.database(t, "kept", `deletionPolicy: Delete`)
	user := w.user(t, "kept", `grants: [{privileges: [ALL], database: kept}]`)
	w.reports(t, database, mysqlv1.ReasonApplied)
	w.reports(t, user, mysqlv1.ReasonApplied)
	w.remove(t, &apiextensionsv1.CustomResourceDefinition{Name: "mysqldatabases.mysql.keelson.dev"})
	w.remove(t, user)
	g.Expect(w.as(t, "kept", w.secret(t, "kept", "password"), "USE kept")).To(gomega.Succeed())
}
