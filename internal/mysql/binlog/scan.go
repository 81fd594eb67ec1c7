// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

var (
	// ErrEncrypted means that the file is encrypted (binlog_encryption) and cannot be read without the server.
	ErrEncrypted = errors.New("binlog file is encrypted")
	// ErrDamaged means that the file is not a binlog, or is corrupt anywhere but at the end of the last file.
	ErrDamaged = errors.New("binlog file is damaged")
)

// Result is what a series of files holds.
type Result struct {
	// Files are the names read, oldest first.
	Files []string
	// Previous is Previous_gtids of the first of them.
	Previous gtid.Set
	// Found are the GTIDs of all complete transactions.
	Found gtid.Set
	// Substantial is the part of Found that changed data: rows, XA and DDL. The rest are empty transactions and
	// statements such as ANALYZE, whose effect does not depend on the binlog (HA rule A2).
	Substantial gtid.Set
	// Truncated reports whether the last file ends inside an event or a transaction.
	Truncated bool
}

// All returns Previous and Found together.
func (r Result) All() gtid.Set { return r.Previous.Union(r.Found) }

// Scan reads the binlog files that the index lists, oldest first. If the index does not exist, the result is empty.
func Scan(index string) (Result, error) { return series{}.scan(index) }

// ScanFrom is like Scan, but starts at the file named first if the index lists it.
func ScanFrom(index, first string) (Result, error) { return series{first: first}.scan(index) }

// ScanRelay reads relay-log files. Any of them may be truncated: after a crash, the server starts a new file and
// receives the partial transaction again.
func ScanRelay(index string) (Result, error) { return series{torn: true}.scan(index) }

// maxNoOpFiles is how many of the newest files AreNoOps reads. The transactions in question are recent.
const maxNoOpFiles = 16

// AreNoOps reports whether the newest binlog files hold all of these transactions and none of them changed data. The
// server may be running.
func AreNoOps(index string, all gtid.Set) (are bool, err error) {
	files, _, err := readIndex(index)
	if err != nil {
		return false, err
	}
	found, substantial := newCollector(), newCollector()
	without := 0 // as in Rescue
	for _, path := range slices.Backward(files[max(0, len(files)-maxNoOpFiles):]) {
		f := fileScan{found: found, substantial: substantial}
		if err := f.scan(path); err != nil {
			return false, fmt.Errorf("scan %s: %w", filepath.Base(path), err)
		}
		if without++; !f.previous.Intersect(all).IsEmpty() {
			without = 0
		} else if without == 2 {
			break
		}
	}
	there, err := found.set()
	if err != nil {
		return false, err
	}
	changes, err := substantial.set()
	return err == nil && there.Contains(all) && changes.Intersect(all).IsEmpty(), err
}

// series describes how to scan a sequence of files.
type series struct {
	torn  bool   // any file may be truncated
	first string // the file to start at; ignored if empty or not in the index
}

func (k series) scan(index string) (Result, error) {
	files, gap, err := readIndex(index)
	if k.torn { // the content of a missing relay log is recorded nowhere
		err = errors.Join(err, gap)
	}
	if err != nil {
		return Result{}, err
	}
	if i := slices.IndexFunc(files, func(path string) bool { return filepath.Base(path) == k.first }); i > 0 {
		files = files[i:]
	}
	var r Result
	found, substantial := newCollector(), newCollector()
	for i, path := range files {
		f := fileScan{found: found, substantial: substantial}
		if err := f.scan(path); err != nil {
			return Result{}, fmt.Errorf("scan %s: %w", filepath.Base(path), err)
		}
		last := i == len(files)-1
		if f.truncated && !last && !k.torn {
			return Result{}, fmt.Errorf("scan %s: %w: it is truncated and is not the last file", filepath.Base(path), ErrDamaged)
		}
		if i == 0 {
			r.Previous = f.previous
		}
		r.Truncated = f.truncated
		r.Files = append(r.Files, filepath.Base(path))
	}
	if r.Found, err = found.set(); err != nil {
		return Result{}, err
	}
	r.Substantial, err = substantial.set()
	return r, err
}

// readIndex returns the paths of the files after the last missing one. gap is the error for that missing file.
//
// Administrators delete binlogs by hand to free space, and the server starts without them: their GTIDs are in the next
// file's Previous_gtids, as after a purge. Missing files at the start are not a gap, because a purge deletes them
// before it rewrites the index. A missing newest file is an error, because its content is unknown: a replica whose
// relay logs were all deleted would otherwise appear to have received nothing.
func readIndex(index string) (paths []string, gap, err error) {
	f, err := os.Open(index) //nolint:gosec // a file of our own datadir
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil, nil
	}
	if err != nil {
		return nil, nil, fmt.Errorf("open binlog index: %w", err)
	}
	defer func() { _ = f.Close() }() // only read
	lines := bufio.NewScanner(f)
	var missing error // the result for the last file
	for lines.Scan() {
		name := strings.TrimSpace(lines.Text())
		if name == "" {
			continue
		}
		if !filepath.IsAbs(name) {
			name = filepath.Join(filepath.Dir(index), name)
		}
		switch _, missing = os.Stat(name); {
		case missing == nil:
			paths = append(paths, name)
		case !errors.Is(missing, os.ErrNotExist):
			return nil, nil, fmt.Errorf("find binlog file: %w", missing)
		case len(paths) > 0:
			paths, gap = nil, fmt.Errorf("find binlog file: %w", missing)
		}
	}
	if err := lines.Err(); err != nil {
		return nil, nil, fmt.Errorf("read binlog index: %w", err)
	}
	if missing != nil {
		return nil, nil, fmt.Errorf("find binlog file: %w", missing)
	}
	return paths, gap, nil
}

// reader walks a file; short skips go through the buffer, long ones seek.
type reader struct {
	file *os.File
	buf  *bufio.Reader
	size int64
	left int64 // bytes of the file after the current position
}

// bufferSize is the largest single read.
const bufferSize = 1 << 20

func newReader(f *os.File) (*reader, error) {
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	return &reader{file: f, buf: bufio.NewReaderSize(f, int(min(bufferSize, info.Size()))), size: info.Size(), left: info.Size()}, nil
}

func (r *reader) read(n int) ([]byte, error) {
	b := make([]byte, n)
	_, err := io.ReadFull(r.buf, b)
	r.left -= int64(n)
	return b, err
}

// readBody consumes the body of an event. Of a long statement it returns only the start, because the memory of a scan
// counts against the limit of mysqld's container.
func (r *reader) readBody(kind eventType, size int64) ([]byte, error) {
	if kind != eventQuery || size <= maxDescription {
		return r.read(int(size))
	}
	start, err := r.read(maxDescription)
	if err != nil {
		return nil, err
	}
	return start, r.skip(size - maxDescription)
}

func (r *reader) skip(n int64) error {
	r.left -= n
	if n <= int64(r.buf.Buffered())+bufferSize {
		_, err := r.buf.Discard(int(n))
		return err
	}
	if _, err := r.file.Seek(n-int64(r.buf.Buffered()), io.SeekCurrent); err != nil {
		return err
	}
	r.buf.Reset(r.file)
	return nil
}
