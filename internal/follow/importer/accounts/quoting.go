// SPDX-License-Identifier: Apache-2.0

package accounts

import (
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

// WithQuotedGrants corrects the lines of SHOW GRANTS in which an older server neither quotes columns nor escapes the
// account. It takes the columns on which the account has privileges, because a name may have a comma or a parenthesis.
func (a Account) WithQuotedGrants(columns []string) Account {
	lines := make([]string, len(a.Grants))
	for i, line := range a.Grants {
		if strings.ContainsAny(a.User+a.Host, `'\`) {
			line = strings.Replace(line, " TO '"+a.User+"'@'"+a.Host+"'", " TO "+a.String(), 1)
		}
		lines[i] = quoteColumns(line, columns)
	}
	a.Grants = lines
	return a
}

// quoteColumns returns the line as it is if that has anything but the bare columns in its lists.
func quoteColumns(line string, columns []string) string {
	var out strings.Builder
	for rest := line; ; {
		privileges, list, found := strings.Cut(rest, " (")
		if !found || strings.Contains(privileges, "`") {
			return out.String() + rest
		}
		var quoted []string
		for more := true; more; {
			name := firstColumn(list, columns)
			if name == "" {
				return line
			}
			quoted = append(quoted, identifier.Quote(name))
			list, more = strings.CutPrefix(list[len(name):], ", ")
		}
		out.WriteString(privileges + " (" + strings.Join(quoted, ", "))
		rest = list
	}
}

func firstColumn(list string, columns []string) (longest string) {
	for _, name := range columns {
		rest, found := strings.CutPrefix(list, name)
		if found && len(name) > len(longest) && (strings.HasPrefix(rest, ", ") || strings.HasPrefix(rest, ")")) {
			longest = name
		}
	}
	return longest
}
