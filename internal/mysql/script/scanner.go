// SPDX-License-Identifier: Apache-2.0

package script

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"slices"
	"strings"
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
	in        *bufio.Reader
	delimiter string
	// sqlMode is the session's, which decides where a backslash escapes a quote.
	sqlMode string
	// line is the current line, and start the one on which the last statement began.
	line, start int
	text        []byte
	err         error
	// onLong is called when a statement reaches longStatement, and may wait.
	onLong func() error
}

func newScanner(r io.Reader) *scanner {
	return &scanner{in: bufio.NewReader(r), delimiter: ";", line: 1, onLong: func() error { return nil }}
}

// next returns the next statement without its delimiter, or io.EOF. The last statement needs no delimiter.
func (s *scanner) next() (string, error) {
	s.skipToStatement()
	for s.err == nil && !s.at(s.delimiter) {
		if s.takeComment() {
			continue
		}
		if c := s.take(); strings.IndexByte("'\"`", c) >= 0 {
			s.takeQuoted(c)
		}
	}
	if s.err == nil || errors.Is(s.err, io.EOF) && len(s.text) > 0 {
		statement := string(s.text)
		if cap(s.text) >= maxStatement {
			s.text = nil
		}
		return statement, nil
	}
	return "", s.err
}

func (s *scanner) skipToStatement() {
	const byteOrderMark = "\uFEFF" // concatenated files have several
	for s.err == nil {
		s.text, s.start = s.text[:0], s.line
		switch {
		case s.takeText(s.delimiter), s.takeText(byteOrderMark), s.takeComment():
		case s.atWord("delimiter"):
			s.takeDelimiterCommand()
		case s.atWord(""):
			s.take()
		default:
			return
		}
	}
	s.text = s.text[:0]
}

func (s *scanner) takeDelimiterCommand() {
	const maxDelimiter = 15 // as in the mysql client
	s.takeLine()
	s.delimiter = ""
	if words := strings.Fields(string(s.text)); len(words) > 1 {
		s.delimiter = strings.Trim(words[1], "'\"`")
	}
	if s.delimiter == "" || len(s.delimiter) > maxDelimiter {
		s.err = errDelimiter
	}
}

// takeComment reports whether it has read a comment. The server executes /*! */, so that is not one.
func (s *scanner) takeComment() bool {
	switch {
	case s.at("#"), s.atWord("--"), len(s.text) == 0 && s.at("--"):
		s.takeLine()
	case !s.at("/*!") && s.takeText("/*"):
		for s.err == nil && !s.takeText("*/") {
			s.takeEnclosed()
		}
	default:
		return false
	}
	return true
}

func (s *scanner) takeQuoted(quote byte) {
	isName := quote == '`' || quote == '"' && strings.Contains(s.sqlMode, "ANSI_QUOTES")
	escapes := !isName && !strings.Contains(s.sqlMode, "NO_BACKSLASH_ESCAPES")
	for s.err == nil {
		switch c := s.takeEnclosed(); {
		case c == quote:
			return
		case c == '\\' && escapes:
			s.takeEnclosed()
		}
	}
}

func (s *scanner) takeLine() {
	for line := s.line; s.err == nil && s.line == line; {
		s.take()
	}
}

// takeText reads text if it comes next.
func (s *scanner) takeText(text string) bool {
	if !s.at(text) {
		return false
	}
	for range len(text) {
		s.take()
	}
	return true
}

// takeEnclosed is take where the file must not end.
func (s *scanner) takeEnclosed() byte {
	c := s.take()
	if errors.Is(s.err, io.EOF) {
		s.err = errUnclosed
	}
	return c
}

// take appends one byte to the statement, or sets err.
func (s *scanner) take() byte {
	c, err := s.in.ReadByte()
	switch {
	case err != nil:
		s.err = err
	case len(s.text) >= maxStatement:
		s.err = errTooLong
	case len(s.text) == longStatement:
		s.err = s.onLong()
		s.text = append(slices.Grow(s.text, maxStatement-longStatement), c) // growing in steps would leave many copies
	default:
		s.text = append(s.text, c)
	}
	if c == '\n' {
		s.line++
	}
	return c
}

func (s *scanner) at(text string) bool {
	ahead, _ := s.in.Peek(len(text)) // take gets the error again
	return string(ahead) == text
}

// atWord reports whether word comes next, in any letter case and followed by white space.
func (s *scanner) atWord(word string) bool {
	ahead, err := s.in.Peek(len(word) + 1)
	return err == nil && ahead[len(word)] <= ' ' && bytes.EqualFold(ahead[:len(word)], []byte(word))
}
