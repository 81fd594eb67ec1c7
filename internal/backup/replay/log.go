// SPDX-License-Identifier: Apache-2.0

package replay

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

const (
	// relayLogBase and channel determine the file names. They differ from an instance's, so that replication metadata
	// which was cloned with the data never refers to these files.
	relayLogBase = "replay"
	channel      = "restore"
	filePrefix   = relayLogBase + "-" + channel
	// maxFileSize is where a new file begins. The applier deletes each file that it has finished, which frees space for
	// the data.
	maxFileSize = 128 << 20
	writeBuffer = 256 << 10
)

var errLogClosed = errors.New("the relay log is closed")

// Log is a series of relay log files in a data directory. Call Add and Close while the server is stopped, start it with
// ServerFlags, and call Apply. A Log is not safe for concurrent use.
type Log struct {
	datadir       string
	wanted, added *binlog.GTIDs
	clock         renumbering
	event         []byte

	files  int
	file   *os.File
	out    *bufio.Writer
	format binlog.Format
	// fileSize and size are the bytes of transactions in the current file and in all files.
	fileSize, size, maxFileSize int64
	// err is the first error of Add or Close, or errLogClosed after a successful Close.
	err error
}

// NewLog begins an empty log for the wanted transactions, and deletes the files of an earlier attempt.
func NewLog(datadir string, wanted gtid.Set) (*Log, error) {
	l := &Log{
		datadir: datadir, wanted: binlog.NewGTIDs(wanted), added: &binlog.GTIDs{},
		out: bufio.NewWriterSize(nil, writeBuffer), maxFileSize: maxFileSize,
	}
	if err := l.removeFiles(); err != nil {
		return nil, err
	}
	return l, nil
}

// Add appends the wanted transactions of a binlog file that have not been added yet. After an error the log may end
// with part of a transaction, so every later call fails too.
func (l *Log) Add(file io.Reader) error {
	if l.err != nil {
		return l.err
	}
	if err := forEach(file, l.addTransaction); err != nil {
		l.err = fmt.Errorf("copy binlog to relay log: %w", err)
	}
	return l.err
}

func (l *Log) addTransaction(stream *binlog.Stream, tx *binlog.Transaction) error {
	if tx.NewFile {
		l.clock.cut()
	}
	if !l.wanted.Contains(tx.GTID) || l.added.Contains(tx.GTID) {
		return nil
	}
	if l.file == nil || l.fileSize >= l.maxFileSize || !l.format.Compatible(stream.Format()) {
		if err := l.beginFile(stream.Format()); err != nil {
			return err
		}
	}
	l.event = tx.WithClock(l.event, l.clock.next(tx.Clock))
	if _, err := l.out.Write(l.event); err != nil {
		return err
	}
	if err := stream.CopyBody(l.out); err != nil {
		return err
	}
	l.added.Add(tx.GTID)
	l.fileSize, l.size = l.fileSize+tx.Length, l.size+tx.Length
	return nil
}

// Added returns the transactions in the log.
func (l *Log) Added() gtid.Set { return l.added.Set() }

// Statements passes the statements of a closed log to visit, in order. It must precede Apply.
func (l *Log) Statements(visit func(binlog.Statement)) error {
	for i := range l.files {
		if err := new(binlog.Follower).Read(filepath.Join(l.datadir, fileName(i+1)), visit); err != nil {
			return fmt.Errorf("read the statements of the relay log: %w", err)
		}
	}
	return nil
}

// Close completes the files. It may be called more than once.
func (l *Log) Close() error {
	if errors.Is(l.err, errLogClosed) {
		return nil
	}
	if l.err == nil && l.files > 0 {
		l.err = l.addClosingFile()
	}
	if l.err = errors.Join(l.err, l.endFile()); l.err == nil && l.files > 0 {
		l.err = l.writeIndex()
	}
	if l.err != nil {
		return l.err
	}
	l.err = errLogClosed
	return nil
}

// addClosingFile ends the log with a file that holds only a Rotate event. MySQL scans the relay logs backwards, as for
// crash recovery, until it finds such an event or the end of a transaction, and silently truncates the rest. Without
// this file it would drop a final FLUSH, ANALYZE TABLE or XA PREPARE, and everything after a repeated XID.
func (l *Log) addClosingFile() error {
	if err := l.beginFile(l.format); err != nil {
		return err
	}
	_, err := l.out.Write(l.format.RotateEvent("archive.000001"))
	return err
}

func fileName(number int) string { return fmt.Sprintf("%s.%06d", filePrefix, number) }

func (l *Log) beginFile(format binlog.Format) error {
	if err := l.endFile(); err != nil {
		return err
	}
	l.files++
	file, err := os.OpenFile(filepath.Join(l.datadir, fileName(l.files)), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	l.file, l.format, l.fileSize = file, format, 0
	l.out.Reset(file)
	_, err = l.out.Write(format.RelayLogHeader())
	return err
}

func (l *Log) endFile() error {
	if l.file == nil {
		return nil
	}
	err := errors.Join(l.out.Flush(), l.file.Close())
	l.file = nil
	return err
}

func (l *Log) writeIndex() error {
	var index strings.Builder
	for i := range l.files {
		index.WriteString("./" + fileName(i+1) + "\n")
	}
	return os.WriteFile(filepath.Join(l.datadir, filePrefix+".index"), []byte(index.String()), 0o600)
}

// removeFiles deletes the relay logs and index files of this log and of the default channel.
func (l *Log) removeFiles() error {
	entries, err := os.ReadDir(l.datadir)
	for _, entry := range entries {
		base, suffix, _ := strings.Cut(entry.Name(), ".")
		isLog := suffix == "index" || suffix != "" && strings.Trim(suffix, "0123456789") == ""
		if isLog && (base == filePrefix || base == relayLogBase) {
			err = errors.Join(err, os.Remove(filepath.Join(l.datadir, entry.Name())))
		}
	}
	if err != nil {
		return fmt.Errorf("delete relay logs: %w", err)
	}
	return nil
}
