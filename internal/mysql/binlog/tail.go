// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"errors"
	"fmt"
	"io"
	"math"
	"os"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// ErrNoTail means that transactions cannot be truncated from the binlog.
var ErrNoTail = errors.New("they cannot be truncated from the binlog")

// maxTail limits memory use. A tail consists of the commits that were waiting at one moment.
const maxTail = 100_000

// Tail is the end of the last binlog file, starting at a transaction boundary.
type Tail struct {
	Path   string
	Offset int64
	header int64 // size of the file header
}

// FindTail finds the offset at which discard begins. If the binlog of a killed server is truncated there, crash
// recovery rolls back those prepared transactions. discard must therefore be exactly the end of the last file and
// contain no non-transactional change (HA rules A2, C1). Otherwise the error wraps ErrNoTail and gives the reason.
func FindTail(index string, discard gtid.Set) (Tail, error) {
	files, _, err := readIndex(index)
	if err != nil {
		return Tail{}, err
	}
	count := int(min(discard.Count(), maxTail+1))
	if len(files) == 0 || count == 0 || count > maxTail {
		return Tail{}, fmt.Errorf("%w: %d transactions in %d files", ErrNoTail, discard.Count(), len(files))
	}
	path := files[len(files)-1]
	end := lastTransactions{limit: count}
	f := fileScan{found: newCollector(), substantial: newCollector(), ended: end.add}
	if err := f.scan(path); err != nil {
		return Tail{}, fmt.Errorf("find the end of the binlog: %w", err)
	}
	if err := end.check(discard); err != nil {
		return Tail{}, err
	}
	return Tail{Path: path, Offset: end.list()[0].at, header: f.header}, nil
}

// lastTransactions keeps the last transactions of a file.
type lastTransactions struct {
	limit int
	all   []tx
}

func (l *lastTransactions) add(t tx) {
	if len(l.all) >= 2*l.limit {
		l.all = append(l.all[:0], l.list()...)
	}
	l.all = append(l.all, t)
}

func (l *lastTransactions) list() []tx { return l.all[max(0, len(l.all)-l.limit):] }

func (l *lastTransactions) check(discard gtid.Set) error {
	ids := newCollector()
	for _, t := range l.list() {
		ids.add(t.id)
	}
	set, err := ids.set()
	if err != nil {
		return err
	}
	if !set.Equal(discard) {
		return fmt.Errorf("%w: they are not the end of its last file", ErrNoTail)
	}
	for _, t := range l.list() {
		if t.nonTransactional {
			return fmt.Errorf("%w: %s:%d made a non-transactional change", ErrNoTail, uuidText(t.id.uuid), t.id.number)
		}
	}
	return nil
}

// Save writes the tail to a standalone binlog that mysqlbinlog can read, and syncs it. It replaces the file of an
// earlier attempt.
func (t Tail) Save(path string) error {
	return copyParts(t.Path, path, part{0, t.header}, part{t.Offset, math.MaxInt64})
}

// part is a byte range of a file.
type part struct{ from, to int64 }

// copyParts writes parts of a file to a new file and syncs it.
func copyParts(path, to string, parts ...part) error {
	in, err := os.Open(path) //nolint:gosec // a file of our own datadir
	if err != nil {
		return fmt.Errorf("save from binlog: %w", err)
	}
	defer func() { _ = in.Close() }()                                      // only read
	out, err := os.OpenFile(to, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600) //nolint:gosec // the pod's own layout
	if err != nil {
		return fmt.Errorf("save from binlog: %w", err)
	}
	for _, p := range parts {
		if err == nil {
			_, err = io.Copy(out, io.NewSectionReader(in, p.from, p.to-p.from))
		}
	}
	if err := errors.Join(err, out.Sync(), out.Close()); err != nil {
		_ = os.Remove(to) // a partial copy is useless and may have filled the volume
		return fmt.Errorf("save from binlog: %w", err)
	}
	return nil
}

// Cut truncates the file at offset and syncs it. It is idempotent.
func Cut(path string, offset int64) error {
	f, err := os.OpenFile(path, os.O_RDWR, 0) //nolint:gosec // a file of our own datadir
	if err != nil {
		return fmt.Errorf("truncate binlog: %w", err)
	}
	if err := errors.Join(f.Truncate(offset), f.Sync(), f.Close()); err != nil {
		return fmt.Errorf("truncate binlog: %w", err)
	}
	return nil
}
