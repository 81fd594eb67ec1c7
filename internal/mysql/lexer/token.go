// SPDX-License-Identifier: Apache-2.0

package lexer

import (
	"slices"
	"strings"
)

// Kind is the class of a token.
type Kind uint8

// The kinds of tokens. Only a script has the last three.
const (
	End        Kind = iota // the input has ended, or reading it has failed
	Space                  // one white space or control character
	Comment                // also an optimizer hint
	Mark                   // the start of an executable comment with its version, or its end
	Word                   // a keyword, a name without quotes, or digits
	Symbol                 // any other byte; in a script, also a command such as \G
	String                 // a literal in quotes
	QuotedName             // an identifier in quotes
	Delimiter              // the end of what the client sends at once
	Command                // a DELIMITER line
	BadCommand             // a DELIMITER line whose argument is missing or too long
)

// Token is a part of the input.
type Token struct {
	Text string
	Kind Kind
	// Partial is true if the token is not closed, or is one of several pieces in a script.
	Partial bool
	// EscapedQuote is the string's own quote if a backslash escapes it. In another mode, the string could end there.
	EscapedQuote byte
}

// Is reports whether the token is one of the keywords or symbols, in any letter case.
func (t Token) Is(words ...string) bool {
	return (t.Kind == Word || t.Kind == Symbol) && !t.Partial && slices.ContainsFunc(words, func(word string) bool {
		return len(word) == len(t.Text) && strings.EqualFold(word, t.Text)
	})
}

// IsBlank reports whether the token only separates others.
func (t Token) IsBlank() bool { return t.Kind == Space || t.Kind == Comment || t.Kind == Mark }

// MayOpenDollarQuote reports whether the token starts with $tag$: a quote or a name, depending on the version of MySQL.
func (t Token) MayOpenDollarQuote() bool {
	return t.Kind == Word && t.Text[0] == '$' && strings.Contains(t.Text[1:], "$")
}

// Unquoted returns the content of a complete string or quoted name, and otherwise the text. It keeps backslashes.
func (t Token) Unquoted() string {
	if t.Partial || t.Kind != String && t.Kind != QuotedName {
		return t.Text
	}
	quote := t.Text[:1]
	return strings.ReplaceAll(t.Text[1:len(t.Text)-1], quote+quote, quote)
}
