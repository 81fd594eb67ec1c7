// SPDX-License-Identifier: Apache-2.0

package copytest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/keelson-dev/mysql-operator/internal/testing/copytest/compare"
	"github.com/keelson-dev/mysql-operator/internal/testing/copytest/generate"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func TestComparisonFindsPlantedDifferences(t *testing.T) {
	server := mysqld.StartBare(t, "--innodb-flush-method=nosync")
	defer server.Kill(t)
	db := Open(t, "root", server.Socket)
	read := func(script, part string) compare.Contents {
		server.Query(t, "SET NAMES utf8mb4; DROP DATABASE IF EXISTS d; CREATE DATABASE d; USE d;"+fmt.Sprintf(script, part))
		return compare.Read(t, db, "d")
	}
	table := func(column, value string) string {
		return "CREATE TABLE t (n INT, c " + column + "); INSERT INTO t VALUES (1, " + value + ")"
	}
	for _, c := range []struct{ aspect, script, original, planted string }{
		{"labels", table("ENUM('a', '%s')", "1"), "👍", "?"},
		{"labels", table("SET('a', 'b', '%s')", "1"), "👍", "?"},
		{"default", table("CHAR(1) DEFAULT '%s'", "''"), "👍", "?"},
		{"default", table("TEXT DEFAULT (CONCAT('%s'))", "''"), "a", "b"},
		{"default", table("FLOAT DEFAULT %s", "0"), "1234567.875", "1234570"},
		{"default", table("BIT(2) DEFAULT %s", "0"), "1", "2"},
		{"default", table("TIMESTAMP(1) DEFAULT '2024-01-01 00:00:00.%s'", "NULL"), "1", "2"},
		{"definition", table("CHAR(%s)", "''"), "1", "2"},
		{compare.Values, table("FLOAT INVISIBLE, v INT", "0") + "; UPDATE t SET c = %s", "1234567.875", "1234567.75"},
		{compare.Values, table("JSON", "JSON_OBJECT('a', JSON_ARRAY(%s))"), "1.5", "1.5e0"},
		{compare.Values, table("TEXT", "%s"), "NULL", "'NULL'"},
		{compare.Computed, table("INT AS (%s) STORED", "DEFAULT"), "1", "2"},
		{"result", "CREATE PROCEDURE p() SELECT '%s' AS word", "👍", "?"},
		{"event", "SET time_zone = '%s'; CREATE EVENT e ON SCHEDULE AT '2037-01-01' DO SELECT 1", "+09:00", "+00:00"},
	} {
		if found := compare.Differences(read(c.script, c.original), read(c.script, c.planted)); len(found) != 1 || found[0].Aspect != c.aspect {
			t.Errorf("%s: got %v, want one difference in %s", c.script, found, c.aspect)
		}
	}
}

func TestReportExcusesOnlyWhatItNames(t *testing.T) {
	key := compare.Key{Object: "s1t2 É", Column: "s1t2c3`", Aspect: "default"}
	for report, want := range map[string]bool{
		"`s1`.`s1t2 É`.`s1t2c3```": true, "table s1.s1t2 É": true,
		"": false, "database s1": false, "s1t20": false, "s1t2.s1t2c30": false,
	} {
		if got := covers(generate.IDs(report), key); got != want {
			t.Errorf("the report %q gives %t", report, got)
		}
	}
	if key.Aspect = compare.Values; covers(generate.IDs("s1t2.s1t2c3"), key) {
		t.Error("a report excuses values that a client wrote")
	}
}

func TestSchemaDependsOnlyOnSeedAndFeatures(t *testing.T) {
	script := func(list string) (statements []string) {
		selected, err := generate.ParseFeatures(list)
		if err != nil {
			t.Fatal(err)
		}
		for seed := range batchSize {
			s := generate.New(seed, generate.Options{Features: selected, Series: 84})
			statements = slices.Concat(statements, s.Create, s.Prepare, s.Decision, s.Later)
		}
		return statements
	}
	if diff := cmp.Diff(script("all"), script("all")); diff != "" {
		t.Error(diff)
	}
	for list, want := range map[string]bool{"all": true, "ddl,xa": true, "all,-xa": false, "none": false} {
		if got := strings.Contains(strings.Join(script(list), "\n"), "XA PREPARE"); got != want {
			t.Errorf("with the features %s, the use of XA is %t", list, got)
		}
	}
	if _, err := generate.ParseFeatures("all,-typo"); err == nil {
		t.Error("an unknown feature is accepted")
	}
}
