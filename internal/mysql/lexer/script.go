// SPDX-License-Identifier: Apache-2.0

package lexer

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"strings"
)

const (
	// chunkSize bounds the memory for a long line.
	chunkSize = 64 << 10
	// lookahead is the length up to which no token on one line is split, such as a keyword, a name or a SQL mode.
	lookahead = 1 << 10
	// maxDelimiter is the limit of the mysql client.
	maxDelimiter = 15
)

// Script reads a stream as the mysql client does. A token that spans lines or chunks comes in pieces, so each call does
// a bounded amount of work.
type Script struct {
	lexer       Lexer
	input       *bufio.Reader
	err         error
	line        int
	inStatement bool
}

// NewScript returns a Script that starts in the default mode. To cancel it, let the input fail.
func NewScript(input io.Reader) *Script {
	return &Script{lexer: Lexer{delimiter: ";"}, input: bufio.NewReaderSize(input, chunkSize)}
}

// SetMode sets the mode of the statements that follow.
func (s *Script) SetMode(mode Mode) { s.lexer.mode = mode }

// EndStatement is for callers that accept commands such as \G in place of a delimiter.
func (s *Script) EndStatement() { s.inStatement, s.lexer.inExecutable = false, false }

// Err returns the cause of an End token: io.EOF or the error of the input.
func (s *Script) Err() error { return s.err }

// Line returns the line of the last token, counted from 1.
func (s *Script) Line() int { return s.line }

// Unfinished reports whether the last token needs a further piece.
func (s *Script) Unfinished() bool { return s.lexer.open != End }

// Ready reports whether Next certainly returns without waiting for input.
func (s *Script) Ready() bool { return !s.needsInput() || s.hasLine() }

func (s *Script) hasLine() bool {
	buffered, _ := s.input.Peek(s.input.Buffered()) // cannot fail
	return bytes.IndexByte(buffered, '\n') >= 0
}

func (s *Script) needsInput() bool { return len(s.lexer.rest) <= 2*s.lexer.reserved && s.err == nil }

func (s *Script) read() {
	if s.lexer.reserved == 0 {
		s.line++
	}
	chunk, err := s.input.ReadSlice('\n')
	var text strings.Builder // a concatenation would copy the chunk twice
	text.WriteString(s.lexer.rest)
	text.Write(chunk)
	s.lexer.rest, s.lexer.reserved = text.String(), lookahead
	if !errors.Is(err, bufio.ErrBufferFull) {
		s.err, s.lexer.reserved = err, 0
	}
}

// Next returns the next token or piece.
func (s *Script) Next() Token {
	if s.needsInput() {
		s.read()
	}
	switch l := &s.lexer; {
	case l.rest == "":
		return Token{}
	case l.open == Word:
		return l.word()
	case l.open == String, l.open == QuotedName:
		return l.quoted(l.open, l.closer, 0)
	case l.open != End:
		return l.through(l.open, l.closer, 0)
	case l.hasDelimiterAt(0):
		s.EndStatement()
		return l.take(Delimiter, len(l.delimiter))
	case l.at(`\`):
		s.inStatement = true
		return l.take(Symbol, min(len(`\G`), len(l.rest)))
	case s.inStatement:
		return l.Next()
	}
	return s.betweenStatements()
}

func (s *Script) betweenStatements() Token {
	const byteOrderMark, command = "\uFEFF", "DELIMITER"
	switch l := &s.lexer; {
	case l.at(byteOrderMark): // concatenated files have several
		return l.take(Space, len(byteOrderMark))
	case l.at("--"):
		return l.through(Comment, "\n", 0)
	case len(l.rest) > len(command) && l.rest[len(command)] <= ' ' && strings.EqualFold(l.rest[:len(command)], command):
		return l.through(s.setDelimiter(l.rest[len(command):min(len(l.rest), lookahead)]), "\n", 0)
	}
	t := s.lexer.Next()
	s.inStatement = t.Kind != Space && t.Kind != Comment
	return t
}

func (s *Script) setDelimiter(arguments string) Kind {
	var delimiter string
	if words := strings.Fields(arguments); len(words) > 0 {
		delimiter = strings.Trim(words[0], "'\"`")
	}
	if delimiter == "" || len(delimiter) > maxDelimiter {
		return BadCommand
	}
	s.lexer.delimiter = delimiter
	return Command
}
