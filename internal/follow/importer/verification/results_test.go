// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"errors"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

func table(name string) tables.Name { return tables.Name{Database: "d", Table: name} }

func list(names string) (all []tables.Name) {
	for name := range strings.FieldsSeq(names) {
		all = append(all, table(name))
	}
	return all
}

// runPass finds every table equal, and returns those that it has compared. during runs in each comparison.
func runPass(t *testing.T, r *Results, names string, during func()) string {
	t.Helper()
	p := r.Begin()
	left, err := p.Plan(list(names))
	compared := make([]string, 0, len(left))
	for _, name := range left {
		p.Start(name)
		during()
		err, compared = errors.Join(err, p.Record(name, "")), append(compared, name.Table)
	}
	if p.StartCatalog() {
		err = errors.Join(err, p.Finish(list(names), nil, nil, time.Now()))
	}
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(compared, " ")
}

func verified(t *testing.T, names string) *Results {
	t.Helper()
	r := New(nil)
	r.NotedUpTo(binlog.Position{File: "binlog.1", Offset: 4})
	if runPass(t, r, names, func() {}); r.State().CompletionTime == nil {
		t.Fatalf("equal tables give %+v", r.State())
	}
	return r
}

func TestStatementsVoidTheirTables(t *testing.T) {
	for _, c := range []struct{ statements, tables, want string }{
		{"ALTER TABLE:b", "b c", "b"},
		{"CREATE INDEX:c", "b c", "c"},
		{"UPDATE statement:c", "b c", "c"},
		{"RENAME TABLE:b,RENAME TABLE:a", "a c", "a"},
		{"DROP TABLE:b,CREATE TABLE:b", "b c", "b"},
		{"DROP DATABASE:,CREATE TABLE:b", "b", "b"},
		{"CREATE TABLE:a,DROP TABLE:a", "b c", ""},
		{"CREATE TRIGGER:b,CREATE TABLE:b,TRUNCATE TABLE:c", "b c", ""},
		{"ALTER TABLE:\xe9", "b c", "b c"},
	} {
		r := verified(t, "b c")
		for statement := range strings.SplitSeq(c.statements, ",") {
			kind, name, _ := strings.Cut(statement, ":")
			r.Note(kind, table(name))
		}
		if r.State().CompletionTime != nil {
			t.Errorf("the verification is complete after %q", c.statements)
		}
		for _, results := range []*Results{New(r.State()), r} {
			if got := runPass(t, results, c.tables, func() {}); got != c.want || results.State().CompletionTime == nil {
				t.Errorf("after %q, the pass compares %q and gives %+v, want %q", c.statements, got, results.State(), c.want)
			}
		}
	}
}

func TestDDLDuringAComparisonVoidsIt(t *testing.T) {
	r := New(nil)
	runPass(t, r, "b", func() { r.Note("ALTER TABLE", table("b")) })
	if got := r.State(); got.CompletionTime != nil || runPass(t, r, "b", func() {}) != "b" {
		t.Errorf("the table counts as verified in %+v", got)
	}
}

func TestTooManyAlteredTablesVoidAll(t *testing.T) {
	r := verified(t, "b c")
	for i := range maxPending + 1 {
		r.Note("CREATE TABLE", table(strconv.Itoa(i)))
	}
	if got := r.State(); len(got.Pending) > maxPending || runPass(t, r, "b c", func() {}) != "b c" {
		t.Errorf("the state is %+v", got)
	}
}

func TestVerificationOfAnEarlierReleaseIsRepeated(t *testing.T) {
	stored := verified(t, "b").State()
	if stored.Position = ""; runPass(t, New(stored), "b", func() {}) != "b" {
		t.Error("the table is not compared again")
	}
}

func TestNothingIsOmittedBeforeTheStatusSaysSo(t *testing.T) {
	r, id := verified(t, "child other parent"), binlog.GTID{Number: 1}
	old := r.State()
	old.CompletionTime = nil
	r.Stalled(list("parent"), list("child"), "error 1032")
	if r.Stored(old); r.OmitsRows(table("parent")) || r.OmitsStatement(id, list("child")) {
		t.Error("changes to a table are omitted while it is stored as verified")
	}
	stored := r.State()
	if r.Stored(stored); !r.OmitsRows(table("child")) || r.OmitsRows(table("other")) || !r.OmitsStatement(id, list("parent renamed")) {
		t.Errorf("the omitted tables are %v", r.omitted)
	}
	if _, err := r.Begin().Plan(list("child")); !errors.Is(err, ErrOutdated) {
		t.Errorf("a pass begins during the omission: %v", err)
	}
	if got := runPass(t, New(stored), "child other parent", func() {}); got != "child parent" {
		t.Errorf("after a restart, the pass compares %q", got)
	}
	r.Replaced(r.Omitted())
	if got := runPass(t, r, "child other renamed", func() {}); got != "child renamed" || r.State().CompletionTime == nil {
		t.Errorf("after the repair, the pass compares %q and gives %+v", got, r.State())
	}
	r.StalledAtDecision(id)
	if r.Stored(old); r.OmitsStatement(id, nil) {
		t.Error("an XA statement is omitted while tables are stored as verified")
	}
	if r.Stored(r.State()); !r.OmitsStatement(id, nil) || r.OmitsStatement(binlog.GTID{Number: 2}, nil) {
		t.Error("the XA statement is not the one that is omitted")
	}
}

func TestStatementsWithoutAnEffectVoidNothing(t *testing.T) {
	r := verified(t, "b")
	for kind, name := range map[string]string{"DROP TABLE": "absent", "CREATE TABLE": "b", "CREATE DATABASE": ""} {
		if r.Note(kind, table(name)); r.State().CompletionTime == nil {
			t.Fatalf("%s has voided the verification", kind)
		}
	}
}
