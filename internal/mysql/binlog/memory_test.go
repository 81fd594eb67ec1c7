// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"encoding/binary"
	"errors"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
)

// hugeBinlog writes a sparse file without checksums. It has a transaction of 1.5 GiB in row events of 128 MiB, and
// statements of 60 and 128 MiB.
func hugeBinlog(t *testing.T) (index string, file *os.File) {
	t.Helper()
	dir := t.TempDir()
	file, err := os.Create(filepath.Join(dir, "binlog.000001"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = file.Close() })
	var end int64
	put := func(start []byte, size int) {
		_, failed := file.WriteAt(start, end)
		end, err = end+int64(size), errors.Join(err, failed)
	}
	event := func(kind eventType, size int, body ...[]byte) {
		header := make([]byte, headerSize)
		header[typeOffset] = kind
		binary.LittleEndian.PutUint32(header[sizeOffset:], uint32(size))
		put(slices.Concat(header, slices.Concat(body...)), size)
	}
	const small, large, rowEvents = 100, 128 << 20, 12
	begin := func(number, length int) {
		event(eventGTID, small, make([]byte, 17), binary.LittleEndian.AppendUint64(nil, uint64(number)), make([]byte, 24),
			binary.LittleEndian.AppendUint64([]byte{254}, uint64(small+length)))
	}
	format := initialFormat()
	format[len(format)-checksumAt] = 0
	put(format.FileHeader(), len(format.FileHeader()))
	begin(1, 2*small+rowEvents*large)
	event(eventQuery, small, make([]byte, 14), []byte("BEGIN "))
	for range rowEvents {
		event(eventWrite, large)
	}
	event(eventXID, small)
	for i, size := range []int{60 << 20, large} {
		begin(2+i, size)
		event(eventQuery, size, make([]byte, 14), []byte("CREATE PROCEDURE "))
	}
	index = filepath.Join(dir, "binlog.index")
	if err := errors.Join(err, file.Truncate(end), os.WriteFile(index, []byte(file.Name()), 0o600)); err != nil {
		t.Fatal(err)
	}
	return index, file
}

type discardedEvents struct{ io.Writer }

func (discardedEvents) BeginEvent(int) {}
func (discardedEvents) Flush() error   { return nil }

func TestReadersDoNotHoldLargeEvents(t *testing.T) {
	index, file := hugeBinlog(t)
	// Each returns the number of transactions that it found.
	for name, read := range map[string]func() (int64, error){
		"the scans of an instance": func() (int64, error) {
			r, err := ScanRelay(index)
			return r.Substantial.Count(), err
		},
		"the follower of an instance": func() (n int64, err error) {
			err = new(Follower).Read(file.Name(), func(Statement) { n++ })
			return n, err
		},
		"the stream of the archiver": func() (n int64, _ error) {
			stream, err := NewStream(io.NewSectionReader(file, 0, 1<<40))
			for err == nil {
				if _, err = stream.Next(); err == nil {
					n++
				}
			}
			return n, err
		},
		"the relay of the feed and the site agent": func() (n int64, err error) {
			dump, sender := NewDump(io.NewSectionReader(file, int64(len(Magic)), 1<<40)), NewSender(discardedEvents{io.Discard}, 1)
			for err == nil {
				var item Item
				if item, err = dump.Next(); item.Transaction != nil {
					n, err = n+1, errors.Join(err, dump.CopyBody(sender))
				}
			}
			return n, err
		},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		n, err := read()
		runtime.ReadMemStats(&after)
		if used := (after.TotalAlloc - before.TotalAlloc) >> 20; n != 3 || used > 8 || err != nil && !errors.Is(err, io.EOF) {
			t.Errorf("%s: %d transactions with %d MiB: %v", name, n, used, err)
		}
	}
}
