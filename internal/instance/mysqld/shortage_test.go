// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/support/cgroup"
)

func TestShortageStopsApplierOnlyAfterRepeatedKillsOnOneTransaction(t *testing.T) {
	const uuid = "3e11fa47-71ca-11e1-9e33-c80aa9429562"
	dir := t.TempDir()
	paths := layout.Paths{Run: dir, Cgroup: cgroup.Dir(dir)}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	limit := filepath.Join(dir, "memory.max")
	must(os.WriteFile(limit, []byte("1000"), fileMode))
	must(os.WriteFile(paths.PIDFile(), nil, fileMode))
	l := &Launcher{Paths: paths}
	for _, run := range [][2]string{{uuid + ":1", "first"}, {uuid + ":2", "second"}, {uuid + ":2", "third"}} {
		must(l.recordShortage())
		s, exists := ReadShortage(paths)
		if !exists || l.CannotApply(gtid.Set{}) != "" {
			t.Fatalf("%s start: shortage %t, applier error %q", run[1], exists, l.CannotApply(gtid.Set{}))
		}
		must(s.Applying(run[0], run[1], 1000).Applying(run[0], run[1], 1000).Write(paths))
	}
	if must(l.recordShortage()); l.CannotApply(gtid.Set{}) == "" {
		t.Error("the applier is started a third time on the same transaction")
	}
	if l.CannotApply(gtid.MustParse(uuid+":1-2")) != "" {
		t.Error("the applier stays stopped for a transaction that it has applied")
	}
	if must(os.WriteFile(limit, []byte("2000"), fileMode)); l.CannotApply(gtid.Set{}) != "" {
		t.Error("the applier stays stopped with a larger limit")
	}
	must(os.Remove(paths.PIDFile()))
	if must(l.recordShortage()); layout.Exists(paths.Shortage()) {
		t.Error("the shortage outlasts a clean shutdown")
	}
}
