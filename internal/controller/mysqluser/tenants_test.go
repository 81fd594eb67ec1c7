// SPDX-License-Identifier: Apache-2.0

package mysqluser_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// team is a tenant of the world's cluster. It has a database and a user of its name.
type team struct {
	w               *world
	namespace, name string
	database        *mysqlv1.MySQLDatabase
	user            *mysqlv1.MySQLUser
}

func (w *world) newTeam(t *testing.T, name string) *team {
	t.Helper()
	m := &team{w: w, namespace: w.namespace + "-" + name, name: name}
	must(t, w.Create(t.Context(), &corev1.Namespace{Name: m.namespace, Labels: map[string]string{"team": name}}))
	m.user = m.newUser(t, name, `grants: [{privileges: [ALL], database: `+name+`_db}]`)
	m.database = m.newDatabase(t, name, `deletionPolicy: Delete, name: `+name+`_db`)
	return m
}

func (m *team) create(t *testing.T, object client.Object, name, spec string) {
	t.Helper()
	must(t, yaml.UnmarshalStrict(fmt.Appendf(nil, "{metadata: {name: %s, namespace: %s}, spec: {mysqlClusterRef: {name: db, namespace: %s}, %s}}",
		name, m.namespace, m.w.namespace, spec), object))
	must(t, m.w.Create(t.Context(), object))
}

func (m *team) newUser(t *testing.T, name, spec string) *mysqlv1.MySQLUser {
	t.Helper()
	user := &mysqlv1.MySQLUser{}
	m.create(t, user, name, spec)
	return user
}

func (m *team) newDatabase(t *testing.T, name, spec string) *mysqlv1.MySQLDatabase {
	t.Helper()
	database := &mysqlv1.MySQLDatabase{}
	m.create(t, database, name, spec)
	return database
}

func (m *team) secret(t *testing.T, name, key string) string {
	t.Helper()
	secret := &corev1.Secret{}
	must(t, client.IgnoreNotFound(m.w.Get(t.Context(), client.ObjectKey{Namespace: m.namespace, Name: name}, secret)))
	return string(secret.Data[key])
}

func (m *team) as(t *testing.T, user, statement string) error {
	t.Helper()
	return m.w.as(t, user, m.secret(t, user, "password"), statement)
}

// session opens a session, and returns a function that fails once it has ended.
func (m *team) session(t *testing.T, user string) func() error {
	t.Helper()
	return session(t, m.w.mysqld, user, m.secret(t, user, "password"))
}

// allow replaces spec.allowedNamespaces.
func (w *world) allow(t *testing.T, entries string) {
	t.Helper()
	patch, err := yaml.YAMLToJSON([]byte(`spec: {allowedNamespaces: [` + entries + `]}`))
	must(t, err)
	must(t, w.patch(t, &mysqlv1.MySQLCluster{Namespace: w.namespace, Name: "db"}, string(patch)))
}

const allTeams = `{selector: {matchExpressions: [{key: team, operator: Exists}]}}`

func (w *world) testTenants(t *testing.T, g *gomega.WithT) {
	t.Helper()
	red, blue := w.newTeam(t, "red"), w.newTeam(t, "blue")
	allReport := func(reason mysqlv1.Reason) {
		for _, object := range []client.Object{red.database, red.user, blue.database, blue.user} {
			w.reports(t, object, reason)
		}
	}
	allReport(mysqlv1.ReasonNamespaceNotAllowed)
	runs := func(release string) {
		patch := `{"status":{"instances":[{"name":"db-0","managerVersion":"` + release + `"}]}}`
		must(t, w.Status().Patch(t.Context(), w.cluster(), client.RawPatch("application/merge-patch+json", []byte(patch))))
	}
	runs("0.3.0") // it would let a tenant adopt anything
	w.allow(t, allTeams)
	allReport(mysqlv1.ReasonWaitingForCluster)
	g.Expect(w.mysqld.Query(t, "SHOW DATABASES; SELECT User FROM mysql.user")).NotTo(gomega.ContainSubstring("blue"))
	runs("")
	allReport(mysqlv1.ReasonApplied)
	for _, m := range []*team{red, blue} {
		must(t, m.as(t, m.name, "CREATE TABLE "+m.name+"_db.t (c INT PRIMARY KEY)"))
		must(t, m.as(t, m.name, "CREATE PROCEDURE "+m.name+"_db.p() DO 1"))
	}
	g.Expect(red.secret(t, "red", "host")).To(gomega.Equal(naming.ServiceHost(w.namespace, "db-rw")))
	w.staysAtRest(t, g, "red")
	w.setSecret(t, "db-app", naming.KeyCACert, "the tenants' CA")
	eventually(t, func() string { return red.secret(t, "red", "ca.crt") }).Should(gomega.Equal("the tenants' CA"))

	for _, step := range []func(*testing.T, *gomega.WithT, *team){
		red.cannotAdopt, red.cannotBeGranted, red.cannotUseInitialSQL, red.losesAllowedGrants, red.cannotTakeFormerNames, red.isWithdrawn,
	} {
		step(t, g, blue)
	}
	w.remove(t, red.user)
	w.remove(t, blue.user)
	w.allow(t, "")
}

