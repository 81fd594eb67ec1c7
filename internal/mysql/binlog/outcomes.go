// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"bufio"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
)

// XID identifies a transaction in a two-phase commit.
type XID struct {
	Format uint32
	// Global and Branch are the gtrid and the bqual.
	Global, Branch string
}

// String returns the identifier as a binlog spells it.
func (x XID) String() string { return fmt.Sprintf("X'%x',X'%x',%d", x.Global, x.Branch, x.Format) }

// Outcome is what a binlog says about an XA transaction.
type Outcome int

// The outcomes. The zero value is that of a transaction that a server does not find.
const (
	RolledBack Outcome = iota
	Prepared
	Committed
	CommittedInOnePhase
)

// Outcomes receives what the crash recovery of a server takes from its last binlog, in order.
type Outcomes struct {
	// XA is called for each step of an XA transaction.
	XA func(XID, Outcome)
	// Commit is called with the number under which the server prepared any other transaction.
	Commit func(number uint64)
}

// ReadOutcomes reads a file that was open when its server stopped. Like the server, it ignores a closed file.
func ReadOutcomes(path string, to Outcomes) error {
	f, err := os.Open(path) //nolint:gosec // a file of our own datadir
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // only read
	in := bufio.NewReaderSize(f, streamBuffer)
	if start, _ := in.Peek(len(Magic) + headerSize); len(start) < len(Magic)+headerSize || start[len(Magic)+flagsOffset]&flagInUse == 0 {
		return nil
	}
	s, err := NewStream(in)
	if err != nil {
		return err
	}
	var trailer int64
	if s.format.hasChecksums() {
		trailer = checksumSize
	}
	r := ChangeReader{outcomes: &to}
	defer r.Close()
	for err == nil {
		_, err = r.readEvent(s.in, trailer, nil)
	}
	if err == io.EOF { //nolint:errorlint // a wrapped EOF is a truncated event
		return nil
	}
	return err
}

func (o *Outcomes) event(kind eventType, b *body) error {
	b.skip(headerSize)
	switch kind {
	case eventXID:
		c := cursor{data: b.description()}
		if number := c.uint64(); !c.short {
			o.Commit(number)
		}
	case eventXAPrepare:
		return o.prepare(b.description())
	case eventQuery:
		return o.query(b.description())
	}
	return nil
}

func (o *Outcomes) prepare(data []byte) error {
	const longestPart = 64
	c, outcome := cursor{data: data}, Prepared
	if c.byte() != 0 {
		outcome = CommittedInOnePhase
	}
	field := func() uint32 { return binary.LittleEndian.Uint32(c.bytes(4)) }
	format, global, branch := field(), min(field(), longestPart), min(field(), longestPart)
	xid := XID{Format: format, Global: string(c.bytes(int(global))), Branch: string(c.bytes(int(branch)))}
	if c.short {
		return fmt.Errorf("%w: XA PREPARE of %d bytes", ErrDamaged, len(data))
	}
	o.XA(xid, outcome)
	return nil
}

func (o *Outcomes) query(data []byte) error {
	const post = 13
	text, atomic, err := decodeQuery(data)
	if atomic {
		_, number := findStatus(data[post:post+int(binary.LittleEndian.Uint16(data[post-2:]))], statusXID)
		o.Commit(binary.LittleEndian.Uint64(number))
	}
	outcome := Committed
	rest, found := strings.CutPrefix(text, "XA COMMIT ")
	if !found {
		outcome = RolledBack
		rest, found = strings.CutPrefix(text, "XA ROLLBACK ")
	}
	if !found {
		return err
	}
	xid, err := parseXID(rest)
	if err == nil {
		o.XA(xid, outcome)
	}
	return err
}

func parseXID(text string) (XID, error) {
	parts := strings.Split(strings.NewReplacer("X'", "", "'", "").Replace(text), ",")
	if len(parts) != 3 {
		return XID{}, fmt.Errorf("%w: %q is no XID", ErrDamaged, text)
	}
	global, errGlobal := hex.DecodeString(parts[0])
	branch, errBranch := hex.DecodeString(parts[1])
	format, err := strconv.ParseUint(parts[2], 10, 64)
	xid := XID{Format: uint32(format), Global: string(global), Branch: string(branch)} //nolint:gosec // InnoDB keeps only these bits
	return xid, errors.Join(errGlobal, errBranch, err)
}
