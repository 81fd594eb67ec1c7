// SPDX-License-Identifier: Apache-2.0

package timezone

import (
	"archive/zip"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/testing/golden"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func TestNamesAreThoseOfTheToolchain(t *testing.T) {
	root, err := exec.CommandContext(t.Context(), "go", "env", "GOROOT").Output()
	if err != nil {
		t.Fatal(err)
	}
	archive, err := zip.OpenReader(filepath.Join(strings.TrimSpace(string(root)), "lib", "time", "zoneinfo.zip"))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = archive.Close() }() // only read
	var all []string
	for _, f := range archive.File {
		all = append(all, f.Name)
	}
	slices.Sort(all)
	golden.Compare(t, "names.txt", []byte(strings.Join(all, "\n")+"\n"))
}

func TestStatementsLoadEveryZoneAndKeepForeignTables(t *testing.T) {
	statements, err := Statements()
	if err != nil {
		t.Fatal(err)
	}
	server, load := mysqld.StartBare(t), strings.Join(statements, ";\n")+";\n"
	server.Query(t, load)
	var queries, want []string
	for name := range strings.FieldsSeq(names) {
		location, err := time.LoadLocation(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, unix := range []int64{100_000, 500_000_000, 1_735_646_400, 1_774_745_999, 1_774_746_000, 2_130_000_000} {
			at := time.Unix(unix, 0)
			queries = append(queries, "SELECT '"+name+"', CONVERT_TZ('"+at.UTC().Format(time.DateTime)+"', 'UTC', '"+name+"');")
			want = append(want, name+"\t"+at.In(location).Format(time.DateTime))
		}
	}
	for i, got := range strings.Split(server.Query(t, strings.Join(queries, "\n")), "\n") {
		if got != want[i] {
			t.Errorf("%s returns %s, want %s", queries[i], got, want[i])
		}
	}
	const (
		remove = "DELETE FROM mysql.time_zone_name WHERE Name = 'Europe/Berlin';"
		count  = "SELECT COUNT(*) FROM mysql.time_zone_name WHERE Name = 'Europe/Berlin'"
	)
	for _, step := range []struct{ name, change, want string }{
		{"current tables", "", "0"},
		{"tables of an earlier release", "UPDATE mysql.time_zone_name SET Name = 'keelson/0' WHERE Name LIKE 'keelson/%';", "1"},
		{"an administrator's tables", "DELETE FROM mysql.time_zone_name WHERE Name LIKE 'keelson/%';", "0"},
	} {
		if got := server.Query(t, remove+step.change+load+count); got != step.want {
			t.Errorf("%s: a removed zone has %s rows after loading, want %s", step.name, got, step.want)
		}
	}
}
