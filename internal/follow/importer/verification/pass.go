// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// ErrOutdated ends a Pass whose results no longer count.
var ErrOutdated = errors.New("the comparison has been restarted")

// Pass compares the tables that are not verified, and then the catalog.
type Pass struct {
	r          *Results
	generation int
}

// Begin precedes the listing of the source's tables.
func (r *Results) Begin() (p Pass) {
	r.locked(func() {
		p = Pass{r, r.generation}
		clear(r.altered)
	})
	return p
}

// update verifies nothing while changes are omitted.
func (p Pass) update(change func(*Results)) error {
	p.r.mu.Lock()
	defer p.r.mu.Unlock()
	if p.generation == p.r.generation && len(p.r.omitted) == 0 {
		if change(p.r); p.generation == p.r.generation {
			return nil
		}
	}
	return ErrOutdated
}

// Plan takes the source's tables in the order of their quoted names, and returns those to compare.
func (p Pass) Plan(all []tables.Name) (left []tables.Name, _ error) {
	err := p.update(func(r *Results) {
		r.relist(all)
		r.state.Tables, r.state.Compared = 0, 0
		for _, table := range all {
			if r.state.Tables++; table.String() <= r.state.LastTable {
				r.state.Compared++
			}
			if !isVerified(&r.state, table.String()) {
				left = append(left, table)
			}
		}
	})
	return left, err
}

// relist voids the tables that are new, and forgets those that are gone.
func (r *Results) relist(all []tables.Name) {
	listed, exists := map[tables.Name]bool{}, maps.Clone(r.altered)
	for _, table := range all {
		listed[table], exists[table.String()] = true, true
		if r.known != nil && !r.known[table] && table.String() <= r.state.LastTable {
			r.void(table)
		}
	}
	r.known = listed
	r.state.Pending = slices.DeleteFunc(r.state.Pending, func(name string) bool { return !exists[name] })
	r.state.Mismatches = slices.DeleteFunc(r.state.Mismatches, func(m mysqlv1.ImportMismatch) bool {
		return isTable(m) && (!exists[m.Table] || m.Table > r.state.LastTable)
	})
}

// isTable is false for an object of the catalog, whose name begins with its kind.
func isTable(m mysqlv1.ImportMismatch) bool { return strings.HasPrefix(m.Table, "`") }

// Start precedes the snapshot of a table. It returns false if a difference could not be recorded.
func (p Pass) Start(table tables.Name) (ok bool) {
	p.r.locked(func() {
		delete(p.r.altered, table.String())
		mismatches := p.r.state.Mismatches
		ok = len(mismatches) < maxMismatches || slices.ContainsFunc(mismatches, about(table.String()))
	})
	return ok
}

// Remaining returns what SetRemaining has stored, unless the table has been altered since.
func (p Pass) Remaining(table tables.Name) (left tables.Ranges) {
	p.r.locked(func() { left = p.r.remaining[table] })
	return left
}

// SetRemaining follows Start, and takes the ranges at which the table's next comparison continues, or none.
func (p Pass) SetRemaining(table tables.Name, left tables.Ranges) error {
	return p.update(func(r *Results) {
		if delete(r.remaining, table); len(left.Conditions) > 0 && !r.altered[table.String()] {
			r.remaining[table] = left
		}
	})
}

// Record takes what differs in a table, or "".
func (p Pass) Record(table tables.Name, difference string) error {
	return p.update(func(r *Results) {
		name := table.String()
		if difference == "" {
			r.state.Mismatches = slices.DeleteFunc(r.state.Mismatches, about(name))
		} else {
			r.expectRepair(name, difference)
		}
		if !r.altered[name] {
			r.state.Pending = without(r.state.Pending, name)
		}
		if name > r.state.LastTable {
			r.state.LastTable = name
			r.state.Compared++
		}
	})
}

// GiveUp follows Record, and takes what differs and why that cannot be repaired.
func (p Pass) GiveUp(table tables.Name, message string) error {
	return p.update(func(r *Results) {
		if at := slices.IndexFunc(r.state.Mismatches, about(table.String())); at >= 0 {
			r.state.Mismatches[at] = entry(table.String(), message)
		}
	})
}

// StartCatalog precedes the reading of the catalogs. It returns false unless all tables are verified.
func (p Pass) StartCatalog() (ok bool) {
	p.r.locked(func() {
		s := &p.r.state
		ok = s.Compared == s.Tables && len(s.Pending) == 0 && !slices.ContainsFunc(s.Mismatches, isTable)
		p.r.anyAltered = false
	})
	return ok
}

// Finish takes the tables that the source's catalog has, those of them that the cluster lacks, and what else differs.
func (p Pass) Finish(all, missing []tables.Name, differences map[string]string, now time.Time) error {
	return p.update(func(r *Results) {
		for _, table := range all {
			if !r.known[table] || slices.Contains(missing, table) {
				r.void(table)
			}
		}
		r.state.Mismatches = nil
		names := slices.Sorted(maps.Keys(differences))
		for _, name := range names[:min(len(names), maxMismatches/2)] { // tables need room too
			r.state.Mismatches = append(r.state.Mismatches, entry(name, differences[name]))
		}
		if !r.anyAltered && len(r.state.Pending)+len(differences) == 0 && p.generation == r.generation {
			r.state.CompletionTime = new(metav1.NewTime(now))
		}
	})
}
