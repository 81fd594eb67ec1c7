// SPDX-License-Identifier: Apache-2.0

package catchup

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

func TestCauseNamesTheTableOrStatementWithoutLiterals(t *testing.T) {
	keyed, keyless := table{name: "`a`.`b`"}, table{name: "`a`.`c\n`", keyless: true}
	long := &wire.CatchUp{StalledMilliseconds: 2000}
	for want, got := range map[string]string{
		"runs a long statement: ALTER USER ? IDENTIFIED BY ?":                   cause(long, work{statement: "ALTER USER 'a' IDENTIFIED BY 'secret'"}, keyed),
		"waits for a session that has locked `a`.`b`":                           cause(long, work{statement: "DROP TABLE b", waitsForLock: true, oldest: []table{keyed}}, table{}),
		"applies a long transaction on `a`.`c\uFFFD`, which has no primary key": cause(long, work{oldest: []table{keyed, keyless}}, keyed),
		"applies a long transaction":                                            cause(long, work{}, keyed),
		"applies many transactions, most on `a`.`b`":                            cause(&wire.CatchUp{}, work{statement: "DROP TABLE t"}, keyed),
		"": cause(&wire.CatchUp{Milliseconds: 1501, StalledMilliseconds: 1500}, work{}, keyed),
	} {
		if got != want {
			t.Errorf("cause = %q, want %q", got, want)
		}
	}
}

func TestBusiestTableChangesOnlyForAClearLead(t *testing.T) {
	a, b := table{name: "a"}, table{name: "b"}
	var seen tally
	for range 50 {
		seen.add([]table{a, a, b})
		seen.add([]table{a, b, b})
	}
	if seen.busiest != a {
		t.Errorf("busiest = %s, want a to stay", seen.busiest)
	}
	for range 10 {
		seen.add([]table{b})
	}
	if seen.busiest != b {
		t.Errorf("busiest = %s, want b", seen.busiest)
	}
	for range 100 {
		seen.add(nil)
	}
	if seen.busiest != (table{}) || len(seen.weights) > 0 {
		t.Errorf("tally = %v, want it empty", seen)
	}
}
