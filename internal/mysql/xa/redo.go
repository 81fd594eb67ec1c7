// SPDX-License-Identifier: Apache-2.0

package xa

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"math/bits"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
)

// The layout of the redo log.
const (
	blockSize, blockHeader, blockTrailer = 512, 12, 4
	// A file's header has its first LSN in block 0, and checkpoints in blocks 1 and 3.
	redoHeader, lsnInBlock = 4 * blockSize, 8
	// The types of the records that write two bytes, four bytes and a string to a page. The top bit is a flag.
	recordShort, recordInteger, recordString, recordType = 2, 4, 30, 0x7f
	// margin bounds an XID's last record, and also the three before it.
	margin     = 256
	redoBuffer = 1 << 20
)

type redoFile struct {
	path              string
	start, checkpoint uint64
}

// readRedo applies what was written after the last checkpoint. It reads next to nothing after a clean shutdown, and
// otherwise what mysqld reads next.
func (l *undoLogs) readRedo(datadir string, progress func()) error {
	files, err := listRedo(filepath.Join(datadir, "#innodb_redo"))
	scan := redoScan{logs: l, progress: progress, records: make([]byte, margin)}
	for _, f := range files {
		scan.lsn = max(scan.lsn, f.checkpoint/blockSize*blockSize)
	}
	for _, f := range files {
		if f.start <= scan.lsn {
			err = errors.Join(err, scan.read(f))
		}
	}
	scan.records = append(scan.records, make([]byte, margin)...)
	scan.search()
	return err
}

func listRedo(directory string) (files []redoFile, _ error) {
	entries, err := os.ReadDir(directory)
	for _, entry := range entries {
		if strings.HasSuffix(entry.Name(), "_tmp") {
			continue
		}
		path, header := filepath.Join(directory, entry.Name()), make([]byte, redoHeader)
		f, failure := os.Open(path) //nolint:gosec // a file of our own datadir
		if failure == nil {
			_, failure = io.ReadFull(f, header)
			_ = f.Close() // only read
		}
		lsn := func(block int) uint64 { return binary.BigEndian.Uint64(header[block*blockSize+lsnInBlock:]) }
		files, err = append(files, redoFile{path: path, start: lsn(0), checkpoint: max(lsn(1), lsn(3))}), errors.Join(err, failure)
	}
	slices.SortFunc(files, func(a, b redoFile) int { return cmp.Compare(a.start, b.start) })
	return files, err
}

type redoScan struct {
	logs     *undoLogs
	progress func()
	// lsn is that of the next block, and records has the content of the latest ones, after a margin that is done.
	lsn     uint64
	records []byte
}

// read stops at the end of the file or of the log, after which blocks remain from an earlier use of the file.
func (s *redoScan) read(file redoFile) error {
	const numbers = 1 << 30
	table := crc32.MakeTable(crc32.Castagnoli)
	f, err := os.Open(file.path)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // only read

	if _, err := f.Seek(int64(redoHeader+s.lsn-file.start), io.SeekStart); err != nil { //nolint:gosec // a seek fails if it overflows
		return err
	}
	for in, block := bufio.NewReaderSize(f, redoBuffer/16), make([]byte, blockSize); ; s.lsn += blockSize {
		if _, err := io.ReadFull(in, block); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		content, used := block[:blockSize-blockTrailer], int(binary.BigEndian.Uint16(block[4:]))
		if uint64(binary.BigEndian.Uint32(block))%numbers != (s.lsn/blockSize+1)%numbers ||
			crc32.Checksum(content, table) != binary.BigEndian.Uint32(block[len(content):]) && !unchecked(block) {
			return nil
		}
		if s.records = append(s.records, content[blockHeader:max(blockHeader, min(used, len(content)))]...); used < blockSize {
			return nil
		}
		if len(s.records) >= redoBuffer {
			s.search()
			s.progress()
		}
	}
}

// unchecked reports whether a block was written with innodb_log_checksums=OFF.
func unchecked(block []byte) bool {
	return string(block[blockSize-blockTrailer:]) == "\xde\xad\xbe\xef"
}

// search looks for records by their pattern, because their boundaries are known only to a parser for all types. A
// record has its type, the tablespace, the page, an offset and a value. A row can match too: see patternOnly.
func (s *redoScan) search() {
	const leastUndoSpace = 0xf0 // undo tablespaces have the highest IDs
	end := len(s.records) - margin
	for i := margin; i < end; i++ {
		if kind := s.records[i] & recordType; s.records[i+1] >= leastUndoSpace && (kind == recordShort || kind == recordString) {
			s.apply(kind, s.records[i-margin:i], s.records[i+1:])
		}
	}
	s.records = slices.Delete(s.records, 0, end-margin)
}

func (s *redoScan) apply(kind byte, before, record []byte) {
	space, spaceSize := compressed(record)
	page, pageSize := compressed(record[spaceSize:])
	at, encoded, record := address{space: space, page: page}, record[:spaceSize+pageSize], record[spaceSize+pageSize:]
	offset, value := binary.BigEndian.Uint16(record), record[2:]
	switch {
	case kind == recordShort && offset == logState:
		s.logs.setState(at, uint32(value[0]))
	case kind == recordString && binary.BigEndian.Uint16(value) == 2*longestPart:
		if xid, is := xidAfter(before, encoded, offset, value[2:]); is {
			s.logs.prepared[at] = transaction{xid: xid, patternOnly: true}
		}
	}
}

// xidAfter completes the parts of an XID with the three records that have written the fields before them.
func xidAfter(before, address []byte, offset uint16, parts []byte) (_ binlog.XID, is bool) {
	var fields [3]uint32
	for i := range uint16(len(fields)) {
		start := binary.BigEndian.AppendUint16(append([]byte{recordInteger}, address...), offset-xidFields+4*i)
		at := bytes.LastIndex(before, start)
		if at < 0 {
			return binlog.XID{}, false
		}
		fields[i], _ = compressed(before[at+len(start) : cap(before)])
	}
	return newXID(fields[0], fields[1], fields[2], parts)
}

// compressed decodes an integer of up to five bytes. The leading one bits give its size, and the last three forms are
// for values near the maximum.
func compressed(data []byte) (value uint32, size int) {
	switch ones := bits.LeadingZeros8(^data[0]); {
	case ones < 4:
		return binary.BigEndian.Uint32(data) << (ones + 1) >> (32 - 7*(ones+1)), ones + 1
	case ones == 4:
		return binary.BigEndian.Uint32(data[1:]), 5
	default:
		size = min(ones, 7) - 3
		significant := 7*size - 4
		return binary.BigEndian.Uint32(data)>>(32-8*size) | ^uint32(0)<<significant, size
	}
}
