// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// Finding is something that may break applications on the new series. The upgrade waits until it is fixed or accepted.
type Finding struct {
	Message string
	// Facts identify it for an acceptance. They omit the texts of statements, which come and go.
	Facts []string
}

// Findings returns them in a fixed order.
func Findings(f Facts) []Finding {
	found := []Finding{f.callFinding(), f.wordFinding()}
	for _, d := range changedDefaults(f.To.Series()) {
		found = append(found, f.defaultFinding(d))
	}
	if len(f.Unsearched) > 0 {
		found = append(found, Finding{
			"prepared statements, reserved words and changed defaults were not checked, because " + list(f.Unsearched) +
				" has an earlier instance manager: revert the version, run kubectl mysql restart, and upgrade when the application has run for a while",
			[]string{"unsearched"},
		})
	}
	return slices.DeleteFunc(found, func(one Finding) bool { return one.Message == "" })
}

// uses is a selection of Facts.Calls.
type uses []Call

func (f Facts) uses(wanted func(Call) bool) uses {
	return slices.DeleteFunc(slices.Clone(f.Calls), func(c Call) bool { return !wanted(c) })
}

// String lists the objects and the statements apart, so that neither hides the other.
func (u uses) String() string {
	var objects, statements []string
	for _, c := range u {
		if c.isStatement() {
			statements = append(statements, c.Kind+` "`+c.Name+`"`)
		} else {
			objects = append(objects, c.Kind+" "+strings.TrimSuffix(Table{c.Schema, c.Name}.String(), "."))
		}
	}
	return strings.Join(slices.DeleteFunc([]string{list(sorted(objects)), list(sorted(statements))}, func(text string) bool { return text == "" }), "; ")
}

func sorted(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }

// finding appends the uses to a text. It returns the zero value without any.
func (u uses) finding(topic, text string) Finding {
	if len(u) == 0 {
		return Finding{}
	}
	var facts []string
	for _, c := range u {
		if c.isStatement() {
			c.Kind, c.Schema, c.Name = kindQuery, "", ""
		}
		facts = append(facts, fmt.Sprintf("%s %q", topic, c))
	}
	return Finding{text + u.String(), sorted(facts)}
}

func (f Facts) wordFinding() Finding {
	found := f.uses(func(c Call) bool { return c.Word != "" })
	var words []string
	for _, c := range found {
		words = append(words, c.Word)
	}
	return found.finding("word", fmt.Sprintf("MySQL %s reserves %s, so a statement fails unless it quotes that name: check ", f.To.Series(), list(sorted(words))))
}

// changedDefault is a variable whose new default changes an answer. Call.Variable marks what depends on it.
type changedDefault struct{ variable, earlier, effect string }

func changedDefaults(series string) []changedDefault {
	return map[string][]changedDefault{
		"8.4": {{"restrict_fk_on_non_standard_key", "OFF", "refuses to create a foreign key to columns that are not a unique key"}},
		"9.7": {
			{"explain_format", "TRADITIONAL", "answers EXPLAIN with a tree in one column"},
			{"explain_json_format_version", "1", "answers EXPLAIN FORMAT=JSON with other keys"},
		},
	}[series]
}

// defaultFinding takes any value in the spec for the user's decision.
func (f Facts) defaultFinding(d changedDefault) Finding {
	_, isSet := mycnf.Value(f.Config, d.variable)
	return f.uses(func(c Call) bool { return !isSet && c.Variable == d.variable }).finding("default",
		fmt.Sprintf("MySQL %s %s: add loose-%s = %s to spec.mysql.myCnf, or check ", f.To.Series(), d.effect, d.variable, d.earlier))
}
