// SPDX-License-Identifier: Apache-2.0

package binloghold

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// removal removes the files of one pass. PURGE BINARY LOGS waits for free space, and the volume can fill at any moment
// after the facts were read, so removal watches the volume until the statement returns.
type removal struct {
	facts facts
	dir   string
	// full reports whether the volume has less than purgeSpace free now.
	full func() bool
	// purgeTo runs the statement.
	purgeTo func(keep string) error
	// victims are the files that run has selected.
	victims []victim
}

func (r *removal) run() error {
	if r.victims = decide(r.facts); len(r.victims) == 0 {
		return nil
	}
	roomErr := r.makeRoom()
	keep := r.facts.files[len(r.victims)].name
	done := make(chan error)
	go func() { done <- r.purgeTo(keep) }()
	ticker := time.NewTicker(spaceInterval)
	defer ticker.Stop()
	for {
		select {
		case err := <-done:
			if err != nil {
				err = fmt.Errorf("purge the binlogs before %s: %w", keep, err)
			}
			return errors.Join(roomErr, err)
		case <-ticker.C:
			roomErr = r.makeRoom()
		}
	}
}

// makeRoom deletes files directly while the volume is full. mysqld tolerates that the oldest files are missing.
func (r *removal) makeRoom() error {
	if r.facts.freeBytes >= purgeSpace && r.full() {
		r.facts.freeBytes = 0
		r.victims = decide(r.facts)
	}
	for _, one := range r.victims {
		if !r.full() {
			break
		}
		if err := os.Remove(filepath.Join(r.dir, one.name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("delete a binlog from the full volume: %w", err)
		}
	}
	return nil
}
