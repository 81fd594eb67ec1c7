// SPDX-License-Identifier: Apache-2.0

package undo

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// These limits on the encoded texts leave room for the rest of a termination message. The log has the whole texts.
const (
	maxPendingSQL = 2600
	maxWarning    = 600
)

func (l *load) warn(warning string) {
	if !slices.Contains(l.warnings, warning) {
		l.Log.Info("The restore has a warning", "warning", warning)
		l.warnings = append(l.warnings, warning)
	}
}

func (l *load) warnIfRenamed(i *item, kind, original, name string) {
	if i.keepsName() && name != original {
		l.warn(fmt.Sprintf("%s %s of %s is now named %s, because its name is in use",
			kind, identifier.Quote(original), i.final, identifier.Quote(name)))
	}
}

func (l *load) result(pending []definition) task.TablesResult {
	result := task.TablesResult{Published: true, Resumed: l.passes == 0, Tables: len(l.items)}
	for _, i := range l.items {
		if i.sum != nil {
			result.Rows += i.sum.Rows
		}
	}
	for _, limit := range l.limits.List() {
		l.warn(fmt.Sprintf("column %s of %s: %s", identifier.Quote(limit.Column), limit.Table, limit.Cause))
	}
	scripts := make([]string, len(pending))
	for i, d := range pending {
		scripts[i] = d.script()
	}
	if len(scripts) > 0 {
		l.Log.Info("Statements are left to the user", "pendingSQL", strings.Join(scripts, ""))
	}
	result.PendingSQL = strings.Join(fit(scripts, maxPendingSQL, "-- %d more statements are in the log of the Job.\n"), "")
	result.Warning = strings.Join(fit(l.warnings, maxWarning, "%d more warnings are in the log of the Job"), "; ")
	result.Truncated = result.PendingSQL != strings.Join(scripts, "") || result.Warning != strings.Join(l.warnings, "; ")
	return result
}

// script returns the definition as input for the mysql client.
func (d definition) script() string {
	if d.database == "" {
		return d.statement + ";\n"
	}
	delimiter := ";;"
	for strings.Contains(d.statement, delimiter) {
		delimiter += ";"
	}
	return fmt.Sprintf("USE %s;\n%s;\nDELIMITER %s\n%s\n%[3]s\nDELIMITER ;\n", identifier.Quote(d.database), d.session, delimiter, d.statement)
}

// fit returns the first texts that fit into a limit when they are encoded, and a note that counts the others.
func fit(texts []string, limit int, note string) []string {
	for i, text := range texts {
		encoded, _ := json.Marshal(text) //nolint:errchkjson // a string always has an encoding
		if limit -= len(encoded); limit < 0 {
			return append(slices.Clone(texts[:i]), fmt.Sprintf(note, len(texts)-i))
		}
	}
	return texts
}
