// SPDX-License-Identifier: Apache-2.0

package content

import (
	"regexp"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// withoutAlias gives utf8mb3 the name that all versions know.
func withoutAlias(text string) string { return strings.ReplaceAll(text, "utf8mb3", "utf8") }

// normal joins the tokens of a statement with single spaces. Names lose their quotes, which the feed may have added.
func normal(statement string, mode lexer.Mode) string {
	var b strings.Builder
	l := lexer.New(statement, mode)
	for t := l.NextSQL(); t.Kind != lexer.End; t = l.NextSQL() {
		if t.Kind != lexer.String {
			t.Text = withoutAlias(t.Unquoted())
		}
		b.WriteString(t.Text + " ")
	}
	return strings.TrimRight(b.String(), "; ") // a trigger keeps the semicolon of a multi-statement query
}

// insignificant matches what may differ between two definitions of equal tables. Its groups are kept.
var insignificant = regexp.MustCompile(`(` + quotedText + `|` + quotedName + `|int\(\d+\) unsigned zerofill|tinyint\(1\)|collate \w+)|` +
	`(int|year)\(\d+\)| (?:CHARACTER SET |COLLATE[ =]|DEFAULT CHARSET=|AUTO_INCREMENT=)\w+`)

var literal = regexp.MustCompile(`(` + quotedName + `)|x?` + quotedText + `|\b0x\w+`)

// normalTable returns the lines of a definition. Indexes and constraints are sorted, because their order depends on how
// they were added. A column whose labels or default a server hides has none.
func normalTable(statement string, hidden []tables.Limit) []string {
	var ordered, unordered []string
	for line := range strings.SplitSeq(insignificant.ReplaceAllString(statement, "$1$2"), "\n") {
		if slices.ContainsFunc(hidden, func(l tables.Limit) bool { return strings.HasPrefix(line, "  "+identifier.Quote(l.Column)+" ") }) {
			line = literal.ReplaceAllString(line, "${1}''")
		}
		text := normal(strings.TrimSuffix(line, ","), lexer.Mode{})
		if strings.HasPrefix(line, "  ") && !strings.HasPrefix(line, "  `") {
			unordered = append(unordered, text)
		} else {
			ordered = append(ordered, text)
		}
	}
	slices.Sort(unordered)
	return append(ordered, unordered...)
}
