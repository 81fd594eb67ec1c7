// SPDX-License-Identifier: Apache-2.0

package role

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
)

type fakeAsker map[string]Answer

func (f fakeAsker) Ask(_ context.Context, instance string) (Answer, error) {
	a, ok := f[instance]
	if !ok {
		return Answer{}, errors.New("no answer")
	}
	return a, nil
}

// A source that cannot be compared with leaves everything unknown: an instance that took it for one that has nothing would
// offer all its data to be cut.
func TestComparisonWithASource(t *testing.T) {
	const uuid = "00000000-0000-0000-0000-000000000001"
	mine, theirs := gtid.MustParse(uuid+":1-8"), gtid.MustParse(uuid+":1-7")
	good := Answer{ClusterUID: "u", Primary: true, Known: true, Held: theirs}
	for name, c := range map[string]struct {
		change func(*Answer)
		known  bool
		errant string
	}{
		"it lacks a transaction":      {func(*Answer) {}, true, uuid + ":8"},
		"it has more":                 {func(a *Answer) { a.Held = gtid.MustParse(uuid + ":1-9") }, true, ""},
		"it cannot tell its set":      {func(a *Answer) { a.Known, a.Held = false, gtid.Set{} }, false, ""},
		"it is not primary yet":       {func(a *Answer) { a.Primary = false }, false, ""},
		"it belongs to another owner": {func(a *Answer) { a.ClusterUID = "v" }, false, ""},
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
		t.Fatal("nobody answered, and there is no error")
	}
	if errant, known := found.Errant(); !known || errant.IsEmpty() {
		t.Error("a source that does not answer any more made it forget what was known")
	}
	good.Locked = []string{"keelson_repl_1"}
	if err := found.Update(t.Context(), fakeAsker{"db-0": good}, "u", mine); err != nil || !found.refuses("keelson_repl_1") || found.refuses("keelson_repl_2") {
		t.Errorf("who is locked out is not told from who may come: %v", err)
	}
}

// Somebody ran FLUSH on a replica. While it is not known that it was no more than that, nobody may give up the replica for it, and it may
// not follow.
func TestWhatChangedNoDataCountsForNothing(t *testing.T) {
	const uuid = "00000000-0000-0000-0000-000000000001"
	source := fakeAsker{"db-0": {ClusterUID: "u", Primary: true, Known: true, Held: gtid.MustParse(uuid + ":1-7")}}
	for name, c := range map[string]struct{ are, found, known, errant bool }{
		"not found out yet":   {found: false},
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

// A source sends in the order of its binlog. A replica that is merely slow must not be cloned for it, over and over.
func TestWhoWasPassedOverIsToldFromWhoIsSlow(t *testing.T) {
	const uuid = "00000000-0000-0000-0000-000000000001"
	all := []string{":1-4", ":1-5", ":1-6"} // what the source has at each look
	for name, c := range map[string]struct {
		held   []string // what is here then; 3 never comes
		missed string
	}{
		"later ones have come":      {[]string{":1-2:4", ":1-2:4-5", ":1-2:4-6"}, uuid + ":3"},
		"it comes after all":        {[]string{":1-2:4", ":1-2:4-5", ":1-6"}, ""},
		"it receives what is older": {[]string{":1", ":1-2", ":1-2"}, ""},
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

// A job ran FLUSH on a replica that had hours to receive. The source was told of that GTID, and it passed for something later that had come.
func TestAFlushHereIsNothingThatCame(t *testing.T) {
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
		t.Errorf("it takes %s for missed", made.Missed())
	}
}
