// SPDX-License-Identifier: Apache-2.0

package schema

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

var now = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// table parses indexes such as "name=a,b". "!" marks a unique one, "-" a descending part, "+" a prefix, and "?" stands
// for an expression.
func table(definition string) (t Table) {
	for text := range strings.FieldsSeq(definition) {
		name, parts, _ := strings.Cut(text, "=")
		x := Index{Name: strings.TrimSuffix(name, "!"), Unique: strings.HasSuffix(name, "!")}
		for p := range strings.SplitSeq(parts, ",") {
			x.Parts = append(x.Parts, Part{Column: strings.Trim(p, "-+?"), Descending: strings.HasSuffix(p, "-"), Length: int64(strings.Count(p, "+"))})
		}
		t.Indexes = append(t.Indexes, x)
	}
	return t
}

func inspect(u *Usage, at time.Time, t Table) *signals.Schema {
	in := u.Inspect(at)
	in.AddTable(t)
	return in.Finish()
}

func TestRedundantIndexes(t *testing.T) {
	for definition, want := range map[string]string{
		"PRIMARY!=id x=a y=a,b": "", "PRIMARY!=id x=a y=a,id z=a,id,c": "x<z y<z", "PRIMARY!=a,b x=a": "",
		"x=a y=a,b": "", "x=a y=a": "y<x", "x=a y!=a": "x<y", "A!=a PRIMARY!=a": "A<PRIMARY",
		"x!=a y=a,b": "", "x!=a y!=a,b": "", "x=b y=a,b": "", "x=a,b- y=a,b,c": "", "x=a y=a+,b": "", "x=? y=?": "", "PRIMARY!=a": "",
	} {
		var got []string
		for _, x := range inspect(&Usage{}, now, table(definition)).Redundant {
			got = append(got, x.Name+"<"+x.CoveredBy)
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %v, want %q", definition, got, want)
		}
	}
}

func TestIndexIsUnusedOnlyAfterThirtyDays(t *testing.T) {
	const old = "old=a used=b unique!=c short=d long=d,id PRIMARY!=id"
	u, before := &Usage{}, table(old)
	inspect(u, now, before)
	before.Indexes[1].Needed = true
	if got := inspect(u, now.Add(unusedAfter-time.Hour), before).Unused; len(got) > 0 {
		t.Errorf("got %+v before thirty days", got)
	}
	// ALTER TABLE adds an index and resets the server's counters.
	if got := inspect(u, now.Add(unusedAfter), table(old+" new=f")).Unused; len(got) != 1 || got[0].Name != "old" {
		t.Errorf("got %+v, want only old", got)
	}
}

func TestAutoIncrementIsComparedWithItsType(t *testing.T) {
	for _, tc := range []struct {
		columnType string
		next       uint64
		percent    int64
	}{
		{"int", 1_280_000_000, 0},
		{"int", 1_500_000_000, 69},
		{"int unsigned", 1_500_000_000, 0},
		{"tinyint(1)", 127, 99},
		{"int(10) unsigned zerofill", 3_000_000_000, 69},
		{"bigint unsigned", 3 << 62, 75},
		{"double", 1 << 62, 0},
	} {
		in := (&Usage{}).Inspect(now)
		in.AddAutoIncrement(signals.AutoIncrement{Type: tc.columnType}, tc.next)
		if got := append(in.Finish().AutoIncrements, signals.AutoIncrement{})[0]; got.Percent != tc.percent {
			t.Errorf("%+v: got %+v", tc, got)
		}
	}
}

func TestUnusedTimeOutlastsARestartAndOmitsTheDowntime(t *testing.T) {
	before, after := &Usage{}, &Usage{}
	inspect(before, now, table("x=a"))
	inspect(before, now.Add(unusedAfter/2), table("x=a"))
	stored, err := json.Marshal(before)
	if err != nil || json.Unmarshal(stored, after) != nil {
		t.Fatal(err)
	}
	for want, at := range []time.Duration{2 * unusedAfter, 5 * unusedAfter / 2} {
		if got := inspect(after, now.Add(at), table("x=a")).Unused; len(got) != want {
			t.Errorf("after %s: got %+v, want %d", at, got, want)
		}
	}
}
