// SPDX-License-Identifier: Apache-2.0

package compare

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
)

// Key names one aspect of an object, or of a column. Object is empty for the database itself.
type Key struct{ Object, Column, Aspect string }

// The aspects that hold rows.
const (
	// Values were written by a client.
	Values = "values"
	// Computed values come from an expression, a view or AUTO_INCREMENT.
	Computed = "computed values"
)

// Contents has sorted lines for every aspect of a database.
type Contents map[Key][]string

// Objects counts the tables, views and stored programs.
func (c Contents) Objects() int {
	names := map[string]bool{}
	for key := range c {
		names[key.Object] = true
	}
	delete(names, "")
	return len(names)
}

// Difference is the first line of an aspect that differs.
type Difference struct {
	Key
	Source, Copy string
}

func (d Difference) String() string {
	return fmt.Sprintf("object %q, column %q, %s:\n  source: %.400q\n  copy:   %.400q", d.Object, d.Column, d.Aspect, d.Source, d.Copy)
}

// Differences compares a source with its copy.
func Differences(source, copied Contents) (found []Difference) {
	both := maps.Clone(source)
	maps.Copy(both, copied)
	for key := range both {
		a, b := source[key], copied[key]
		for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
			a, b = a[1:], b[1:]
		}
		if len(a)+len(b) > 0 {
			found = append(found, Difference{key, first(a), first(b)})
		}
	}
	slices.SortFunc(found, func(a, b Difference) int {
		return cmp.Or(cmp.Compare(a.Object, b.Object), cmp.Compare(a.Column, b.Column), cmp.Compare(a.Aspect, b.Aspect))
	})
	return found
}

func first(lines []string) string {
	if len(lines) == 0 {
		return "(nothing)"
	}
	return lines[0]
}
