// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"fmt"
	"slices"
	"strings"
)

// loosePrefix makes mysqld ignore an option that it does not know.
const loosePrefix = "loose_"

// parseOptionFile returns the server options of an option file, read as in mysys/my_default.cc. Unlike mysqld, it takes
// options before the first group as server options, so that a fragment can be pasted.
func parseOptionFile(text string) (entries []Entry, problems []Problem) {
	forServer := true
	for i, line := range strings.Split(strings.TrimPrefix(text, "\uFEFF"), "\n") {
		at, message := Entry{Line: i + 1}, ""
		switch line = strings.TrimSpace(line); {
		case line == "" || line[0] == '#' || line[0] == ';':
		case line[0] == '!':
			message = "!include and !includedir cannot be used: paste the content of the file instead"
		case line[0] == '[':
			forServer, message = parseGroup(line)
		case forServer:
			entries = append(entries, parseOption(line, at.Line))
		}
		if message != "" {
			at.Key = line
			problems = append(problems, Problem{Entry: at, Message: message})
		}
	}
	return entries, problems
}

// parseGroup reports whether mysqld reads the group that a line opens, or returns what is wrong with the line.
func parseGroup(line string) (forServer bool, message string) {
	name, _, closed := strings.Cut(line[1:], "]")
	name = strings.ToLower(strings.TrimSpace(name))
	switch {
	case !closed:
		return false, "the name of the group lacks its closing bracket"
	case strings.HasPrefix(name, "mysqld-"):
		return false, fmt.Sprintf("a group for one series is not supported: move the options of [%s] to [mysqld]", name)
	}
	return name == "mysqld" || name == "server", ""
}

func parseOption(line string, number int) Entry {
	key, value, hasValue := strings.Cut(withoutComment(line), "=")
	e := Entry{Key: strings.TrimSpace(key), Line: number, Value: "ON"}
	if hasValue {
		e.Value = unquote(strings.TrimSpace(value))
	}
	e.Name, e.Loose = strings.CutPrefix(underscores(e.Key), loosePrefix)
	modifier, name, _ := strings.Cut(e.Name, "_")
	if !slices.Contains([]string{"skip", "disable", "enable"}, modifier) || isSkipOption(e.Name) {
		return e
	}
	// As in mysqld, only the value 0 inverts a modifier.
	on := (modifier == "enable") != (e.Value == "0")
	e.Name, e.Value = name, "OFF"
	if on {
		e.Value = "ON"
	}
	return e
}

// isSkipOption reports whether "skip" is part of an option's name rather than a modifier.
func isSkipOption(name string) bool {
	return slices.Contains(strings.Fields(`skip_name_resolve skip_replica_start skip_slave_start skip_networking
		skip_show_database skip_external_locking skip_grant_tables skip_host_cache skip_new skip_stack_trace`), name)
}

// withoutComment cuts a line at the first # outside quotes.
func withoutComment(line string) string {
	var open rune
	escaped := false
	for i, r := range line {
		switch {
		case escaped:
		case open == 0 && r == '#':
			return line[:i]
		case open == 0 && strings.ContainsRune(`"'`, r):
			open = r
		case r == open:
			open = 0
		}
		escaped = open != 0 && r == '\\' && !escaped
	}
	return line
}

// unquote removes the quotes around a value and resolves its escape sequences. An unknown sequence stays as it is.
func unquote(value string) string {
	if last := len(value) - 1; last > 0 && (value[0] == '"' || value[0] == '\'') && value[last] == value[0] {
		value = value[1:last]
	}
	return strings.NewReplacer(
		`\n`, "\n", `\t`, "\t", `\r`, "\r", `\b`, "\b", `\s`, " ", `\"`, `"`, `\'`, `'`, `\\`, `\`,
	).Replace(value)
}

func underscores(key string) string { return strings.ReplaceAll(key, "-", "_") }
