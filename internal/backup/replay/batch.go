// SPDX-License-Identifier: Apache-2.0

package replay

import (
	"bufio"
	"errors"
	"os"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
)

const writeBuffer = 256 << 10

// batch is a relay log file of whole transactions.
type batch struct {
	file   *os.File
	out    *bufio.Writer
	format binlog.Format
	clock  renumbering
	event  []byte

	transactions binlog.GTIDs
	size         int64
}

func newBatch(directory string, format binlog.Format) (*batch, error) {
	file, err := os.CreateTemp(directory, "batch")
	if err != nil {
		return nil, err
	}
	b := &batch{file: file, out: bufio.NewWriterSize(file, writeBuffer), format: format}
	_, _ = b.out.Write(format.RelayLogHeader()) // Flush returns the error
	return b, nil
}

// add copies the current transaction of a stream. After an error, the batch must be discarded.
func (b *batch) add(stream *binlog.Stream, tx *binlog.Transaction) error {
	b.transactions.Add(tx.GTID)
	b.size += tx.Length
	b.event = tx.WithClock(b.event, b.clock.next(tx.Clock))
	if _, err := b.out.Write(b.event); err != nil {
		return err
	}
	return stream.CopyBody(b.out)
}

func (b *batch) close() error { return errors.Join(b.out.Flush(), b.file.Close()) }

// discard deletes the file, unless the server has taken it.
func (b *batch) discard() {
	_ = b.file.Close() // it may be closed already
	_ = os.Remove(b.file.Name())
}
