// SPDX-License-Identifier: Apache-2.0

package sqlinput

import (
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

const (
	clientCharset = "character_set_client"
	sqlMode       = "sql_mode"
	// maxVariables and maxValue bound the memory for user variables.
	maxVariables, maxValue = 1000, 1024
)

// variables are the settings that decide how text is read, and the user variables in which a dump saves them.
type variables struct {
	// values has names and values in lower case. The name of a user variable begins with @.
	values  map[string]string
	charset charset
	mode    lexer.Mode
}

func newVariables(s Session) variables {
	v := variables{values: map[string]string{}}
	v.assign(clientCharset, s.CharacterSet)
	v.assign(sqlMode, strings.ToLower(s.SQLMode))
	return v
}

func (v *variables) assign(name, value string) {
	if _, exists := v.values[name]; exists || len(v.values) < maxVariables {
		v.values[name] = strings.Clone(value)
	}
	switch name {
	case clientCharset:
		v.charset = charsetNamed(value)
	case sqlMode:
		v.mode = lexer.ParseMode(strings.ReplaceAll(strings.ToUpper(value), "ANSI", "ANSI_QUOTES"))
	}
}

// set follows a SET statement. It takes an expression for the concatenation of its parts.
type set struct {
	variables *variables
	// assigned takes effect at the end, because the server reads the whole statement with the earlier settings.
	assigned [][2]string
	// name and value are those of the current assignment.
	name, value string
	// signs counts the @ before the current token.
	signs, depth int
	// ignored is true if the rest of the assignment adds nothing to its value.
	ignored bool
	// removes is true in a call of REPLACE, with which scripts remove a mode.
	removes bool
	// global is true if the assignment does not change the session.
	global bool
}

func (s *set) next(t lexer.Token) statement {
	s.depth += nesting(t)
	switch {
	case isComma(t) && s.depth == 0:
		s.endAssignment()
	case t.Is("@"):
		s.signs++
	case t.Kind == lexer.Symbol, s.ignored, s.signs != 1 && t.Is("SESSION", "LOCAL", "CHARACTER", "CHAR"):
	case s.name == "":
		s.takeName(t)
		s.signs = 0
	default:
		s.takeValue(t)
		s.signs = 0
	}
	return s
}

func (s *set) variable(t lexer.Token) string {
	if s.signs == 1 {
		return "@" + strings.ToLower(nameOf(t))
	}
	return strings.ToLower(nameOf(t))
}

func (s *set) takeName(t lexer.Token) {
	switch name := s.variable(t); name {
	case "global", "persist", "persist_only":
		s.global = true
	case "names", "charset", "set":
		s.name = clientCharset
	default:
		s.name = name
	}
}

func (s *set) takeValue(t lexer.Token) {
	switch {
	case s.signs > 0:
		s.value += s.variables.values[s.variable(t)]
	case t.Is("COLLATE"):
		s.ignored = true
	case t.Is("REPLACE"):
		s.removes = true
	case s.removes:
		s.value = strings.ReplaceAll(s.value, strings.ToLower(t.Unquoted()), "")
	default:
		s.value += strings.ToLower(t.Unquoted())
	}
	if len(s.value) > maxValue {
		s.value, s.ignored = "", true
	}
}

func (s *set) endAssignment() {
	if !s.global && len(s.assigned) < maxVariables {
		s.assigned = append(s.assigned, [2]string{s.name, strings.Clone(s.value)})
	}
	*s = set{variables: s.variables, assigned: s.assigned}
}

func (s *set) finish() {
	s.endAssignment()
	for _, a := range s.assigned {
		s.variables.assign(a[0], a[1])
	}
}

// withoutRemovedMode returns the text of a token, without NO_AUTO_CREATE_USER if it is part of a value of sql_mode.
func (s *set) withoutRemovedMode(t lexer.Token) string {
	const removed = "NO_AUTO_CREATE_USER"
	switch {
	case s.name != sqlMode || s.signs > 0 || t.Partial:
	case strings.EqualFold(t.Unquoted(), removed):
		return "''"
	case t.Kind == lexer.String, t.Kind == lexer.QuotedName:
		quote, modes := t.Text[:1], strings.Split(t.Text[1:len(t.Text)-1], ",")
		return quote + strings.Join(slices.DeleteFunc(modes, func(mode string) bool { return strings.EqualFold(mode, removed) }), ",") + quote
	}
	return t.Text
}