func (m *team) cannotAdopt(t *testing.T, g *gomega.WithT, blue *team) {
	t.Helper()
	w := m.w
	w.mysqld.Query(t, `CREATE DATABASE manual_db; CREATE USER dba@'10.%'; CREATE ROLE a_role; GRANT ALL ON `+"`later\\_db`"+`.* TO a_role;
		CREATE DEFINER = departed@localhost PROCEDURE manual_db.p() DO 1`)
	before := w.mysqld.Query(t, "SELECT @@gtid_executed")
	var objects []client.Object
	for i, name := range []string{"blue_db", "manual_db", "later_db"} {
		objects = append(objects, m.newDatabase(t, fmt.Sprint("adopt-", i), "deletionPolicy: Delete, collation: latin1_bin, name: "+name))
	}
	for i, account := range []string{"blue", "blue, host: localhost", "BLUE", "dba", "a_role", "departed"} {
		objects = append(objects, m.newUser(t, fmt.Sprint("adopt-", i), "name: "+account))
	}
	objects = append(objects, blue.newDatabase(t, "case", "name: RED_DB"), blue.newDatabase(t, "case-2", "name: Manual_DB"),
		// The cluster's namespace would otherwise put its data into a database that a tenant created first.
		w.database(t, "local", "name: blue_db, deletionPolicy: Delete"), w.user(t, "local", "name: blue"))
	for _, object := range objects {
		w.reports(t, object, mysqlv1.ReasonNameTaken)
		g.Expect(m.secret(t, object.GetName(), "password")).To(gomega.BeEmpty())
		// A status that claims success, as one that is restored from elsewhere can, must not get anything dropped.
		must(t, w.Status().Patch(t.Context(), object, client.RawPatch("application/merge-patch+json", []byte(`{"status":{"appliedGeneration":1}}`))))
		w.remove(t, object)
	}
	g.Expect(w.mysqld.Query(t, "SELECT @@gtid_executed")).To(gomega.Equal(before))
	must(t, blue.as(t, "blue", "TABLE blue_db.t"))

	failed := m.newDatabase(t, "failed", "collation: utf8mb4_unknown")
	w.reports(t, failed, mysqlv1.ReasonStatementFailed)
	w.remove(t, failed)
	g.Expect(w.mysqld.Query(t, "SELECT name FROM mysql.keelson_owners")).NotTo(gomega.ContainSubstring("failed"))
}

