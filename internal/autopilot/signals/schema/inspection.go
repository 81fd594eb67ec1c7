// SPDX-License-Identifier: Apache-2.0

package schema

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

const (
	// unusedAfter is how long an index must have been unused.
	unusedAfter = 30 * 24 * time.Hour
	// fullPercent is the share of an AUTO_INCREMENT column's range above which it is reported.
	fullPercent = 60
	// maxFindings bounds the lists in a report. The list of unused indexes is longer, because only those that all
	// instances report count.
	maxFindings = 10
	maxUnused   = 200
)

// Usage remembers how long each index has been unused. The server's counters alone would not do: they are zero for an
// index that was created a minute ago, and after any ALTER TABLE. The zero value is ready to use.
//
// Its JSON form is stored on the volume. Time counts only between two inspections of one mysqld process.
type Usage struct {
	// Unused has the seconds for each index.
	Unused map[string]int64 `json:"unused"`

	inspected time.Time
}

// Inspection collects the findings of one pass over all tables.
type Inspection struct {
	usage  *Usage
	now    time.Time
	unused map[string]int64
	found  signals.Schema
}

// Inspect starts an inspection.
func (u *Usage) Inspect(now time.Time) *Inspection {
	return &Inspection{usage: u, now: now, unused: map[string]int64{}}
}

// AddTable checks the indexes of a table.
func (in *Inspection) AddTable(t Table) {
	// Advice to drop an index must not also name the index that replaces it.
	keep := map[string]bool{}
	for _, x := range t.Indexes {
		by := t.coveredBy(x)
		if by == "" {
			continue
		}
		keep[x.Name], keep[by] = true, true
		if len(in.found.Redundant) < maxFindings {
			in.found.Redundant = append(in.found.Redundant, signals.Index{Schema: t.Schema, Table: t.Name, Name: x.Name, CoveredBy: by})
		}
	}
	for _, x := range t.Indexes {
		if !x.Needed && !x.Unique && !keep[x.Name] {
			in.addUnused(signals.Index{Schema: t.Schema, Table: t.Name, Name: x.Name})
		}
	}
}

func (in *Inspection) addUnused(x signals.Index) {
	key := x.Schema + "\x00" + x.Table + "\x00" + x.Name
	seconds, known := in.usage.Unused[key]
	if known && !in.usage.inspected.IsZero() {
		seconds += int64(in.now.Sub(in.usage.inspected).Seconds())
	}
	in.unused[key] = seconds
	if time.Duration(seconds)*time.Second >= unusedAfter && len(in.found.Unused) < maxUnused {
		in.found.Unused = append(in.found.Unused, x)
	}
}

// AddAutoIncrement checks a column, whose Type is that of information_schema.COLUMNS, against its next value.
func (in *Inspection) AddAutoIncrement(column signals.AutoIncrement, next uint64) {
	base, _, _ := strings.Cut(strings.ReplaceAll(column.Type, "(", " "), " ")
	bits, known := map[string]float64{"tinyint": 7, "smallint": 15, "mediumint": 23, "int": 31, "bigint": 63}[base]
	if strings.Contains(column.Type, "unsigned") {
		base, bits = base+" unsigned", bits+1
	}
	if percent := 100 * float64(next) / math.Exp2(bits); known && percent > fullPercent {
		column.Type, column.Percent = base, min(int64(percent), 100)
		in.found.AutoIncrements = append(in.found.AutoIncrements, column)
	}
}

// Finish returns the findings, and updates the Usage.
func (in *Inspection) Finish() *signals.Schema {
	in.usage.Unused, in.usage.inspected = in.unused, in.now
	found := in.found
	found.KnowsKeys = true
	slices.SortStableFunc(found.AutoIncrements, func(a, b signals.AutoIncrement) int { return cmp.Compare(b.Percent, a.Percent) })
	found.AutoIncrements = found.AutoIncrements[:min(len(found.AutoIncrements), maxFindings)]
	return &found
}
