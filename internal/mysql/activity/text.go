// SPDX-License-Identifier: Apache-2.0

package activity

import (
	"regexp"
	"strings"
)

var (
	quotedName = regexp.MustCompile("`[^`]*`")
	clause     = regexp.MustCompile(`(?i)[()]|\b(SELECT|FROM|SET|WHERE)\b`)
	aggregate  = regexp.MustCompile(`(?i)\b(COUNT|SUM|AVG|GROUP_CONCAT|JSON_\w+AGG|STD\w*|VAR\w*|BIT_(AND|OR|XOR)) ?\(|\bGROUP BY\b|\bDISTINCT(ROW)?\b`)
	filter     = regexp.MustCompile(`(?i)\b(WHERE|JOIN)\b`)
	order      = regexp.MustCompile(`(?i)\bORDER BY\b|\b(MIN|MAX) ?\(`)
	from       = regexp.MustCompile(`(?i)\bFROM\b|^UPDATE\b`)
	readsRows  = regexp.MustCompile(`(?i)^[( ]*(SELECT|WITH|UPDATE|DELETE)\b`)
)

// keywords blanks the quoted names of a statement without literals, and keeps all positions.
func keywords(text string) string {
	return quotedName.ReplaceAllStringFunc(text, func(name string) string { return strings.Repeat("_", len(name)) })
}

// Abbreviate shortens a statement without literals to a number of bytes. It omits the list after SELECT or SET first,
// because FROM and WHERE are what tells two queries of an ORM apart.
func Abbreviate(text string, limit int) string {
	const ellipsis = "..."
	if len(text) <= limit {
		return text
	}
	blank := keywords(text)
	if start, end := columnList(blank); end > start {
		list := ellipsis
		if found := aggregate.FindString(blank[start:end]); strings.HasSuffix(found, "(") {
			list = found + ellipsis + ") " + ellipsis
		} else if found != "" {
			list = found + " " + ellipsis
		}
		if len(list)+2 < end-start {
			text = text[:start] + " " + list + " " + text[end:]
		}
	}
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit-len(ellipsis)], "") + ellipsis
}

// columnList finds what lies between the outermost SELECT and FROM, or SET and WHERE.
func columnList(blank string) (start, end int) {
	depth := 0
	for _, at := range clause.FindAllStringIndex(blank, -1) {
		switch word := strings.ToUpper(blank[at[0]:at[1]]); {
		case word == "(":
			depth++
		case word == ")":
			depth--
		case depth > 0:
		case word == "SELECT" || word == "SET":
			start = at[1]
		case start > 0:
			return start, at[0]
		}
	}
	return 0, 0
}

// MayLackIndex reports whether an index could make a statement examine fewer rows. One that aggregates needs every row
// that it finds, so it counts only if some executions used no index.
func MayLackIndex(text string, scans uint64) bool {
	switch blank := keywords(text); {
	case !readsRows.MatchString(blank):
		return false
	case aggregate.MatchString(blank):
		return scans > 0 && filter.MatchString(blank)
	default:
		truncated := strings.HasSuffix(blank, "...") || !from.MatchString(blank)
		return truncated || filter.MatchString(blank) || order.MatchString(blank)
	}
}
