// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"encoding/binary"
	"fmt"
	"math"
	"math/bits"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// id is one GTID.
type id struct {
	uuid   [16]byte
	tag    string
	number int64
}

// decodeGTID decodes the untagged GTID event: flags, UUID, number. The remaining fields vary by version and are not
// needed.
func decodeGTID(data []byte) (id, error) {
	c := cursor{data: data}
	c.byte()
	i := id{uuid: [16]byte(c.bytes(16)), number: int64(c.uint64())} //nolint:gosec // checked by gtid
	return c.gtid(i)
}

// decodeTagged decodes the tagged GTID event of MySQL 8.3 and later. It is a mysql::serialization message: version,
// size, last mandatory field, and then the fields, each preceded by its number.
func decodeTagged(data []byte) (id, error) {
	c := cursor{data: data}
	c.varint()
	c.varint()
	c.varint()
	var i id
	for want := range uint64(4) {
		if c.varint() != want {
			return id{}, fmt.Errorf("%w: tagged GTID lacks field %d", ErrDamaged, want)
		}
		switch want {
		case 0:
			c.varint() // flags
		case 1:
			for at := range i.uuid {
				i.uuid[at] = byte(c.varint() & math.MaxUint8)
			}
		case 2:
			signed := c.varint()
			i.number = int64(signed>>1) ^ -int64(signed&1)
		case 3:
			i.tag = string(c.bytes(int(c.varint() & math.MaxUint8)))
		}
	}
	return c.gtid(i)
}

func (c *cursor) gtid(i id) (id, error) {
	if c.short || i.number < 1 {
		return id{}, fmt.Errorf("%w: GTID with number %d", ErrDamaged, i.number)
	}
	return i, nil
}

// decodePrevious decodes Previous_gtids in the classic format or in the tagged format, where each pair of UUID and tag
// is a separate entry.
func decodePrevious(data []byte) (gtid.Set, error) {
	d := cursor{data: data}
	head := d.uint64()
	tagged := head>>56 == 1
	count := head
	if tagged {
		count = head << 8 >> 16 // bytes 1 to 6
	}
	var b strings.Builder
	for range count {
		if d.short {
			break
		}
		uuid, tag := d.bytes(16), ""
		if tagged {
			tag = string(d.bytes(int(d.varint() & math.MaxUint8)))
		}
		decodeIntervals(&d, [16]byte(uuid), tag, &b)
	}
	if d.short {
		return gtid.Set{}, fmt.Errorf("%w: Previous_gtids ends early", ErrDamaged)
	}
	set, err := gtid.Parse(b.String())
	if err != nil {
		return gtid.Set{}, fmt.Errorf("%w: Previous_gtids: %w", ErrDamaged, err)
	}
	return set, nil
}

func decodeIntervals(d *cursor, uuid [16]byte, tag string, b *strings.Builder) {
	intervals := d.uint64()
	if d.short || intervals == 0 {
		return
	}
	b.WriteString(uuidText(uuid))
	if tag != "" {
		b.WriteString(":" + tag)
	}
	for range intervals {
		first, end := d.uint64(), d.uint64()
		if d.short {
			return
		}
		fmt.Fprintf(b, ":%d-%d", first, end-1)
	}
	b.WriteByte(',')
}

func uuidText(u [16]byte) string {
	return fmt.Sprintf("%x-%x-%x-%x-%x", u[:4], u[4:6], u[6:8], u[8:10], u[10:])
}

// cursor reads little-endian fields and remembers that the data was too short.
type cursor struct {
	data  []byte
	short bool
}

func (c *cursor) bytes(n int) []byte {
	if n > len(c.data) {
		c.short = true
		return make([]byte, n)
	}
	b := c.data[:n]
	c.data = c.data[n:]
	return b
}

func (c *cursor) byte() byte { return c.bytes(1)[0] }

// varint reads an integer of 1 to 9 bytes. The trailing one bits of the first byte give the number of bytes that
// follow.
func (c *cursor) varint() uint64 {
	first := c.byte()
	more := bits.TrailingZeros8(^first)
	var b [8]byte
	if more >= 8 {
		copy(b[:], c.bytes(8))
		return binary.LittleEndian.Uint64(b[:])
	}
	copy(b[:], c.bytes(more))
	// The rest of the first byte is the low part, the bytes that follow are the high part.
	return uint64(first)>>(more+1) | binary.LittleEndian.Uint64(b[:])<<(7-more)
}

func (c *cursor) uint64() uint64 { return binary.LittleEndian.Uint64(c.bytes(8)) }

// decodeQuery returns the statement of a query event. The layout is thread (4 bytes), time (4), schema length (1),
// error (2), status length (2), status variables, schema, a zero byte, and the statement. atomic is true if the engine
// commits or rolls back the statement together with the event.
func decodeQuery(data []byte) (statement string, atomic bool, err error) {
	const post = 13
	if len(data) < post {
		return "", false, fmt.Errorf("%w: query of %d bytes", ErrDamaged, len(data))
	}
	status := post + int(binary.LittleEndian.Uint16(data[11:]))
	at := status + int(data[8]) + 1
	if at > len(data) {
		return "", false, fmt.Errorf("%w: query of %d bytes", ErrDamaged, len(data))
	}
	return string(data[at:]), hasXID(data[post:status]), nil
}

