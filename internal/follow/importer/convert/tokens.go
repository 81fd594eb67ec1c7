// SPDX-License-Identifier: Apache-2.0

package convert

import (
	"iter"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

const (
	wordAdd, wordAlter, wordCreate, wordDrop        = "ADD", "ALTER", "CREATE", "DROP"
	wordTable, wordFunction, wordPartition          = "TABLE", "FUNCTION", "PARTITION"
	wordConstraint, wordDefault, wordIndex, wordKey = "CONSTRAINT", "DEFAULT", "INDEX", "KEY"
)

// token is a token of the source, and the text that the cluster gets for it. The blanks before it are always kept,
// because they open and close executable comments.
type token struct {
	lexer.Token
	blanks, output string
}

// tokens is a statement or a part of one. A part shares the statement's memory.
type tokens []token

// scan ends its result with a token of the kind End.
func scan(text string, mode lexer.Mode) (all tokens) {
	for l := lexer.New(text, mode); ; text = l.Rest() {
		t := l.NextSQL()
		if all = append(all, token{t, text[:len(text)-len(t.Text)-len(l.Rest())], t.Text}); t.Kind == lexer.End {
			return all
		}
	}
}

func (l tokens) String() string {
	var text strings.Builder
	for _, t := range l {
		text.WriteString(t.blanks)
		text.WriteString(t.output)
	}
	return text.String()
}

// at returns the zero token outside the list.
func (l tokens) at(i int) lexer.Token {
	if i < 0 || i >= len(l) {
		return lexer.Token{}
	}
	return l[i].Token
}

// part accepts bounds beyond the end.
func (l tokens) part(from, to int) tokens { return l[min(from, to, len(l)):min(to, len(l))] }

func (l tokens) from(i int) tokens { return l.part(i, len(l)) }

// without removes leading keywords.
func (l tokens) without(words ...string) tokens {
	for l.at(0).Is(words...) {
		l = l[1:]
	}
	return l
}

// after returns the index that follows a token, or the parenthesis that closes it.
func (l tokens) after(i int) int {
	for depth := 0; i < len(l); {
		if l[i].Is("(") {
			depth++
		} else if l[i].Is(")") {
			depth--
		}
		if i++; depth <= 0 {
			break
		}
	}
	return i
}

// afterName returns the index that follows a name that may be qualified.
func (l tokens) afterName(i int) int {
	if l.at(i + 1).Is(".") {
		i += 2
	}
	return i + 1
}

// inside returns the content of the parentheses that open at an index.
func (l tokens) inside(i int) tokens { return l.part(i+1, max(0, l.after(i)-1)) }

// outer yields the indexes outside parentheses. It omits a word after a dot, which is never a keyword.
func (l tokens) outer() iter.Seq[int] {
	return func(yield func(int) bool) {
		for i := 0; i < len(l); i = l.after(i) {
			if (l[i].Kind != lexer.Word || !l.at(i-1).Is(".")) && !yield(i) {
				return
			}
		}
	}
}

// find returns the index of the first of some keywords or symbols outside parentheses, or the length.
func (l tokens) find(words ...string) int {
	for i := range l.outer() {
		if l[i].Is(words...) {
			return i
		}
	}
	return len(l)
}

func (l tokens) has(words ...string) bool { return l.find(words...) < len(l) }

func (l tokens) replace(text string) {
	for i := range l {
		l[i].output, text = text, ""
	}
}

// remove leaves a space, so that the neighbors do not join.
func (l tokens) remove() { l.replace(" ") }

func (l tokens) isRemoved() bool {
	return len(l) > 0 && !slices.ContainsFunc(l, func(t token) bool { return strings.TrimSpace(t.output) != "" })
}

// each visits the items of a list, and removes the commas of those that the visitor removes.
func (l tokens) each(visit func(tokens)) {
	var comma tokens
	for empty := true; len(l) > 0; {
		end := l.find(",")
		visit(l[:end])
		removed := l[:end].isRemoved()
		if removed || empty {
			comma.remove()
		}
		empty, comma, l = empty && removed, l.part(end, end+1), l.from(end+1)
	}
}
