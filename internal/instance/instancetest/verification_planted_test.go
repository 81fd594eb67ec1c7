// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/testing/copytest"
	"github.com/keelson-dev/mysql-operator/internal/testing/copytest/compare"
	"github.com/keelson-dev/mysql-operator/internal/testing/copytest/generate"
)

func TestGeneratedSchemasRevealPlantedDifferences(t *testing.T) {
	t.Parallel()
	planted := map[string]int{}
	copytest.Run(t, "verify", func(t *testing.T, b *copytest.Batch) {
		t.Helper()
		w := newSerialWorld(t, 2)
		w.configure(map[string]string{mycnf.TimeZone: b.Zone()})
		v := newVerifier(w)
		b.Omit(generate.Renumber) // it stops the replica
		w.script("db-0", "CREATE USER author IDENTIFIED BY 'author'; GRANT ALL ON *.* TO author WITH GRANT OPTION")
		b.Create(t, w.open("db-0", login{user: "author", password: "author", tls: w.owner().tls}))
		b.WhilePrepared(t, func() {})
		b.Change(t)
		var equal []tables.Name
		for _, s := range b.Schemas {
			equal = append(equal, v.dropDiffering(s.Database)...)
		}
		v.expect(v.verify("", ""))
		for i, table := range equal {
			if i%8 == 0 {
				v.plantInAccount(i / 8)
				planted["account"]++
			}
			planted[v.plantInTable(table, i)]++
		}
	})
	total := 0
	for _, n := range planted {
		total += n
	}
	t.Logf("total of verify: %d planted differences were found: %v", total, planted)
}

// dropDiffering drops the tables that replication has not reproduced, and returns the others. The test's own reader
// must confirm each difference.
func (v *verifier) dropDiffering(database string) (equal []tables.Name) {
	v.t.Helper()
	names, err := tables.Query(v.t.Context(), v.admin("db-0").db,
		fmt.Sprintf("SELECT TABLE_NAME FROM information_schema.TABLES WHERE TABLE_TYPE = 'BASE TABLE' AND TABLE_SCHEMA = _utf8mb4 x'%x' ORDER BY 1", database))
	v.must(err)
	for _, name := range slices.Concat(names...) {
		table := tables.Name{Database: database, Table: name}
		found := differences(v.verify(database, name))
		if len(found) == 0 {
			equal = append(equal, table)
			continue
		}
		actual := compare.Differences(compare.Read(v.t, v.admin("db-0").db, database), compare.Read(v.t, v.admin("db-1").db, database))
		if !slices.ContainsFunc(actual, func(d compare.Difference) bool { return d.Object == name }) {
			v.t.Errorf("%q was reported, but the replica differs only in %v", found, actual)
		}
		v.t.Logf("replication has caused %q", found)
		v.drop(table)
	}
	return equal
}

func (v *verifier) drop(table tables.Name) {
	v.t.Helper()
	v.must(v.inOneSession("db-0", "SET foreign_key_checks = 0", "DROP TABLE "+table.String()))
	if left := differences(v.verify(table.Database, table.Table)); len(left) > 0 {
		v.t.Fatalf("%q remains after %s was dropped", left, table)
	}
}

// plantInTable returns the kind of the difference. A table that is empty, or refuses a change, gets the next kind.
func (v *verifier) plantInTable(table tables.Name, turn int) string {
	v.t.Helper()
	changes := []struct{ kind, instance, statement string }{
		{"value", "db-1", "UPDATE %s SET n = n + 100000 LIMIT 1"},
		{"missing row", "db-1", "DELETE FROM %s LIMIT 1"},
		{"extra row", "db-0", "DELETE FROM %s LIMIT 1"},
		{"definition", "db-1", "ALTER TABLE %s STATS_SAMPLE_PAGES = 7"},
	}
	isEmpty := v.admin("db-0").query("SELECT COUNT(*) FROM "+table.String()) == "0"
	for _, c := range changes[turn%len(changes):] {
		if isEmpty && c.kind != "definition" || v.tryPlant(c.instance, "SET sql_mode = ''", fmt.Sprintf(c.statement, table)) != nil {
			continue
		}
		found := differences(v.verify(table.Database, table.Table))
		if len(found) != 1 || !strings.HasPrefix(found[0], "db-1 table "+table.String()+": other ") {
			v.t.Errorf("the %s in %s gives %q", c.kind, table, found)
		}
		shown := v.admin("db-0").query("SHOW CREATE TABLE " + table.String())
		v.drop(table)
		return c.kind + map[bool]string{false: ", keyless"}[strings.Contains(shown, "PRIMARY KEY")] +
			map[bool]string{true: ", partitioned"}[strings.Contains(shown, "PARTITION BY")]
	}
	v.t.Fatalf("%s refuses every change", table)
	return ""
}

func (v *verifier) plantInAccount(turn int) {
	v.t.Helper()
	changes := []string{
		"ALTER USER %s IDENTIFIED BY 'other'", "GRANT SELECT ON app.* TO %s", "ALTER USER %s ACCOUNT LOCK", "GRANT BACKUP_ADMIN ON *.* TO %s",
		"GRANT author TO %s", "DROP USER %s",
	}
	account := identifier.Quote(fmt.Sprintf("user %d", turn)) + "@`%`"
	v.admin("db-0").exec("CREATE USER " + account + " IDENTIFIED BY 'first'")
	v.plant("db-1", fmt.Sprintf(changes[turn%len(changes)], account))
	// A trigger or a cascade may have passed an earlier change on to another table.
	if found := differences(v.verify("", "")); !slices.ContainsFunc(found, func(d string) bool { return strings.HasPrefix(d, "db-1 account "+account+": ") }) {
		v.t.Errorf("the change of %s gives %q", account, found)
	}
	v.admin("db-0").exec("DROP USER IF EXISTS " + account)
	v.expect(v.verify("", ""))
}
