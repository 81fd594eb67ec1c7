// SPDX-License-Identifier: Apache-2.0

package sqlinput

import (
	"bytes"
	"fmt"
	"io"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// Session describes the session in which a script starts.
type Session struct {
	// CharacterSet defaults to utf8mb4.
	CharacterSet, SQLMode, Database string
	// Query returns the only column of a result, from another session. It is used for the columns of a table that the
	// script has not created, and only if a row of that table has bytes that are not text.
	Query func(query string) ([]string, error)
}

// Reader streams a script and keeps its line numbers. Its errors quote nothing from the script.
type Reader struct {
	script *lexer.Script
	output bytes.Buffer
	err    error

	variables variables
	catalog   catalog
	// statement is nil between statements.
	statement statement
	// introduced is true in a literal that names its own character set, as _binary does.
	introduced bool
	// unfinished is the beginning of a character that continues in the next token.
	unfinished string
}

// NewReader returns a Reader for a script.
func NewReader(script io.Reader, s Session) *Reader {
	r := &Reader{script: lexer.NewScript(script), variables: newVariables(s), catalog: catalog{database: s.Database, query: s.Query}}
	r.script.SetMode(r.variables.mode)
	return r
}

// Read implements io.Reader. It does not wait for more input while it has a complete line.
func (r *Reader) Read(p []byte) (int, error) {
	for r.err == nil && (r.output.Len() == 0 || r.output.Len() < len(p) && r.script.Ready()) {
		t := r.script.Next()
		if t.Kind == lexer.End {
			r.err = r.script.Err()
		} else if r.err = r.check(t); r.err != nil {
			r.output.WriteString(" (") // the mysql client would run the truncated statement if that were valid
		} else {
			r.output.WriteString(r.follow(t))
		}
	}
	if r.output.Len() == 0 {
		return 0, r.err
	}
	return r.output.Read(p)
}

// check returns why a token must not reach the server.
func (r *Reader) check(t lexer.Token) error {
	c := &r.variables.charset
	if c.forms == nil || r.unfinished == "" && !mayHaveText(t) {
		return nil
	}
	found := c.scan(r.unfinished+t.Text, r.syntaxOf(t))
	switch r.unfinished = found.unfinished; {
	case found.misread && c.hidesASCII:
		return fmt.Errorf("a %s character on line %d ends with the byte of a backslash, a backtick or the delimiter, which is not supported; "+
			"create the dump with --default-character-set=utf8mb4, or convert the file and its SET NAMES to utf8mb4", c.name, r.script.Line())
	case !found.invalid:
		return nil
	case t.Kind == lexer.String:
		if binary, err := r.inBinaryValue(); binary || err != nil {
			return err
		}
	}
	return fmt.Errorf("the text on line %d is not valid in the session's character set %s, and MySQL could truncate it; "+
		"make SET NAMES name the file's encoding (latin1 for Windows-1252, utf8mb4 for UTF-8), or convert the file with iconv. "+
		"Write binary data as _binary'...' or in hexadecimal (mysqldump --hex-blob)", r.script.Line(), c.name)
}

func mayHaveText(t lexer.Token) bool {
	return t.Kind == lexer.String || t.Kind == lexer.QuotedName || t.Kind == lexer.Word
}

// syntaxOf returns the bytes that have decided where a token begins or ends.
func (r *Reader) syntaxOf(t lexer.Token) string {
	switch {
	case t.Kind == lexer.String && !r.variables.mode.NoBackslashEscapes, t.Kind == lexer.Symbol:
		return `\`
	case t.Kind == lexer.QuotedName:
		return "`"
	case t.Kind == lexer.Delimiter:
		return t.Text
	}
	return ""
}

// inBinaryValue reports whether the current string is not text of the session's character set. The dumps of MariaDB
// and of older MySQL releases do not mark the value of a binary column.
func (r *Reader) inBinaryValue() (bool, error) {
	if r.introduced {
		return true, nil
	}
	switch s := r.statement.(type) {
	case *insert:
		return s.inBinaryColumn()
	case *createTable:
		return s.inBinaryColumn(), nil
	}
	return false, nil
}

// follow tracks the session, and returns the text that replaces a token.
func (r *Reader) follow(t lexer.Token) string {
	if t.IsBlank() || t.Kind == lexer.Command {
		return t.Text
	}
	if t.Kind != lexer.String {
		r.introduced = t.Kind == lexer.Word && isIntroducer(t.Text)
	}
	if r.endsStatement(t) {
		r.endStatement(t)
		return t.Text
	}
	return r.advance(t)
}

func isIntroducer(word string) bool {
	return word[0] == '_' && (word == "_binary" || strings.EqualFold(charsetNamed(strings.ToLower(word[1:])).name, word[1:]))
}

// endsStatement ignores the semicolons in a stored program, whose statements do not run in this session.
func (r *Reader) endsStatement(t lexer.Token) bool {
	if t.Kind != lexer.Symbol {
		return t.Kind == lexer.Delimiter
	}
	return t.Text == `\g` || t.Text == `\G` || t.Text == ";" && r.statement != statement(program{})
}

func (r *Reader) endStatement(t lexer.Token) {
	if t.Text != ";" {
		r.script.EndStatement()
	}
	if s, ok := r.statement.(*set); ok {
		s.finish()
		r.script.SetMode(r.variables.mode)
	}
	r.statement = nil
}

func (r *Reader) advance(t lexer.Token) string {
	if r.statement == nil {
		r.statement = r.begin(t)
		return t.Text
	}
	text := t.Text
	if s, ok := r.statement.(*set); ok {
		text = s.withoutRemovedMode(t)
	}
	if r.statement = r.statement.next(t); r.statement == nil {
		r.script.EndStatement()
	}
	return text
}
