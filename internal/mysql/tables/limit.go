// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"fmt"
	"slices"
	"strings"
	"sync"
)

// Limit is a column that MySQL offers no way to copy exactly.
type Limit struct {
	Table Name
	// Column is not quoted.
	Column string
	Cause  Cause
}

// Cause says what differs in a copy, and which limit of MySQL is behind that.
type Cause string

// The causes of a Limit. Describe finds the first two, and the others are found in rows.
const (
	HiddenLabel Cause = "an ENUM or SET label that no row uses may differ, also in rows that use it later, because this MySQL " +
		"version shows such labels only in utf8mb3, with ? for other characters"
	HiddenDefault Cause = "the default may differ, because MySQL shows it only in utf8mb3 or with six digits, and refused to select it"
	UnknownJSON   Cause = "scalars in a very large JSON document keep their text but may change their type, because MySQL shows " +
		"the types only one at a time"
	DegradedJSON Cause = "some binary, YEAR or TIMESTAMP scalars in JSON keep their text but change their type, because no " +
		"statement of MySQL 8.0 or later can write them"
	InvalidText Cause = "bytes that are invalid in the column's character set become ?, because MySQL 8.0 and later refuse them"
	UnknownZone Cause = "stored generated values may differ, because MySQL computes them again, and they were written " +
		"by another version, or with a time zone or another setting that is not known"
)

// Limits collects limits without repeating any. It is safe for concurrent use.
type Limits struct {
	mu   sync.Mutex
	list []Limit
	seen map[Limit]bool
}

// Add does nothing on a nil collection.
func (l *Limits) Add(limits ...Limit) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.seen == nil {
		l.seen = map[Limit]bool{}
	}
	for _, limit := range limits {
		if !l.seen[limit] {
			l.list, l.seen[limit] = append(l.list, limit), true
		}
	}
}

// List returns the limits in the order in which they were found.
func (l *Limits) List() []Limit {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.list)
}

// Tables returns the quoted names of the tables that may differ in a copy.
func (l *Limits) Tables() (names []string) {
	for _, limit := range l.List() {
		if limit.Cause != collision {
			names = append(names, limit.Table.String())
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Warnings returns a message for each cause, with the first of its columns.
func (l *Limits) Warnings(shown int) (warnings []string) {
	columns := map[Cause][]string{}
	for _, limit := range l.List() {
		columns[limit.Cause] = append(columns[limit.Cause], limit.Table.Database+"."+limit.Table.Table+"."+limit.Column)
	}
	for cause, names := range columns {
		if len(names) > shown {
			names = append(names[:shown], fmt.Sprintf("and %d more in the log of the Job", len(names)-shown))
		}
		warnings = append(warnings, strings.Join(names, ", ")+": "+string(cause))
	}
	slices.Sort(warnings)
	return warnings
}

func (t Table) limit(c column, cause Cause) Limit { return Limit{t.Name, unquote(c.name), cause} }

// GeneratedLimits names the columns that a difference in Checksum.Generated may be in.
func (t Table) GeneratedLimits() (limits []Limit) {
	const computedAgain Cause = "generated values of the table differ, because MySQL computes them again, and its version " +
		"or the time zone changes the result"
	for _, c := range t.withQuotients().columns {
		if c.generated {
			limits = append(limits, t.limit(c, computedAgain))
		}
	}
	return limits
}
