// SPDX-License-Identifier: Apache-2.0

package lexer

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
)

var sqlModes = []string{"", "ANSI_QUOTES", "NO_BACKSLASH_ESCAPES", "ANSI_QUOTES,NO_BACKSLASH_ESCAPES"}

func textTokens(text string, mode Mode) (tokens []Token) {
	l := New(text, mode)
	for t := l.Next(); t.Kind != End; t = l.Next() {
		tokens = append(tokens, t)
	}
	return tokens
}

// scriptTokens joins the pieces of each token.
func scriptTokens(text string, mode Mode) (tokens []Token) {
	s := NewScript(strings.NewReader(text))
	s.SetMode(mode)
	for t := s.Next(); t.Kind != End; t = s.Next() {
		for piece := t; s.Unfinished() && piece.Kind != End; t.Partial = s.Unfinished() {
			piece = s.Next()
			t.Text, t.EscapedQuote = t.Text+piece.Text, max(t.EscapedQuote, piece.EscapedQuote)
		}
		tokens = append(tokens, t)
	}
	return tokens
}

func join(tokens []Token) string {
	var text strings.Builder
	for _, t := range tokens {
		text.WriteString(t.Text)
	}
	return text.String()
}

func describe(tokens []Token) string {
	names := []string{
		Comment: "comment", Mark: "mark", Word: "word", String: "string", QuotedName: "name",
		Delimiter: "delimiter", Command: "command", BadCommand: "bad",
	}
	var out []string
	for _, t := range tokens {
		if t.Partial {
			out = append(out, "partial")
		}
		if t.Kind != Space {
			out = append(out, fmt.Sprintf("%s<%s>", names[t.Kind], t.Unquoted()))
		}
	}
	return strings.Join(out, " ")
}

