// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const (
	// maxSegmentSize bounds a spool file, and so a segment, unless it holds a single transaction.
	maxSegmentSize = 32 << 20
	// maxSpoolSize and maxSpoolFiles bound the spool, unless a single transaction is larger.
	maxSpoolSize  = 4 * maxSegmentSize
	maxSpoolFiles = 64
	spoolBuffer   = 64 << 10
	// spoolPollInterval paces waits for the other goroutine. A signal for each transaction would cost more.
	spoolPollInterval = 20 * time.Millisecond
)

// spool holds received transactions on disk until they are committed and uploaded. One goroutine calls receive while
// another calls await, next and release.
type spool struct {
	dir                  string
	maxFileSize, maxSize int64

	mu       sync.Mutex
	files    []*spoolFile
	received binlog.GTIDs
}

// spoolFile holds consecutive transactions of one binlog file.
type spoolFile struct {
	file   *os.File
	out    *bufio.Writer
	format binlog.Format
	// entries are the complete transactions that have not been uploaded. They lie between offset and size.
	entries      []entry
	offset, size int64
}

func newSpool(dir string) *spool {
	return &spool{dir: dir, maxFileSize: maxSegmentSize, maxSize: maxSpoolSize}
}

// receive spools transactions until the stream or ctx ends. It stops reading while the spool is full.
func (s *spool) receive(ctx context.Context, stream *binlog.Stream) error {
	for {
		tx, err := stream.Next()
		if err != nil {
			return err
		}
		for !s.hasRoom(tx.Length) {
			if !backoff.Sleep(ctx, spoolPollInterval) {
				return context.Cause(ctx)
			}
		}
		if err := s.prepareFile(&tx, stream.Format()); err != nil {
			return fmt.Errorf("create a spool file: %w", err)
		}
		if _, err := s.Write(tx.Event); err != nil {
			return err
		}
		if err := stream.CopyBody(s); err != nil {
			return err
		}
		s.complete(entry{id: tx.GTID, committed: tx.Committed, length: tx.Length})
	}
}

func (s *spool) hasRoom(length int64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	size, waiting := length, 0
	for _, f := range s.files {
		size, waiting = size+f.size, waiting+len(f.entries)
	}
	return waiting == 0 || size <= s.maxSize && len(s.files) < maxSpoolFiles
}

// prepareFile makes the last file the one that a transaction belongs in.
func (s *spool) prepareFile(tx *binlog.Transaction, format binlog.Format) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if n := len(s.files); n > 0 && !tx.NewFile && s.files[n-1].size+tx.Length <= s.maxFileSize {
		return nil
	}
	file, err := os.CreateTemp(s.dir, "spool-")
	if err != nil {
		return err
	}
	s.files = append(s.files, &spoolFile{file: file, out: bufio.NewWriterSize(file, spoolBuffer), format: format})
	s.dropUploadedFiles()
	// The open file stays usable, and its space is freed however the process ends.
	return os.Remove(file.Name())
}

// Write appends part of a transaction to the last file.
func (s *spool) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.files[len(s.files)-1].out.Write(p)
}

func (s *spool) complete(e entry) {
	s.mu.Lock()
	defer s.mu.Unlock()
	last := s.files[len(s.files)-1]
	last.entries, last.size = append(last.entries, e), last.size+e.length
	s.received.Add(e.id)
}

// await waits, for at most limit, until a set has been received or a whole file is ready. Without the wait, the
// transactions that are still on their way would make a second, small segment.
func (s *spool) await(ctx context.Context, set gtid.Set, limit time.Duration) {
	ready := func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return len(s.files) > 1 || s.received.Set().Contains(set)
	}
	for deadline := time.Now().Add(limit); !ready() && time.Now().Before(deadline); {
		if !backoff.Sleep(ctx, spoolPollInterval) {
			return
		}
	}
}

func (s *spool) hasFullFile() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.files) > 1
}

// errSpool marks a failure of the work directory. The spool cannot be used afterwards.
var errSpool = errors.New("write to the archiver's work directory")

// next returns the oldest committed transactions as a binlog file. The batch is empty if there are none.
func (s *spool) next(committed *binlog.GTIDs) (batch, io.Reader, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.files) == 0 {
		return batch{}, nil, nil
	}
	f := s.files[0]
	if err := f.out.Flush(); err != nil {
		return batch{}, nil, fmt.Errorf("%w: %w", errSpool, err)
	}
	b := committedPrefix(f.entries, committed)
	return b, io.MultiReader(bytes.NewReader(f.format.FileHeader()), io.NewSectionReader(f.file, f.offset, b.length)), nil
}

// release removes the batch that next returned.
func (s *spool) release(b batch) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f := s.files[0]
	f.entries, f.offset = slices.Delete(f.entries, 0, b.count), f.offset+b.length
	s.dropUploadedFiles()
}

func (s *spool) dropUploadedFiles() {
	for len(s.files) > 1 && len(s.files[0].entries) == 0 {
		_ = s.files[0].file.Close() // its content is no longer needed
		s.files = slices.Delete(s.files, 0, 1)
	}
}

// close discards what has not been uploaded. It must be called after receive has returned.
func (s *spool) close() {
	for _, f := range s.files {
		_ = f.file.Close() // its content is no longer needed
	}
	s.files = nil
}
