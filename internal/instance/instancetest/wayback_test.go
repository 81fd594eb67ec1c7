// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"database/sql"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/testing/copytest"
	"github.com/keelson-dev/mysql-operator/internal/testing/copytest/compare"
	"github.com/keelson-dev/mysql-operator/internal/testing/copytest/generate"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// wayBack is a cluster whose primary db-0 gets the next series, while db-1 stays on the old one.
type wayBack struct {
	*verifier

	// next is the version of the primary after the upgrade.
	next string
	// nativeKeys is true if InnoDB enforces the primary's foreign keys, as it does before MySQL 9.7.
	nativeKeys bool
}

// eachUpgrade runs a test for each pair of series, in parallel.
func eachUpgrade(t *testing.T, test func(t *testing.T, old, next string)) {
	t.Helper()
	t.Parallel()
	for _, pair := range [][2]string{{"8.4.2", "9.7.4"}, {"8.0.32", "8.4.2"}} {
		t.Run(pair[1]+" to "+pair[0], func(t *testing.T) {
			t.Parallel()
			mysqld.BinOf(t, pair[0])
			mysqld.BinOf(t, pair[1])
			test(t, pair[0], pair[1])
		})
	}
}

// newWayBack returns the cluster before its upgrade.
func newWayBack(t *testing.T, old, next, zone string, nativeKeys bool) *wayBack {
	t.Helper()
	w := newSerialWorld(t, 2)
	w.configure(map[string]string{mycnf.TimeZone: zone}, fmt.Sprint("loose-innodb_native_foreign_keys = ", nativeKeys))
	for _, n := range w.instances {
		n.setup.Paths.Mysqld = filepath.Join(mysqld.BinOf(t, old), "mysqld")
	}
	v := &wayBack{verifier: newVerifier(w), next: next, nativeKeys: nativeKeys || next == "8.4.2"}
	w.script("db-0", "CREATE USER author IDENTIFIED BY 'author'; GRANT ALL ON *.* TO author WITH GRANT OPTION")
	return v
}

func (v *wayBack) author() *sql.DB {
	return v.open("db-0", login{user: "author", password: "author", tls: v.owner().tls})
}

// upgrade converts db-0 while it is a replica, and makes it the primary again.
func (v *wayBack) upgrade() {
	v.t.Helper()
	v.closeGently()
	v.promote("db-1")
	v.catchUp("db-0")
	v.restartWith("db-0", mysqld.BinOf(v.t, v.next), func(*wire.VersionOrder) {})
	v.learn("db-0")
	v.grow("db-0")
	v.changePrimary()
	v.admin("db-0").expect("SELECT SUBSTRING_INDEX(VERSION(), '-', 1)", v.next)
}

// expectApplied waits until the old instance has applied everything.
func (v *wayBack) expectApplied() {
	v.t.Helper()
	all := set(v.admin("db-0").query("SELECT @@GLOBAL.gtid_executed"))
	s := v.await("db-1", "it has applied everything", func(s *wire.Snapshot) bool {
		return set(s.GetGtid().GetExecuted()).Contains(all) || s.GetServer().GetApplierError() != ""
	})
	if stopped := s.GetServer().GetApplierError(); stopped != "" {
		v.t.Fatalf("the way back has ended: %s", stopped)
	}
}

// expectNoSilentDifference drops the tables that the verification rightly reports, and returns the others. The test's
// own reader must find the rest equal.
func (v *wayBack) expectNoSilentDifference(database string) (equal []tables.Name) {
	v.t.Helper()
	v.expectApplied()
	equal = v.dropDiffering(database)
	v.expectApplied()
	primary := v.admin("db-0")
	// A virtual column stores nothing. Like a query, it has the result of the series that reads it.
	virtual := strings.Split(primary.query(fmt.Sprintf(`SELECT TABLE_NAME, COLUMN_NAME FROM information_schema.COLUMNS
		WHERE EXTRA LIKE 'VIRTUAL GENERATED%%' AND TABLE_SCHEMA = _utf8mb4 x'%x'`, database)), "\n")
	for _, d := range compare.Differences(compare.Read(v.t, primary.db, database), compare.Read(v.t, v.admin("db-1").db, database)) {
		if d.Aspect != compare.Computed || !slices.Contains(virtual, d.Object+"\t"+d.Column) {
			v.t.Errorf("nothing reports %s", d)
		}
	}
	return equal
}

// Starting and upgrading the servers takes most of the time, so all scenarios share them.
func TestGeneratedSchemasReachThePreviousSeriesOrEndTheWayBack(t *testing.T) {
	eachUpgrade(t, func(t *testing.T, old, next string) {
		t.Helper()
		copytest.Run(t, "way-back", func(t *testing.T, b *copytest.Batch) {
			t.Helper()
			v := newWayBack(t, old, next, b.Zone(), copytest.Choose(b, false, true))
			b.Omit(generate.Renumber) // it stops a replica of any series
			b.CreateAcross(t, v.author(), func() *sql.DB { v.upgrade(); return v.author() })
			b.WhilePrepared(t, func() {})
			b.Change(t)
			v.checkGenerated(b.Schemas)
			v.runScenarios()
		})
	})
}

func (v *wayBack) checkGenerated(schemas []generate.Schema) {
	const plantedTables = 4
	var equal []tables.Name
	for _, s := range schemas {
		equal = append(equal, v.expectNoSilentDifference(s.Database)...)
	}
	v.expect(v.verify("", ""))
	for i, table := range equal[:min(len(equal), plantedTables)] {
		v.plantInTable(table, i)
	}
	for _, s := range schemas {
		v.admin("db-0").exec("DROP DATABASE " + generate.Quote(s.Database))
	}
}

func (v *wayBack) runScenarios() {
	parent := v.t
	for _, scenario := range []struct {
		name string
		run  func(*wayBack)
	}{
		{"cascades arrive", cascadesArrive},
		{"what the series do differently is reported", otherBehaviorIsReported},
		{"account statements arrive", accountStatementsArrive},
		{"the operator's statements arrive", operatorStatementsArrive},
		{"planted differences are found", plantedDifferencesAreFound},
		{"a new feature stops the applier, but no commit", newFeaturesStopTheApplier},
	} {
		if !parent.Run(scenario.name, func(t *testing.T) {
			v.t = t
			defer func() { v.t = parent }()
			scenario.run(v)
		}) {
			return
		}
	}
}