func TestLexerSplitsText(t *testing.T) {
	for _, c := range []struct{ mode, text, want string }{
		{"", "é$_1.`a``\\`;@b", "word<é$_1> <.> name<a`\\> <;> <@> word<b>"},
		{"", `"5\" disk" 'a''b' '\`, `string<5\" disk> string<a'b> partial string<'\>`},
		{"ANSI_QUOTES", `"5\" '\''`, `name<5\> string<\'>`},
		{"NO_BACKSLASH_ESCAPES", `"5\" '\'`, `string<5\> string<\>`},
		{"", "--1#'\n--", "<-> <-> word<1> comment<#'\n> comment<-->"},
		{"", "2*/*+'*//*/", "word<2> <*> comment</*+'*/> partial comment</*/>"},
		{"", "/*!50100'*/'/**/*/*/", "mark</*!50100> string<*/> comment</**/> mark<*/> <*> </>"},
		{"", "/*!1*//*!100000 */", "mark</*!> word<1> mark<*/> mark</*!100000 > mark<*/>"},
	} {
		if got := describe(textTokens(c.text, ParseMode(c.mode))); got != c.want {
			t.Errorf("%q in mode %q: got %q, want %q", c.text, c.mode, got, c.want)
		}
	}
}

func TestScriptFollowsTheClient(t *testing.T) {
	for text, want := range map[string]string{
		"delimiter '$$'\na;END$$":   "command<delimiter '$$'\n> word<a> <;> word<END> delimiter<$$>",
		"DELIMITER /*!*/;\na/*!*/;": "command<DELIMITER /*!*/;\n> word<a> delimiter</*!*/;>",
		"DELIMITER\n;":              "bad<DELIMITER\n> delimiter<;>",
		"\uFEFF--'\na--b\\G":        "comment<--'\n> word<a> <-> <-> word<b> <\\G>",
		"a\ndelimiter b":            "word<a> word<delimiter> word<b>",
	} {
		if got := describe(scriptTokens(text, Mode{})); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestScriptStreamsLongTokenAndReportsReadError(t *testing.T) {
	for _, opening := range []string{"", "'", "`", "/*", "#", "DELIMITER "} {
		failure, input := errors.New("canceled"), strings.NewReader(opening+strings.Repeat("x", 10*chunkSize))
		s, left := NewScript(io.MultiReader(input, iotest.ErrReader(failure))), input.Len()
		for piece := s.Next(); piece.Kind != End; piece = s.Next() {
			if held := left - input.Len(); held > 2*chunkSize || !piece.Partial {
				t.Fatalf("after %q, %d bytes are held, and Partial is %t", opening, held, piece.Partial)
			}
			left -= len(piece.Text)
		}
		if left != 0 || !errors.Is(s.Err(), failure) {
			t.Errorf("after %q, %d bytes are left with %v", opening, left, s.Err())
		}
	}
}

func pick(r *rand.Rand, choices ...string) string { return choices[r.IntN(len(choices))] }

// noise returns a text of the characters that start and end tokens.
func noise(r *rand.Rand) string {
	var text strings.Builder
	for range r.IntN(8) {
		text.WriteString(pick(r, "'", `"`, "`", `\`, `\`, "/*", "/*!", "*/", "*", "-- ", "#", ";", "\n", " ", "a", "é"))
	}
	return text.String()
}

// randomToken encodes noise as one token.
func randomToken(r *rand.Rand, mode Mode) Token {
	content, opening := noise(r), pick(r, "'", `"`, "`", "/* ", "#", "-- ")
	switch opening {
	case "/* ":
		return Token{Kind: Comment, Text: opening + strings.ReplaceAll(content, "*/", "* /") + "*/"}
	case "#", "-- ":
		return Token{Kind: Comment, Text: opening + strings.ReplaceAll(content, "\n", "") + "\n"}
	}
	t, escape := Token{Kind: String}, opening
	if opening == "`" || opening == `"` && mode.ANSIQuotes {
		t.Kind = QuotedName
	} else if !mode.NoBackslashEscapes {
		content, escape = strings.ReplaceAll(content, `\`, `\\`), pick(r, `\`, opening)
	}
	if escape == `\` && strings.Contains(content, opening) {
		t.EscapedQuote = opening[0]
	}
	t.Text = opening + strings.ReplaceAll(content, opening, escape+opening) + opening
	return t
}

func TestGeneratedTokensAreReadBack(t *testing.T) {
	for seed := range uint64(2000) {
		r := rand.New(rand.NewPCG(seed, 0))
		mode := ParseMode(pick(r, sqlModes...))
		var want []Token
		for range 10 {
			want = append(want, randomToken(r, mode), Token{Kind: Word, Text: "x1"})
		}
		text := join(want)
		for _, got := range [][]Token{textTokens(text, mode), scriptTokens(text, mode)} {
			if !slices.Equal(got, want) {
				t.Fatalf("seed %d: got %+v, want %+v", seed, got, want)
			}
		}
		checkAnyText(t, noise(r)+text, mode, r.IntN(len(text)))
	}
}

// checkAnyText checks that no byte is lost, and that the end of a chunk at an offset changes no token.
func checkAnyText(t *testing.T, text string, mode Mode, offset int) {
	t.Helper()
	if got := join(textTokens(text, mode)); got != text {
		t.Fatalf("the tokens of %q add up to %q", text, got)
	}
	if got := join(scriptTokens(text, mode)); got != text {
		t.Fatalf("the tokens of the script %q add up to %q", text, got)
	}
	// A long token starts early enough to be split, and continues into the text.
	opening := []string{"'", `"`, "`", "/*", "#", "x"}[len(text)%6]
	text = opening + strings.Repeat("x", 2*lookahead) + text + strings.Repeat("x", lookahead)
	want := scriptTokens(text, mode)
	for _, boundary := range []int{chunkSize - lookahead, chunkSize} {
		padding := "/*" + strings.Repeat(" ", boundary-2*lookahead-offset-len("/**/")) + "*/"
		if got := scriptTokens(padding+text, mode)[1:]; !slices.Equal(got, want) {
			t.Fatalf("split at %d: got %+v, want %+v", offset, got, want)
		}
	}
}

func FuzzTokensDoNotDependOnChunks(f *testing.F) {
	f.Add("a 'b\\'''; /*!50100 \"c\\\" */ `d` -- e\n/* f */", false, false, uint8(6))
	f.Add(";\nDELIMITER $$\n\uFEFFa$$ \\G #", true, true, uint8(1))
	f.Fuzz(func(t *testing.T, text string, ansiQuotes, noEscapes bool, offset uint8) {
		checkAnyText(t, text, Mode{ansiQuotes, noEscapes}, int(offset))
	})
}
