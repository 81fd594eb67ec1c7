// SPDX-License-Identifier: Apache-2.0

package script

import (
	"errors"
	"io"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// maxStatement bounds the memory for one statement, which counts against the limit of mysqld's container.
const maxStatement = 16 << 20

var (
	errTooLong   = errors.New("the statement is longer than 16 MiB")
	errUnclosed  = errors.New("a quotation or comment is not closed")
	errDelimiter = errors.New("DELIMITER needs an argument of at most 15 bytes")
)

// scanner splits a file into statements.
type scanner struct {
	script *lexer.Script
	// start is the line on which the last statement began.
	start int
	text  []byte
	// onLong is called when a statement reaches longStatement, and may wait.
	onLong func() error
}

func newScanner(r io.Reader) *scanner {
	return &scanner{script: lexer.NewScript(r), onLong: func() error { return nil }}
}

// next returns the next statement without its delimiter, or io.EOF. The last statement needs no delimiter.
func (s *scanner) next() (string, error) {
	s.text = s.text[:0]
	t := s.skipToStatement()
	if t.Kind == lexer.BadCommand {
		return "", errDelimiter
	}
	for ; t.Kind != lexer.Delimiter && t.Kind != lexer.End; t = s.script.Next() {
		if err := s.add(t.Text); err != nil {
			return "", err
		}
	}
	switch atEOF := errors.Is(s.script.Err(), io.EOF); {
	case t.Kind == lexer.Delimiter:
	case atEOF && s.script.Unfinished():
		return "", errUnclosed
	case !atEOF, len(s.text) == 0:
		return "", s.script.Err()
	}
	statement := string(s.text)
	if cap(s.text) >= maxStatement {
		s.text = nil
	}
	return statement, nil
}

// skipToStatement returns the first token of a statement.
func (s *scanner) skipToStatement() lexer.Token {
	for {
		continues := s.script.Unfinished()
		t := s.script.Next()
		if !continues {
			s.start = s.script.Line()
		}
		if t.Kind != lexer.Space && t.Kind != lexer.Comment && t.Kind != lexer.Delimiter && t.Kind != lexer.Command {
			return t
		}
	}
}

func (s *scanner) add(text string) error {
	switch length := len(s.text) + len(text); {
	case length > maxStatement:
		return errTooLong
	case length > longStatement && len(s.text) <= longStatement:
		if err := s.onLong(); err != nil {
			return err
		}
		s.text = append(make([]byte, 0, maxStatement), s.text...) // growing in steps would leave many copies
	}
	s.text = append(s.text, text...)
	return nil
}
