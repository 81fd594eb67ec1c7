// SPDX-License-Identifier: Apache-2.0

package xa

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
)

// base returns the path of the binlogs without their number.
func (g Guard) base() string { return strings.TrimSuffix(g.Index, "index") }

// note returns the file that names the stand-in and the size of its header, from before it exists until it is empty.
func (g Guard) note() string { return g.base() + "xa" }

func (g Guard) lastBinlog() (string, error) {
	files, err := binlog.Files(g.Index)
	if len(files) == 0 {
		return "", err
	}
	return files[len(files)-1], nil
}

func (g Guard) readIndex() ([]string, error) {
	text, err := os.ReadFile(g.Index)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return strings.Fields(string(text)), err
}

func (g Guard) writeIndex(lines []string) error {
	var text []byte
	for _, line := range lines {
		text = append(text, line+"\n"...)
	}
	return replace(g.Index, text)
}

// install makes the stand-in the last binlog. Like mysqld, it continues after the highest number in the directory.
func (g Guard) install(file *binlog.StandIn) error {
	directory, prefix := filepath.Split(g.base())
	entries, errEntries := os.ReadDir(directory)
	lines, err := g.readIndex()
	if err := errors.Join(errEntries, err); err != nil {
		return err
	}
	var highest int
	for _, entry := range entries {
		if suffix, is := strings.CutPrefix(entry.Name(), prefix); is {
			number, _ := strconv.Atoi(suffix) // 0 for the index
			highest = max(highest, number)
		}
	}
	name := fmt.Sprintf("%s%06d", prefix, highest+1)
	if err := replace(g.note(), fmt.Appendln(nil, name, file.HeaderSize)); err != nil {
		return err
	}
	if err := replace(filepath.Join(directory, name), file.Bytes); err != nil {
		return err
	}
	return g.writeIndex(append(lines, "./"+name))
}

// readNote returns "" if there is no stand-in.
func (g Guard) readNote() (name string, headerSize int64, _ error) {
	text, err := os.ReadFile(g.note())
	if errors.Is(err, fs.ErrNotExist) {
		return "", 0, nil
	}
	if err == nil {
		_, err = fmt.Sscan(string(text), &name, &headerSize)
	}
	return name, headerSize, err
}

// Disarm empties the stand-in once mysqld has recovered. A replica that read it would execute its XA statements.
func (g Guard) Disarm() error {
	name, headerSize, err := g.readNote()
	if name == "" || err != nil {
		return err
	}
	if err := binlog.Cut(filepath.Join(filepath.Dir(g.Index), name), headerSize); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return os.Remove(g.note())
}

// withdraw removes a stand-in that mysqld may not have finished with, so that the file before it is the last again.
func (g Guard) withdraw() error {
	name, _, err := g.readNote()
	if name == "" || err != nil {
		return err
	}
	lines, err := g.readIndex()
	switch at := slices.IndexFunc(lines, func(line string) bool { return filepath.Base(line) == name }); {
	case err != nil || at < 0:
	// mysqld opens its next binlog after the recovery. A first file stays too, so that its number is not lost.
	case at < len(lines)-1 || at == 0:
		return g.Disarm()
	default:
		err = g.writeIndex(lines[:at])
	}
	if err == nil {
		err = os.RemoveAll(filepath.Join(filepath.Dir(g.Index), name))
	}
	if err != nil {
		return err
	}
	// Without the sync, the note could return after a node reset, when mysqld has used the name for a real binlog.
	return errors.Join(os.Remove(g.note()), syncPath(filepath.Dir(g.Index)))
}

// replace writes a file atomically and durably.
func replace(path string, data []byte) error {
	directory := filepath.Dir(path)
	temporary := filepath.Join(directory, "xa-recovery.tmp")
	err := os.WriteFile(temporary, data, 0o640) // as mysqld's own files
	if err == nil {
		err = syncPath(temporary)
	}
	if err == nil {
		err = os.Rename(temporary, path)
	}
	if err != nil {
		return err
	}
	return syncPath(directory)
}

func syncPath(path string) error {
	f, err := os.Open(path) //nolint:gosec // our own datadir
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}
