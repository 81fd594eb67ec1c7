// SPDX-License-Identifier: Apache-2.0

package innodb

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
)

const (
	// chunkSize bounds the memory for a long line.
	chunkSize = 64 << 10
	// lookahead is held back from an incomplete line, so that no keyword, name or SQL mode is split.
	lookahead = 1 << 10
	// maxListed bounds the changes that a note names.
	maxListed = 50
)

// Converter streams a script for the mysql client. It replaces only the values of ENGINE, ROW_FORMAT and the default
// storage engines, and keeps the line numbers.
type Converter struct {
	input  *bufio.Reader
	held   string
	output bytes.Buffer
	err    error
	lexer  lexer
	parser parser
	line   int

	// mutex guards what Note reads, because a Read can outlive the command that it feeds.
	mutex     sync.Mutex
	listed    []string
	unlisted  int
	stoppedAt int
}

// NewConverter returns a Converter for a script whose session starts with sqlMode. An empty mode is the default.
func NewConverter(script io.Reader, sqlMode string) *Converter {
	c := &Converter{input: bufio.NewReaderSize(script, chunkSize), lexer: lexer{delimiter: ";"}, line: 1}
	c.lexer.observeMode(sqlMode)
	return c
}

// Read implements io.Reader. It does not wait for more input while it has a complete line.
func (c *Converter) Read(p []byte) (int, error) {
	for c.err == nil && (c.output.Len() == 0 || c.output.Len() < len(p) && c.hasLine()) {
		chunk, err := c.input.ReadSlice('\n')
		hold := lookahead
		if !errors.Is(err, bufio.ErrBufferFull) {
			c.err, hold = err, 0
		}
		c.held = c.convert(c.held+string(chunk), hold)
		if err == nil {
			c.line++
		}
	}
	if c.output.Len() == 0 {
		return 0, c.err
	}
	return c.output.Read(p)
}

func (c *Converter) hasLine() bool {
	buffered, _ := c.input.Peek(c.input.Buffered()) // cannot fail
	return bytes.IndexByte(buffered, '\n') >= 0
}

// convert writes text to the output, except for at most hold bytes at its end, which it returns.
func (c *Converter) convert(text string, hold int) string {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for len(text) > hold && !c.lexer.ambiguous {
		t := c.lexer.next(text)
		text = text[len(t.text):]
		if c.parser.isSet() {
			c.lexer.observeSetting(c.parser.subject, t)
		}
		if value := c.parser.next(t); value != "" {
			c.record(t.value(), value)
			t.text = strings.Replace(t.text, t.value(), value, 1)
		}
		c.output.WriteString(t.text)
	}
	if !c.lexer.ambiguous {
		return text
	}
	if c.stoppedAt == 0 {
		c.stoppedAt = c.line
	}
	c.output.WriteString(text)
	return ""
}

func (c *Converter) record(from, to string) {
	if len(c.listed) == maxListed {
		c.unlisted++
		return
	}
	c.listed = append(c.listed, fmt.Sprintf("  line %d: %q from %s to %s", c.line, c.parser.subject, from, to))
}

// Note describes what was converted in the part of the script that has been read, or returns "" if there is nothing to
// report. It may be called during a Read.
func (c *Converter) Note() string {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	var lines []string
	if len(c.listed) > 0 {
		lines = append([]string{"the cluster has only InnoDB tables, so the input was converted:"}, c.listed...)
	}
	if c.unlisted > 0 {
		lines = append(lines, fmt.Sprintf("  and %d more", c.unlisted))
	}
	if c.stoppedAt > 0 {
		lines = append(lines, fmt.Sprintf("storage engines were not converted from line %d on, "+
			"because the SQL mode, character set or quoting makes the end of a string ambiguous", c.stoppedAt))
	}
	return strings.Join(lines, "\n")
}