func (m *team) cannotBeGranted(t *testing.T, g *gomega.WithT, _ *team) {
	t.Helper()
	w := m.w
	for _, grant := range []string{
		`[SELECT], database: blue_db`, `[SELECT], database: blue_db, table: t`, `[ALL], database: manual_db`, `[ALL], database: not_yet`,
		`[SELECT], databasePattern: b%`, `[SELECT], databasePattern: red_db%`, `[SELECT], database: mysql`,
		`[SELECT], database: performance_schema`, `[SELECT]`, `[PROCESS]`, `[SHOW DATABASES]`, `[REPLICATION SLAVE]`, `[RELOAD]`,
	} {
		user := m.newUser(t, "curious", `grants: [{privileges: `+grant+`}]`)
		w.reports(t, user, mysqlv1.ReasonGrantNotAllowed)
		g.Expect(w.mysqld.Query(t, "SHOW GRANTS FOR curious")).To(gomega.Equal("GRANT USAGE ON *.* TO `curious`@`%`"), grant)
		w.remove(t, user)
	}
	// A name of its own that would match the other database if it were a pattern.
	database, user := m.newDatabase(t, "similar", "name: b______"), m.newUser(t, "similar", `grants: [{privileges: [ALL], database: b______}]`)
	w.reports(t, user, mysqlv1.ReasonApplied)
	for _, statement := range []string{
		"TABLE blue_db.t", "CALL blue_db.p()", "CREATE VIEW b______.v AS TABLE blue_db.t", "RENAME TABLE blue_db.t TO b______.t",
		"CREATE DEFINER = blue PROCEDURE b______.p() TABLE blue_db.t", "CREATE TABLE b______.t (c INT, FOREIGN KEY (c) REFERENCES blue_db.t (c))",
		"DELETE FROM mysql.keelson_owners",
	} {
		g.Expect(m.as(t, "similar", statement)).To(isDenied(), statement)
	}
	w.remove(t, user)
	w.remove(t, database)

	w.setSecret(t, "platform-password", "password", "not for tenants")
	user = m.newUser(t, "copier", `passwordSecretRef: {name: platform-password}`)
	w.reports(t, user, mysqlv1.ReasonSecretMissing)
	w.remove(t, user)
}

func (m *team) cannotUseInitialSQL(t *testing.T, g *gomega.WithT, _ *team) {
	t.Helper()
	w := m.w
	must(t, w.Create(t.Context(), &corev1.ConfigMap{
		Namespace: m.namespace, Name: "copy",
		Data: map[string]string{"1.sql": "CREATE DEFINER = blue PROCEDURE p() TABLE blue_db.t;\nCALL p()"},
	}))
	w.setSecret(t, "platform-files", "1.sql", "DO 1")
	w.mysqld.Query(t, "SET GLOBAL partial_revokes = ON")
	for spec, reason := range map[string]mysqlv1.Reason{
		`name: blue_db, initialSQL: {configMapRef: {name: copy}}`:       mysqlv1.ReasonNameTaken,
		`name: bl_e_db, initialSQL: {configMapRef: {name: copy}}`:       mysqlv1.ReasonInitialSQLFailed,
		`name: seeded, initialSQL: {secretRef: {name: platform-files}}`: mysqlv1.ReasonInitialSQLSourceInvalid,
	} {
		database := m.newDatabase(t, "initial", spec)
		w.reports(t, database, reason)
		w.remove(t, database)
	}
	// The procedure's definer remains, and its grant must not become a pattern.
	w.mysqld.Query(t, "SET GLOBAL partial_revokes = OFF")
	w.check(t, "red")
	w.check(t, "blue")
	eventually(t, func() error { return w.as(t, naming.AccountManager, "", "CALL bl_e_db.p()") }).Should(isDenied())
	g.Expect(m.as(t, "red", "TABLE red_db.t")).To(gomega.Succeed())
}