// Codes of the variable-length status variables of a query event, and of the DDL XID.
const (
	statusCatalog  = 2
	statusTimeZone = 5
	statusCatalogN = 6
	statusInvoker  = 11
	statusSchemas  = 12
	statusXID      = 17
)

// hasXID reports whether the status variables hold the XID under which the engine prepared a DDL statement.
func hasXID(status []byte) bool {
	_, value := findStatus(status, statusXID)
	return value != nil
}

// findStatus returns the offset and the value of a status variable. If it is missing, the value is nil, and the offset
// follows the last known variable, because a reader cannot skip an unknown one.
func findStatus(status []byte, code byte) (offset int, value []byte) {
	for c := (cursor{data: status}); len(c.data) > 0 && c.skipStatus() && !c.short; {
		end := len(status) - len(c.data)
		if status[offset] == code {
			return offset, status[offset+1 : end]
		}
		offset = end
	}
	return offset, nil
}

// skipStatus skips a status variable, and reports whether it is known.
func (c *cursor) skipStatus() bool {
	sizes := [...]byte{0: 4, 1: 8, 3: 4, 4: 6, 7: 2, 8: 2, 9: 8, 10: 4, 13: 3, 16: 1, statusXID: 8, 18: 2, 19: 1, 20: 1}
	switch code := c.byte(); code {
	case statusCatalog:
		c.bytes(int(c.byte()) + 1) // and a zero
	case statusTimeZone, statusCatalogN:
		c.bytes(int(c.byte()))
	case statusInvoker:
		c.bytes(int(c.byte()))
		c.bytes(int(c.byte()))
	case statusSchemas:
		c.schemas()
	default:
		return int(code) < len(sizes) && len(c.bytes(int(sizes[code]))) > 0
	}
	return true
}

// schemas skips a list of zero-terminated names.
func (c *cursor) schemas() {
	const tooMany = 254 // then none is listed
	count := c.byte()
	if count == tooMany {
		return
	}
	for range count {
		for !c.short && c.byte() != 0 {
			continue
		}
	}
}

type statementClass int

const (
	classChange statementClass = iota // any statement that is not in another class
	classBegin                        // more of the transaction follows
	classEnd                          // the transaction ends here
	classNoOp                         // its effect does not depend on the binlog
)

// firstWord splits a statement after its first word. It skips leading comments, which some tools add, but not
// executable comments (/*!).
func firstWord(statement string) (word, rest string) {
	l := lexer.New(statement, lexer.Mode{}) // no mode affects a leading keyword
	t := l.Next()
	for t.Kind == lexer.Space || t.Kind == lexer.Comment {
		t = l.Next()
	}
	return t.Text, strings.TrimSpace(l.Rest())
}

// class classifies a statement by its first word.
func class(statement string) statementClass {
	word, rest := firstWord(statement)
	switch strings.ToUpper(word) {
	case "BEGIN":
		return classBegin
	case "XA":
		return classOfXA(rest)
	case "COMMIT", "ROLLBACK":
		if strings.HasPrefix(strings.ToUpper(rest), "TO") {
			return classNoOp // ROLLBACK TO a savepoint, inside a transaction
		}
		return classEnd
	case "SAVEPOINT", "ANALYZE", "OPTIMIZE", "REPAIR", "FLUSH":
		return classNoOp
	}
	return classChange
}

// classOfXA classifies an XA statement. XA START opens a group that XA_PREPARE closes, XA COMMIT and XA ROLLBACK stand
// alone, and XA END has no effect.
func classOfXA(rest string) statementClass {
	word, _ := firstWord(rest)
	switch strings.ToUpper(word) {
	case "START", "BEGIN":
		return classBegin
	case "END":
		return classNoOp
	}
	return classChange
}

// isXA reports whether the statement ends a prepared XA transaction, which recovery prepares again if the event is
// removed.
func isXA(statement string) bool {
	word, _ := firstWord(statement)
	return strings.EqualFold(word, "XA")
}

// collector gathers GTIDs that come mostly in order, without building a set for each.
type collector struct {
	runs map[source][]run
}

type source struct {
	uuid [16]byte
	tag  string
}

type run struct{ first, last int64 }

func newCollector() *collector { return &collector{runs: map[source][]run{}} }

func (c *collector) add(i id) {
	key := source{uuid: i.uuid, tag: i.tag}
	list := c.runs[key]
	if n := len(list); n > 0 && list[n-1].last+1 == i.number {
		list[n-1].last = i.number
		return
	}
	c.runs[key] = append(list, run{i.number, i.number})
}

func (c *collector) set() (gtid.Set, error) {
	var b strings.Builder
	for src, list := range c.runs {
		b.WriteString(uuidText(src.uuid))
		if src.tag != "" {
			b.WriteString(":" + src.tag)
		}
		for _, r := range list {
			fmt.Fprintf(&b, ":%d-%d", r.first, r.last)
		}
		b.WriteByte(',')
	}
	return gtid.Parse(b.String())
}
