// SPDX-License-Identifier: Apache-2.0

package numbering

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/mysql/autonumber"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
)

// progress is how far the binlog has been read, and which tables await their check.
type progress struct {
	// File is the binlog file that is being read. After a restart it is read again from its beginning.
	File    string             `json:"file"`
	Pending []autonumber.Table `json:"pending,omitempty"`

	follower binlog.Follower
	stored   []byte
}

// progressFile is in the data directory, so that it is removed with the binlogs that it describes.
func progressFile(p layout.Paths) string { return filepath.Join(p.Datadir(), "keelson-numbering.json") }

func loadProgress(paths layout.Paths) *progress {
	p := &progress{}
	// Without a readable file, reading starts at the current binlog.
	if text, err := os.ReadFile(progressFile(paths)); err == nil && json.Unmarshal(text, p) == nil {
		p.stored = text
	}
	return p
}

func (p *progress) store(paths layout.Paths) error {
	text, err := json.Marshal(p)
	if err == nil && !bytes.Equal(text, p.stored) {
		err = marker.ReplaceSynced(progressFile(paths), text)
	}
	if err != nil {
		return fmt.Errorf("store the progress: %w", err)
	}
	p.stored = text
	return nil
}

// read adds the statements that the server has logged since the last call.
func (p *progress) read(paths layout.Paths) error {
	files, err := binlog.Files(paths.BinlogIndex())
	if err != nil || len(files) == 0 {
		return err
	}
	first := len(files) - 1
	if p.File != "" { // if it has been purged, all remaining files are newer
		first = max(0, slices.IndexFunc(files, func(path string) bool { return filepath.Base(path) == p.File }))
	}
	for _, path := range files[first:] {
		if name := filepath.Base(path); name != p.File {
			p.File, p.follower = name, binlog.Follower{}
		}
		if err := p.follower.Read(path, func(s binlog.Statement) { p.Pending = autonumber.Note(p.Pending, s) }); err != nil {
			return fmt.Errorf("read %s: %w", p.File, err)
		}
	}
	return nil
}
