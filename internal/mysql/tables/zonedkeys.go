// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"regexp"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// collision changes no value: the load either fails or is exact.
const collision Cause = "rows that were written in another time zone than the default of the restored cluster may collide in this " +
	"unique key and fail the restore, because MySQL computes the key again; use the method Physical, or a stored column"

// zonedKeys names the unique keys over expressions that use a TIMESTAMP. Nothing shows the zone of their entries.
func (t Table) zonedKeys() (limits []Limit) {
	stamps, virtual := t.zonedNames()
	for _, element := range t.Definition.elements {
		if key, unique := strings.CutPrefix(element, "UNIQUE KEY "); unique {
			tokens := splitTokens(key, lexer.Mode{})
			if usesLocalTime(tokens[1:], virtual) || functionalPart.MatchString(key) && usesLocalTime(tokens[1:], stamps) {
				limits = append(limits, Limit{t.Name, unquote(tokens[0]), collision})
			}
		}
	}
	return limits
}

var functionalPart = regexp.MustCompile(`[(,]\(`)

// zonedNames returns the TIMESTAMP columns, and the virtual ones that use them.
func (t Table) zonedNames() (stamps, virtual []string) {
	for _, c := range t.columns {
		if c.kind == kindTimestamp {
			stamps = append(stamps, c.name)
		}
	}
	for _, c := range t.columns {
		if c.virtual && c.text != nil && usesLocalTime(c.text.expression, slices.Concat(stamps, virtual)) {
			virtual = append(virtual, c.name)
		}
	}
	return stamps, virtual
}

func usesLocalTime(tokens, names []string) bool {
	return slices.ContainsFunc(tokens, func(token string) bool { return token == "from_unixtime" || slices.Contains(names, token) })
}
