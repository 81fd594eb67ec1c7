// SPDX-License-Identifier: Apache-2.0

package mysqluser_test

import (
	"fmt"
	"testing"

	"github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func (w *world) testPatternsOfOthers(t *testing.T, g *gomega.WithT) {
	t.Helper()
	const own = `[{privileges: [ALL], databasePattern: green%}]`
	w.allow(t, `{selector: {matchLabels: {team: green}}, allowedGrants: `+own+`}`)
	w.mysqld.Query(t, "CREATE USER 'keelson-admin', legacy; GRANT ALL ON `%`.* TO 'keelson-admin'; GRANT CREATE ON logs.t TO legacy;"+
		"GRANT INSERT ON `v_`.* TO legacy; GRANT SELECT ON `%`.* TO legacy")
	app, m := w.user(t, "saas", `grants: [{privileges: [ALL], databasePattern: customer_%}]`), w.newTeam(t, "green")
	wide := m.newUser(t, "green-wide", "grants: "+own)
	for _, object := range []client.Object{app, wide, m.database} {
		w.reports(t, object, mysqlv1.ReasonApplied)
	}
	for name, reason := range map[string]mysqlv1.Reason{
		"customer_7": mysqlv1.ReasonNameTaken, "Customer_8": mysqlv1.ReasonNameTaken, "logs": mysqlv1.ReasonNameTaken,
		"v2": mysqlv1.ReasonNameTaken, "customers": mysqlv1.ReasonApplied, "green_2": mysqlv1.ReasonApplied,
	} {
		database := m.newDatabase(t, "wanted", "name: "+name)
		w.reports(t, database, reason)
		w.remove(t, database)
	}
	g.Expect(w.events()).NotTo(gomega.MatchRegexp("TenantDatabaseShared.*green"))

	shared := func(user *mysqlv1.MySQLUser) *metav1.Condition {
		w.reports(t, user, mysqlv1.ReasonApplied)
		return meta.FindStatusCondition(user.Status.Conditions, "DatabaseShared")
	}
	for _, target := range []string{`"database":"green_db"`, `"databasePattern":"gr%b"`} {
		must(t, w.patch(t, app, `{"spec":{"grants":[{"privileges":["ALL"],`+target+`}]}}`))
		g.Expect(shared(app)).To(gomega.HaveField("Message", gomega.ContainSubstring("green_db")))
	}
	w.check(t, "saas")
	eventually(t, w.events).Should(gomega.MatchRegexp("TenantDatabaseShared.*saas.*green_db.*" + m.namespace))
	w.reports(t, m.database, mysqlv1.ReasonApplied)
	must(t, w.patch(t, app, `{"spec":{"grants":[{"privileges":["SELECT"],"databasePattern":"gr%"}]}}`))
	g.Expect(shared(app)).To(gomega.BeNil())
	g.Expect(shared(wide)).To(gomega.BeNil())

	for _, object := range []client.Object{app, wide, m.user, m.database} {
		w.remove(t, object)
	}
	w.mysqld.Query(t, "DROP USER 'keelson-admin', legacy")
}

func (w *world) testWithdrawalAtStandby(t *testing.T, g *gomega.WithT) {
	t.Helper()
	w.allow(t, allTeams)
	gold, gray := w.newTeam(t, "gold"), w.newTeam(t, "gray")
	w.reports(t, gold.user, mysqlv1.ReasonApplied)
	w.reports(t, gray.user, mysqlv1.ReasonApplied)
	for i, servers := range []string{`"instances":[{"name":"db-0"}]`, `"instances":null,"readReplicas":[{"name":"db-read-0"}]`} {
		w.allow(t, allTeams)
		cluster := &mysqlv1.MySQLCluster{Namespace: w.namespace, Name: "db"}
		patch := fmt.Appendf(nil, `{"status":{"ha":{"following":true},%s}}`, servers)
		must(t, w.Status().Patch(t.Context(), cluster, client.RawPatch("application/merge-patch+json", patch)))
		w.reports(t, gold.user, mysqlv1.ReasonWaitingForCluster)
		withdrawn, other := gold.session(t, "gold"), gray.session(t, "gray")
		w.allow(t, `{selector: {matchLabels: {team: gray}}}`)
		eventually(t, withdrawn).ShouldNot(gomega.Succeed(), "case %d", i)
		g.Expect(other()).To(gomega.Succeed())
	}
	g.Expect(w.mysqld.Query(t, "SELECT account_locked FROM mysql.user WHERE User = 'gold'")).To(gomega.Equal("N"), "a standby writes nothing")

	w.failOver(t)
	recorded := func() string { return w.mysqld.Query(t, "SELECT namespace FROM mysql.keelson_withdrawn") }
	eventually(t, func() error { return gold.as(t, "gold", "DO 1") }).Should(gomega.MatchError(gomega.ContainSubstring("locked")))
	eventually(t, func() error { return w.as(t, "root", "", "TABLE mysql.keelson_withdrawn") }).Should(gomega.Succeed())
	eventually(t, recorded).Should(gomega.ContainSubstring(gold.namespace))
	w.allow(t, allTeams)
	eventually(t, recorded).Should(gomega.BeEmpty())
	for _, object := range []client.Object{gold.user, gold.database, gray.user, gray.database} {
		w.remove(t, object)
	}
	w.allow(t, "")
}
