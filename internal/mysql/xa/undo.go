// SPDX-License-Identifier: Apache-2.0

package xa

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"strings"
)

// The layout of an undo tablespace. Offsets are from the start of a page.
const (
	pageData                        = 38
	nextPage, pageSpace, spaceFlags = pageData + 12, 34, pageData + 16
	// directoryPage lists the pages of the rollback segments, and each of those the first pages of its undo logs.
	directoryPage, directorySlots, directorySize = 3, pageData + 18, 128
	segmentSlots                                 = pageData + 34
	noPage                                       = math.MaxUint32

	pageFree, logState, lastLogHeader = pageData + 4, pageData + 18, pageData + 20
	// recordsInHeader is where a log header has the offset of its first record.
	recordsInHeader = 18
	// xidInHeader is where a log header has the format, the two lengths and the parts of its XID.
	xidInHeader, xidFields = 46, 12
)

// readTablespaces adds the logs that are prepared in the undo tablespaces.
func (l *undoLogs) readTablespaces(datadir string) error {
	entries, err := os.ReadDir(datadir)
	for _, entry := range entries {
		name := entry.Name()
		if entry.IsDir() || filepath.Ext(name) != ".ibu" && (!strings.HasPrefix(name, "undo_") || filepath.Ext(name) != "") {
			continue
		}
		if failure := readUndo(filepath.Join(datadir, name), l); failure != nil {
			err = errors.Join(err, fmt.Errorf("read %s: %w", name, failure))
		}
	}
	return err
}

func readUndo(path string, into *undoLogs) error {
	f, err := os.Open(path) //nolint:gosec // a file of our own datadir
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // only read
	u := undoFile{file: f, pageSize: 16 << 10}
	if shift := binary.BigEndian.Uint32(u.read(0, spaceFlags, 4)) >> 6 & 0xf; shift != 0 {
		u.pageSize = 512 << min(shift, 7)
	}
	for _, segment := range u.pages(directoryPage, directorySlots, directorySize) {
		for _, page := range u.pages(segment, segmentSlots, u.pageSize/16) {
			u.readLog(page, into)
		}
	}
	return u.err
}

// undoFile keeps its first error. It reads zeros after that, and for a page that only the redo log has yet.
type undoFile struct {
	file     *os.File
	pageSize int
	err      error
}

func (u *undoFile) read(page uint32, offset, size int) []byte {
	data := make([]byte, size)
	if u.err == nil {
		if _, err := u.file.ReadAt(data, int64(page)*int64(u.pageSize)+int64(offset)); !errors.Is(err, io.EOF) {
			u.err = err
		}
	}
	return data
}

// pages returns the page numbers in an array of slots.
func (u *undoFile) pages(page uint32, offset, slots int) (used []uint32) {
	for data := u.read(page, offset, 4*slots); len(data) > 0; data = data[4:] {
		if number := binary.BigEndian.Uint32(data); number != noPage && number > directoryPage {
			used = append(used, number)
		}
	}
	return used
}

func (u *undoFile) readLog(page uint32, into *undoLogs) {
	order, start := binary.BigEndian, u.read(page, 0, lastLogHeader+2)
	state := uint32(order.Uint16(start[logState:]))
	if !isPrepared(state) {
		return
	}
	header := u.read(page, int(order.Uint16(start[lastLogHeader:])), xidInHeader+xidFields+2*longestPart)
	fields := header[xidInHeader:]
	xid, valid := newXID(order.Uint32(fields), order.Uint32(fields[4:]), order.Uint32(fields[8:]), fields[xidFields:])
	// A transaction that has only inserted gets a second, empty log for its GTID. Its XID is whatever the page held.
	empty := order.Uint16(header[recordsInHeader:]) == order.Uint16(start[pageFree:]) && order.Uint32(start[nextPage:]) == noPage
	if at := (address{space: order.Uint32(start[pageSpace:]), page: page}); valid {
		into.prepared[at] = transaction{xid: xid, doubtful: empty}
		into.setState(at, state)
	}
}
