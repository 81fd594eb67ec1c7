// SPDX-License-Identifier: Apache-2.0

package innodb

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// maxListed bounds the changes that a note names.
const maxListed = 50

var errNameParts = errors.New("a table name has more than two parts; write it as table or database.table")

// Converter streams a script for the mysql client. It replaces only the values of ENGINE, ROW_FORMAT and the default
// storage engines, and keeps the line numbers.
type Converter struct {
	script  *lexer.Script
	output  bytes.Buffer
	err     error
	quoting quoting
	parser  parser
	// previous is the text of the last token that was not blank.
	previous string

	// mutex guards what Note reads, because a Read can outlive the command that it feeds.
	mutex     sync.Mutex
	listed    []string
	unlisted  int
	stoppedAt int
}

// NewConverter returns a Converter for a script whose session starts with sqlMode. An empty mode is the default.
func NewConverter(script io.Reader, sqlMode string) *Converter {
	c := &Converter{script: lexer.NewScript(script)}
	c.quoting.observeMode(sqlMode)
	return c
}

// Read implements io.Reader. It does not wait for more input while it has a complete line.
func (c *Converter) Read(p []byte) (int, error) {
	for c.err == nil && (c.output.Len() == 0 || c.output.Len() < len(p) && c.script.Ready()) {
		switch t := c.script.Next(); {
		case t.Kind == lexer.End:
			c.err = c.script.Err()
		case c.ignores(t):
			c.output.WriteString(t.Text)
		default:
			c.output.WriteString(c.convert(t))
		}
	}
	if c.output.Len() == 0 {
		return 0, c.err
	}
	return c.output.Read(p)
}

// ignores reports whether a token cannot affect the conversion, like most of those in a dump's rows.
func (c *Converter) ignores(t lexer.Token) bool {
	if c.parser.state == inRows && (t.Kind == lexer.Symbol && t.Text == "," || t.Kind == lexer.String && t.EscapedQuote == 0) {
		return true
	}
	return t.IsBlank() || t.Kind == lexer.Command || c.quoting.ambiguous
}

// convert returns the text that replaces a token.
func (c *Converter) convert(t lexer.Token) string {
	c.quoting.observeToken(t)
	if c.parser.isSet() {
		c.quoting.observeSetting(c.parser.subject, t.Unquoted())
	}
	if c.endsStatement(t) {
		c.parser = parser{}
	} else if value := c.parser.next(t); value != "" {
		c.record(t.Unquoted(), value)
		t.Text = strings.Replace(t.Text, t.Unquoted(), value, 1)
	}
	if c.parser.dots > 1 {
		c.err = errNameParts // the output ends with this dot, so a client cannot run the truncated statement
	}
	if c.quoting.ambiguous {
		c.mutex.Lock()
		c.stoppedAt = c.script.Line()
		c.mutex.Unlock()
	}
	return t.Text
}

// endsStatement follows the client's commands, and reports whether a token ends a statement, also inside a routine.
func (c *Converter) endsStatement(t lexer.Token) bool {
	if c.parser.state == atCharset || c.previous == `\C` {
		c.quoting.observeCharacterSet(t.Unquoted())
	}
	c.previous = t.Text
	switch {
	case t.Partial:
		return false
	case t.Text == `\d`:
		c.quoting.ambiguous = true
	case t.Text == `\g`, t.Text == `\G`, c.parser.state == atCharset:
		c.script.EndStatement()
		return true
	}
	return t.Kind == lexer.Delimiter || t.Text == ";"
}

func (c *Converter) record(from, to string) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if len(c.listed) == maxListed {
		c.unlisted++
		return
	}
	c.listed = append(c.listed, fmt.Sprintf("  line %d: %q from %s to %s", c.script.Line(), c.parser.subject, from, to))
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
