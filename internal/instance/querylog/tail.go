// SPDX-License-Identifier: Apache-2.0

package querylog

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/support/linux"
)

const (
	// maxRead limits one poll, and so the rate, to 1 MiB per second. A flood would otherwise take mysqld's CPU and delay
	// the manager's own log lines.
	maxRead = 256 << 10
	// maxBacklog is how much unread text a file may hold before it is dropped.
	maxBacklog = 32 << 20
	// releaseAfter is how much text is read before its disk space is freed.
	releaseAfter = 1 << 20
	// maxStatement limits the text of one statement.
	maxStatement = 8 << 10
	// maxLine is longer, so that the parser notices a statement that must be truncated.
	maxLine = 2 * maxStatement
)

// parser turns the lines of a log into entries.
type parser interface {
	line(text string)
	// flush emits the pending entry. The formats mark only the start of an entry, not its end.
	flush()
}

// tail follows a file to which mysqld appends.
type tail struct {
	path   string
	parser parser
	log    logr.Logger
	// offset is the next byte to read. The space before released has been freed.
	offset, released int64
	// partial is the start of a line whose end has not been read.
	partial []byte
}

// newTail starts at the end of the file. An earlier container of the pod has forwarded the rest.
func newTail(path string, p parser, log logr.Logger) *tail {
	t := &tail{path: path, parser: p, log: log}
	if info, err := os.Stat(path); err == nil {
		t.offset = info.Size()
	}
	return t
}

// poll forwards new entries and frees their space.
func (t *tail) poll() error {
	info, err := os.Stat(t.path)
	switch {
	case errors.Is(err, fs.ErrNotExist): // the log is off
		t.skipTo(0)
		return nil
	case err != nil:
		return fmt.Errorf("read the query log: %w", err)
	case info.Size() == t.offset:
		t.parser.flush()
		return nil
	case info.Size() < t.offset:
		t.skipTo(0)
	case info.Size()-t.offset > maxBacklog:
		t.log.Info("Dropped entries that were written faster than they can be logged", "bytes", info.Size()-t.offset)
		t.skipTo(info.Size())
	}
	f, err := os.OpenFile(t.path, os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("open the query log: %w", err)
	}
	return errors.Join(t.read(f, min(info.Size()-t.offset, maxRead)), t.release(f, info.Size()), f.Close())
}

func (t *tail) skipTo(offset int64) {
	t.parser.flush()
	t.offset, t.released, t.partial = offset, min(t.released, offset), nil
}

func (t *tail) read(f *os.File, size int64) error {
	buffer := make([]byte, size)
	n, err := f.ReadAt(buffer, t.offset)
	if err != nil && !errors.Is(err, io.EOF) {
		return fmt.Errorf("read the query log: %w", err)
	}
	t.offset += int64(n)
	for text := range bytes.Lines(buffer[:n]) {
		text, complete := bytes.CutSuffix(text, []byte("\n"))
		t.partial = append(t.partial, text[:min(len(text), maxLine-len(t.partial))]...)
		if complete {
			t.parser.line(string(t.partial))
			t.partial = t.partial[:0]
		}
	}
	return nil
}

// release frees the space of the text that was read. It punches a hole, because a truncation would lose an entry that
// mysqld is appending. It truncates only on a file system without holes, once everything has been read.
func (t *tail) release(f *os.File, size int64) error {
	if t.offset-t.released < releaseAfter {
		return nil
	}
	err := linux.FreePrefix(f, t.offset)
	switch {
	case err == nil:
		t.released = t.offset
	case t.offset == size || size > 2*maxBacklog:
		if err := f.Truncate(0); err != nil {
			return fmt.Errorf("truncate the query log: %w", err)
		}
		t.skipTo(0)
	}
	return nil
}
