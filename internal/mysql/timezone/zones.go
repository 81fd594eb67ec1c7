// SPDX-License-Identifier: Apache-2.0

package timezone

import (
	_ "embed" // For the list of names.
	"fmt"
	"slices"
	"strings"
	"time"
	_ "time/tzdata" // Time zones must not depend on the files of an image.
)

// names lists the zones of time/tzdata, which cannot enumerate them. Update it with `go test -update`.
//
//go:embed names.txt
var names string

// Known reports whether the tables have a zone. As in MySQL, case is ignored.
func Known(name string) bool {
	return slices.ContainsFunc(strings.Fields(names), func(known string) bool { return strings.EqualFold(known, name) })
}

// localTime is a row of mysql.time_zone_transition_type.
type localTime struct {
	offset       int
	dst          bool
	abbreviation string
}

// transition is a row of mysql.time_zone_transition.
type transition struct {
	at   int64
	kind int // index into zone.kinds
}

// zone is one set of rules. MySQL uses the first kind for the time before the first transition.
type zone struct {
	names       []string
	kinds       []localTime
	transitions []transition
}

// The tables cover the range of TIMESTAMP, like those that mysql_tzinfo_to_sql generates. MySQL does not convert
// earlier times.
const (
	firstSecond = -24 * 60 * 60
	lastSecond  = 1<<31 - 1
)

// zones returns all zones. Names with equal rules share one.
func zones() ([]*zone, error) {
	var all []*zone
	byRules := map[string]*zone{}
	for name := range strings.FieldsSeq(names) {
		location, err := time.LoadLocation(name)
		if err != nil {
			return nil, fmt.Errorf("load time zone: %w", err)
		}
		z := rules(location)
		key := fmt.Sprint(z.kinds, z.transitions)
		if byRules[key] == nil {
			byRules[key], all = z, append(all, z)
		}
		byRules[key].names = append(byRules[key].names, name)
	}
	return all, nil
}

func rules(location *time.Location) *zone {
	z := &zone{}
	for at := time.Unix(firstSecond, 0).In(location); !at.IsZero() && at.Unix() <= lastSecond; {
		abbreviation, offset := at.Zone()
		current := localTime{offset: offset, dst: at.IsDST(), abbreviation: abbreviation}
		kind := slices.Index(z.kinds, current)
		if kind < 0 {
			kind, z.kinds = len(z.kinds), append(z.kinds, current)
		}
		if n := len(z.transitions); n == 0 || z.transitions[n-1].kind != kind {
			z.transitions = append(z.transitions, transition{at: at.Unix(), kind: kind})
		}
		_, end := at.ZoneBounds()
		if !end.IsZero() && !end.After(at) {
			// For a zone with a recurring rule, ZoneBounds ends a leap year one day early.
			end = at.Add(24 * time.Hour)
		}
		at = end
	}
	return z
}
