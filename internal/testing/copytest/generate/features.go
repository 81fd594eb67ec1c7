// SPDX-License-Identifier: Apache-2.0

package generate

import (
	"fmt"
	"slices"
	"strings"
)

// Feature is a kind of input. Without any, a schema has tables of ordinary columns with a primary key, and later DML.
type Feature string

// The features. docs/development/copy-tests.md describes them.
const (
	Admin       Feature = "admin"
	Charsets    Feature = "charsets"
	DDL         Feature = "ddl"
	Emoji       Feature = "emoji"
	Expressions Feature = "expressions"
	Floats      Feature = "floats"
	ForeignKeys Feature = "foreign-keys"
	Generated   Feature = "generated"
	Invalid     Feature = "invalid"
	Invisible   Feature = "invisible"
	JSONTypes   Feature = "json-types"
	Keyless     Feature = "keyless"
	LocalDates  Feature = "local-dates"
	Modes       Feature = "modes"
	Names       Feature = "names"
	OldDDL      Feature = "old-ddl"
	Programs    Feature = "programs"
	Renumber    Feature = "renumber"
	XA          Feature = "xa"
	Zones       Feature = "zones"
)

// Features is a selection.
type Features []Feature

var all = Features{
	Admin, Charsets, DDL, Emoji, Expressions, Floats, ForeignKeys, Generated, Invalid, Invisible, JSONTypes, Keyless,
	LocalDates, Modes, Names, OldDDL, Programs, Renumber, XA, Zones,
}

// ParseFeatures reads a list such as "emoji,ddl", "all,-xa" or "none".
func ParseFeatures(list string) (selected Features, _ error) {
	for word := range strings.SplitSeq(list, ",") {
		switch name, removed := strings.CutPrefix(word, "-"); {
		case word == "none":
		case word == "all":
			selected = slices.Clone(all)
		case !all.Has(Feature(name)):
			return nil, fmt.Errorf("the feature %q is unknown; use all, none or some of %v", name, all)
		case removed:
			selected = slices.DeleteFunc(selected, func(f Feature) bool { return f == Feature(name) })
		default:
			selected = append(selected, Feature(name))
		}
	}
	return selected, nil
}

// Has reports whether a feature is selected.
func (f Features) Has(one Feature) bool { return slices.Contains(f, one) }
