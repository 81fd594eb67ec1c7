// SPDX-License-Identifier: Apache-2.0

package undo

import (
	"strings"
	"sync"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/admin"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// declare lets the tenant red take a name.
func declare(t *testing.T, s *mysqld.Server, kind, name string, allowed ...grants.Grant) {
	t.Helper()
	db, err := mysql.OpenPool(s.Socket, "root", func() (string, error) { return "", nil }, 1)
	must(t, err)
	defer func() { must(t, db.Close()) }()
	session, err := admin.Open(t.Context(), db, func() error { return nil })
	must(t, err)
	defer session.Close()
	red := admin.Requester{Namespace: "red", Tenant: true, Allowed: allowed}
	must(t, session.WithName(t.Context(), red, admin.Name{Kind: kind, Text: name}, func() error { return nil }))
}

func (e *env) rowsStayWithOwner(t *testing.T) {
	t.Helper()
	const forget, refusal = "DROP TABLE IF EXISTS mysql.keelson_owners;", "namespace red"
	reset := func() { e.query(t, e.target, forget+"DROP DATABASE IF EXISTS other") }
	defer reset()
	e.query(t, e.target, "REVOKE IF EXISTS ALL ON other.* FROM clerk") // it would keep a tenant from taking the name
	defer e.query(t, e.source, forget+"DROP DATABASE crm; DROP DATABASE reds")
	declare(t, e.source, admin.KindDatabase, "reds")
	e.query(t, e.source, `CREATE DATABASE crm; CREATE TABLE crm.t (id INT PRIMARY KEY) SELECT 1 AS id;
		CREATE DATABASE reds; CREATE TABLE reds.own (id INT PRIMARY KEY) SELECT 2 AS id`)
	copied := task.Object{Database: "crm", AsDatabase: "other"}

	declare(t, e.target, admin.KindDatabase, "other")
	declare(t, e.target, admin.KindDatabase, "crm") // after its former owner has dropped it
	for _, o := range []task.Object{copied, {Database: "crm"}, {Database: "crm", Table: "t", AsDatabase: "other"}} {
		e.refused(t, e.attempt(t, 1, o), refusal)
	}
	e.restore(t, task.Object{Database: "reds", AsDatabase: "other"})
	shared := e.attempt(t, 1, task.Object{Database: "crm", Table: "t", AsDatabase: "other"})
	shared.Task.ShareWith = []string{"red"}
	_, err := e.run(t, shared)
	must(t, err)
	e.cleanUp(t)
	e.expect(t, "SELECT * FROM other.t, other.own", "1\t2")

	allow := func(pattern grants.Pattern) {
		reset()
		declare(t, e.target, admin.KindUser, "analyst", grants.Grant{Privileges: []string{"SELECT"}, Pattern: pattern})
	}
	for _, pattern := range []grants.Pattern{"oth%", "%store%"} { // the second matches the staging databases
		allow(pattern)
		e.refused(t, e.attempt(t, 1, copied), refusal)
	}
	allow("%r%") // also matches the original
	e.restore(t, copied)

	reset()
	e.throttle = sync.OnceFunc(func() { declare(t, e.target, admin.KindDatabase, "other") })
	if _, err = e.run(t, e.attempt(t, 1, copied)); !task.IsPermanent(err) || !strings.Contains(err.Error(), refusal) {
		t.Errorf("with a name that is taken during the copy, got %v", err)
	}
	if e.cleanUp(t) {
		t.Error("the tables were published")
	}
}
