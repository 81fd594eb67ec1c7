// SPDX-License-Identifier: Apache-2.0

package role

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

type fakeAsker map[string]Answer

func (f fakeAsker) Ask(_ context.Context, instance string) (Answer, error) {
	a, ok := f[instance]
	if !ok {
		return Answer{}, errors.New("no answer")
	}
	return a, nil
}

// If a comparison is impossible, the result must be unknown. Treating the source as empty would make all local data
// errant.
func TestComparisonIsUnknownWithoutUsableSource(t *testing.T) {
	const uuid = "00000000-0000-0000-0000-000000000001"
	mine, theirs := gtid.MustParse(uuid+":1-8"), gtid.MustParse(uuid+":1-7")
	good := Answer{ClusterUID: "u", Primary: true, Known: true, Held: theirs}
	for name, c := range map[string]struct {
		change func(*Answer)
		known  bool
		errant string
	}{
		"it lacks a transaction":        {func(*Answer) {}, true, uuid + ":8"},
		"it has more":                   {func(a *Answer) { a.Held = gtid.MustParse(uuid + ":1-9") }, true, ""},
		"it cannot report its set":      {func(a *Answer) { a.Known, a.Held = false, gtid.Set{} }, false, ""},
		"it is not primary yet":         {func(a *Answer) { a.Primary = false }, false, ""},
		"it belongs to another cluster": {func(a *Answer) { a.ClusterUID = "v" }, false, ""},
	} {
		t.Run(name, func(t *testing.T) {
			a := good
			c.change(&a)
			found := Comparison{Source: "db-0"}
			err := found.Update(t.Context(), fakeAsker{"db-0": a}, "u", mine)
			errant, known := found.Errant()
			if known != c.known || (err == nil) != c.known || errant.String() != c.errant {
				t.Errorf("known %v, errant %q, error %v", known, errant, err)
			}
		})
	}
	found := Comparison{Source: "db-0"}
	if err := found.Update(t.Context(), fakeAsker{"db-0": good}, "u", mine); err != nil {
		t.Fatal(err)
	}
	if err := found.Update(t.Context(), fakeAsker{}, "u", mine); err == nil {
		t.Fatal("Update() succeeded without a reply")
	}
	if errant, known := found.Errant(); !known || errant.IsEmpty() {
		t.Error("a failed update discarded the previous result")
	}
	good.Locked = []string{"keelson_repl_1"}
	if err := found.Update(t.Context(), fakeAsker{"db-0": good}, "u", mine); err != nil || !found.refuses("keelson_repl_1") || found.refuses("keelson_repl_2") {
		t.Errorf("refuses() does not match the locked accounts: %v", err)
	}
}

// Until a FLUSH on a replica is known to be a no-op, the replica must be neither re-cloned nor connected to the source.
func TestComparisonIgnoresNoOpTransactions(t *testing.T) {
	const uuid = "00000000-0000-0000-0000-000000000001"
	source := fakeAsker{"db-0": {ClusterUID: "u", Primary: true, Known: true, Held: gtid.MustParse(uuid + ":1-7")}}
	for name, c := range map[string]struct{ are, found, known, errant bool }{
		"not determined yet":  {found: false},
		"it changed no data":  {found: true, are: true, known: true},
		"it has changed data": {found: true, known: true, errant: true},
	} {
		t.Run(name, func(t *testing.T) {
			made := Comparison{Source: "db-0", AreNoOps: func(context.Context, gtid.Set) (noOps, known bool) { return c.are, c.found }}
			err := made.Update(t.Context(), source, "u", gtid.MustParse(uuid+":1-8"))
			errant, known := made.Errant()
			if known != c.known || (err == nil) != c.known || errant.IsEmpty() == c.errant || made.due(time.Now()) == c.known {
				t.Errorf("known %v, errant %q, error %v, due again %v", known, errant, err, made.due(time.Now()))
			}
		})
	}
}

// A source sends in binlog order. A replica that is merely slow must not be re-cloned.
func TestComparisonDistinguishesGapFromLag(t *testing.T) {
	const uuid = "00000000-0000-0000-0000-000000000001"
	all := []string{":1-4", ":1-5", ":1-6"} // the source's set at each update
	for name, c := range map[string]struct {
		held   []string // the local set at each update
		missed string
	}{
		"later transactions arrive": {[]string{":1-2:4", ":1-2:4-5", ":1-2:4-6"}, uuid + ":3"},
		"the gap is filled":         {[]string{":1-2:4", ":1-2:4-5", ":1-6"}, ""},
		"the replica lags":          {[]string{":1", ":1-2", ":1-2"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			made := Comparison{Source: "db-0"}
			for i, held := range c.held {
				theirs := gtid.MustParse(uuid + all[i])
				source := fakeAsker{"db-0": {ClusterUID: "u", Primary: true, Known: true, Held: theirs, Executed: theirs}}
				if err := made.Update(t.Context(), source, "u", gtid.MustParse(uuid+held)); err != nil {
					t.Fatal(err)
				}
			}
			if got := made.Missed().String(); got != c.missed {
				t.Errorf("missed %q, want %q", got, c.missed)
			}
		})
	}
}

// A FLUSH on a lagging replica is reported to the source, which then has that GTID too. It must not count as a later
// transaction that has arrived.
func TestComparisonDoesNotMistakeLocalFlushForGap(t *testing.T) {
	const ours, theirs = "00000000-0000-0000-0000-000000000001", "99999999-0000-0000-0000-000000000001"
	made := Comparison{Source: "db-0", AreNoOps: func(context.Context, gtid.Set) (noOps, known bool) { return true, true }}
	for _, has := range []string{theirs + ":1-9", theirs + ":1-9," + ours + ":1"} {
		set := gtid.MustParse(has)
		source := fakeAsker{"db-0": {ClusterUID: "u", Incarnation: "999999990000000000000000", Primary: true, Known: true, Held: set, Executed: set}}
		if err := made.Update(t.Context(), source, "u", gtid.MustParse(theirs+":1-2,"+ours+":1")); err != nil {
			t.Fatal(err)
		}
	}
	if !made.Missed().IsEmpty() {
		t.Errorf("Missed() = %s, want none", made.Missed())
	}
}