// losesAllowedGrants uses an account whose object was deleted, so that only the record in MySQL leads to it.
func (m *team) losesAllowedGrants(t *testing.T, g *gomega.WithT, blue *team) {
	t.Helper()
	w := m.w
	const wide = `{privileges: [PROCESS, RELOAD, REPLICATION SLAVE]}, {privileges: [SELECT], databasePattern: blue_%}`
	user := m.newUser(t, "orphan", `deletionPolicy: Retain, grants: [{privileges: [SELECT], database: red_db}, `+wide+`]`)
	earlier, other := m.session(t, "red"), blue.session(t, "blue")
	// A check that began before the permission was given must not take it away.
	held, release := context.WithCancel(t.Context())
	defer release()
	w.beforeListing.Store(new(func() { <-held.Done() }))
	w.allow(t, allTeams+", "+allTeams)
	eventually(t, w.beforeListing.Load).Should(gomega.BeNil())
	w.allow(t, allTeams+`, {selector: {matchLabels: {team: red}}, allowedGrants: [`+wide+`]}`)
	w.reports(t, user, mysqlv1.ReasonApplied)
	w.remove(t, user)
	release()
	eventually(t, func() string {
		return w.mysqld.Query(t, "SELECT allowed_grants FROM mysql.keelson_owners WHERE name = 'red'")
	}).
		Should(gomega.ContainSubstring("PROCESS"))
	must(t, m.as(t, "orphan", "TABLE blue_db.t"))
	g.Expect(earlier()).To(gomega.Succeed(), "allowing more ends no session")

	session := m.session(t, "orphan")
	w.allow(t, allTeams)
	eventually(t, session).ShouldNot(gomega.Succeed())
	g.Expect(w.mysqld.Query(t, "SHOW GRANTS FOR orphan")).NotTo(gomega.MatchRegexp("PROCESS|FLUSH|blue|binlog"))
	must(t, m.as(t, "orphan", "TABLE red_db.t"))
	later := m.session(t, "orphan")
	w.staysAtRest(t, g, "red")
	g.Expect(later()).To(gomega.Succeed(), "sessions are ended once")
	g.Expect(other()).To(gomega.Succeed())
}

func (m *team) cannotTakeFormerNames(t *testing.T, g *gomega.WithT, blue *team) {
	t.Helper()
	w := m.w
	must(t, w.patch(t, blue.database, `{"spec":{"deletionPolicy":"Retain"}}`))
	for _, exists := range []string{"blue_db", ""} {
		w.remove(t, blue.database)
		g.Expect(w.mysqld.Query(t, "SHOW DATABASES LIKE 'blue%'")).To(gomega.Equal(exists))
		taker := m.newDatabase(t, "taker", "name: blue_db")
		w.reports(t, taker, mysqlv1.ReasonNameTaken)
		w.remove(t, taker)
		blue.database = blue.newDatabase(t, "again", "name: blue_db, deletionPolicy: Delete")
		w.reports(t, blue.database, mysqlv1.ReasonApplied)
	}
	w.remove(t, blue.database)
	taker := blue.newUser(t, "curious", "") // the other team has dropped this account
	w.reports(t, taker, mysqlv1.ReasonNameTaken)
	w.remove(t, taker)
}

func (m *team) isWithdrawn(t *testing.T, g *gomega.WithT, blue *team) {
	t.Helper()
	w := m.w
	const wide = `[{privileges: [INSERT], database: manual_db}]`
	w.allow(t, allTeams+`, {selector: {matchLabels: {team: red}}, allowedGrants: `+wide+`}`)
	definer := m.newUser(t, "job", "grants: "+wide)
	w.reports(t, definer, mysqlv1.ReasonApplied)
	w.reports(t, m.user, mysqlv1.ReasonApplied)
	drift := m.user.Status.LastDrift // changing partial_revokes may have caused some
	sessions, other := map[string]func() error{"red": m.session(t, "red"), "orphan": m.session(t, "orphan")}, blue.session(t, "blue")
	w.allow(t, `{selector: {matchLabels: {team: blue}}}`)
	for user, session := range sessions {
		eventually(t, session).ShouldNot(gomega.Succeed())
		eventually(t, func() error { return m.as(t, user, "DO 1") }).Should(gomega.MatchError(gomega.ContainSubstring("locked")))
	}
	w.reports(t, m.user, mysqlv1.ReasonNamespaceNotAllowed)
	g.Expect(w.mysqld.Query(t, "SHOW GRANTS FOR job")).NotTo(gomega.ContainSubstring("manual"), "its events would still run")
	w.remove(t, definer)
	w.remove(t, m.database)
	g.Expect(other()).To(gomega.Succeed())

	w.allow(t, allTeams)
	w.reports(t, m.user, mysqlv1.ReasonApplied)
	g.Expect(m.as(t, "red", "TABLE red_db.t")).To(gomega.Succeed(), "no data is dropped")
	g.Expect(m.user.Status.LastDrift).To(gomega.Equal(drift))
}
