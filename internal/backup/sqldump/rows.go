// SPDX-License-Identifier: Apache-2.0

package sqldump

import (
	"bufio"
	"encoding/hex"
	"io"
	"slices"
	"strings"
)

// longHex is the number of digits from which a hexadecimal literal is converted.
const longHex = lineBuffer / 4

// copyRows copies the INSERT statements of a table, if they come next.
func (a *adapter) copyRows(in *bufio.Reader) error {
	const insert = "INSERT INTO `"
	for a.rowsFollow {
		start, err := in.Peek(len(insert))
		if string(start) != insert {
			return unlessEOF(err)
		}
		if err := copyInsert(in, a.out); err != nil {
			return unlessEOF(err)
		}
	}
	return nil
}

func unlessEOF(err error) error {
	if err == io.EOF { //nolint:errorlint // a wrapped EOF is a failure of the source, not its end
		return nil
	}
	return err
}

// copyInsert copies one statement, and writes long hexadecimal literals as binary strings. The client and the server
// each hold several copies of a statement, so a large value would need twice the memory that its application did.
func copyInsert(in *bufio.Reader, out *bufio.Writer) error {
	var q quoting
	for {
		c, err := in.ReadByte()
		if err == nil {
			err = out.WriteByte(c)
		}
		switch {
		case err != nil || q.encloses(c):
		case c == '\n':
			return nil
		case c == '(' || c == ',':
			err = convertLongHex(in, out)
		}
		if err != nil {
			return err
		}
	}
}

// quoting tracks the strings and names of a statement.
type quoting struct {
	open    byte
	escaped bool
}

// encloses takes the next byte, and reports whether it belongs to a string or a name.
func (q *quoting) encloses(c byte) bool {
	switch {
	case q.open == 0 && c != '\'' && c != '`':
		return false
	case q.open == 0:
		q.open = c
	case q.escaped:
		q.escaped = false
	case c == q.open:
		q.open = 0
	default:
		q.escaped = c == '\\' && q.open == '\''
	}
	return true
}

// convertLongHex consumes a long hexadecimal literal, if one comes next.
func convertLongHex(in *bufio.Reader, out *bufio.Writer) error {
	const prefix = "0x"
	if start, err := in.Peek(len(prefix)); string(start) != prefix {
		return unlessEOF(err)
	}
	if ahead, err := in.Peek(len(prefix) + longHex); err != nil || slices.ContainsFunc(ahead[len(prefix):], isNotHex) {
		return unlessEOF(err)
	}
	_, _ = in.Discard(len(prefix))      // it is buffered
	_, _ = out.WriteString("_binary '") // the last write returns the error
	value := make([]byte, longHex/2)
	for n := len(value); n == len(value); {
		digits, err := in.Peek(longHex)
		if unlessEOF(err) != nil {
			return err
		}
		n, _ = hex.Decode(value, digits) // it stops at the end of the literal
		_, _ = in.Discard(2 * n)
		writeEscaped(out, value[:n])
	}
	return out.WriteByte('\'')
}

func isNotHex(c byte) bool { return (c < '0' || c > '9') && (c < 'A' || c > 'F') }

// writeEscaped leaves zero bytes as they are, which the mysql client accepts in binary mode.
func writeEscaped(out *bufio.Writer, value []byte) {
	const special, escaped = "'\\\n\r", `'\nr`
	for _, c := range value {
		if i := strings.IndexByte(special, c); i >= 0 {
			_ = out.WriteByte('\\') // out keeps its first error
			c = escaped[i]
		}
		_ = out.WriteByte(c)
	}
}
