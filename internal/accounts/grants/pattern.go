// SPDX-License-Identifier: Apache-2.0

package grants

import (
	"errors"
	"fmt"
	"strings"
)

// maxStoredName is the number of characters of a database name or pattern that the grant tables hold.
const maxStoredName = 64

// Pattern selects databases by name. Only % is a wildcard. An underscore may be escaped, as it must be in MySQL.
type Pattern string

func (p Pattern) text() string { return strings.ReplaceAll(string(p), `\_`, `_`) }

// stored returns the pattern as the grant tables hold it.
func (p Pattern) stored() string { return strings.ReplaceAll(p.text(), `_`, `\_`) }

// matches reports whether p selects a name. If name is itself a pattern, it reports whether p selects all of its names.
func (p Pattern) matches(name string) bool {
	parts := strings.Split(p.text(), "%")
	rest, ok := strings.CutPrefix(name, parts[0])
	if len(parts) == 1 || !ok {
		return ok && rest == ""
	}
	for _, part := range parts[1 : len(parts)-1] {
		if _, rest, ok = strings.Cut(rest, part); !ok {
			return false
		}
	}
	return strings.HasSuffix(rest, parts[len(parts)-1])
}

func (p Pattern) check() error {
	switch {
	case !strings.Contains(p.text(), "%"):
		return errors.New("the pattern has no wildcard; use % for any text, or name one database in the field database")
	case !isPlain(p.text(), "%_-$"):
		return errors.New("a pattern can contain only ASCII letters, digits, _, -, $ and the wildcard %")
	case len(p.stored()) > maxStoredName:
		return fmt.Errorf("a pattern has at most %d characters, where each _ counts twice", maxStoredName)
	}
	for _, schema := range systemSchemas() {
		if Pattern(strings.ToLower(string(p))).matches(schema) {
			return fmt.Errorf("the pattern matches the system schema %s; use a longer prefix, "+
				"or grant SELECT without database and databasePattern to read all databases", schema)
		}
	}
	return nil
}

// isPlain reports whether text has only ASCII letters, digits and these other characters.
func isPlain(text, others string) bool {
	return strings.Trim(text, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"+others) == ""
}
