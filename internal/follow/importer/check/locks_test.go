// SPDX-License-Identifier: Apache-2.0

package check

import (
	"slices"
	"strings"
	"testing"
)

func TestCheckStatesALongLockBeforehand(t *testing.T) {
	for _, c := range []struct {
		tables                   int
		engine, privileges, want string
	}{
		{3000, "InnoDB", "SELECT", ""},
		{100_000, "InnoDB", "SELECT", "up to 1m42s; grant RELOAD and PROCESS"},
		{100_000, "InnoDB", "RELOAD, PROCESS", "if the source refuses"},
		{10_000, "MyISAM", "RELOAD, PROCESS", "not in InnoDB, a logical copy locks 10000 tables"},
	} {
		s := Source{Tables: slices.Repeat([]Table{{Engine: c.engine}}, c.tables), Grants: []string{"GRANT " + c.privileges + " ON *.* TO `u`@`%`"}}
		got := strings.Join(Warnings(s, Cluster{}), "\n")
		if !strings.Contains(got, c.want) || strings.Contains(got, "tables by name") != (c.want != "") {
			t.Errorf("%+v gives %s", c, got)
		}
	}
}
