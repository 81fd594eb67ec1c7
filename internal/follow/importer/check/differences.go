// SPDX-License-Identifier: Apache-2.0

package check

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Difference is something that MySQL offers no way to copy exactly. It is a blocker until the user accepts it.
type Difference struct {
	// Object is the unquoted parts of a name, such as a database, a table and a column.
	Object []string
	// Cause says what will differ and why, and Remedy how to avoid that. Neither names the object, so that equal
	// differences share one message.
	Cause, Remedy string
}

// Name returns the entry of spec.import.acceptDifferences that accepts only this object.
func (d Difference) Name() string { return strings.Join(d.Object, ".") }

// AcceptedBy reports whether a list has the object's name, or that of its table or database followed by ".*".
func (d Difference) AcceptedBy(list []string) bool {
	for parts := 1; parts < len(d.Object); parts++ {
		if slices.Contains(list, strings.Join(d.Object[:parts], ".")+".*") {
			return true
		}
	}
	return slices.Contains(list, d.Name())
}

// Differences returns those that follow from the source's time zones and XA transactions.
func Differences(s Source, c Cluster) []Difference {
	return slices.Concat(zoneDifferences(s, c), SessionZones(s.ZonedColumns), s.XA.Differences())
}

// Review returns a warning for the differences that the user has accepted, and a blocker for the others.
func (c Cluster) Review(differences ...Difference) (blockers, warnings []string) {
	type group struct {
		cause, remedy string
		accepted      bool
	}
	var order []group
	names := map[group][]string{}
	for _, d := range differences {
		g := group{d.Cause, d.Remedy, d.AcceptedBy(c.Accepted)}
		if names[g] == nil {
			order = append(order, g)
		}
		names[g] = append(names[g], strconv.Quote(d.Name()))
	}
	for _, g := range order {
		if list := abridge(names[g]); g.accepted {
			warnings = append(warnings, fmt.Sprintf("accepted for %s: %s", list, g.cause))
		} else {
			blockers = append(blockers, fmt.Sprintf("%s: %s; %s, or add each name to spec.import.acceptDifferences", list, g.cause, g.remedy))
		}
	}
	return blockers, warnings
}
